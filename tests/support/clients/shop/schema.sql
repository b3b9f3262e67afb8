-- SPDX-License-Identifier: GPL-3.0-or-later
-- What the application has beside pgbench's tables. Its owner runs this.

-- 1 MB, from which the load cuts documents. Nothing is compressed, so that WAL costs little CPU time.
CREATE TABLE noise (body bytea NOT NULL);
ALTER TABLE noise ALTER body SET STORAGE EXTERNAL;
INSERT INTO noise SELECT string_agg(sha256(n::text::bytea), '') FROM generate_series(1, 32768) AS n;

CREATE TABLE documents (id int PRIMARY KEY, revision bigint NOT NULL, body bytea NOT NULL) TABLESPACE documents;
ALTER TABLE documents ALTER body SET STORAGE EXTERNAL;
CREATE SEQUENCE revisions CACHE 10;
INSERT INTO documents SELECT n, nextval('revisions'), substr(body, n * 1000, 204800) FROM noise, generate_series(1, 150) AS n;

CREATE TABLE orders (
    id bigint GENERATED ALWAYS AS IDENTITY,
    region int NOT NULL,
    details jsonb NOT NULL,
    PRIMARY KEY (region, id)
) PARTITION BY RANGE (region);
CREATE TABLE orders_north PARTITION OF orders FOR VALUES FROM (0) TO (4);
CREATE TABLE orders_south PARTITION OF orders FOR VALUES FROM (4) TO (8);
CREATE TABLE orders_overseas PARTITION OF orders FOR VALUES FROM (8) TO (10) TABLESPACE documents;
INSERT INTO orders (region, details)
SELECT n % 10, jsonb_build_object('article', n % 1000, 'customer', n) FROM generate_series(1, 100000) AS n;
CREATE INDEX ON orders USING gin (details);

CREATE UNLOGGED TABLE carts (customer int PRIMARY KEY, articles int NOT NULL);
