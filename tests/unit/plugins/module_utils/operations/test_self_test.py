# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The command line of the self-test's steps, and the data that it finds."""

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.common.errors import PghaError
from ansible_collections.pgha.cluster.plugins.module_utils.common.runner import Completed
from ansible_collections.pgha.cluster.plugins.module_utils.common.system import held_data
from ansible_collections.pgha.cluster.plugins.module_utils.operations import self_test


@pytest.mark.parametrize("playbook", ["pgha.cluster.self_test", "playbooks/self_test.yml"])
def test_a_step_gets_every_option(playbook):
    before, after = ["-i", "self_test.yml"], ["-e", "@my/self_test.yml", "--vault-id", "a@file", "-v"]
    assert self_test.options_of(["ansible-playbook", *before, playbook, *after]) == [*before, *after]


@pytest.mark.parametrize("option", ["-K", "-bK", "--ask-vault-pass", "--vault-id=dev@prompt"])
def test_a_prompt_is_refused(option):
    with pytest.raises(PghaError, match="no terminal"):
        self_test.options_of(["ansible-playbook", "pgha.cluster.self_test", option])


def test_a_playbook_that_imports_it_is_refused():
    with pytest.raises(PghaError, match="must be named"):
        self_test.options_of(["ansible-playbook", "site.yml"])


def test_an_inventory_with_another_cluster_is_refused(monkeypatch, tmp_path):
    monkeypatch.setattr("sys.argv", ["ansible-playbook", "pgha.cluster.self_test"])
    with pytest.raises(PghaError, match="names another cluster"):
        self_test.check([], {}, "n1", "orders", tmp_path, alone=False)


@pytest.mark.parametrize(("status", "more"), [(0, ["a signature on /dev/sdb"]), (2, [])])
def test_running_servers_backups_and_used_disks_are_data(tmp_path, monkeypatch, status, more):
    monkeypatch.setattr(held_data, "run", lambda _argv, **_options: Completed(status, "", ""))
    backups = tmp_path / "var/lib/pgbackrest/backup/old"
    for path, text in ((backups / "backup.info", ""), ("proc/7/comm", "postgres\n"), ("proc/8/comm", "sshd\n")):
        (tmp_path / path).parent.mkdir(parents=True)
        (tmp_path / path).write_text(text)
    (tmp_path / "proc/7/cwd").symlink_to("/srv/data")
    assert set(held_data.find("/dev/sdb", tmp_path)["places"]) == {"/srv/data", str(backups), *more}
