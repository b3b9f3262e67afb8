# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The server tests with their markers, and the rules that select among them."""

from __future__ import annotations

import json
import os
import subprocess
import sys
import tempfile
from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from pathlib import Path

import pytest

PROJECT = Path(__file__).resolve().parents[2]
TESTS = "molecule/tests/"

MARKERS = (
    "scenarios(*names): the Molecule scenarios that the test applies to; every server test has one",
    "stacks(*names): only on these stacks, in a scenario that runs on several",
    "before_deploy(order): runs before the scenario's deploy, in ascending order",
    "full_only: left out when PGHA_FAULTS=short",
    "requires(*functions): continues from the state that these earlier tests leave, so they are selected with it",
    "prepares_deploy: the scenario's deploy depends on it, so it is always selected",
)


@dataclass(frozen=True)
class ServerTest:
    """One collected test; the fields are those of MARKERS.

    :ivar id: pytest's node id.
    :ivar order: position before the deploy; None for a test that runs after it.
    """

    id: str
    scenarios: Sequence[str] = ()
    stacks: Sequence[str] = ()
    order: int | None = None
    full_only: bool = False
    requires: Sequence[str] = ()
    prepares_deploy: bool = False

    @classmethod
    def of(cls, item: pytest.Item) -> ServerTest:
        """Read the markers of a test. A marker on the function overrides one on its module."""

        def arguments(name: str) -> tuple[str, ...]:
            marker = item.get_closest_marker(name)
            return marker.args if marker else ()

        before = item.get_closest_marker("before_deploy")
        return cls(
            item.nodeid,
            arguments("scenarios"),
            arguments("stacks"),
            before.kwargs.get("order", 0) if before else None,
            item.get_closest_marker("full_only") is not None,
            arguments("requires"),
            item.get_closest_marker("prepares_deploy") is not None,
        )

    @property
    def function(self) -> str:
        """The name of the test function, without parameters."""
        return self.id.partition("::")[2].partition("[")[0]

    def applies(self, scenario: str | None, stack: str, faults: str) -> bool:
        """Return whether the test runs in a scenario (None: in any), on a stack, with a value of PGHA_FAULTS."""
        return (
            (scenario is None or scenario in self.scenarios)
            and (not self.stacks or stack in self.stacks)
            and not (self.full_only and faults == "short")
        )


def in_order(tests: Iterable[ServerTest]) -> list[ServerTest]:
    """Return tests in the order of execution: those before the deploy by their marker, the rest as collected."""
    return sorted(tests, key=lambda test: (test.order is None, test.order or 0))


def with_prerequisites(ids: set[str], available: Sequence[ServerTest]) -> list[ServerTest]:
    """Return the tests with these ids and the ones they depend on, in the order of ``available``."""
    required: set[str] = set()
    selected = []
    # Backwards, because a prerequisite always runs earlier than the test that names it.
    for test in reversed(available):
        if test.id in ids or test.function in required or test.prepares_deploy:
            required.update(test.requires)
            selected.append(test)
    return selected[::-1]


def collect() -> list[ServerTest]:
    """Return every server test in the order of execution. Needs no lab."""
    with tempfile.TemporaryDirectory() as directory:
        path = Path(directory) / "catalog.json"
        done = subprocess.run(
            [sys.executable, "-m", "pytest", "--collect-only", "-qq", TESTS],
            cwd=PROJECT,
            env={**os.environ, "PGHA_CATALOG": str(path)},
            capture_output=True,
            text=True,
            check=False,
        )
        if done.returncode != 0:
            raise ValueError(f"pytest cannot collect the server tests:\n{done.stdout}{done.stderr}")
        return in_order(ServerTest(**fields) for fields in json.loads(path.read_text(encoding="utf-8")))
