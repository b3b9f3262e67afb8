# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Timed maintenance mode, for changes that Pacemaker must not react to while they are in progress.

It is a cluster property with a date rule, so it expires by itself. A process that dies midway cannot leave the cluster
unmonitored.
"""

from __future__ import annotations

import datetime
import xml.etree.ElementTree as ET
from collections.abc import Sequence

from ..common.errors import PghaError
from ..common.runner import Runner, output_of
from . import cib
from .gateway import Gateway
from .model import TRUE

WINDOW = "pgha-switchover"
CLOCK_SKEW = datetime.timedelta(seconds=30)
"""Tolerated clock skew: a window that has ended by this node's clock may still be open by the DC's."""
MAX_WINDOW = datetime.timedelta(hours=1)
SETTLE_SECONDS = 60.0
COMMAND_SECONDS = 20.0


def window_xml(until: datetime.datetime) -> str:
    """Return the property set for maintenance mode until a time. Its start excludes nodes with a clock far behind."""
    times = (until - MAX_WINDOW, until)
    start, end = (one.astimezone(datetime.UTC).strftime("%Y-%m-%d %H:%M:%SZ") for one in times)
    return (
        f'<cluster_property_set id="{WINDOW}"><rule id="{WINDOW}-rule" score="INFINITY" boolean-op="and">'
        f'<date_expression id="{WINDOW}-until" operation="in_range" start="{start}" end="{end}"/></rule>'
        f'<nvpair id="{WINDOW}-maintenance" name="maintenance-mode" value="true"/></cluster_property_set>'
    )


def _stored_end(root: ET.Element) -> str:
    path = f"configuration/crm_config/cluster_property_set[@id='{WINDOW}']/rule/date_expression"
    found = root.find(path)
    return "" if found is None else found.get("end", "")


def window_end(root: ET.Element, now: datetime.datetime) -> str:
    """Return when timed maintenance mode ends; empty if it is not in effect."""
    end = _stored_end(root)
    until = datetime.datetime.fromisoformat(end) if end else now
    return end if until - MAX_WINDOW - CLOCK_SKEW <= now <= until + CLOCK_SKEW else ""


class MaintenanceWindow:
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

    def stored_end(self) -> str:
        """Return the end time stored in the CIB, even if it has passed; empty if there is none."""
        return _stored_end(cib.read(self._gateway.query_cib()))

    def has_begun(self, before: str) -> bool:
        """Return whether a window was opened since ``before`` was read. Uses no clock, as this node's may be wrong."""
        return self.stored_end() not in ("", before)

    def open(self, seconds: float) -> None:
        """Enter maintenance mode for at most ``seconds``, and wait until the cluster is idle."""
        now = datetime.datetime.now(datetime.UTC)
        self._clear(now)
        until = now + datetime.timedelta(seconds=seconds)
        argv = ["cibadmin", "--create", "--scope=crm_config", f"--xml-text={window_xml(until)}"]
        advice = "run the status playbook to see whether another switchover is in progress"
        failure = "Could not put Pacemaker into maintenance mode."
        output_of(argv, failure, timeout=COMMAND_SECONDS, runner=self._run, next_step=advice)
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
        end = _stored_end(root)
        if end and not window_end(root, now):
            left = f"//cluster_property_set[@id='{WINDOW}'][rule/date_expression/@end='{end}']"
            # If this fails, creating the new window fails too.
            self._run(["cibadmin", "--delete", f"--xpath={left}"], timeout=COMMAND_SECONDS)
        # An earlier maintenance mode may have left an explicit false, which would override the window.
        for pair in root.iterfind("configuration/crm_config/cluster_property_set/nvpair[@name='maintenance-mode']"):
            if (value := pair.get("value", "")).lower() not in TRUE:
                left = f"//nvpair[@id='{pair.get('id')}'][@value='{value}']"
                self._run(["cibadmin", "--delete", f"--xpath={left}"], timeout=COMMAND_SECONDS)

    def _delete(self) -> None:
        argv = ["cibadmin", "--delete", "--scope=crm_config", f'--xml-text=<cluster_property_set id="{WINDOW}"/>']
        done = self._run(argv, timeout=COMMAND_SECONDS)
        if done.rc != 0 and self.is_open():
            raise PghaError(
                "Could not end maintenance mode; it expires by itself.", ran=argv, said=done.stderr or done.stdout
            )
