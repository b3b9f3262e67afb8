# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The program ocf:pgha:pgsql.

Pacemaker starts it for each action, and clients wait for several in a row. So the two actions of a failover that have
nothing to compute are done here, and only the others load the rest.
"""

from __future__ import annotations

import os
import sys

from . import requests


def shortcut(action: str, run_directory: str = requests.RUN_DIRECTORY) -> int | None:
    """Return the exit status of an action that needs no more than this; None for any other."""
    # The demotion has stopped PostgreSQL, and a start would have removed this file.
    demoted = os.access(mark := f"{run_directory}/{requests.DEMOTED}", os.F_OK)
    if action == "stop" and demoted:
        os.unlink(mark)  # noqa: PTH108  # pathlib doubles the start-up time
        return 0
    if (
        action == "promote"
        and not demoted
        and (answer := requests.ask(f"{run_directory}/socket", requests.PROMOTE, None))
    ):
        if answer == requests.STOPPED:
            # It may need a start with higher limits.
            return None
        if answer != requests.OK:
            sys.stderr.write(f"ocf-exit-reason:Not promoted: {answer}\n")
        return int(answer != requests.OK)
    return None


def main(arguments: list[str]) -> int:
    """Run one action."""
    status = shortcut(arguments[0]) if len(arguments) == 1 and "OCF_RESKEY_settings" not in os.environ else None
    if status is not None:
        return status
    from .resource_agent import main as run  # noqa: PLC0415

    return run(arguments)
