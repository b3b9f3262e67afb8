# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Every test asserts something, and every fixture names its source."""

import ast

from . import house

TESTS = [path for path in house.files("tests/*.py", "molecule/*.py") if path.name.startswith("test_")]
FIXTURES = sorted({path.parent for path in house.files("tests/fixtures/*")})
# Prefixes of helpers that contain their own assertions.
ASSERTING = ("assert", "check", "fail", "must", "refuse", "wait", "writes_return", "primary_is")


def _asserts(node: ast.AST) -> bool:
    """Return whether a node of a test's syntax tree is an assertion."""
    if isinstance(node, ast.Assert):
        return True
    if not isinstance(node, ast.Call):
        return False
    called = node.func.attr if isinstance(node.func, ast.Attribute) else getattr(node.func, "id", "")
    return called == "raises" or called.lstrip("_").startswith(ASSERTING)


def test_every_test_asserts_something() -> None:
    idle = []
    for path in TESTS:
        tree = ast.parse(path.read_text(encoding="utf-8"))
        tests = [node for node in ast.walk(tree) if isinstance(node, ast.FunctionDef) and node.name.startswith("test_")]
        assert tests, f"no test in {house.name_of(path)}"
        idle += [
            f"{house.name_of(path)}: {test.name}"
            for test in tests
            if not any(_asserts(node) for node in ast.walk(test))
        ]
    assert not idle


def test_every_fixture_says_where_it_comes_from() -> None:
    # One page for all versions of a tool is enough.
    top = house.ROOT / "tests" / "fixtures"
    silent = []
    for directory in FIXTURES:
        places = [directory, *(parent for parent in directory.parents if parent.is_relative_to(top) and parent != top)]
        if not any((place / "SOURCE.md").exists() for place in places):
            silent.append(house.name_of(directory))
    assert not silent
