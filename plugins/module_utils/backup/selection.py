# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which objects of a database the chosen tables and schemas need. Pure."""

from __future__ import annotations

import collections
import difflib
import re
from collections.abc import Callable, Collection, Iterable, Sequence
from typing import NamedTuple, TypeVar

from ..common.errors import PghaError
from .target import UNTOUCHED

MOST_SHOWN = 30
T = TypeVar("T")
Name = tuple[str, ...]
"""That of a database or a schema, or those of a schema and a table."""
Object = tuple[str, int]
"""A catalog, and an OID in it."""


def _parts(typed: str) -> Name:
    """Read a name as SQL does."""
    parts = re.findall(r'"((?:[^"]|"")+)"|([^.]+)', typed)
    return tuple(quoted.replace('""', '"') or plain.strip().lower() for quoted, plain in parts)


def match(typed: str, names: Collection[Name]) -> list[Name]:
    """Return what a name may mean: as it is written, else as SQL reads it, else in any case. A schema is optional."""
    parts = _parts(typed)
    readings = (
        [name for name in names if typed in (".".join(name), name[-1])],
        [name for name in names if name[-len(parts) :] == parts],
        [name for name in names if typed.lower() in (".".join(name).lower(), name[-1].lower())],
    )
    return next(filter(None, readings), [])


def resolve(typed: str, names: Collection[Name], kind: str, where: str) -> Name:
    """Return the one that is meant.

    :raises PghaError: with those that there are, the most similar first.
    """
    if len(found := match(typed, names)) == 1:
        return found[0]
    ranked = sorted(
        found or names, key=lambda name: -difflib.SequenceMatcher(None, typed.rpartition(".")[2], name[-1]).ratio()
    )
    more = f", and {len(ranked) - MOST_SHOWN} more" if len(ranked) > MOST_SHOWN else ""
    raise PghaError(
        f"There is {'more than one' if found else 'no'} {kind} {typed} {where}. {UNTOUCHED}",
        expected=f"one of {', '.join('.'.join(name) for name in ranked[:MOST_SHOWN]) or 'none'}{more}",
        next_step="correct the name, or choose an earlier target",
    )


def said(what: str, names: Collection[str]) -> list[str]:
    """Return a line of the result, unless there are no names."""
    return [f"{what}: {', '.join(sorted(names))}."] if names else []


class Choice(NamedTuple):
    """What the operator has asked for.

    :ivar whole: the chosen schemas and relations, with their partitions and heirs.
    :ivar needed: also their parts, and what they depend on.
    """

    whole: set[Object]
    needed: set[Object]


class Dependency(NamedTuple):
    """A row of pg_depend.

    :ivar part: the dependent object belongs to the other, as an index does to its table.
    :ivar child: it is a partition of the other, or inherits from it.
    """

    dependent: Object
    on: Object
    part: bool = False
    child: bool = False


def reachable(start: Iterable[T], neighbours: Callable[[T], Iterable[T]]) -> set[T]:
    """Return these nodes of a graph, and all that they lead to."""
    found, waiting = set[T](), list(start)
    while waiting:
        if (node := waiting.pop()) not in found:
            found.add(node)
            waiting += neighbours(node)
    return found


def with_children(chosen: Iterable[Object], dependencies: Sequence[Dependency]) -> set[Object]:
    """Return the chosen objects with all their partitions and heirs."""
    children = collections.defaultdict[Object, list[Object]](list)
    for one in dependencies:
        if one.child:
            children[one.on].append(one.dependent)
    return reachable(chosen, children.__getitem__)


def needed(chosen: Iterable[Object], dependencies: Sequence[Dependency]) -> set[Object]:
    """Return the chosen objects with their parts and children, and all that those depend on.

    The parent of a chosen partition comes without its other partitions.
    """
    edges = collections.defaultdict[Object, list[tuple[Object, bool]]](list)
    children = collections.defaultdict[Object, list[Object]](list)
    parents = {(one.dependent, one.on) for one in dependencies if one.child}
    for one in dependencies:
        if (one.dependent, one.on) in parents:
            edges[one.dependent].append((one.on, False))
            children[one.on].append(one.dependent)
        else:
            # A part leads back to its owner, which must not bring the owner's children along.
            edges[one.dependent].append((one.on, not one.part))
            if one.part:
                edges[one.on].append((one.dependent, False))
    seen = reachable(
        ((one, True) for one in chosen),
        lambda visit: [*edges[visit[0]], *((child, True) for child in children[visit[0]] if visit[1])],
    )
    return {one for one, _whole in seen}
