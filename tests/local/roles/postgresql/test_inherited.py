# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Every node gets the settings of an adopted server that change the results of queries."""

import os
import subprocess

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.config import inherited
from ansible_collections.pgha.cluster.tests.support.local.postgres import local_postgres
from ansible_collections.pgha.cluster.tests.support.operations.playbooks import play_here

OWN = "timezone = 'Asia/Tokyo'\nsearch_path = '\"it''s {{ x }}\", public'\nDateStyle = 'iso, dmy'\nwork_mem = 9MB\n"
SHOWN = {
    "timezone": "Asia/Tokyo",
    "search_path": '"it\'s {{ x }}", public',
    "datestyle": "ISO, YMD",
    "work_mem": "4096",
}


@pytest.mark.slow
@pytest.mark.skipif(os.geteuid() != 0, reason="the files belong to postgres")
def test_a_clone_and_a_later_node_answer_like_the_adopted_server(tmp_path):
    hosts = {name: {"postgresql_config_directory": str(tmp_path / name)} for name in ("n3", "n2", "n1")}
    for name in hosts:
        (tmp_path / name / "conf.d").mkdir(parents=True)
        (tmp_path / name / "postgresql.conf").write_text(OWN * (name == "n1") + "include_dir = 'conf.d'\n")
        (tmp_path / name / "conf.d/50-pgha.conf").write_text("datestyle = 'iso, ymd'\n")
    role = {"ansible.builtin.include_role": {"name": "pgha.cluster.postgresql", "tasks_from": "sizing"}}
    tasks = [
        {**role, "vars": {"postgresql_sizing": {"adopted": "n1"}}},
        {"ansible.builtin.file": {"path": str(tmp_path / "n3" / inherited.FILE), "state": "absent"}},
        role,
        # No server runs that a handler could reload.
        {"ansible.builtin.meta": "end_play"},
    ]
    with local_postgres() as server:
        paths = {"postgresql_bin_directory": str(server.bin), "postgresql_data_directory": str(server.data)}
        play = {"hosts": "all", "gather_facts": False, "vars": paths, "tasks": tasks}
        done = play_here(tmp_path, play, hosts=hosts)
        assert done.returncode == 0, done.stdout + done.stderr
        for node in ("n2", "n3"):
            options = ["-D", server.data, "-c", f"config_file={tmp_path / node}/postgresql.conf"]
            shown = {
                name: subprocess.check_output([server.bin / "postgres", "-C", name, *options], text=True).strip()
                for name in SHOWN
            }
            assert shown == SHOWN


def test_a_value_of_alter_system_is_not_inherited_because_it_could_not_be_reset(tmp_path):
    (tmp_path / "postgresql.conf").write_text("timezone = 'Asia/Tokyo'\n")
    (tmp_path / "postgresql.auto.conf").write_text("timezone = 'UTC'\nsearch_path = 'a'\n")
    assert inherited.of_adopted(tmp_path).splitlines()[1:] == ["timezone = 'Asia/Tokyo'"]
