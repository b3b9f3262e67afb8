# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The command ``pgha-backup``, which the timers and the playbooks run."""

from __future__ import annotations

import argparse
import itertools
import json
import math
import os
import signal
import sys
import time
from collections.abc import Sequence
from typing import Any

from ..backup import config as backup_config
from ..backup import health, job, job_state, restore, take, transactions, verify
from ..backup.delivery import Delivery
from ..backup.pgbackrest import SETTLE_SECONDS, PgBackRest, Progress
from ..backup.recover_data import Recovery, Request
from ..backup.target import Target
from ..common.errors import PghaError
from ..common.system import users
from ..runtime.records import write_json
from .state import snapshot

REPORT_SECONDS = 1.0


def parser() -> argparse.ArgumentParser:
    """Return the argument parser."""
    top = argparse.ArgumentParser(prog="pgha-backup", description="The backups of a pgha.cluster cluster.")
    top.add_argument("cluster", help="its name; with _second appended for the second repository")
    top.add_argument("--token", default="", help="report to the playbook that has given this token")
    verbs = top.add_subparsers(dest="verb", required=True, metavar="COMMAND")
    backup = verbs.add_parser("backup", help="take a backup")
    backup.add_argument("--type", choices=list(take.TYPES), default="incremental")
    proof = verbs.add_parser("verify", help="restore the latest backup to a scratch directory, and check it")
    for one in (backup, proof):
        one.add_argument("--scheduled", action="store_true", help="do nothing if it is the turn of another node")
    verbs.add_parser("check", help="query the repository for the status, and fill gaps in the archive")
    recover = verbs.add_parser("recover", help="recover beside the live data (used by restore.yml)")
    extract = verbs.add_parser("recover-data", help="get a database or tables back (used by recover_data.yml)")
    for one, name in itertools.product((recover, extract), ("kind", "value", "timeline")):
        one.add_argument(f"--{name}", required=True)
    for name in ("database", "into", "dump"):
        extract.add_argument(f"--{name}", default="")
    for name in ("table", "schema"):
        extract.add_argument(f"--{name}", action="append", default=[])
    extract.add_argument("--rooms", type=json.loads, default={})
    search = verbs.add_parser("search", help="list drops and large changes (used by find_transactions.yml)")
    for name in ("since", "until"):
        search.add_argument(f"--{name}", type=float, default=math.inf)
    search.add_argument("--limit", type=int, default=transactions.LIMIT)
    for one in (extract, search):
        one.add_argument("--check", action="store_true", help="recover nothing")
    verbs.add_parser("archive", help="on the primary, archive the current WAL file")
    return top


def verifies(state: snapshot.Snapshot | None, *, standbys: bool) -> bool:
    """Return whether a node runs the scheduled verification: the first standby that could take over, or the primary."""
    if state is None:
        return False
    return state.name == min(state.manager.candidates if standbys else [], default=state.manager.primary)


def _recover(
    options: argparse.Namespace, config: backup_config.BackupConfig, tool: PgBackRest, progress: Progress
) -> list[str]:
    target = Target(options.kind, options.value, int(options.timeline))
    if options.verb == "recover":
        return restore.recover(config, tool, target, progress)
    delivery = Delivery(config, options.into, options.dump, options.rooms, progress)
    recovery = Recovery(tool, Request(target, options.database, options.table, options.schema), delivery)
    return recovery.describe() if options.check else recovery.run()


def _stop(_number: int, _frame: object) -> None:
    """Leave through the handlers that remove a copy."""
    raise SystemExit("pgha-backup was stopped.")


def _run(
    options: argparse.Namespace, config: backup_config.BackupConfig, tool: PgBackRest, progress: Progress
) -> list[str]:
    if options.verb == "backup":
        if options.scheduled and config.instance.data_directory and not health.is_primary(config.data):
            return ["The primary takes the backup."]
        with job_state.recording(config, progress) as advance:
            return take.take(config, tool, options.type, advance)
    if not config.instance.data_directory:
        raise PghaError(f"Run 'pgha-backup {config.stanza} {options.verb}' on a database node.")
    if options.verb == "verify":
        if options.scheduled and not verifies(snapshot.read(time.monotonic()), standbys=config.standbys):
            return ["Another node verifies the backup."]
        return verify.verify(config, tool, progress)
    if options.verb.startswith("recover"):
        return _recover(options, config, tool, progress)
    if options.verb == "search":
        return transactions.search(config, tool, options.since, options.until, progress, limit=options.limit)
    others = (PgBackRest(stanza) for stanza in backup_config.stanzas_of(config.cluster) if stanza != config.stanza)
    archives = options.verb == "archive"
    return restore.archive_now(config, tool) if archives else health.check(config, tool, next(others, None))


class Report:
    """The file through which a playbook follows a job."""

    def __init__(self, config: backup_config.BackupConfig, token: str) -> None:
        self._path, self._token, self._written = config.state_file(job.REPORT), token, float("-inf")

    def write(self, **content: Any) -> None:
        """Replace the report."""
        if self._token:
            write_json(self._path, {"token": self._token, **content})

    def progress(self, text: str) -> None:
        """Report progress, but not for each file."""
        if time.monotonic() - self._written >= REPORT_SECONDS:
            self._written = time.monotonic()
            self.write(progress=text)


def main(arguments: Sequence[str]) -> int:
    """Run a command line and return the exit status."""
    options, report = parser().parse_args(arguments), None
    tool = PgBackRest(options.cluster, settle_seconds=SETTLE_SECONDS)
    try:
        config = backup_config.load(options.cluster)
        if os.geteuid() == 0:
            users.become(users.OWNER)
        report = Report(config, options.token)
        report.write(progress="starting")
        signal.signal(signal.SIGTERM, _stop)
        lines = _run(options, config, tool, report.progress)
    except (PghaError, OSError) as failed:
        result = (failed if isinstance(failed, PghaError) else PghaError(str(failed))).as_result()
        sys.stderr.write(result["msg"] + "\n")
        if report:
            report.write(error=result["error"])
        return 1
    finally:
        sys.stderr.writelines(f"pgBackRest: {warning}\n" for warning in tool.warnings)
    report.write(lines=lines, warnings=[f"pgBackRest: {warning}" for warning in tool.warnings])
    sys.stdout.writelines(f"{line}\n" for line in lines)
    return 0
