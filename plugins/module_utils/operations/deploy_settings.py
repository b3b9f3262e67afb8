# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which wanted settings are below those that the cluster's log was written with, and which versions do not go together.

Pure. PostgreSQL starts no standby with less than its log was written with (documentation, "Hot Standby:
Administrator's Overview"), and under a cluster manager every server starts as a standby, the later primary too. The
lower value would wait in the file until the night of the failover, and keep the server down then. Not so where the disk
moves: PostgreSQL starts there as the primary that it was, and takes any value.

What a log was written with stands in the control data of each server that replays it, running or stopped.

This module util is private to the collection.
"""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping, Sequence
from typing import Any

from ..common.errors import PghaError
from ..inventory.stack_rules import rules_of
from ..postgres.setting_values import integer, word

OWN_SLOT = "pgha_"
"""How the names of the standbys' replication slots begin."""
# What PostgreSQL takes for a setting that is in no file: whoever takes it out of the inventory lowers it, too.
OWN = {
    "max_connections": 100,
    "max_worker_processes": 8,
    "max_wal_senders": 10,
    "max_prepared_transactions": 0,
    "max_locks_per_transaction": 64,
}


def refuse_other_versions(found: Sequence[Mapping[str, Any]]) -> None:
    """Refuse servers that would run different versions of PostgreSQL: none could read the data of the others.

    Nor the indexes, where only their distributions have different releases, and sort texts in different orders.

    :raises PghaError: with each version.
    """
    versions = {str(one["name"]): one["version"] for one in found if one.get("version")}
    if len(set(versions.values())) > 1:
        listing = ", ".join(f"{version} on {name}" for name, version in versions.items())
        raise PghaError(
            f"The servers would run different versions of PostgreSQL: {listing}.",
            expected="the same on all of them: no other version can read the data",
            next_step="install on the new server the release of Debian that the others have. Another one may sort "
            "texts in another order, and indexes that one has written are wrong on the other. Nothing was changed.",
        )
    for one in found:
        data, wanted = (one.get("postgres") or {}).get("version"), str(one.get("version") or "").partition(" ")[0]
        if data and wanted and str(data) != wanted:
            raise PghaError(
                f"The data of {one['name']} is of PostgreSQL {data}, and the programs would be those of {wanted}.",
                expected="the version that has written the data; no other one starts with it",
                next_step=f'set postgresql_version: "{data}". The way to another one: docs/guides/upgrade.md. '
                "Nothing was changed.",
            )


def starts_as_standby(one: Mapping[str, Any]) -> bool:
    """Tell whether PostgreSQL starts as a standby on a server, as the discovery describes it."""
    return not rules_of(one.get("stack")).disk


def _number(value: Any) -> float | None:
    """Read what an operator wrote. What is no number PostgreSQL refuses itself, before the file is placed."""
    try:
        return float(str(value))
    except ValueError:
        return None


def _written(found: Sequence[Mapping[str, Any]], kept: Collection[str], name: str) -> tuple[int, str] | None:
    """Return the highest value in the data that stays, and whose data it is."""
    values = [
        (int(value), f"the log of {one['name']} was")
        for one in found
        if one["name"] in kept
        and (value := (((one.get("postgres") or {}).get("control") or {}).get("settings") or {}).get(name)) is not None
    ]
    return max(values, key=lambda written: written[0], default=None)


def lowered(found: Sequence[Mapping[str, Any]], kept: Collection[str], *, first: bool = False) -> list[str]:
    """Return a sentence for each setting that is wanted below what the log was written with.

    :param found: what the discovery collected, with the settings that are wanted on each server.
    :param kept: the servers whose data stays; the others get a copy of it.
    :param first: the data is still to be made; initdb writes it with PostgreSQL's own values.
    """
    wants = {
        str(one["name"]): {str(key).lower(): value for key, value in one["settings"].items()}
        for one in found
        if one.get("settings") and starts_as_standby(one)
    }
    sentences = []
    for name, own in OWN.items():
        written = (own, "a new cluster is") if first else _written(found, kept, name)
        if written is None:
            continue
        low: dict[str, list[str]] = {}
        for server, settings in wants.items():
            wanted = settings.get(name, own)
            number = _number(wanted)
            if number is not None and number < written[0]:
                low.setdefault(str(wanted).strip(), []).append(server)
        sentences += [
            f"{name} = {wanted} on {' and '.join(servers)}, but {written[1]} written with {written[0]}."
            for wanted, servers in low.items()
        ]
    return sentences


def refuse_lowered(found: Sequence[Mapping[str, Any]], kept: Collection[str], *, first: bool = False) -> None:
    """Refuse settings with which a server would not start again.

    :raises PghaError: with each of them.
    """
    sentences = lowered(found, kept, first=first)
    if sentences:
        raise PghaError(
            "Settings are refused with which PostgreSQL would not start as a standby: " + " ".join(sentences),
            expected="on every server at least the value that the log was written with",
            next_step="set it back in pgha_postgresql_settings, to that value or more; one that is not named there has "
            "the role's default or PostgreSQL's own. Lowering it is not supported: PostgreSQL takes a lower value only "
            "where the primary restarts as a primary, and the cluster starts every server as a standby. "
            "Nothing was changed.",
        )


def refuse_without_logical(found: Sequence[Mapping[str, Any]], first: str) -> None:
    """Refuse to take over a database that may have logical replication, with settings that leave that out.

    PostgreSQL does not start over a logical slot then. And one that starts as a new primary would serve no subscriber.

    :param first: the server whose data the cluster begins with; empty for one that knows its data.
    :raises PghaError: with what to set.
    """
    for one in found:
        written = ((one.get("postgres") or {}).get("control") or {}).get("wal_level")
        wanted = {str(key).lower(): value for key, value in (one.get("settings") or {}).items()}.get("wal_level")
        if one["name"] == first and written == "logical" and wanted and str(wanted).lower() != "logical":
            raise PghaError(
                f"The database of {first} runs with wal_level = logical, and the cluster would set {wanted}: over a "
                "logical replication slot PostgreSQL does not start then.",
                next_step="write wal_level: logical into pgha_postgresql_settings, for all servers. Where nothing "
                "needs it, it can be taken out again when the cluster runs. Nothing was changed.",
            )


def _needs(one: Mapping[str, Any], standbys: int) -> Iterator[tuple[str, int, int, str]]:
    """Yield each limit with PostgreSQL's default, what this server's data needs of it, and for what."""
    stored = one["postgres"]["stored"]
    users = sum(not slot["name"].startswith(OWN_SLOT) for slot in stored["slots"])
    own = max(len(stored["slots"]) - users, standbys)
    yield "max_replication_slots", 10, users + own, f"{users} replication slots, and {own} for the cluster's standbys"
    origins = (
        "max_active_replication_origins" if (one["postgres"].get("version") or 0) >= 18 else "max_replication_slots"
    )
    yield origins, 10, stored["origins"], f"{stored['origins']} replication origins"
    yield "max_prepared_transactions", 0, stored["prepared"], f"{stored['prepared']} prepared transactions"


def _outranking(configured: Sequence[Mapping[str, Any]]) -> set[str]:
    """Return the settings that outrank the inventory on a node that is deployed already; status judges those."""
    deployed = any(row["origin"] == "deploy" for row in configured)
    return {row["name"] for row in configured if deployed and row["origin"] in ("system", "file")}


def refuse_too_few(found: Sequence[Mapping[str, Any]], kept: Collection[str]) -> None:
    """Refuse settings that leave no room for the slots, origins and prepared transactions in the data that stays.

    :raises PghaError: with what to set; PostgreSQL would not start, or no standby would get its slot.
    """
    for one in found:
        postgres = one.get("postgres") or {}
        if one["name"] not in kept or not postgres.get("stored") or not one.get("settings"):
            continue
        elsewhere = _outranking(postgres.get("configured") or ())
        wanted = {str(key).lower(): value for key, value in one["settings"].items()}
        for name, default, needed, what in _needs(one, len(found) - 1 if starts_as_standby(one) else 0):
            limit = integer(wanted.get(name, default))
            if name not in elsewhere and limit is not None and limit < needed:
                raise PghaError(
                    f"{name} = {limit} is too low for the data of {one['name']}: {what}.",
                    next_step=f"set {name} to {needed} or more in pgha_postgresql_settings. Nothing was changed.",
                )
        logical = [slot["name"] for slot in postgres["stored"]["slots"] if slot["type"] == "logical"]
        if logical and "wal_level" not in elsewhere and word(wanted.get("wal_level", "replica")) != "logical":
            raise PghaError(
                f"{one['name']} has the logical replication slots {', '.join(logical)}, with which PostgreSQL does not "
                "start unless wal_level is logical.",
                next_step="set wal_level: logical in pgha_postgresql_settings, or drop the slots. Nothing was changed.",
            )
