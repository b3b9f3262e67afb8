# SPDX-License-Identifier: GPL-3.0-or-later
"""The preconditions of the playbooks that use the backups."""

from ansible_collections.pgha.cluster.tests.support.local.module_process import run_call


def check(operation, primary=None, backup=True, **options):
    nodes = [
        {
            "name": name,
            "postgres": {"role": role, "running": True, **(more or {})},
            "backup": {"checked": True} if backup else {},
        }
        for name, role, more in (("n1", "primary", primary), ("n2", "standby", None))
    ]
    return run_call(f"operations.backup.check_{operation}", {"servers": nodes, **options})


def test_a_backup_needs_an_archiving_primary():
    assert check("backup")["node"] == "n1"
    assert "set up for backups" in check("backup", backup=False)["msg"]
    assert "rolling_restart" in check("backup", {"restart_pending": ["archive_mode"]})["msg"]


def test_a_backup_names_the_standbys_that_record_the_names_of_the_tables():
    assert check("backup")["standbys"] == ["n2"]


def test_a_standby_verifies_unless_a_node_is_named():
    assert (check("verification")["node"], check("verification", node="n1")["node"]) == ("n2", "n1")
    assert "n9 is not" in check("verification", node="n9")["msg"]


def test_a_restore_needs_a_target_with_a_zone():
    assert check("restore", options={"restore_to": "latest"})["target"] == {
        "kind": "latest",
        "value": "",
        "timeline": 0,
    }
    assert "no time zone" in check("restore", options={"restore_to": "2026-01-31T11:59"})["msg"]
