# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""All code has a test, every test asserts something, and every fixture names its source."""

from __future__ import annotations

import ast
import functools
from pathlib import Path

import pytest

from . import house

# Gateways and the boundary to Ansible are covered by the modules' own tests, against real processes.
GATEWAYS = {"__init__.py", "gateway.py", "boundary.py"}
UTILS = [path for path in house.files("plugins/module_utils/*.py") if path.name not in GATEWAYS]
FILTERS = [path for path in house.files("plugins/filter/*.py") if path.name != "__init__.py"]
UNIT_TESTS = house.files("tests/unit/*.py", "tests/local/*.py")
TESTS = [path for path in house.files("tests/*.py", "molecule/*.py") if path.name.startswith("test_")]
FIXTURES = sorted({path.parent for path in house.files("tests/fixtures/*")})
# Prefixes of helpers that contain their own assertions.
ASSERTING = ("assert", "check", "fail", "must", "refuse", "wait", "writes_return", "primary_is")


@pytest.mark.parametrize("module", house.MODULES)
def test_a_module_has_its_test_file(module: str) -> None:
    assert any(path.match(f"plugins/modules/test_{module}.py") for path in TESTS), f"test_{module}.py is missing"


@pytest.mark.parametrize("path", UTILS + FILTERS, ids=house.name_of)
def test_code_that_modules_share_is_imported_by_a_unit_test(path: Path) -> None:
    parts = path.relative_to(house.ROOT).with_suffix("").parts
    package, name = ".".join(parts[:-1]), parts[-1]
    found = any(
        module.endswith(f"{package}.{name}") or (module.endswith(package) and name in names)
        for test in UNIT_TESTS
        for module, names in _imports(test)
    )
    assert found, f"no unit test imports {house.name_of(path)}"


@functools.cache
def _imports(test: Path) -> list[tuple[str, frozenset[str]]]:
    """Return the modules that a test imports, each with the names that it takes from there."""
    found = []
    for node in ast.walk(ast.parse(test.read_text(encoding="utf-8"))):
        if isinstance(node, ast.ImportFrom):
            found.append((node.module or "", frozenset(alias.name for alias in node.names)))
        elif isinstance(node, ast.Import):
            found += [(alias.name, frozenset()) for alias in node.names]
    return found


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
