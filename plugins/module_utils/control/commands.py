# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The commands of ``pgha`` that involve all nodes.

This module util is private to the collection.
"""

from __future__ import annotations

import argparse
import contextlib
import json
import sys
from typing import Any

from ..common.errors import UNCHANGED, PghaError
from .channel import Settings, connect


def _print(line: str) -> None:
    sys.stdout.write(line + "\n")
    sys.stdout.flush()


def why(options: argparse.Namespace, settings: Settings, *, observed: bool) -> None:
    """Explain this node's role.

    :param observed: pgha-observer publishes a current state.
    """
    from .service import Survey  # noqa: PLC0415
    from .why import explain, lines  # noqa: PLC0415

    with contextlib.closing(Survey(settings)) as survey:
        if own := survey.facts[settings.name]:
            own.setdefault("vitals", {})["observer_stale"] = not observed
        answer = explain(settings, survey.facts, survey.silent)
    _print(json.dumps(answer, indent=2) if options.json else "\n".join(lines(answer)))


def switchover(options: argparse.Namespace, settings: Settings) -> None:
    """Have this node's pgha-control switch over, and show its progress."""
    accepted = [code.strip() for codes in options.accept for code in codes.split(",") if code.strip()]
    request = {"verb": "switchover", "target": options.target, "accept": accepted, "pause": not options.no_pause}

    def call(*, check: bool) -> dict[str, Any]:
        with contextlib.closing(connect(settings, settings.name)) as channel:
            channel.send(**request, check=check)
            return channel.follow(_print)

    if options.check:
        call(check=True)
        _print(UNCHANGED)
        return
    if not options.yes:
        if not sys.stdin.isatty():
            raise PghaError(f"There is no terminal to confirm the switchover on. {UNCHANGED}", next_step="add --yes")
        if not (plan := call(check=True))["needed"]:
            return
        _print(f"Switch {settings.expected['cluster']} over from {plan['primary']} to {plan['target']}? [y/N]")
        if sys.stdin.readline().strip().lower() not in ("y", "yes"):
            raise PghaError(f"It was not confirmed. {UNCHANGED}")
        # The answer may have taken hours, so everything is checked again.
        request |= {"primary": plan["primary"], "target": plan["target"]}
    call(check=False)
