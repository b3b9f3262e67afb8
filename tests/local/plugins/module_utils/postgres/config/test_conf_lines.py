# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The reader of configuration files agrees with PostgreSQL."""

from ansible_collections.pgha.cluster.plugins.module_utils.postgres.config import conf_lines
from ansible_collections.pgha.cluster.tests.support.local.postgres import local_postgres


def test_includes_quotes_and_alter_system():
    with local_postgres() as server:
        (directory := server.data / "conf.d").mkdir()
        (directory / "b.conf").write_text(
            "WORK_MEM 7MB # late\ncluster_name = 'it''s #1 \\' \\\\'\ninclude_if_exists 'no'\n"
        )
        (directory / "a.conf").write_text("work_mem=6MB\ntemp_buffers = '9MB'\ninclude '../more'\n")
        (directory / "c.conf.bak").write_text("work_mem = 1MB\n")
        (server.data / "more").write_text("lock_timeout = 5s\n")
        server.sql("ALTER SYSTEM SET temp_buffers = '10MB'")
        server.stop()
        server.start("include_dir = 'conf.d'")
        lines = conf_lines.in_effect(conf_lines.read(server.data / "postgresql.conf", server.data))
        for name in ("work_mem", "cluster_name", "temp_buffers", "lock_timeout"):
            assert lines[name].value == server.sql(f"SHOW {name}")


def test_the_clusters_socket_directory_comes_first_and_a_missing_one_is_left_out():
    with local_postgres() as server:
        with (server.data / "postgresql.conf").open("a") as conf:
            conf.write(f"""unix_socket_directories = '/none, "/tmp", {server.directory}/.'\n""")
        assert conf_lines.socket_directories(server.instance) == [str(server.directory), "/tmp"]
