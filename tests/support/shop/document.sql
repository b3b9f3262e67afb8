-- SPDX-License-Identifier: GPL-3.0-or-later
\set id random(1, 500)
\set start random(1, 900000)
UPDATE documents SET revision = nextval('revisions'), body = (SELECT substr(body, :start, 65536) FROM noise) WHERE id = :id;
