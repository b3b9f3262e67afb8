-- SPDX-License-Identifier: GPL-3.0-or-later
-- What ten years leave behind. A superuser runs this in the database legacy.

ALTER DATABASE legacy SET timezone = 'America/New_York';
SET timezone = 'America/New_York';
CREATE EXTENSION citext;
CREATE EXTENSION pg_trgm;
CREATE ROLE "Auditors";
SET ROLE shop;

-- Names that are keywords. json became one in PostgreSQL 17.
CREATE TYPE "check" AS ENUM ('open', 'paid');
ALTER TYPE "check" ADD VALUE 'sent' BEFORE 'paid';
CREATE TABLE "user" (id serial PRIMARY KEY, fax text, "name" citext UNIQUE NOT NULL, json text, "group" text);
ALTER TABLE "user" DROP fax;
INSERT INTO "user" ("name", json, "group")
SELECT 'User ' || n, format('{"n": %s}', n), (ARRAY['Zürich', 'it''s', E'tab\there', NULL])[n % 4 + 1] FROM generate_series(1, 40) AS n;
CREATE INDEX ON "user" USING gin ("group" gin_trgm_ops);
CREATE TABLE "order" (
    id int GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
    "user" int NOT NULL REFERENCES "user",
    "when" timestamptz NOT NULL,
    "check" "check" NOT NULL DEFAULT 'open',
    net numeric NOT NULL,
    gross numeric GENERATED ALWAYS AS (net * 1.19) STORED
);
-- Midnight in UTC falls among each day's orders.
INSERT INTO "order" ("user", "when", net)
SELECT n % 40 + 1, timestamptz '2017-03-10 12:00' + n * interval '37 min', n * 1.50 FROM generate_series(1, 300) AS n;
CREATE VIEW "Open orders" AS SELECT u."name", o.id, o.gross FROM "order" AS o JOIN "user" AS u ON u.id = o."user" WHERE o."check" < 'paid';
GRANT SELECT ON "Open orders" TO "Auditors";
CREATE MATERIALIZED VIEW daily AS SELECT "when"::date AS day, count(*) AS orders, sum(net) AS net FROM "order" GROUP BY 1;
CREATE UNIQUE INDEX ON daily (day);

-- The parent got its last column after the child had its own.
CREATE TABLE entries (id int PRIMARY KEY);
CREATE TABLE entries_2017 (debit int, PRIMARY KEY (id)) INHERITS (entries);
ALTER TABLE entries ADD credit int;
INSERT INTO entries VALUES (0, 5);
INSERT INTO entries_2017 (id, debit, credit) SELECT n, n * 100, 0 FROM generate_series(1, 20) AS n;

-- No key, and rows that are equal or only compare as equal.
CREATE TABLE tags (tag citext, keep interval);
INSERT INTO tags VALUES ('sql', '1 mon'), ('SQL', '1 mon'), ('sql', '30 days'), ('twin', NULL), ('twin', NULL);

CREATE TABLE notes (id int PRIMARY KEY, tenant text NOT NULL, note text);
INSERT INTO notes SELECT n, (ARRAY['north', 'south'])[n % 2 + 1], 'note ' || n FROM generate_series(1, 10) AS n;
ALTER TABLE notes ENABLE ROW LEVEL SECURITY, FORCE ROW LEVEL SECURITY;
CREATE POLICY tenant ON notes USING (tenant = current_setting('app.tenant', true));

-- Rows that a new table would reject: an expired check, a later check, a check that needs the search path, and an orphan.
CREATE FUNCTION longest_code() RETURNS int IMMUTABLE LANGUAGE sql AS 'SELECT 8';
CREATE FUNCTION is_code(code text) RETURNS boolean IMMUTABLE LANGUAGE plpgsql AS 'BEGIN RETURN length(code) <= longest_code(); END';
CREATE TABLE vouchers (
    code text PRIMARY KEY CONSTRAINT short CHECK (is_code(code)),
    due timestamptz CONSTRAINT not_due CHECK (due > now()),
    amount int,
    "user" int CONSTRAINT holder REFERENCES "user"
);
INSERT INTO vouchers VALUES ('EXPIRED', now() + '1 ms', 10, 1), ('DEBT', NULL, -5, 2);
ALTER TABLE vouchers ADD CONSTRAINT positive CHECK (amount > 0) NOT VALID;

CREATE TABLE rates (id int PRIMARY KEY);
CREATE TABLE ddl_log (id serial PRIMARY KEY, tag text NOT NULL);
CREATE FUNCTION log_ddl() RETURNS event_trigger SECURITY DEFINER LANGUAGE plpgsql AS 'BEGIN INSERT INTO public.ddl_log (tag) VALUES (tg_tag); END';

RESET ROLE;
SET session_replication_role = replica;
INSERT INTO vouchers VALUES ('ORPHAN', NULL, 1, 999);
RESET session_replication_role;

CREATE PUBLICATION reporting FOR TABLE "order", "user";
CREATE EXTENSION pg_cron;
-- It never runs: there is no such day.
SELECT cron.schedule('daily', '0 3 31 2 *', 'REFRESH MATERIALIZED VIEW CONCURRENTLY daily');
CREATE EVENT TRIGGER log_ddl ON ddl_command_end EXECUTE FUNCTION log_ddl();
