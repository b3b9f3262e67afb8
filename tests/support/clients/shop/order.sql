-- SPDX-License-Identifier: GPL-3.0-or-later
\set customer random(1, 100000)
BEGIN;
INSERT INTO carts VALUES (:customer, 1) ON CONFLICT (customer) DO UPDATE SET articles = carts.articles + 1;
INSERT INTO orders (region, details) VALUES (:customer % 10, jsonb_build_object('article', :customer % 1000, 'customer', :customer));
COMMIT;
