# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Collects a host's configuration, state and logs for a support bundle.

A file that is nothing but a key or a password is never read, and no statement or value of a client leaves the host.
"""

from __future__ import annotations

import calendar
import contextlib
import csv
import fnmatch
import glob
import gzip
import io
import json
import re
import time
from collections.abc import Iterable, Iterator
from pathlib import Path
from shutil import which
from typing import Any

from ..common.errors import PghaError
from ..common.runner import Runner
from ..common.text.redaction import masked
from ..postgres import harmless_log
from ..postgres.instance import Instance

MAX_BYTES = 16 << 20
"""Of each log, from its end."""
JOURNAL_LINES = 100_000
FILES = """
/etc/os-release /etc/hosts /etc/pgha-rules.d/*.nft /etc/systemd/system/pgha-*.* /etc/systemd/system/*.d/pgha*.conf
/etc/pgha/agent.json /etc/pgha/node.json
/etc/pgha/patroni.json /etc/pgha/relays/* /etc/pgha/backup/*.json /etc/pgha/zookeeper/zoo.cfg /etc/patroni/config.yml
/etc/corosync/corosync.conf /etc/keepalived/keepalived.conf /etc/drbd.d/*.res /etc/pgbackrest/conf.d/pgha-*.conf
/etc/pgha-haproxy/haproxy.cfg /etc/pgha-pgbouncer/pgbouncer.ini /etc/pgha-pgbouncer/hba.conf
/etc/pgha-pgpool/pgpool.conf /etc/pgha-pgpool/pool_hba.conf /var/lib/pgha-agent/record.json /var/lib/pgha-node/*
/etc/pgha/site.json /var/lib/pgha-site/state.json /var/lib/pgha-site/*.conf /run/pgha-site/view.json
"""
UNITS = """
pgha* postgresql* patroni* pacemaker* corosync* sbd* drbd* keepalived* etcd* prometheus-postgres-exporter*
prometheus-node-exporter* ha_cluster_exporter*
"""
SEE_CLIENTS = re.compile(r"postgresql|patroni|pgha-(pgbouncer|pgpool|standby)\.")
"""The units whose output can have statements and values."""
COMMANDS = (
    "date --utc", "uname -a", "df -h", "free -m", "ip address", "dpkg-query --show",
    f"systemctl list-units --all {' '.join(UNITS.split())}",
    "pgha status", "pgha why", "pgha-agent status", "pgha-agent why",
    "crm_mon --one-shot --include=all", "cibadmin --query",
    "corosync-quorumtool -s", "drbdsetup status --verbose", "patronictl -c /etc/patroni/config.yml list",
)  # fmt: skip
PACKAGE_CONFIG, PACKAGE_LOGS = "/etc/postgresql/*/*", "/var/log/postgresql"
"""Where to look on a host whose deploy has failed before it wrote the instance."""
CLUSTER_LOGS = "/var/log/pgbackrest/*.log* /var/log/pacemaker/pacemaker.log*"
"""These programs see no statement."""
_PATRONI = re.compile(r"\d{4}-\d\d-\d\d \d\d:\d\d:\d\d,\d{3} [A-Z]+: \S")
_SYSLOG = re.compile(r"\[\d+(-\d+)?\] ")
"""How PostgreSQL numbers its lines with ``log_destination = syslog``."""
_STAMP = re.compile(r"(\d{4}-\d\d-\d\d \d\d:\d\d:\d\d)(\.\d+)?(?: (UTC|GMT|[+-]\d\d)\b)? ")
_SYSLOG_STAMP = re.compile(r"([A-Z][a-z]{2} [ \d]\d \d\d:\d\d:\d\d)(\.\d+)? ")
Entry = tuple[float, str, str]
"""The time, the source and the text."""


def _matching(patterns: Iterable[str]) -> list[Path]:
    # A symbolic link may lead to a key, and postgres can create one.
    paths = (Path(name) for pattern in patterns for name in sorted(glob.glob(pattern)))  # noqa: PTH207
    return [path for path in paths if path.is_file() and (not path.is_symlink() or path.name == "os-release")]


def _tail(path: Path) -> str:
    if path.suffix == ".gz":
        with gzip.open(path) as packed:
            last = b""
            while chunk := packed.read(MAX_BYTES):
                last = (last + chunk)[-MAX_BYTES:]
        return last.decode(errors="replace")
    with path.open("rb") as opened:
        opened.seek(max(path.stat().st_size - MAX_BYTES, 0))
        return opened.read(MAX_BYTES).decode(errors="replace")


def without_quotes(text: str) -> str:
    """Return a text or a JSON document without the unknown messages of PostgreSQL that it quotes."""

    def cleaned(value: Any) -> Any:
        if isinstance(value, dict):
            return {key: cleaned(inner) for key, inner in value.items()}
        if isinstance(value, list):
            return [cleaned(inner) for inner in value]
        return harmless_log.without_quotes(value) if isinstance(value, str) else value

    with contextlib.suppress(ValueError):
        return json.dumps(cleaned(json.loads(text)), indent=2) + "\n"
    return "\n".join(map(harmless_log.without_quotes, text.split("\n")))


def _postgresql_files(instance: Instance) -> Iterator[str]:
    directory = glob.escape(instance.config_directory) or PACKAGE_CONFIG
    yield from (f"{directory}/*.conf", f"{directory}/conf.d/*.conf")
    if instance.data_directory:
        yield f"{glob.escape(instance.data_directory)}/postgresql.auto.conf"


def _postgresql_logs(instance: Instance) -> Iterator[str]:
    # The whole directory, for the rotated logs and those from before a major upgrade.
    yield f"{glob.escape(str(instance.log_directory or PACKAGE_LOGS))}/*"
    if instance.data_directory:
        yield f"{glob.escape(instance.data_directory)}/log/*"


def files(instance: Instance) -> dict[str, str]:
    """Return the configuration files by path."""
    found = {}
    for path in _matching([*FILES.split(), *_postgresql_files(instance)]):
        found[str(path)] = text = _tail(path)
        with contextlib.suppress(ValueError):
            found[str(path)] = without_quotes(json.dumps(masked(json.loads(text))))
    return found


def outputs(runner: Runner) -> str:
    """Return the output of each command that is installed."""
    parts = []
    for command in (command for command in COMMANDS if which(command.split()[0])):
        try:
            done = runner(command.split(), timeout=20)
            parts.append(f"$ {command}\n{without_quotes(done.stdout + done.stderr)}")
        except PghaError as hung:
            parts.append(f"$ {command}\n{hung.message}\n")
    return "\n".join(parts)


def _time(line: str, now: float) -> tuple[float, str] | None:
    """Split a log line into its time and its text. A time without a known zone is the host's local time."""
    with contextlib.suppress(ValueError):
        if found := _STAMP.match(line):
            parsed, zone = time.strptime(found[1], "%Y-%m-%d %H:%M:%S"), found[3]
            hours = int(zone) if zone and zone[0] in "+-" else 0
            seconds = calendar.timegm(parsed) - hours * 3600 if zone else time.mktime(parsed)
            return seconds + float(found[2] or 0), line[found.end() :]
        if found := _SYSLOG_STAMP.match(line):
            year = time.localtime(now).tm_year
            this, last = (time.mktime(time.strptime(f"{y} {found[1]}", "%Y %b %d %H:%M:%S")) for y in (year, year - 1))
            return (this if this < now + 86400 else last) + float(found[2] or 0), line[found.end() :]
    return None


def entries_of(text: str, source: str, now: float) -> Iterator[Entry]:
    """Parse a log. A line without a time stays in the entry before it, or a password on that line goes unnoticed."""
    entries: list[tuple[float, list[str]]] = []
    # PostgreSQL indents a value's further lines only after this character.
    for line in filter(None, text.split("\n")):
        if stamped := _time(line, now):
            entries.append((stamped[0], [stamped[1]]))
        elif entries:
            entries[-1][1].append(line)
    return ((at, source, "\n".join(lines)) for at, lines in entries)


def _as_stderr(path: Path, text: str) -> str:
    """Return the time, the process, the level and the message of a ``csvlog`` or ``jsonlog`` as in a plain log."""
    rows: list[Any] = []
    if ".csv" in path.suffixes:
        csv.field_size_limit(MAX_BYTES)
        records = csv.reader(io.StringIO(text, newline=""))
        rows = [(row[0], row[3], row[11], row[13]) for row in records if row[13:] and row[3].isdigit()]
    elif ".json" in path.suffixes:
        for line in text.split("\n"):
            with contextlib.suppress(ValueError, KeyError, TypeError):
                record = json.loads(line)
                rows.append([record[key] for key in ("timestamp", "pid", "error_severity", "message")])
    else:
        return text
    return "".join(f"{at} [{pid}] {level}:  {message.partition(chr(10))[0]}\n" for at, pid, level, message in rows)


def _of_journal(record: dict[str, Any], message: str) -> str:
    """Return what the bundle keeps of a record; empty unless it is of the kernel or of one of our units."""
    if record.get("_TRANSPORT") == "kernel":
        return message
    about = record.get("UNIT") if record.get("_PID") == "1" else None
    unit, source = str(about or record.get("_SYSTEMD_UNIT")), str(record.get("SYSLOG_IDENTIFIER"))
    # A process that has ended before its message is read has no unit.
    if not source.startswith("pgha-") and not any(fnmatch.fnmatchcase(unit, ours) for ours in UNITS.split()):
        return ""
    if about or (unit.startswith("patroni") and _PATRONI.match(message)):
        return harmless_log.without_quotes(message)
    # Under Pacemaker, PostgreSQL runs in Pacemaker's unit.
    if SEE_CLIENTS.match(unit) or "postgres" in (record.get("_COMM"), source) or _SYSLOG.match(message):
        return harmless_log.entry(message)
    return harmless_log.without_quotes(message)


def journal_entries(text: str) -> Iterator[Entry]:
    """Parse the JSON output of journalctl."""
    for record in map(json.loads, filter(None, text.split("\n"))):
        source, message = str(record.get("SYSLOG_IDENTIFIER") or record.get("_COMM")), record.get("MESSAGE") or ""
        message = bytes(message).decode(errors="replace") if isinstance(message, list) else message
        if kept := _of_journal(record, message):
            yield int(record["__REALTIME_TIMESTAMP"]) / 1e6, source, kept


def logs(runner: Runner, hours: int, instance: Instance) -> list[Entry]:
    """Return the harmless entries of the journal and of every log file, in no particular order."""
    now = time.time()
    since = now - hours * 3600
    fields = "MESSAGE,SYSLOG_IDENTIFIER,UNIT,_COMM,_PID,_SYSTEMD_UNIT,_TRANSPORT"
    argv = ["journalctl", "--quiet", "--output=json", f"--output-fields={fields}"]
    found = list(
        journal_entries(runner([*argv, f"--since=@{since:.0f}", f"--lines={JOURNAL_LINES}"], timeout=300).stdout)
    )
    for patterns, reduced in (
        (list(_postgresql_logs(instance)), harmless_log.entry),
        (CLUSTER_LOGS.split(), harmless_log.without_quotes),
    ):
        for path in _matching(patterns):
            if path.stat().st_mtime >= since:
                entries = entries_of(_as_stderr(path, _tail(path)), path.name.partition(".log")[0], now)
                found += [(at, source, kept) for at, source, text in entries if (kept := reduced(text))]
    return [entry for entry in found if entry[0] >= since]
