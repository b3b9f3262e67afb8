# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Patroni's quorum mode: when it is used, and what must hold before a member is promoted (docs/adr/patroni.md)."""

from __future__ import annotations

import sys
import time
from collections import defaultdict
from collections.abc import Collection, Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from ..common.calls import Result, acts
from ..common.errors import PghaError
from ..common.wait import poll_until
from .gateway import Gateway
from .report import Facts, without_quorum_mode
from .settings import LOOP_WAIT, QUORUM, has_quorum_mode, in_quorum_mode
from .store import Store

FORCED = Path("/run/pgha-patroni-forced")
"""Exists while the operator promotes this member, whatever it lacks."""
FORCED_SECONDS = 300
POLL_SECONDS = 0.1


def synchronous_mode(cluster: Facts, nodes: Collection[str], *, wanted: bool) -> object:
    """Return the value for that key. Patroni 3 reads ``quorum`` as off, so each node must have shown its version."""
    current = cluster["configuration"].get("synchronous_mode")
    if not wanted or without_quorum_mode(cluster):
        return True if in_quorum_mode(cluster["configuration"]) else current
    return QUORUM if current and {one["name"] for one in cluster["members"]} >= set(nodes) else current


@acts
def choose(*, check_mode: bool) -> Result:
    """Turn the quorum mode on where it applies, and off elsewhere. Several nodes may do that at once."""
    gateway = Gateway.load()
    store, changed = Store(gateway), False

    def chosen() -> bool:
        nonlocal changed
        if not (cluster := store.read()):
            return False
        value = synchronous_mode(cluster, gateway.nodes, wanted=gateway.quorum)
        if value == cluster["configuration"].get("synchronous_mode"):
            return True
        changed = True
        if not check_mode:
            gateway.request_config({"synchronous_mode": value})
        return check_mode

    def late() -> PghaError:
        return PghaError("Patroni's synchronous_mode could not be read or set.", next_step="pgha why")

    if gateway.quorum or in_quorum_mode(gateway.get("/config")):
        poll_until(chosen, time.monotonic() + 60, late, 1, clock=time.monotonic, pause=time.sleep)
    return {"changed": changed}


def _position(status: Facts) -> int:
    """Return the end of a standby's WAL; 0 if that is unknown, or it is no standby."""
    xlog = status.get("xlog") or {}
    return int(max(xlog.get("received_location") or 0, xlog.get("replayed_location") or 0))


class Voters:
    """What a member that has won the lease learns of the other voters.

    Patroni has compared their WAL while they could still confirm commits of the former primary, and in a switchover not
    at all. So a voter counts only with a position that was read after it had left that primary.
    """

    def __init__(self, gateway: Gateway, cluster: Facts) -> None:
        self._gateway, self._sync = gateway, cluster["sync"]
        self._loops: dict[str, set[int]] = defaultdict(set)

    def _has_left(self, name: str, status: Facts, followers: Collection[str]) -> bool:
        """One that cannot stream from this member has tried to, once it has run a whole loop under the new lease."""
        if "dcs_last_seen" in status:
            self._loops[name].add(status["dcs_last_seen"])
        return name in followers or (len(self._loops[name]) > 2 and status.get("replication_state") != "streaming")

    def objection(self) -> str:
        """Return why an acknowledged commit may be missing here, now or later; empty if none can be."""
        gateway, voters = self._gateway, {self._sync["leader"], *self._sync["standbys"]}
        others = sorted(voters - {gateway.name})
        needed = self._sync["quorum"] + (gateway.name not in voters)
        if not needed or self._sync["leader"] in ("", gateway.name):
            return ""
        senders = gateway.get("/patroni").get("replication") or ()
        followers = {one["application_name"] for one in senders if one["state"] in ("catchup", "streaming")}
        # The former primary is usually down, and each question would wait for it.
        asked = [name for name in others if name != self._sync["leader"] or name in followers]
        with ThreadPoolExecutor() as pool:
            answers = pool.map(lambda name: gateway.get("/patroni", name), asked)
            statuses: Mapping[str, Facts] = dict(zip(asked, answers, strict=True))
        left = {name: _position(one) for name, one in statuses.items() if self._has_left(name, one, followers)}
        own = _position(gateway.get("/patroni"))
        if ahead := [name for name, position in left.items() if position > own]:
            return f"there is more WAL on {' and '.join(ahead)}"
        unknown = [name for name in asked if not left.get(name)]
        if len(asked) - len(unknown) >= needed:
            return ""
        names = " and ".join(unknown) or "a standby"
        return f"{names} may have confirmed more commits of {self._sync['leader']}, or still may"


def _is_forced() -> bool:
    try:
        return time.time() - FORCED.stat().st_mtime < FORCED_SECONDS
    except FileNotFoundError:
        return False


def main(_arguments: Sequence[str]) -> int:
    """Be ``pgha-may-promote``, which Patroni runs before a promotion. After a refusal it gives up the lease."""
    gateway = Gateway.load()
    version = gateway.get("/patroni").get("patroni", {}).get("version")
    if _is_forced() or (version and not has_quorum_mode(version)):
        return 0
    why = "ZooKeeper or etcd does not answer"
    if cluster := Store(gateway).read():
        if not (in_quorum_mode(cluster["configuration"]) or cluster["sync"]["quorum"]):
            return 0
        voters = Voters(gateway, cluster)
        deadline = time.monotonic() + 2 * int(cluster["configuration"].get("loop_wait", LOOP_WAIT)) + 10
        while (why := voters.objection()) and time.monotonic() < deadline:
            time.sleep(POLL_SECONDS)
    if why:
        sys.stderr.write(f"{gateway.name} is not promoted: {why}. The status playbook names the next command.\n")
    return 1 if why else 0
