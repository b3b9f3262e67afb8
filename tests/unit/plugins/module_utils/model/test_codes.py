# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The registry of finding codes, and its use by the code that makes findings."""

import ast
import re

from ansible_collections.pgha.cluster.plugins.module_utils.model.codes import Code, Severity
from ansible_collections.pgha.cluster.plugins.module_utils.model.findings import Finding, actions, problems, warnings
from ansible_collections.pgha.cluster.plugins.module_utils.model.vitals import AILMENTS
from ansible_collections.pgha.cluster.tests.support.operations.playbooks import PROJECT


def first_arguments() -> list[str]:
    """Return the first argument of every call of Finding in the product."""
    return [
        ast.unparse(node.args[0])
        for path in (PROJECT / "plugins").rglob("*.py")
        if "findings import" in (source := path.read_text(encoding="utf-8"))
        for node in ast.walk(ast.parse(source))
        if isinstance(node, ast.Call) and ast.unparse(node.func) == "Finding"
    ]


def test_every_finding_has_a_registered_code_and_every_code_is_used() -> None:
    assert set(first_arguments()) - {"code"} == {f"Code.{code.name}" for code in Code if code not in AILMENTS}


def test_every_code_is_snake_case_and_has_a_one_line_meaning() -> None:
    for code in Code:
        assert re.fullmatch(r"[a-z]+(_[a-z]+)*", code.code)
        assert re.fullmatch(r".+\.", code.meaning)


def test_messages_and_actions_are_listed_once_and_warnings_apart() -> None:
    stopped = [
        Finding(Code.SERVICE_STOPPED, "stopped", action) for action in ("start it", "", "rebuild it", "start it")
    ]
    found = [*stopped, Finding(Code.SETTING_COSTLY, "slow"), Finding(Code.NO_PRIMARY, "down")]
    assert found[-1].severity is Severity.CRITICAL
    assert (problems(found), warnings(found)) == (["stopped", "down"], ["slow"])
    assert actions(found) == ["start it", "rebuild it"]
