# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The module ``cluster_check``."""

import json

import pytest
from ansible.module_utils.basic import AnsibleModule
from ansible.module_utils.testing import patch_module_args
from ansible_collections.pgha.cluster.plugins.modules import cluster_check
from ansible_collections.pgha.cluster.tests.support.local.module_process import run_module, start_module
from ansible_collections.pgha.cluster.tests.unit.plugins.module_utils.inventory.test_validation import good


def test_a_valid_inventory_is_summarised() -> None:
    servers, values = good()
    result = run_module("cluster_check", {"servers": servers, "values": values}, check_mode=True)
    assert result["changed"] is False
    assert any("write 10.0.0.100" in line for line in result["lines"])


def test_the_message_lists_every_problem() -> None:
    servers, values = good()
    values.update(primary="n9", cluster_name=7)
    result = run_module("cluster_check", {"servers": servers, "values": values})
    assert result["failed"] is True
    assert "2 problem(s)" in result["msg"]
    assert "pgha_primary: 'n9'" in result["msg"]
    assert "No host was changed" in result["msg"]


def test_a_risky_but_valid_inventory_gives_a_warning() -> None:
    servers, values = good()
    values["replication_mode"] = "async"
    result = start_module("cluster_check", {"servers": servers, "values": values})
    assert "may lose the last commits" in str(result["warnings"])
    assert "deprecations" not in result


def test_no_password_reaches_the_controllers_log(
    monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    """Ansible logs what a module is called with."""
    servers, values = good()
    servers[0]["settings"] = {"primary_conninfo": "host=n2 password=hidden"}
    values["users"] = [{"name": "app", "password": "private"}]
    logged: list[str] = []
    monkeypatch.setattr(AnsibleModule, "log", lambda _self, text, log_args=None: logged.append(f"{text} {log_args}"))
    with patch_module_args({"servers": servers, "values": values}), pytest.raises(SystemExit):
        cluster_check.main()
    shown = json.loads(capsys.readouterr().out)["msg"]
    assert "values=" in logged[0]
    assert "primary_conninfo = ******** is refused" in shown
    assert not [word for word in ("s3cret", "hidden", "private") if word in shown + logged[0]]
