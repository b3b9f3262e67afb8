# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A configuration moves out of the data directory and back, and a real PostgreSQL reads the same settings from it."""

import shutil
from dataclasses import replace

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.common.errors import PghaError
from ansible_collections.pgha.cluster.plugins.module_utils.common.system.users import as_owner
from ansible_collections.pgha.cluster.plugins.module_utils.postgres import provision
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.config import relocation, start_guard
from ansible_collections.pgha.cluster.tests.support.local.postgres import local_postgres

SHOWN = [f"SHOW {name}" for name in ("work_mem", "timezone", "lock_timeout", "temp_buffers")]


@pytest.fixture
def server():
    with local_postgres() as server:
        yield server


@pytest.fixture
def instance(server):
    return replace(
        server.instance, config_directory=str(server.directory / "etc/main"), pid_file=str(server.directory / "pid")
    )


def make_untidy(server):
    files = {
        "primary/tuning.conf": "work_mem = 7MB\ninclude_dir 'it''s here'\n",
        "primary/it's here/a.conf": f"INCLUDE = '{server.data}/zone.conf' # absolute\n",
        "primary/zone.conf": "timezone = 'Asia/Shanghai'\n",
        "primary/server.key": "the key of this node",
        "shared.conf": "lock_timeout = 3s\n",
    }
    for name, text in files.items():
        (server.directory / name).parent.mkdir(exist_ok=True)
        (server.directory / name).write_text(text)
    with (server.data / "postgresql.conf").open("ab") as conf:
        conf.write(b"# Gr\xfc\xdfe\ninclude 'tuning.conf'\ninclude_if_exists 'none.conf'\ninclude '../shared.conf'")
    shutil.chown(server.data / "it's here", "postgres")
    server.stop()
    options = "-c temp_buffers=9MB --application-name='a b'"
    server.must("pg_ctl", "start", "-D", server.data, "-l", "log", "-o", options)


def test_the_settings_survive_the_way_out_and_back(server, instance):
    make_untidy(server)
    before = server.sql(*SHOWN)
    assert before == "7MB\nAsia/Shanghai\n3s\n9MB"
    assert provision.copy_configuration(instance=instance, check_mode=True)["changed"] and not instance.config.exists()
    changes = [provision.copy_configuration(instance=instance, check_mode=False)["changed"] for _run in range(2)]
    assert changes == [True, False]
    assert (server.data / "tuning.conf").exists(), "the running server may still reload"
    (instance.config / "conf.d").mkdir()
    server.stop()
    as_owner(relocation.remove_originals, instance)
    left = {path.name for path in server.data.iterdir() if not path.name.startswith("pg_") or "." in path.name}
    assert left == {"PG_VERSION", "base", "global", "postgresql.auto.conf", "postgresql.conf", "postmaster.opts"}
    assert "application_name = 'a b'" in instance.postgresql_conf.read_text(errors="replace")

    options = f"--config_file={instance.postgresql_conf} --hba_file={instance.config}/pg_hba.conf"
    server.must("pg_ctl", "start", "-D", server.data, "-l", "log", "-o", options)
    assert server.sql(*SHOWN) == before
    server.stop()

    as_owner(relocation.give_back, instance)
    shutil.rmtree(instance.config)
    server.must("pg_ctl", "start", "-D", server.data, "-l", "log")
    assert server.sql(*SHOWN) == before
    assert (server.data / "server.key").read_text() == "the key of this node"


def test_what_initdb_has_left_in_a_clusters_data_is_not_taken_for_the_operators(server, instance):
    with (server.data / "postgresql.conf").open("a") as conf:
        conf.write(f"include_if_exists '/etc/postgresql/15/main/{start_guard.NAME}'\n")
    assert not provision.copy_configuration(instance=instance, check_mode=False)["changed"]


def refusal(instance):
    with pytest.raises(PghaError, match="Nothing was changed") as refused:
        provision.inspect(instance=instance, is_own_build=False)
    return refused.value.message


def test_refusals(server, instance):
    assert provision.inspect(instance=instance, is_own_build=False)["moves_configuration"]
    assert "Set postgresql_port: 5432" in refusal(replace(instance, port=1921))
    assert "is in the data directory" in refusal(replace(instance, config_directory=str(server.data)))
    shutil.chown(server.data, "nobody")
    assert "does not belong to postgres" in refusal(instance)
    shutil.chown(server.data, "postgres")
    other = server.standby()
    instance.config.mkdir(parents=True)
    instance.postgresql_conf.write_text(f"data_directory = '{other.data}'\n")
    assert f"belongs to the PostgreSQL in {other.data}" in refusal(instance)
