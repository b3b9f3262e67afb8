# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Only the adapters in stacks/ know a stack's name and the format of its facts."""

import ast
from pathlib import Path

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.stacks.registry import STACKS

from . import house

UTILS = house.ROOT / "plugins" / "module_utils"
# pgha-agent selects its witness by its own configuration, which happens to use two of the names.
EXEMPT = (UTILS / "stacks", UTILS / "agent")


def sources(*directories: Path) -> dict[Path, str]:
    paths = (path for directory in directories for path in directory.rglob("*.py"))
    return {path: path.read_text(encoding="utf-8") for path in paths}


def names_a_stack(node: ast.AST) -> bool:
    return any(isinstance(one, ast.Constant) and one.value in STACKS for one in ast.walk(node))


def comparisons(source: str) -> list[str]:
    """Return the comparisons of a stack with a name. "vote" and "pacemaker" also name a host's role and a service."""
    nodes = list(ast.walk(ast.parse(source)))
    found = [(node, ast.unparse(node)) for node in nodes if isinstance(node, ast.Compare)]
    found += [(node, ast.unparse(node.subject)) for node in nodes if isinstance(node, ast.Match)]
    return [text for node, text in found if "stack" in text.lower() and names_a_stack(node)]


@pytest.mark.parametrize(
    "source", ["stack == 'drbd'", "values.get('stack') in ('vote', 'x')", "match cluster.stack:\n case 'vote': pass"]
)
def test_a_comparison_is_recognised(source: str) -> None:
    assert comparisons(source)


def test_no_code_outside_the_adapters_compares_a_stack_s_name() -> None:
    found = [
        f"{house.name_of(path)}: {text}"
        for path, source in sources(house.ROOT / "plugins").items()
        if "stack" in source and not any(path.is_relative_to(place) for place in EXEMPT)
        for text in comparisons(source)
    ]
    assert not found


def reads_from_a_task(node: ast.AST) -> bool:
    """A function that a task calls gets plain data, and converts it itself or with a function named ``read_*``."""
    if not isinstance(node, ast.FunctionDef):
        return False
    return node.name.lstrip("_").startswith("read_") or bool(
        {"reads", "acts"} & set(map(ast.unparse, node.decorator_list))
    )


def test_status_and_operations_name_no_stack_and_read_no_untyped_data() -> None:
    for path, source in sources(UTILS / "status", UTILS / "operations").items():
        tree = ast.parse(source)
        assert not names_a_stack(tree), house.name_of(path)
        for rule in (node for node in tree.body if not reads_from_a_task(node)):
            assert "Any" not in {node.id for node in ast.walk(rule) if isinstance(node, ast.Name)}, house.name_of(path)
