# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Workaround for a ``crm_attribute`` that misparses ``-p -v -INFINITY``, which the pgsql resource agent runs.

An affected version parses the score as options, including ``-N FINITY``, and reports an unknown node. The resource
agent retries until its start times out. The bug is detected by running the tool, not by its version number.

The packaged tool is diverted, so that a package upgrade replaces the real tool and not the wrapper.

This module util is private to the collection.
"""

from __future__ import annotations

import enum
import os
from dataclasses import dataclass
from pathlib import Path

from ..common.errors import PghaError
from ..common.files import write_atomically
from ..common.runner import Runner, output_of

_PROBE_NODE = "pgha-probe"
_WRAPPER = """#!/bin/sh
# Managed by pgha.cluster. This crm_attribute parses "-p -v -INFINITY" as "-N FINITY"; the long option works.
# Only that form is rewritten. All other arguments are passed to the real tool unchanged.
if [ "$1" = "-p" ] && [ "$2" = "-v" ] && [ "$3" = "-INFINITY" ]; then
    shift
    set -- --promotion "$@"
fi
exec {real} "$@"
"""


class Reading(enum.Enum):
    """How a tool parses the resource agent's arguments."""

    RIGHT = "right"
    WRONG = "wrong"


class Step(enum.Enum):
    """What to do, in this order."""

    DIVERT = "divert the package's crm_attribute"
    KEEP_REAL = "keep the real tool under its new name"
    WRAP = "place the wrapper"
    UNWRAP = "put the real tool back in its place"
    UNDIVERT = "end the diversion"


@dataclass(frozen=True)
class State:
    """The current state of the tool.

    :ivar reading: how the real tool parses the resource agent's arguments.
    :ivar diverted: whether dpkg has the diversion.
    :ivar real_kept: whether the real tool exists under its new name.
    :ivar wrapped: whether the current version of the wrapper is installed.
    """

    reading: Reading
    diverted: bool
    real_kept: bool
    wrapped: bool


def plan_workaround(state: State) -> tuple[Step, ...]:
    """Return the steps to take. A working tool is in place after each one, so an interruption is harmless."""
    if state.reading is Reading.WRONG:
        wanted = ((Step.DIVERT, state.diverted), (Step.KEEP_REAL, state.real_kept), (Step.WRAP, state.wrapped))
        return tuple(step for step, done in wanted if not done)
    undo = ((Step.UNWRAP, state.real_kept), (Step.UNDIVERT, state.diverted))
    return tuple(step for step, needed in undo if needed)


class WorkaroundGateway:
    """The tool, its diversion and its wrapper on this node."""

    def __init__(self, run: Runner, tool: str) -> None:
        self._run = run
        self._tool = Path(tool)
        self._real = self._tool.with_name(f"{self._tool.name}.pgha-real")
        self._wrapper = _WRAPPER.format(real=self._real)

    @property
    def installed(self) -> bool:
        """Whether the tool is installed."""
        return self._tool.exists()

    def state(self) -> State:
        """Read the current state."""
        listed = self._run(["dpkg-divert", "--list", str(self._tool)], timeout=60).stdout
        text = self._tool.read_bytes()
        return State(
            self.reading(self._real if self._real.exists() else self._tool),
            diverted=str(self._real) in listed,
            real_kept=self._real.exists(),
            wrapped=text == self._wrapper.encode() and os.access(self._tool, os.X_OK),
        )

    def reading(self, tool: Path | None = None) -> Reading:
        """Run the tool on an empty CIB for a node that does not exist, and check which node name it reports."""
        empty = self._run(["cibadmin", "--empty"], timeout=60).stdout
        argv = [str(tool or self._tool), "-p", "-v", "-INFINITY"]
        env = {
            "CIB_file": "/dev/stdin",
            "OCF_RESOURCE_INSTANCE": _PROBE_NODE,
            "OCF_RESKEY_CRM_meta_on_node": _PROBE_NODE,
        }
        output = self._run(argv, timeout=60, stdin=empty, env=env).stderr
        if "name=FINITY" in output:
            return Reading.WRONG
        if f"name={_PROBE_NODE}" in output:
            return Reading.RIGHT
        raise PghaError(
            "Could not determine how this crm_attribute parses a promotion score of -INFINITY.",
            ran=argv,
            said=output,
            expected=f"an error about the node {_PROBE_NODE} or, from an affected version, the node FINITY",
            next_step="a standby cannot start with an affected version: try `crm_attribute -p -v -INFINITY` by hand",
        )

    def take(self, step: Step) -> None:
        """Perform one step."""
        divert = ["dpkg-divert", "--local", "--no-rename", "--divert", str(self._real)]
        owner = (os.geteuid(), os.getegid())
        if step is Step.DIVERT:
            self._must([*divert, "--add", str(self._tool)])
        elif step is Step.KEEP_REAL:
            write_atomically(self._real, self._tool.read_bytes(), 0o755, owner)
        elif step is Step.WRAP:
            write_atomically(self._tool, self._wrapper.encode("ascii"), 0o755, owner)
        elif step is Step.UNWRAP:
            self._real.replace(self._tool)
        else:
            self._must(["dpkg-divert", "--local", "--no-rename", "--remove", str(self._tool)])

    def _must(self, argv: list[str]) -> None:
        advice = f"see `dpkg-divert --list {self._tool}`"
        output_of(argv, "dpkg-divert failed.", timeout=60, runner=self._run, next_step=advice)
