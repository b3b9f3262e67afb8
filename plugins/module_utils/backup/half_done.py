# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keeps a recovery from ending with half of a statement that no rollback undoes. See docs/adr/backups.md."""

from __future__ import annotations

import contextlib
import math
import re
import tempfile
from collections.abc import Iterable, Iterator
from pathlib import Path

from ..common.errors import PghaError
from ..postgres.config import private_instance
from ..postgres.gateway import Session
from ..postgres.model import Lsn
from .restore_plan import RestorePlan, new_history
from .scratch import Scratch
from .target import LSN, TIME, Target
from .wal_reader import COMMIT, SLACK_SECONDS, Record, WalReader

NEAR_BYTES = 64 * 2**20
"""The files of a database or tablespace are removed just before the commit, so within this much WAL."""
SHARED_IN_PLACE = "^rmgr: Heap .*desc: INPLACE .*rel 1664/0/"
"""DROP DATABASE begins by marking its row as invalid in this way."""
WANTED = f"{COMMIT}|desc: (ABORT|PREPARE)|^rmgr: (Database|Tablespace) .*desc: DROP|^rmgr: Sequence |{SHARED_IN_PLACE}"
INVALID = """
SELECT oid, datname, ctid::text, pg_relation_filenode('pg_database'), pg_stat_file(
    CASE dattablespace WHEN 1663 THEN 'base' ELSE format('pg_tblspc/%%s/PG_%%s_%%s', dattablespace,
        current_setting('server_version_num')::int / 10000, (pg_control_system()).catalog_version_no) END
    || format('/%%s/pg_filenode.map', oid), true) IS DISTINCT FROM NULL
FROM pg_database WHERE datconnlimit = -2 ORDER BY datname
"""


def earlier_end(records: Iterable[Record], target: Target) -> tuple[Record | None, int]:
    """Return the record before which recovery must end in place of the target, and how many commits that leaves out.

    Recovery to a time runs on to the next commit. So it would also replay what that transaction did outside the rules
    of transactions, such as ``setval``.
    """
    limit = Lsn.parse(target.value).value if target.kind == LSN else math.inf
    since_commit, drops, commits = None, dict[int, tuple[Record, int]](), 0
    stream = iter(records)
    for record in stream:
        if record.lsn >= limit or (target.kind == TIME and record.committed > target.moment):
            break
        if record.manager == "Transaction":
            drops.pop(record.xid, None)
            commits += bool(record.committed)
            since_commit = since_commit if record.text.startswith("ABORT") else None
        elif record.manager in ("Heap", "Sequence"):
            since_commit = since_commit or record
        elif record.xid:
            drops[record.xid] = record, commits
    else:
        return None, 0
    ends = [(since_commit, commits)] if since_commit and target.kind == TIME else []
    end, later = record.lsn + NEAR_BYTES, record
    # A drop that never commits was ended by a crash, and the cluster went on without those files.
    while drops and later.lsn < end:
        if (drop := drops.pop(later.xid, None) if later.manager == "Transaction" else None) and later.committed:
            ends.append(drop)
        later = next(stream, later._replace(lsn=end)) if drops else later
    first, before = min(ends, key=lambda found: found[0].lsn, default=(None, commits))
    return first, commits - before


@contextlib.contextmanager
def _reader(scratch: Scratch, planned: RestorePlan) -> Iterator[WalReader]:
    """The live data directory may be empty or of another database, so the copy identifies the archive."""
    with tempfile.TemporaryDirectory(prefix="pgsql_tmp.", dir=scratch.place) as place:
        reader = WalReader(
            scratch.config, scratch.tool, planned.timeline, Path(place), scratch.progress, data=scratch.place
        )
        backup = planned.backups[0]
        first = backup.stop.segment_start(backup.segment_bytes).value
        reader.starts = [start for start in reader.starts if first <= start <= planned.reach.last.value]
        yield reader


def _near(reader: WalReader, target: Target) -> int:
    """Return a position shortly before the target."""
    if target.kind == LSN:
        return Lsn.parse(target.value).value - NEAR_BYTES

    def is_early(start: int) -> bool:
        # Damaged WAL after the target is no obstacle.
        with contextlib.suppress(PghaError):
            commit = next(reader.records(COMMIT, start), None)
            return commit is not None and commit.committed < target.moment - SLACK_SECONDS
        return False

    return reader.last_start(is_early)


def sound_target(scratch: Scratch, planned: RestorePlan) -> tuple[Target, list[str]]:
    """Return the target to give to PostgreSQL, and lines for the operator. The copy must be restored already."""
    target = planned.target
    if target.kind not in (TIME, LSN):
        return target, []
    try:
        with _reader(scratch, planned) as reader:
            records = reader.records(WANTED, _near(reader, target)) if reader.starts else ()
            end, commits = earlier_end((one for one in records if one.lsn >= planned.backups[0].stop.value), target)
    except PghaError:
        # Recovery needs less of the WAL, and `reopen` checks its result.
        return target, []
    if end is None:
        return target, []
    line = f"Recovery ended {commits} commits early, because a {end.manager.lower()} was being dropped at the target."
    return Target(LSN, str(Lsn(end.lsn)), target.timeline), [line] if commits else []


def _was_marked_since_backup(reader: WalReader, end: int, filenode: int, ctid: str) -> bool:
    """After the mark, the primary discards the database's buffers. Only a replay from before it has every change."""
    block, offset = re.findall(r"\d+", ctid)
    pattern = f"desc: INPLACE off:? {offset}[,;].*rel 1664/0/{filenode} blk {block}( |$)"
    ranges = ((end - NEAR_BYTES, end), (0, end - NEAR_BYTES))
    return any(record.lsn < end for start, stop in ranges for record in reader.records(pattern, start, stop))


def _session(own: Path) -> Session:
    try:
        return Session(**private_instance.login(own))
    except PghaError:
        # The invalid database may be postgres.
        return Session(**private_instance.login(own), dbname="template1")


def reopen(scratch: Scratch, planned: RestorePlan, own: Path) -> list[str]:
    """Make each database usable whose DROP DATABASE had not committed; return lines for the operator.

    :raises PghaError: the files of one are gone, and an earlier target would have them.
    """
    lines, end = [], new_history(scratch.place).switches[-1].lsn.value
    with _session(own) as session:
        for oid, name, ctid, filenode, has_files in session.ask(INVALID):
            with _reader(scratch, planned) as reader:
                marked = has_files and _was_marked_since_backup(reader, end, filenode, ctid)
                pattern = f"^rmgr: Database .*desc: DROP .*/{oid}( |$)"
                drop = None if has_files else next(reader.records(pattern, end - NEAR_BYTES, end), None)
            if drop:
                raise PghaError(
                    f"At {planned.target}, DROP DATABASE had removed the files of {name}. The live data is unchanged.",
                    next_step=f"restore to the LSN {Lsn(drop.lsn)}, which is just before that",
                )
            if marked:
                session.ask("UPDATE pg_database SET datconnlimit = -1 WHERE oid = %s", (oid,))
            lines.append(
                f"The database {name} was being dropped. It is usable again, without a CONNECTION LIMIT."
                if marked
                else f"The database {name} is INVALID: its DROP DATABASE had been interrupted earlier. Drop it."
            )
    return lines
