# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A switchover that pacemaker only watches: it rests for a moment, is told what has changed, and looks for itself.

Left to pacemaker, the pause is the sum of a stop, two promotions' worth of notifications and the agent's whole
seconds of waiting. So the servers do it between themselves, and the cluster rests meanwhile. The rest ends by itself:
it is a property with a rule, in force until a time of day, so that nothing which dies in the middle leaves a cluster
that watches nothing.

This module util is private to the collection.
"""

from __future__ import annotations

import datetime
import time
import xml.etree.ElementTree as ET
from collections.abc import Callable, Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from pathlib import Path

from ..common.errors import PghaError
from ..common.runner import Runner
from ..postgres.gateway import acting_as
from . import cib, parse
from .gateway import Gateway

WINDOW = "pgha-switchover"
LOCK = "PGSQL.lock"
MODE = "rep_mode.in_force"
ALONE = "synchronous_standby_names = ''\n"
AGENT = "/usr/lib/ocf/resource.d/heartbeat/IPaddr2"
CLOCKS = datetime.timedelta(seconds=30)
"""Tolerated clock skew: a window that has ended by this node's clock may still be open by the DC's."""
REACH = datetime.timedelta(hours=1)
SETTLE_SECONDS = 60.0
QUICK_SECONDS = 20.0
# The resource agent's node attributes. The first is permanent; the others are transient.
DATA, STATE, SCORE, BASELINE = "data-status", "status", "master", "master-baseline"
LATEST, BEHIND, PRIMARY = "LATEST", "DISCONNECT", "PRI"


@dataclass(frozen=True)
class Address:
    """A VIP that runs on the primary.

    :ivar resource: its IPaddr2 resource.
    """

    resource: str
    ip: str
    prefix: int


def window_xml(until: datetime.datetime) -> str:
    """Return the property set for maintenance mode until a time. Its start excludes nodes with a clock far behind."""
    times = (until - REACH, until)
    start, end = (one.astimezone(datetime.UTC).strftime("%Y-%m-%d %H:%M:%SZ") for one in times)
    return (
        f'<cluster_property_set id="{WINDOW}"><rule id="{WINDOW}-rule" score="INFINITY" boolean-op="and">'
        f'<date_expression id="{WINDOW}-until" operation="in_range" start="{start}" end="{end}"/></rule>'
        f'<nvpair id="{WINDOW}-maintenance" name="maintenance-mode" value="true"/></cluster_property_set>'
    )


def _written_end(root: ET.Element) -> str:
    path = f"configuration/crm_config/cluster_property_set[@id='{WINDOW}']/rule/date_expression"
    found = root.find(path)
    return "" if found is None else found.get("end", "")


def window_end(root: ET.Element, now: datetime.datetime) -> str:
    """Return when timed maintenance mode ends; empty if it is not in effect."""
    end = _written_end(root)
    until = datetime.datetime.fromisoformat(end) if end else now
    return end if until - REACH - CLOCKS <= now <= until + CLOCKS else ""


class Clock:
    """Records how long each phase took, in milliseconds."""

    def __init__(self) -> None:
        self.phases: dict[str, int] = {}
        self._since = time.monotonic()

    def note(self, phase: str) -> None:
        """End a phase and begin the next."""
        now = time.monotonic()
        self.phases[phase] = round((now - self._since) * 1000)
        self._since = now


class Window:
    """Timed maintenance mode.

    :param resources: the resources that Pacemaker must probe again before maintenance mode ends.
    """

    def __init__(self, gateway: Gateway, run: Runner, resources: Sequence[str]) -> None:
        self._gateway = gateway
        self._run = run
        self._resources = resources

    def is_open(self) -> bool:
        """Return whether timed maintenance mode is in effect."""
        return bool(window_end(cib.read(self._gateway.query_cib()), datetime.datetime.now(datetime.UTC)))

    def written(self) -> str:
        """Return the end time stored in the CIB, even if it has passed; empty if there is none."""
        return _written_end(cib.read(self._gateway.query_cib()))

    def has_begun(self, before: str) -> bool:
        """Return whether a window was opened since ``before`` was read. Uses no clock, as this node's may be wrong."""
        return self.written() not in ("", before)

    def open(self, seconds: float) -> None:
        """Enter maintenance mode for at most ``seconds``, and wait until the cluster is idle."""
        now = datetime.datetime.now(datetime.UTC)
        self._clear(now)
        until = now + datetime.timedelta(seconds=seconds)
        argv = ["cibadmin", "--create", "--scope=crm_config", f"--xml-text={window_xml(until)}"]
        done = self._run(argv, timeout=QUICK_SECONDS)
        if done.rc != 0:
            raise PghaError(
                "Could not put Pacemaker into maintenance mode.",
                ran=argv,
                said=done.stderr or done.stdout,
                next_step="run the status playbook to see whether another switchover is in progress",
            )
        try:
            self._gateway.settle(SETTLE_SECONDS)
            if 'maintenance-mode="true"' not in self._gateway.must_monitor():
                raise PghaError(
                    "Pacemaker did not enter maintenance mode.",
                    next_step="the rule is time-limited, so check for clock skew: run `date -u` on each node",
                )
        except PghaError:
            self._delete()
            raise

    def close(self) -> None:
        """Refresh the resources, wait for the probes, and leave maintenance mode."""
        for resource in self._resources:
            self._gateway.clean(resource, None, refresh=True)
        self._gateway.settle(SETTLE_SECONDS)
        self._delete()

    def _clear(self, now: datetime.datetime) -> None:
        """Delete an expired window. It is matched by its end time, so that one that was just opened is kept."""
        root = cib.read(self._gateway.query_cib())
        end = _written_end(root)
        if end and not window_end(root, now):
            left = f"//cluster_property_set[@id='{WINDOW}'][rule/date_expression/@end='{end}']"
            # If this fails, creating the new window fails too.
            self._run(["cibadmin", "--delete", f"--xpath={left}"], timeout=QUICK_SECONDS)

    def _delete(self) -> None:
        argv = ["cibadmin", "--delete", "--scope=crm_config", f'--xml-text=<cluster_property_set id="{WINDOW}"/>']
        done = self._run(argv, timeout=QUICK_SECONDS)
        if done.rc != 0 and self.is_open():
            raise PghaError(
                "Could not end maintenance mode; it expires by itself.", ran=argv, said=done.stderr or done.stdout
            )


class Records:
    """The node attributes that the resource agent keeps for one resource."""

    def __init__(self, gateway: Gateway, resource: str) -> None:
        self._gateway = gateway
        self._resource = resource

    def _full(self, name: str) -> str:
        return f"{name}-{self._resource}" if name == SCORE else f"{self._resource}-{name}"

    def _set(self, node: str, name: str, value: str | None, lifetime: str) -> None:
        self._gateway.set_attribute(node, self._full(name), value, lifetime)

    def _read(self, node: str) -> tuple[Mapping[str, str], Mapping[str, str]]:
        return parse.parse_attributes(cib.read(self._gateway.query_cib())).get(node, ({}, {}))

    def is_latest(self, node: str) -> bool:
        """Return whether a node's data status is LATEST."""
        lasting, _transient = self._read(node)
        return lasting.get(self._full(DATA)) == LATEST

    def is_behind(self, node: str) -> bool:
        """Return whether a node's data status is DISCONNECT."""
        lasting, _transient = self._read(node)
        return lasting.get(self._full(DATA)) == BEHIND

    def is_primary(self, node: str) -> bool:
        """Return whether a node's status is PRI."""
        _lasting, transient = self._read(node)
        return transient.get(self._full(STATE)) == PRIMARY

    def behind(self, node: str, window: Window, before: str) -> None:
        """Mark the primary DISCONNECT, so that Pacemaker does not promote it again.

        Refused unless the primary has opened a new window: if streaming broke before it started to shut down, Pacemaker
        would demote a running primary. A window that was already in the CIB does not count.
        """
        if not window.has_begun(before):
            raise PghaError(
                f"WAL streaming from {node} ended before its shutdown had started. Nothing was changed.",
                next_step="run the status playbook, and repeat the switchover when the standby is streaming",
            )
        self._set(node, DATA, BEHIND, "forever")

    def latest(self, node: str) -> None:
        """Mark a node LATEST."""
        self._set(node, DATA, LATEST, "forever")

    def stopped(self, node: str) -> None:
        """Mark the old primary as stopped, as the resource agent does when it demotes."""
        self._set(node, SCORE, "-INFINITY", "reboot")
        self._set(node, STATE, "STOP", "reboot")
        self._set(node, BASELINE, None, "reboot")

    def primary(self, node: str) -> None:
        """Mark a node as the primary, as the resource agent does when it promotes."""
        self._set(node, SCORE, "1000", "reboot")
        self._set(node, STATE, PRIMARY, "reboot")


def interfaces(run: Runner, addresses: Sequence[Address]) -> dict[str, str]:
    """Return the interface of each VIP that this node holds."""
    found = {}
    for address in addresses:
        argv = ["ip", "-oneline", "address", "show", "to", address.ip]
        words = run(argv, timeout=QUICK_SECONDS).stdout.split()
        if len(words) > 1:
            found[address.ip] = words[1]
    return found


def give_up(run: Runner, addresses: Sequence[Address], held: Mapping[str, str]) -> None:
    """Remove the VIPs directly: IPaddr2 would add about 0.1 s each to the write outage.

    :param held: the interface of each VIP that this node holds.
    """
    for address in addresses:
        if address.ip in held:
            argv = ["ip", "address", "delete", f"{address.ip}/{address.prefix}", "dev", held[address.ip]]
            done = run(argv, timeout=QUICK_SECONDS)
            if done.rc != 0:
                raise PghaError(f"The VIP {address.ip} could not be removed.", ran=argv, said=done.stderr)


def take_on(run: Runner, addresses: Sequence[Address]) -> None:
    """Add and announce the VIPs through IPaddr2, in parallel."""

    def one(address: Address) -> None:
        env = {
            "OCF_ROOT": "/usr/lib/ocf",
            "OCF_RESOURCE_INSTANCE": address.resource,
            "OCF_RESKEY_ip": address.ip,
            "OCF_RESKEY_cidr_netmask": str(address.prefix),
            # The same as in the CIB for IPv6; IPaddr2 ignores it for IPv4.
            "OCF_RESKEY_preferred_lft": "0",
        }
        # IPaddr2 keeps announcing in the background for a second; capturing its output would wait for that.
        argv = ["sh", "-c", 'exec "$0" "$@" >/dev/null 2>&1', AGENT, "start"]
        done = run(argv, timeout=QUICK_SECONDS, env=env)
        if done.rc != 0:
            raise PghaError(
                f"The VIP {address.ip} could not be added.",
                ran=[AGENT, "start"],
                said=f"exit status {done.rc}",
                next_step="Pacemaker retries automatically; see 'journalctl -t IPaddr2'",
            )

    with ThreadPoolExecutor(len(addresses) or 1) as pool:
        for _done in pool.map(one, addresses):
            pass


def in_background(work: Callable[[], None]) -> Callable[[], None]:
    """Start work in a thread; return a function that waits for it and raises its error."""
    pool = ThreadPoolExecutor(1)
    future = pool.submit(work)
    pool.shutdown(wait=False)
    return future.result


def lock_file(directory: Path) -> Path:
    """Return the path of PGSQL.lock, which marks a former primary that did not shut down cleanly."""
    return directory / LOCK


def begin(directory: Path, owner: str) -> None:
    """Write PGSQL.lock and an empty ``synchronous_standby_names``, as the resource agent does before it promotes."""
    # As the directory's owner: a symlink in it could make root write to any file.
    with acting_as(owner):
        for file, text in ((lock_file(directory), ""), (directory / MODE, ALONE)):
            file.unlink(missing_ok=True)
            file.write_text(text, encoding="ascii")
