# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reduces the log of a program that sees clients' data to what is known to hold none.

Those are PostgreSQL, PgBouncer and Pgpool-II. Any message can quote a statement or a value, and RAISE can write any
text. So a message stays only if it is listed here; of the others, the process and the level remain.
"""

from __future__ import annotations

import contextlib
import functools
import gettext
import re
from collections.abc import Iterator
from pathlib import Path

WITHHELD = "(withheld)"
CATALOGS = Path("/usr/share/locale")
LEVELS = ("DEBUG", "INFO", "NOTICE", "LOG", "WARNING", "ERROR", "FATAL", "PANIC", "DETAIL", "HINT")
ABOUT_A_STATEMENT = ("STATEMENT", "QUERY", "CONTEXT")
_SERVER = r"""
    starting PostgreSQL \d
    listening on (\w+ address|Unix socket) "
    (the )?database system (is|was|shutdown was|identifier differs)\b
    received (SIGHUP|promote request|(smart|fast|immediate) shutdown request)
    (shutting down|aborting any active transactions|entering standby mode|archive recovery complete)$
    (checkpoint|restartpoint) (starting|complete):
    checkpoints are occurring too frequently
    recovery (restart point at|stopping (before|after|at)|has paused|(still|finished) waiting|ended before|aborted)
    redo (starts at|done at|in progress|is not required)
    last completed transaction was at log time
    (starting (archive|backup|point-in-time)|completed backup) recovery
    consistent recovery state reached at
    selected new timeline ID:
    new (target timeline is|timeline \S+ forked off)
    (requested|highest) timeline \d
    (re)?started (streaming WAL|WAL streaming)
    fetching timeline history file
    replication terminated by primary server
    End of WAL reached on timeline
    waiting for WAL to become available
    restored log file "
    requested (WAL segment|starting point) \w
    (invalid (record length|magic number|resource manager|primary checkpoint|checkpoint)|unexpected (pageaddr|timeline))
    (record with incorrect prev-link|incorrect resource manager data checksum)
    (streaming replication receiver .* )?could not connect to the primary server
    could not (start WAL streaming|(receive data from|send data to) (WAL stream|client)|send end-of-streaming message)
    could not (bind|create (any |lock |shared |listen |semaphores)|fork|map anonymous|load (library|server|private))
    could not (locate (a valid|required) checkpoint|resize shared memory|accept SSL connection)
    could not [\w .]+ (file|directory) "(base/|global/|pg_(wal|xact|tblspc|replslot|logical|multixact)|/etc/postgres)
    (page verification failed|invalid page in block|out of (shared )?memory$|abnormal database system shutdown)
    (data directory|lock file|private key file|configuration file) "
    parameter "[\w.]+" (changed to|cannot be changed|removed from)
    hot standby (is not possible|mode is disabled)
    standby "\S+" (is now|has now)
    (replication slot "\w+" (is active|does not exist)|invalidating (obsolete replication )?slot)
    number of requested standby connections
    archive (command|file) (failed|was terminated|")
    archiving write-ahead log file "
    The failed archive command was:
    [\w "-]+ \(PID \d+\) (was terminated by signal|exited with exit code) \d
    (terminating any other active|all) server processes
    terminating (connection (due to|because of)|wal(sender|receiver)|logical replication worker)
    canceling (statement due to|wait for synchronous replication|the wait for synchronous|autovacuum task)
    logical replication [\w ]+ for subscription "[^"]+"(, table "[^"]+")? (has started|has finished|will)
    process \d+ (still waiting for|acquired|detected deadlock while waiting for) \w+ on (relation|transaction|tuple)
    (sorry, too many clients already|remaining connection slots are reserved|connection to client lost)
    (no pg_hba.conf entry|pg_hba.conf rejects (replication )?connection) for (replication connection from )?host "
    database "[^"]+" must be vacuumed within
    database is not accepting commands
"""
_POOLERS = r"""
    (process up: PgB|kernel file descriptor limit|listening on \S+$|stats: \d+ xacts|got SIG|new connection to server)
    (PAUSE|RESUME|RELOAD|RECONNECT|KILL|SUSPEND)\b.* command issued
    (closing because|pooler error): (connect failed|server conn crashed|client close request|server shutting down)
    (closing because|pooler error): (client unexpected eof|no more connections allowed|\w+[_ ](timeout|lifetime)\b)
    (closing because|pooler error): (database configuration changed|server login has been failing)(?!.*cached)
    pgpool-II successfully started
    (health check \w+ on (DB )?node|failed to connect to PostgreSQL server on|find_primary_node|Setting up socket for)
    (=== )?(Starting (degeneration|fail back)|Failover done|Failback done)
"""
_KINDS = r"""
    duplicate key value violates unique constraint|null value in column|invalid input syntax|syntax error
    (insert or update on|update or delete on) table|new row (for relation|violates)|value too long|division by zero
    deadlock detected|could not serialize access|permission denied|current transaction is aborted
    cannot execute [A-Z ]+ in a read-only transaction|(password|SASL|Peer) authentication failed
    connection (received|authorized|authenticated)|disconnection|duration: [\d.]+ ms|temporary file
    automatic (aggressive )?(vacuum|analyze)|Failed process was running|server login failed|closing because|pooler error
"""


def _any_line(lines: str) -> re.Pattern[str]:
    return re.compile("|".join(line.strip() for line in lines.strip().splitlines()))


HARMLESS = _any_line(_SERVER + _POOLERS.lstrip("\n"))
"""The beginnings of the messages that stay whole."""
KINDS = _any_line(_KINDS)
"""The beginnings that stay without what follows them."""
_LEVEL = re.compile(
    r"(?P<level>[^\W\d_]+) ?(?::  |\uff1a +)(?P<state>[0-9A-Z]{5}: )?"
    r"|\[\d+\] (?P<pooler>[A-Z]+) (?:[CS]-0x\w+: \S+@\S+ )?"
)
_PROCESS = re.compile(r"\[\d+\]|pid \d+")
_HOLE = re.compile(r"(?:%(?:\d+\$)?[-\d.*]*(?:ll|l|z)?[a-zA-Z%])+")
_ARCHIVER = re.compile(r"(P00 +)?ERROR: \[\d{3}\]: ")
"""pgBackRest's errors, which archive_command and restore_command write into the server log."""
_QUOTED = re.compile(rf"\b(?:{'|'.join(LEVELS + ABOUT_A_STATEMENT)}):  ")


def _catalogs() -> Iterator[tuple[str, str]]:
    """Yield each message of the server with each installed translation."""
    for path in CATALOGS.glob("*/LC_MESSAGES/postgres-*.mo"):
        with contextlib.suppress(OSError, ValueError), path.open("rb") as file:
            pairs = vars(gettext.GNUTranslations(file))["_catalog"].items()
            yield from ((english, foreign) for english, foreign in pairs if isinstance(english, str) and foreign)


@functools.cache
def _translations() -> tuple[dict[str, str], dict[str, list[tuple[re.Pattern[str], str]]]]:
    """Return each installed translation of a level, and those of the listed messages by their first letter."""
    levels = {level: level for level in LEVELS + ABOUT_A_STATEMENT}
    messages: dict[str, dict[str, str]] = {}
    for english, foreign in _catalogs():
        sample = _HOLE.sub("0", english)
        if english.rstrip(": ") in LEVELS + ABOUT_A_STATEMENT:
            levels.setdefault(foreign.rstrip(":\uff1a \xa0"), english.rstrip(": "))
        elif HARMLESS.match(sample) or KINDS.match(sample):
            pattern = ".*?".join(map(re.escape, _HOLE.split(foreign)))
            messages.setdefault("" if _HOLE.match(foreign) else foreign[0], {})[pattern] = english
    return levels, {key: [(re.compile(p), text) for p, text in found.items()] for key, found in messages.items()}


def _message(text: str) -> str:
    if HARMLESS.match(text):
        return without_quotes(text)
    if kind := KINDS.match(text):
        return kind[0] if kind[0] == text else f"{kind[0]} {WITHHELD}"
    messages = _translations()[1]
    for pattern, english in (*messages.get(text[:1], ()), *messages.get("", ())):
        if pattern.fullmatch(text):
            sample = _HOLE.sub("0", english)
            return without_quotes(text) if HARMLESS.match(sample) else f"{english} {WITHHELD}"
    return WITHHELD


def entry(text: str) -> str:
    """Return what is harmless of one entry, with or without its prefix; empty for a line that is none."""
    first, *further = text.split("\n")
    archiver = [line for line in (first, *further) if _ARCHIVER.match(line)]
    if not (found := _LEVEL.search(first)):
        return "\n".join(archiver)
    name, rest = found["level"] or found["pooler"], first[found.end() :]
    level = name if name in LEVELS + ABOUT_A_STATEMENT else _translations()[0].get(name, "")
    message = rest if level == "PANIC" else _message(rest) if level in LEVELS else WITHHELD
    if message == WITHHELD and level not in ("WARNING", "ERROR", "FATAL", "LOG"):
        return "\n".join(archiver)
    process = _PROCESS.findall(first[: found.end()])[:1]
    return "\n".join([" ".join([*process, f"{level}:  {found['state'] or ''}{message}"]), *archiver])


def without_quotes(text: str) -> str:
    """Return another program's text up to the first message of PostgreSQL in it, and what is harmless of that."""
    if not (found := _QUOTED.search(text)):
        return text
    return text[: found.start()] + (entry(text[found.start() :]) or WITHHELD)


def quotable(log: str) -> str:
    """Return the lines of a server log that a message may quote, because :func:`without_quotes` can judge them."""
    lines = (line for line in log.split("\n") if not line.startswith("\t"))
    judged = (entry(line) if _LEVEL.search(line) and not _QUOTED.search(line) else line for line in lines)
    return "\n".join(filter(None, judged))
