# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides whether the text indexes of a copy can be trusted on this node (S9).

The copy's catalogs are read each time, because the source keeps changing them. ``collations.json`` only holds what
they cannot tell. An entry names the data and both collation versions, so it does not apply to others.
"""

from __future__ import annotations

import contextlib
import functools
import json
import re
from collections.abc import Callable, Collection, Iterator, Sequence
from dataclasses import asdict, dataclass, field
from typing import Any

from ..common.errors import UNCHANGED, PghaError
from ..common.files import write_atomically
from ..common.runner import run
from ..common.text.sql import literal
from ..common.unknown import Unknown
from ..postgres.config.private_instance import errors_in
from ..postgres.gateway import ask
from ..postgres.session import PINNED
from . import collations, index_order, received
from .compatibility import Rules, Use, difference
from .config import SiteConfig
from .standby import LONG_SECONDS, Standby

RISK = "collation_mismatch"
RECORD, PROGRESS = "collations.json", "collations.progress"
ACCEPT = f"add -e pgha_accept={RISK}, and rebuild them after the promotion"
REBUILD = """
DO $rebuild$ #variable_conflict use_column
DECLARE doubted text; BEGIN FOR doubted IN
    SELECT DISTINCT index FROM ({dependents}) AS dependents (collid, oid, index, is_index)
    WHERE is_index AND collid IN (
        SELECT oid FROM pg_collation WHERE collcollate = {locale}
        UNION SELECT 100 FROM pg_database WHERE datname = current_database() AND datcollate = {locale})
LOOP EXECUTE 'REINDEX INDEX ' || doubted; END LOOP; END $rebuild$
"""
"""Only libc lacks versions."""


@dataclass
class Record:
    """What deploys have found.

    :ivar enforced: a failed check fails the deploy. For a copy that is older than the check, it is a warning.
    :ivar differing: how the running source sorted differently.
    """

    enforced: bool = False
    differing: dict[str, str] = field(default_factory=dict)
    in_order: list[str] = field(default_factory=list)
    accepted: list[str] = field(default_factory=list)


@dataclass(frozen=True)
class Doubt:
    """A collation of one database that differs from the source's, or is not known to be the same."""

    key: str
    use: Use
    why: str | Unknown

    def __str__(self) -> str:
        return f"In the database {self.use.database}, {self.why.reason if isinstance(self.why, Unknown) else self.why}"


def _record(config: SiteConfig) -> Record:
    """Without a readable one, nothing is checked or accepted."""
    try:
        data = json.loads(config.file(RECORD).read_text(encoding="utf-8"))
        return Record(bool(data["enforced"]), dict(data["differing"]), list(data["in_order"]), list(data["accepted"]))
    except (OSError, ValueError, TypeError, KeyError):
        return Record()


def _store(config: SiteConfig, record: Record) -> None:
    write_atomically(config.file(RECORD), json.dumps(asdict(record)) + "\n", 0o644)


def _login(config: SiteConfig) -> dict[str, Any]:
    return config.instance.owner_login()


def _doubts(config: SiteConfig, record: Record, source: Sequence[Use] = ()) -> Iterator[Doubt]:
    ((system,),) = ask(_login(config), "SELECT system_identifier FROM pg_control_system()")
    uses = collations.uses(_login(config))
    here, there = ({use.collation: use.rules for use in side if use.rules != Rules()} for side in (uses, source))
    for use in uses:
        own = here.get(use.collation, Rules())
        versions = ["" if isinstance(version, Unknown) else version for version in (use.recorded, own.version)]
        key = json.dumps([system, use.database, *use.collation, *versions])
        why = record.differing.get(key) or difference(use, there.get(use.collation, Rules()), own)
        if why is None and isinstance(use.dependents, Unknown) and not use.closed:
            why = Unknown("the collations of the indexes are unknown")
        if why is not None:
            yield Doubt(key, use, why)


def _repair(use: Use) -> str:
    if isinstance(use.dependents, Unknown):
        return "REINDEX DATABASE"
    indexes = [f"REINDEX INDEX {index.name}" for index in use.dependents if index.is_index]
    tables = [f"reload the partitions of {table.name}" for table in use.dependents if not table.is_index]
    return "; ".join(indexes + tables)


def _obstacle(doubt: Doubt) -> str:
    """Return why no scan can remove a doubt; empty if one can."""
    if isinstance(dependents := doubt.use.dependents, Unknown):
        return f"the database cannot be read ({dependents.reason})"
    if not isinstance(doubt.why, Unknown):
        return "text indexes would be corrupt"
    names = [dependent.name for dependent in dependents if not dependent.scannable]
    return f"{', '.join(names)} cannot be checked" if names else ""


def _scan(config: SiteConfig, progress: Callable[[str], None], use: Use) -> str:
    """Return the first failure. One is enough to show that the source sorts differently."""
    if isinstance(indexes := use.dependents, Unknown):
        return indexes.reason

    def report(number: int, entries: int) -> None:
        progress(f"order of the text indexes in {use.database}: index {number} of {len(indexes)}, {entries} entries")

    login = {**_login(config), "dbname": use.database}
    for number, index in enumerate(indexes, 1):
        ordered = index_order.in_order(login, index.oid, config.data / "pg_wal", functools.partial(report, number))
        if isinstance(ordered, Unknown):
            return f"{index.name} cannot be checked ({ordered.reason})"
        if not ordered:
            return f"{index.name} is out of order on this node, so lookups miss rows"
    return ""


def _judge(doubts: Sequence[Doubt], record: Record, scan: Callable[[Use], str]) -> tuple[list[str], list[str]]:
    """Return the failures and the warnings, and add to the record what was found in order."""
    failures, warnings = [], []
    for doubt in doubts:
        if doubt.use.dependents == ():
            continue
        if doubt.key in record.accepted:
            warnings.append(f"{doubt}. After the promotion, before clients connect: {_repair(doubt.use)}.")
        elif failure := _obstacle(doubt) or ("" if doubt.key in record.in_order else scan(doubt.use)):
            failures.append(f"{doubt}, and {failure}. To repair: {_repair(doubt.use)}.")
        else:
            record.in_order = sorted({*record.in_order, doubt.key})
            later = (
                "Later entries are unchecked, so a promotion rebuilds them before it takes clients. To shorten that "
                f"outage, {ACCEPT}"
            )
            warnings.append(f"{doubt}. Its indexes were in order when the deploy scanned them. {later}.")
    return failures, warnings


def _refusal(config: SiteConfig, failures: Sequence[str]) -> str:
    return f"The text indexes cannot be trusted on {config.name}:" + "".join(f"\n  - {text}" for text in failures)


def _of_source(config: SiteConfig) -> list[Use]:
    """A source that cannot be asked removes no doubt."""
    for host in config.peer.hosts:
        with contextlib.suppress(PghaError):
            return collations.uses(config.peer.login(host))
    return []


def check(config: SiteConfig, progress: Callable[[str], None], *, accept: bool, new: bool) -> list[str]:
    """Scan the indexes that are in doubt, and record the result; return the warnings.

    :param accept: the operator will rebuild them, so none is scanned.
    :param new: the copy has just been made.
    """
    record = _record(config)
    record.enforced |= new
    doubts = list(_doubts(config, record, _of_source(config)))
    record.differing |= {doubt.key: doubt.why for doubt in doubts if not isinstance(doubt.why, Unknown)}
    record.accepted = sorted({*record.accepted, *(doubt.key for doubt in doubts if accept)})
    # The scan takes long, and may be interrupted.
    _store(config, record)
    failures, warnings = _judge(doubts, record, functools.partial(_scan, config, progress))
    _store(config, record)
    if failures and record.enforced:
        raise PghaError(_refusal(config, failures), next_step=f"use the source's operating system; or {ACCEPT}")
    if failures:
        return [*warnings, f"{_refusal(config, failures)}\nIt is not promoted unless you {ACCEPT}."]
    return warnings


def before_promotion(config: SiteConfig, accept: Collection[str]) -> list[str]:
    """Return what has to be rebuilt after a promotion. It scans and stores nothing, and does not need the source.

    :raises PghaError: an index is in doubt, and that is not accepted.
    """
    record = _record(config)
    try:
        doubts = list(_doubts(config, record))
    except PghaError as error:
        if RISK in accept:
            return ["The text indexes are unchecked. After the promotion, before clients connect: REINDEX DATABASE."]
        step = f"see why with the status playbook; or {ACCEPT}. {UNCHANGED}"
        raise PghaError(_refusal(config, [error.message]), said=error.said, next_step=step) from error
    record.accepted += [doubt.key for doubt in doubts if RISK in accept]
    failures, warnings = _judge(doubts, record, lambda _use: "no deploy has found its indexes in order")
    if failures:
        scan = "run the deploy playbook with -e pgha_thorough=true, which checks them"
        raise PghaError(_refusal(config, failures), next_step=f"{scan}; or {ACCEPT}. {UNCHANGED}")
    return warnings


def rebuild(
    config: SiteConfig, standby: Standby, accept: Collection[str], progress: Callable[[str], None]
) -> list[str]:
    """Rebuild the indexes that only a scan has vouched for, after the end of recovery; return what was done.

    The source may have misplaced entries since. A failure does not keep the site down.
    """
    record, lines = _record(config), []
    if RISK in accept or not (keys := sorted({*record.in_order} - {*record.accepted})):
        return []
    own = received.control(config).system_identifier
    settings = PINNED | {"exit_on_error": "on"}
    dependents = re.sub(r"(?m)^ *--.*", "", collations.DEPENDENTS)
    for system, database, _provider, locale, *_versions in map(json.loads, keys):
        if str(system) != str(own):
            continue
        progress(f"rebuilding the text indexes in {database}")
        script = REBUILD.format(dependents=dependents, locale=literal(locale)).replace("\n", " ")
        done = run(standby.single_user(database, **settings), timeout=LONG_SECONDS, stdin=f"{script}\n")
        failure = f"NOT REBUILT ({' '.join(errors_in(done.stderr).splitlines()[:1])}). Run REINDEX DATABASE"
        lines.append(
            f"In the database {database}, the indexes that use {locale} are {failure if done.rc else 'rebuilt'}."
        )
    return lines
