# SPDX-License-Identifier: GPL-3.0-or-later
"""pg_cron with the settings that the inventory gives it, and a pg_hba.conf that trusts no client."""

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.inventory.variables import canonical
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.config.conf_file import render_settings
from ansible_collections.pgha.cluster.tests.support.local.postgres import local_postgres
from ansible_collections.pgha.cluster.tests.support.servers.lab import wait_until

PRELOADED = {"shared_preload_libraries": ["pg_stat_statements", "$libdir/pg_cron"]}
RESULT = "SELECT status, return_message FROM cron.job_run_details WHERE status IN ('succeeded', 'failed')"


@pytest.mark.pg_cron
def test_a_job_runs_as_its_role_without_a_login():
    with local_postgres(render_settings(canonical("postgresql_settings", PRELOADED))) as server:
        (server.data / "pg_hba.conf").write_text("local all postgres peer\n")
        server.sql("CREATE EXTENSION pg_cron; CREATE USER app; GRANT ALL ON SCHEMA cron, public TO app")
        server.sql("SET ROLE app; SELECT cron.schedule('@reboot', 'CREATE TABLE ran AS SELECT current_user')")
        server.stop()
        server.start()
        assert wait_until(lambda: server.sql(RESULT), 60, "the job has ended").startswith("succeeded")
        assert server.sql("TABLE ran") == "app"


@pytest.mark.parametrize(
    "own",
    [
        {"shared_preload_libraries": "pg_cron_other"},
        {"shared_preload_libraries": "pg_cron", "cron.host": "/run/postgresql"},
        {"shared_preload_libraries": "pg_cron", "cron.use_background_workers": "off"},
    ],
)
def test_other_settings_stay_as_they_are(own):
    assert canonical("postgresql_settings", own) == own
