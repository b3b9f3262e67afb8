# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The ``pgha-agent`` command line: the daemon, and the verbs for operators, monitoring, keepalived and playbooks.

Each verb imports only what it needs, because keepalived runs ``check alive`` every two seconds.
"""

from __future__ import annotations

import argparse
import json
import os
import sys

from . import client

DENIED, NO_RESPONSE = 3, 4
"""Exit codes besides 1 (refused) and 2 (usage error). ``check`` uses the Nagios plugin codes."""

HELP = {
    "run": "run the daemon (used by systemd)",
    "status": "show the state of this node and its peer",
    "check": "run a monitoring check (Nagios plugin conventions)",
    "why": "show the last decision, the observation behind it, and recent events",
    "init": "start the first term with this node as primary, as a deploy does",
    "join": "declare this node's data a copy of the primary, as a rebuild does",
    "leave": "declare that this node is no longer a standby, as a rebuild does",
}


def parser() -> argparse.ArgumentParser:
    """Return the argument parser."""
    top = argparse.ArgumentParser(prog="pgha-agent", description="The failover agent of pgha.cluster.")
    common = argparse.ArgumentParser(add_help=False)
    common.add_argument("--json", action="store_true", help="print JSON")
    common.add_argument("--run-directory", default=client.RUN_DIRECTORY, help="the directory of the control socket")
    verbs = top.add_subparsers(dest="verb", required=True, metavar="COMMAND")
    commands = {name: verbs.add_parser(name, parents=[common], help=text) for name, text in HELP.items()}
    commands["run"].add_argument("--config", default="/etc/pgha/agent.json", help="the configuration file")
    commands["run"].add_argument(
        "--check-config",
        action="store_true",
        help="validate the configuration file and exit",
    )
    subjects = ("all", "agent", "lag", "redundancy", "fencing", "write", "alive")
    commands["check"].add_argument("subject", nargs="?", default="all", choices=subjects, help="what to check")
    for level in ("warning", "critical"):
        commands["check"].add_argument(
            f"--lag-{level}", type=int, metavar="BYTES", help=f"the {level} threshold for lag"
        )
    return top


def _print(line: str) -> None:
    """Print a line unbuffered, so that progress is visible while the command runs."""
    sys.stdout.write(line + "\n")
    sys.stdout.flush()


def main(arguments: list[str] | None = None) -> int:
    """Run a command line and return the exit code."""
    given = sys.argv[1:] if arguments is None else arguments
    if given in (["check", "alive"], ["check", "write"]):
        return _quick_check(client.RUN_DIRECTORY, given[1])
    options = parser().parse_args(given)
    try:
        return int(_VERBS.get(options.verb, _simple_request)(options))
    except client.DeniedError as error:
        return _fail(str(error), DENIED)
    except client.NoResponseError as error:
        return _fail(str(error), NO_RESPONSE)
    except client.RefusedError as error:
        return _fail(str(error), 1)


def _fail(text: str, status: int) -> int:
    sys.stderr.write(text + "\n")
    return status


def _run(options: argparse.Namespace) -> int:
    from ...common.errors import PghaError  # noqa: PLC0415
    from .. import config  # noqa: PLC0415

    try:
        loaded = config.load(options.config)
        if not options.check_config:
            if loaded.nodes:
                from ..voting.daemon import run  # noqa: PLC0415
            else:
                from ..runtime.daemon import run  # noqa: PLC0415
            run(loaded)
            # Everything is closed. A normal exit would wait for a thread that queries an unresponsive BMC.
            os._exit(0)
    except PghaError as error:
        return _fail(error.as_result()["msg"], 1)
    return 0


def _show(options: argparse.Namespace) -> int:
    from .text import status_text, why_text  # noqa: PLC0415

    request, text_of = ("status", status_text) if options.verb == "status" else ("events", why_text)
    answer = client.ask(options.run_directory, request)
    _print(json.dumps(answer, indent=2) if options.json else text_of(answer))
    return 0


def _quick_check(run_directory: str, subject: str) -> int:
    """The fast path for frequent checks. The main loop itself responds, and no response is a failure (S3)."""
    try:
        may = client.ask(run_directory, "write")["write"]
    except (client.NoResponseError, client.RefusedError, client.DeniedError) as error:
        return _fail(str(error), 2)
    if subject == "alive":
        _print("PGHA alive OK - pgha-agent responds")
        return 0
    _print(f"PGHA write {'OK - this node may' if may else 'CRITICAL - this node must not'} hold the write VIP")
    return 0 if may else 2


def _check(options: argparse.Namespace) -> int:
    if options.subject == "alive":
        return _quick_check(options.run_directory, options.subject)
    from . import nagios  # noqa: PLC0415

    status = None
    try:
        status = client.ask(options.run_directory, "status")
    except client.DeniedError as error:
        _print(f"PGHA {options.subject} UNKNOWN - {error}")
        return nagios.UNKNOWN
    except (client.NoResponseError, client.RefusedError):
        pass
    level, line = nagios.check(status, options.subject, options.lag_warning, options.lag_critical)
    _print(json.dumps({"status": level, "line": line}) if options.json else line)
    return level


def _simple_request(options: argparse.Namespace) -> int:
    """Send a request that is complete with its response."""
    answer = client.ask(options.run_directory, options.verb)
    _print(json.dumps(answer) if options.json else ", ".join(f"{name}: {value}" for name, value in answer.items()))
    return 0


_VERBS = {
    "run": _run,
    "status": _show,
    "check": _check,
    "why": _show,
}
