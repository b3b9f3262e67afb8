# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The variables whose names begin with ``pgha_``: all of them are this collection's.

Pure. Ansible says nothing of a name that nobody reads: a misspelt ``pgha_replication_mode: strict`` would be ``sync``,
and a misspelt ``-e pgha_target`` would move the primary to whichever standby comes first.

This module util is private to the collection.
"""

from __future__ import annotations

import difflib
from collections.abc import Iterable, Mapping
from typing import Any

from ..common.errors import PghaError
from .variables import canonical

PREFIX = "pgha_"
INVENTORY = frozenset(
    {
        "accept_split_brain", "addresses", "client_networks", "clone_max_rate", "cluster_name", "disk",
        "failure_tolerance_seconds", "fence_devices", "firewall", "hooks", "networks", "ping_targets", "poolers",
        "postgresql_settings", "primary", "relay_port", "replication_mode", "secrets_file", "service", "stack",
        "storage", "virtual_addresses",
    }
)  # fmt: skip
"""What an inventory says, without the prefix."""
OPTIONS = frozenset(
    {
        "accept", "accept_loss", "fence_test", "fence_test_unproven", "keep_copy", "playbook_options", "rebuild",
        "restart", "status_file", "target", "thorough", "victim",
    }
)  # fmt: skip
"""What somebody says to one run, without the prefix."""
OWN = frozenset(
    {
        "addition", "checked", "compared", "data_plan", "due", "expected", "failover", "leaving", "leaving_slot",
        "module_environment", "play", "rebuild_order", "reload", "reloaded", "removal", "restart_order", "secrets",
        "servers", "since", "split_brain", "status", "switchover", "timeouts", "topology", "verify",
    }
)  # fmt: skip
"""What the playbooks hand on to each other, without the prefix."""


OF_ALL = frozenset(
    {
        "accept_split_brain", "cluster_name", "failure_tolerance_seconds", "firewall", "networks", "primary",
        "relay_port", "replication_mode", "service", "stack", "storage", "virtual_addresses",
    }
)  # fmt: skip
"""What is one for the cluster: the check reads it on the controller, and the roles on each server."""


def refuse_different(own: Mapping[str, Any], servers: Iterable[Mapping[str, Any]]) -> None:
    """Refuse what is one for the cluster, and is told to some of its servers only.

    :param own: the variables of the controller, as they were written.
    :param servers: those of each server.
    :raises PghaError: with the names, and where they belong.
    """
    found = {
        PREFIX + name
        for variables in servers
        for name in OF_ALL
        if PREFIX + name in variables
        if PREFIX + name not in own or canonical(name, variables[PREFIX + name]) != canonical(name, own[PREFIX + name])
    }
    if found:
        raise PghaError(
            f"The servers are told something else than the controller: {', '.join(sorted(found))}.",
            expected="one value for all, which is the one that was checked",
            next_step="write it into group_vars/all.yml of the inventory, and nowhere else. Nothing was changed.",
        )


def refuse_unknown(names: Iterable[str]) -> None:
    """Refuse names that nobody reads.

    :param names: of variables; those without the prefix are somebody else's.
    :raises PghaError: with the name that was probably meant.
    """
    given = [name for name in names if name.startswith(PREFIX)]
    unknown = sorted(name for name in given if name.removeprefix(PREFIX) not in INVENTORY | OPTIONS | OWN)
    if not unknown:
        return
    offered = sorted(PREFIX + name for name in INVENTORY | OPTIONS)
    meant = [(name, difflib.get_close_matches(name, offered, n=1)) for name in unknown]
    raise PghaError(
        f"Nobody reads {', '.join(unknown)}.",
        expected="variables of this collection; all that begin with pgha_ are",
        next_step="; ".join(
            f"write {near[0]} for {name}" if near else f"take {name} away, or rename it" for name, near in meant
        )
        + ". Nothing was changed.",
    )
