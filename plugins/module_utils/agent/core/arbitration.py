# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The etcd key that decides between a primary that continues alone and a standby that takes over.

Pure. Each request is a linearizable read, :func:`resolve`, and a compare-and-swap if the key changes. Every request can
be repeated, so a lost reply only delays it. See ``docs/adr/etcd-arbitration.md``.
"""

from __future__ import annotations

import enum
from dataclasses import dataclass, replace

from ...common.unknown import Unknown


class Kind(enum.StrEnum):
    """What a node asks for."""

    READ = "read"
    ENROL = "enrol"
    """Replace the key by one with a new identity, which invalidates every request for an earlier one."""
    DROP = "drop"
    """The primary ends the admissions up to this one."""
    TAKE = "take"
    """The standby uses its admission."""


class Outcome(enum.StrEnum):
    """The result of a request."""

    UNKNOWN = "unknown"
    GRANTED = "granted"
    LOST = "lost"
    """The peer was first: it has taken or dropped the admission."""
    SUPERSEDED = "superseded"
    """Another primary has recorded its term."""
    DISTRUSTED = "distrusted"
    """The key is missing, has another identity, or is not known to be as new as this node has seen it."""


@dataclass(frozen=True)
class Key:
    """The value of the key.

    :ivar store: the identity that it was enrolled with.
    :ivar cluster: etcd's cluster ID at that time.
    :ivar dropped: the last admission of this term that cannot be taken.
    :ivar taken: the admission that the standby has taken, or 0.
    """

    store: str
    cluster: str
    term: int
    primary: str
    dropped: int = 0
    taken: int = 0


@dataclass(frozen=True)
class Entry:
    """What a read returns: etcd's cluster ID, the revision of the key's last change, and its value if that is valid."""

    cluster: str
    revision: int = 0
    key: Key | None = None


@dataclass(frozen=True)
class Seen:
    """The newest revision that this node has seen in a store."""

    store: str = ""
    revision: int = 0


@dataclass(frozen=True)
class Request:
    """One request.

    :ivar void: the standby is known not to use an admission up to this one, even if it has taken it.
    """

    kind: Kind
    store: str = ""
    term: int = 0
    primary: str = ""
    admission: int = 0
    void: int = 0


@dataclass(frozen=True)
class Reply:
    """The outcome of a request, and the term that the key had."""

    request: Request
    outcome: Outcome
    term: int = 0


def baseline(store: str, seen: Seen | Unknown, *, in_contact: bool) -> Seen | Unknown:
    """Return what the key must not be older than.

    A node that remembers nothing of this store cannot detect a rollback. It starts again from the current revision
    only while its peer responds, because that peer has then won nothing that the key could have forgotten.
    """
    if isinstance(seen, Seen) and seen.store == store:
        return seen
    return Seen(store) if in_contact else Unknown("this node knows no earlier revision of the key")


def trusted(store: str, entry: Entry, seen: Seen | Unknown) -> Key | None:
    """Return the key, unless the store was wiped or replaced, or may have been rolled back."""
    key = entry.key
    if key is None or (key.store, key.cluster) != (store, entry.cluster):
        return None
    return None if isinstance(seen, Unknown) or entry.revision < seen.revision else key


def resolve(request: Request, entry: Entry, seen: Seen | Unknown) -> tuple[Reply, Key | None]:
    """Return the reply, and the value that the key must have before that reply counts; None if any will do."""
    key = trusted(request.store, entry, seen)
    if request.kind is Kind.ENROL:
        return Reply(request, Outcome.GRANTED), Key(request.store, entry.cluster, request.term, request.primary)
    if key is None:
        return Reply(request, Outcome.DISTRUSTED), None
    outcome, wanted = (Outcome.GRANTED, None) if request.kind is Kind.READ else _claim(request, key)
    return Reply(request, outcome, key.term), wanted


def _claim(request: Request, key: Key) -> tuple[Outcome, Key | None]:
    if key.term < request.term:
        key = Key(key.store, key.cluster, request.term, request.primary)
    if (key.term, key.primary) != (request.term, request.primary):
        return Outcome.SUPERSEDED, None
    if request.kind is Kind.TAKE:
        if key.dropped >= request.admission:
            return Outcome.LOST, None
        return Outcome.GRANTED, replace(key, taken=max(key.taken, request.admission))
    if key.taken > request.void:
        return Outcome.LOST, None
    return Outcome.GRANTED, replace(key, dropped=max(key.dropped, request.admission), taken=0)


def after_reply(reply: Reply, revision: int, seen: Seen | Unknown) -> Seen | Unknown:
    """Return what this node has seen after a request that has left the key at this revision."""
    return seen if reply.outcome is Outcome.DISTRUSTED else Seen(reply.request.store, revision)
