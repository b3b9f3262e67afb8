-- SPDX-License-Identifier: GPL-3.0-or-later
-- The tables and functions of pgha-agent in the database pgha. Idempotent.
REVOKE ALL ON DATABASE pgha FROM PUBLIC;
GRANT CONNECT ON DATABASE pgha TO pgha_agent, pg_monitor;

CREATE SCHEMA IF NOT EXISTS pgha;
REVOKE ALL ON SCHEMA pgha FROM PUBLIC;

-- The tables that exist get the options of pgha.beat(). This comes first, because a running probe locks them before pgha.heartbeat.
DO $$
DECLARE
    place regclass;
BEGIN
    FOR place IN SELECT to_regclass(format('pgha.alive_%s', oid)) FROM pg_tablespace ORDER BY oid LOOP
        CONTINUE WHEN place IS NULL;
        EXECUTE format('ALTER TABLE %s SET (fillfactor = 10, vacuum_truncate = on, autovacuum_vacuum_threshold = 50)', place);
    END LOOP;
END
$$;

-- Always exactly one row: the time of the last write probe, and the node that ran it.
CREATE TABLE IF NOT EXISTS pgha.heartbeat (
    one boolean PRIMARY KEY DEFAULT true CHECK (one),
    server text NOT NULL,
    at timestamptz NOT NULL
);
INSERT INTO pgha.heartbeat (server, at) VALUES ('', '-infinity') ON CONFLICT DO NOTHING;

CREATE OR REPLACE FUNCTION pgha.keep() RETURNS trigger LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    RAISE EXCEPTION 'the row of pgha.heartbeat must not be removed';
END
$$;
CREATE OR REPLACE TRIGGER keep BEFORE DELETE OR TRUNCATE ON pgha.heartbeat EXECUTE FUNCTION pgha.keep();

-- Tablespaces that the write probe skips, because a tablespace must be empty to be dropped.
CREATE TABLE IF NOT EXISTS pgha.spared (tablespace name PRIMARY KEY);

-- The write probe: writes to every tablespace and returns one row per error. An UPDATE would only change shared buffers,
-- and a dead disk would go unnoticed until the next checkpoint. So rows are inserted until each table's file has grown, and
-- rolled back, so that autovacuum empties the file whatever snapshots are held. Without autovacuum, a table of 64 MB gets only
-- one row each time. The tables are unlogged, because a standby does not need their content.
-- It runs no DDL, except once for a tablespace that has no table yet, and it stays out of pgaudit's log.
-- SECURITY DEFINER, because only the owner may create tables in every tablespace.
CREATE OR REPLACE FUNCTION pgha.beat(server text)
RETURNS TABLE (tablespace name, code text, said text)
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp SET pgaudit.log = none AS $$
DECLARE
    space record;
    bytes bigint;
BEGIN
    FOR space IN
        SELECT spcname, format('pgha.alive_%s', oid) AS place FROM pg_tablespace
        WHERE spcname <> 'pg_global' AND spcname NOT IN (SELECT spared.tablespace FROM pgha.spared)
        ORDER BY oid
    LOOP
        BEGIN
            IF to_regclass(space.place) IS NULL THEN
                EXECUTE format('CREATE UNLOGGED TABLE %s (at timestamptz) WITH (fillfactor = 10, vacuum_truncate = on, '
                               'autovacuum_vacuum_threshold = 50) TABLESPACE %I', space.place, space.spcname);
            END IF;
            BEGIN
                EXECUTE format('INSERT INTO %s VALUES (clock_timestamp())', space.place);
                bytes := pg_relation_size(space.place::regclass);
                -- 25 rows are more than a page takes.
                FOR page IN 0 .. CASE WHEN bytes < 64 * 2 ^ 20 THEN bytes / 8192 ELSE -1 END LOOP
                    EXECUTE format('INSERT INTO %s SELECT now() FROM generate_series(1, 25)', space.place);
                    EXIT WHEN pg_relation_size(space.place::regclass) > bytes;
                END LOOP;
                RAISE SQLSTATE 'PGHA0';
            EXCEPTION WHEN SQLSTATE 'PGHA0' THEN
            END;
        EXCEPTION WHEN OTHERS THEN
            tablespace := space.spcname;
            code := SQLSTATE;
            said := SQLERRM;
            RETURN NEXT;
        END;
    END LOOP;
    UPDATE pgha.heartbeat SET server = beat.server, at = clock_timestamp();
END
$$;

-- For an operator who wants to drop a tablespace: excludes it from the write probe.
CREATE OR REPLACE FUNCTION pgha.spare(leaving name) RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    INSERT INTO pgha.spared VALUES (leaving) ON CONFLICT DO NOTHING;
    EXECUTE format('DROP TABLE IF EXISTS pgha.%I',
                   (SELECT format('alive_%s', oid) FROM pg_tablespace WHERE spcname = leaving));
END
$$;

REVOKE ALL ON FUNCTION pgha.keep(), pgha.beat(text), pgha.spare(name) FROM PUBLIC;
GRANT USAGE ON SCHEMA pgha TO pgha_agent;
GRANT EXECUTE ON FUNCTION pgha.beat(text) TO pgha_agent;
GRANT SELECT ON pgha.heartbeat TO pgha_agent, pg_monitor;
GRANT USAGE ON SCHEMA pgha TO pg_monitor;
