# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The UID and GID of the service's user on the nodes between which a disk moves.

A file system stores numeric IDs, and Debian assigns them in the order of installation. On two nodes with different
histories, one may therefore be unable to start the service on the files that the other has written.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass

SYSTEM_IDS = range(100, 1000)
"""The IDs that Debian assigns to system users."""
_TOOLS = {"uid": ("usermod --uid", "chown"), "gid": ("groupmod --gid", "chgrp")}


@dataclass(frozen=True)
class Account:
    """The service's user or group on one node.

    :ivar ids: the IDs of all users, or all groups, on that node by name.
    """

    name: str
    ids: Mapping[str, int]

    @property
    def id(self) -> int | None:
        """Its ID; None if it does not exist yet."""
        return self.ids.get(self.name)

    def can_have(self, number: int) -> bool:
        """Return whether an ID is its own, or free."""
        return self.id == number or number not in self.ids.values()


@dataclass(frozen=True)
class Owner:
    """The user and group of the service on one node."""

    user: Account
    group: Account

    @property
    def accounts(self) -> dict[str, Account]:
        """Both accounts, under ``uid`` and ``gid``."""
        return {"uid": self.user, "gid": self.group}

    def renumber_command(self, wanted: Mapping[str, int]) -> str:
        """Return the command that gives the accounts and their files these IDs; empty if they have them."""
        accounts, files = [], []
        for kind, account in self.accounts.items():
            (modify, give), new = _TOOLS[kind], wanted[kind]
            if account.id not in (None, new):
                accounts.append(f"{modify} {new} {account.name} && ")
                files.append(f"-{kind} {account.id} -exec {give} --no-dereference {new} {{}} +")
        find = "find / -ignore_readdir_race -path /proc -prune -o "
        return "".join(accounts) + find + " , ".join(files) if files else ""


def ids_differ(one: Owner | None, other: Owner | None) -> bool:
    """Return whether the user or the group exists on both nodes, with different IDs."""
    if one is None or other is None:
        return False
    return any(len({one.accounts[kind].id, other.accounts[kind].id} - {None}) > 1 for kind in _TOOLS)


def _common_id(accounts: Sequence[Account]) -> int:
    existing = [one.id for one in accounts if one.id is not None]
    candidates: list[int] = [*existing, *SYSTEM_IDS]
    return next(number for number in candidates if all(one.can_have(number) for one in accounts))


def common_ids(owners: Sequence[Owner]) -> dict[str, int]:
    """Return a UID and GID that every node can use, preferring existing ones in the order of the nodes."""
    return {kind: _common_id([one.accounts[kind] for one in owners]) for kind in _TOOLS}
