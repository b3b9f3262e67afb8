# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a support bundle keeps of the logs of a real server."""

from pathlib import Path

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.common.runner import Completed
from ansible_collections.pgha.cluster.plugins.module_utils.node import support
from ansible_collections.pgha.cluster.plugins.module_utils.postgres import harmless_log
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.instance import Instance
from ansible_collections.pgha.cluster.tests.support.builds import pg_config
from ansible_collections.pgha.cluster.tests.support.local.postgres import binaries, local_postgres

SETTINGS = (
    "logging_collector = on",
    "log_destination = 'stderr,csvlog,jsonlog'",
    "log_filename = 'server.log'",
    "log_line_prefix = '%m [%p] %q%u@%d %a '",
    "log_statement = all",
    "log_connections = on",
)
CLIENT = """
CREATE TABLE people (mail text PRIMARY KEY CHECK (mail LIKE '%@%'));
INSERT INTO people VALUES ('Hush@example.com'), ('Hush@example.com');
INSERT INTO people VALUES ('Hush
Hush\r{now} [1] LOG:  checkpoint starting: Hush
{now} [1] LOG:  checkpoint starting: Hush');
SELECT 'Hush'::int;
SELECT $1::int \\; SELECT Hush Hush Hush;
DO $$ BEGIN RAISE LOG 'Hush'; RAISE WARNING 'could not open file "Hush"' USING DETAIL = 'Hush', HINT = 'Hush'; END $$;
DO $$ BEGIN EXECUTE 'Hush'; END $$;
COPY people FROM '/Hush';
COPY people FROM STDIN;
Hush
\\.
CHECKPOINT;
"""


@pytest.mark.slow_variants
@pytest.mark.parametrize(
    ("language", "harmless"),
    [
        ("en", "LOG:  checkpoint complete: wrote"),
        pytest.param("de", "LOG:  Checkpoint komplett: ", marks=pytest.mark.translations),
    ],
)
def test_no_format_or_language_has_a_value_and_the_rest_stays(monkeypatch, language, harmless):
    catalogs = Path(pg_config(binaries(), "--localedir"))
    monkeypatch.setattr(harmless_log, "CATALOGS", catalogs)
    if language != "en" and not list(catalogs.glob(f"{language}/LC_MESSAGES/postgres-*.mo")):
        pytest.skip("NOT RUN: needs PostgreSQL's translations")
    with local_postgres() as server:
        server.stop()
        with (server.data / "postgresql.conf").open("a") as conf:
            conf.write("\n".join(SETTINGS))
        server.must("pg_ctl", "start", "-D", server.data, "-l", "first.log", **server.speaking(language))
        (server.directory / "client.sql").write_text(CLIENT.format(now=server.sql("SELECT localtimestamp(3)")))
        server.must("psql", "--file=client.sql", PGAPPNAME="Hush")
        server.stop()
        assert ["Hush" in file.read_text() for file in (server.data / "log").iterdir()] == [True] * 3
        monkeypatch.setattr(support, "PACKAGE_LOGS", str(server.directory / "none"))
        found = support.logs(lambda *_argv, **_options: Completed(0, "", ""), 1, Instance(str(server.data)))
    assert [text for _at, _source, text in found if "Hush" in text] == []
    for name in ("server", "server.csv", "server.json"):
        kept = "\n".join(text for _at, source, text in found if source == name)
        assert harmless in kept and "ERROR:  duplicate key value violates unique constraint" in kept, kept
