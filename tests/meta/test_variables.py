# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Playbooks and roles read the ``pgha_*`` variables only through the schema."""

import re
from pathlib import Path

from ansible_collections.pgha.cluster.plugins.filter.configuration import KEYS
from ansible_collections.pgha.cluster.plugins.module_utils.inventory.schema import INTERNAL, VARIABLES
from ansible_collections.pgha.cluster.tests.support.operations.playbooks import PROJECT

EXPRESSION = re.compile(r"\{\{.*?\}\}|\{%.*?%\}|^ *(?:when|that|until): [^\n]*", re.DOTALL | re.MULTILINE)
SOURCES = ("playbooks/**/*.yml", "roles/*/*/**/*.yml", "roles/*/templates/**/*")


def files(*patterns: str) -> list[Path]:
    found = [path for pattern in patterns for path in PROJECT.glob(pattern) if path.is_file()]
    assert found
    return found


def in_expressions(pattern: str) -> list[str]:
    return [
        f"{path.relative_to(PROJECT)}: {use[0]}"
        for path in files(*SOURCES)
        for expression in EXPRESSION.findall(path.read_text("utf-8"))
        for use in re.finditer(pattern, expression)
    ]


def test_the_schema_has_exactly_the_variables_that_are_used() -> None:
    places = files(
        "playbooks/**/*.yml", "roles/stack_*/*/*", "roles/common_*/*/*", "plugins/module_utils/inventory/**/*.py"
    )
    text = "\n".join(path.read_text("utf-8") for path in places if path.name != "schema.py")
    resolver = (PROJECT / "plugins/filter/configuration.py").read_text("utf-8")
    used = {*re.findall(r"\bpgha_(?:config\.)?([a-z0-9_]+)", text), *re.findall(r'self\["(\w+)"\]', resolver)}
    assert {*VARIABLES, *INTERNAL} - {"config"} <= used


def test_every_key_of_the_configuration_that_is_read_exists() -> None:
    assert not in_expressions(rf"pgha_config\.(?!({'|'.join((*KEYS, 'summary'))})\b)\w+")


def test_no_role_reads_a_private_variable_of_the_playbooks() -> None:
    assert not [path for path in files("roles/*/*/**/*.yml", "roles/*/templates/*") if "__pgha_" in path.read_text()]


def test_no_expression_reads_a_variable_that_the_schema_lacks() -> None:
    known = "|".join((*VARIABLES, *INTERNAL))
    assert not in_expressions(rf"(?<![\w'\"./-])pgha_(?!({known})\b)\w+")


def test_every_variable_is_read_from_the_configuration() -> None:
    """``pgha_secrets_file`` is resolved per host."""
    names = "|".join(set(VARIABLES) - {"secrets_file"})
    assert not in_expressions(rf"(?<![\w'])pgha_({names})\b(?!=)")


def test_no_variable_has_a_default_outside_the_schema() -> None:
    names = "|".join(VARIABLES)
    read = rf"pgha_config\.({names})\b"
    assert not in_expressions(rf"{read} *(\| *(default|d)\b|is (not |un)?defined)")
    assigned = re.compile(rf"^pgha_({names}):", re.MULTILINE)
    assert not [
        path for path in files("roles/*/defaults/*", "roles/*/vars/*") if assigned.search(path.read_text("utf-8"))
    ]
