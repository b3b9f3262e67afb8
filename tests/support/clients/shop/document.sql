-- SPDX-License-Identifier: GPL-3.0-or-later
\set id random(1, 150)
\set start random(1, 800000)
UPDATE documents SET revision = nextval('revisions'), body = (SELECT substr(body, :start, 204800) FROM noise) WHERE id = :id;
