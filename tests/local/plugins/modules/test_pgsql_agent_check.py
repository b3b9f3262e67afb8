# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The check of the resource agent. The server tests run it on the packaged agent, and on changed copies of that."""

from __future__ import annotations

from pathlib import Path

from ansible_collections.pgha.cluster.plugins.module_utils.pacemaker.agent_hooks import HOOKS, missing
from ansible_collections.pgha.cluster.tests.support.local.module_process import run_module


def test_a_hook_counts_as_code_in_its_function_only() -> None:
    def starts(text: str) -> bool:
        return "starts PostgreSQL through pgctl" not in {hook.what for hook in missing(text)}

    assert starts('pgsql_real_start()\n{\n\tdo_it "${OCF_RESKEY_pgctl} \\\n\t\tstart"\n}\n')
    assert not starts("pgsql_real_start() {\n\t# $OCF_RESKEY_pgctl start\n\tkill -HUP 1\n}\n")
    assert not starts("other() {\n\t$OCF_RESKEY_pgctl start\n}\n")


def test_an_agent_without_the_hooks_is_named_or_refused(tmp_path: Path) -> None:
    (tmp_path / "pgsql").write_text("#!/bin/sh\n")
    given = {"path": str(tmp_path / "pgsql")}
    assert len(run_module("pgsql_agent_check", given)["missing"]) == len(HOOKS)
    refused = run_module("pgsql_agent_check", {**given, "required": True})
    assert refused["failed"] and "no longer starts PostgreSQL through pgctl" in refused["msg"]


def test_a_check_run_before_the_first_deploy_has_no_agent_to_check(tmp_path: Path) -> None:
    given = {"path": str(tmp_path / "pgsql"), "required": True}
    assert run_module("pgsql_agent_check", given, check_mode=True)["missing"] == []
    assert "cannot be read" in run_module("pgsql_agent_check", given)["msg"]
