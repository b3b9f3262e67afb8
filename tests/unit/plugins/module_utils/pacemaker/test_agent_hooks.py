# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The check of the resource agent. The server tests run it on the packaged agent, and on changed copies of that."""

from pathlib import Path

from ansible_collections.pgha.cluster.plugins.module_utils.pacemaker.agent_hooks import HOOKS, missing, problems


def test_a_hook_counts_as_code_in_its_function_only() -> None:
    def starts(text: str) -> bool:
        return "starts PostgreSQL through pgctl" not in {hook.what for hook in missing(text)}

    assert starts('pgsql_real_start()\n{\n\tdo_it "${OCF_RESKEY_pgctl} \\\n\t\tstart"\n}\n')
    assert not starts("pgsql_real_start() {\n\t# $OCF_RESKEY_pgctl start\n\tkill -HUP 1\n}\n")
    assert not starts("other() {\n\t$OCF_RESKEY_pgctl start\n}\n")


def test_an_agent_without_the_hooks_is_named(tmp_path: Path) -> None:
    assert "cannot be read" in problems(tmp_path / "pgsql")[0]
    (tmp_path / "pgsql").write_text("#!/bin/sh\n")
    found = problems(tmp_path / "pgsql")
    assert len(found) == len(HOOKS)
    assert any("no longer starts PostgreSQL through pgctl" in one for one in found)
