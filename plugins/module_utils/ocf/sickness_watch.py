# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The part of pgha-guard that acts on a sick node (S11). It writes only to ``/run``, so it outlasts a hung disk."""

from __future__ import annotations

import json
import math
import time
from collections.abc import Callable
from dataclasses import replace
from pathlib import Path

from ..common.runner import Runner, output_of
from ..common.settings_file import known_fields
from ..common.timeouts import hang_seconds
from ..daemons.corosync_group import Group
from ..daemons.postmaster_watch import REPORT_SECONDS, fail_command
from ..pacemaker import cib, parse
from ..pacemaker.gateway import Gateway
from ..pacemaker.model import TRUE, Monitor
from ..postgres.local import disk_probe
from ..postgres.local.upstream_probe import UpstreamWatch, commit_on
from ..quorum.model import Observation, Postgres
from ..runtime import records
from ..runtime.loop import ErrorLog, Worker
from .node import LOG, Node
from .overtaken import login
from .settings import Settings
from .sickness import WORKS, Condition, Signs, Triage, Verdict, is_fit
from .store import Store

RESOURCE = "postgresql"
IDLE_SECONDS, BUSY_SECONDS, RETRY_SECONDS, CURRENT_SECONDS = 1.0, 0.25, 3.0, 5.0
FENCE_SECONDS = 120
PACEMAKER_DIRECTORIES = (Path("/var/lib/pacemaker"), Path("/var/log/pacemaker"))


def is_managed(monitor: Monitor, name: str) -> bool:
    """Return whether a node is a member on which Pacemaker would act: maintenance mode suspends this too."""
    member = any(node.name == name and node.online and not (node.unclean or node.maintenance) for node in monitor.nodes)
    return member and monitor.with_quorum and all(one.managed for one in monitor.resources if one.id == RESOURCE)


class SicknessWatch:
    """One worker judges, and another calls Pacemaker, which may hang."""

    def __init__(self, settings: Settings, runner: Runner, clock: Callable[[], float] = time.monotonic) -> None:
        self._settings, self._run, self._clock, self._store = settings, runner, clock, Store(settings)
        self._seen: tuple[Node, Observation, float] | None = None
        seconds = min(hang_seconds(settings.tolerance), settings.hang_seconds)
        self._triage = Triage(seconds, settings.hang_seconds)
        self._upstream = UpstreamWatch(self._probe, seconds, clock)
        self._disks = disk_probe.DiskWatch(
            lambda: self._seen[0].instance.data if self._seen else None,
            [Path(settings.record_directory), *PACEMAKER_DIRECTORIES],
        )
        self._verdict: Verdict | None = None
        self._logged, self._present = ErrorLog(LOG), set[str]()
        judge, self._actor = Worker("triage", self.judge), Worker("sickness", self.act)
        self._group = Group("pgha-condition", lambda: None, judge.wake)
        self.workers = [judge, self._actor, self._upstream.worker, self._disks.worker, self._group.worker]

    def note(self, node: Node, o: Observation) -> None:
        """Take the main loop's last observation."""
        self._seen = node, o, self._clock()

    def look_for_lock(self, node: Node) -> None:
        """Call this from the worker that has just polled, because it uses that session."""
        if node.row and node.row.recovering:
            self._upstream.look_for_lock(node.monitor.link)

    def _probe(self) -> None:
        if self._seen and (name := self._seen[1].config.primary) in self._settings.peers:
            commit_on(login(self._settings, self._seen[0].instance, name))

    def _signs(self, node: Node, o: Observation, seen_at: float) -> Signs:
        disks, leads = self._disks.read(), o.own.postgres is Postgres.PRIMARY
        said = (Condition(**known_fields(Condition, json.loads(text))) for text in self._group.messages.values())
        signs = Signs(
            disk_probe.write_result(disks, o.name, time.monotonic()),
            node.write_probe.last if leads else WORKS,
            sound=disk_probe.are_sound(disks),
            current=self._clock() - seen_at < CURRENT_SECONDS,
            silent=node.monitor.link.silent,
            locked=node.monitor.locked,
            others={other.name: other for other in said if other.name != o.name},
        )
        probes = not leads and is_fit(o, signs) and not signs.others.get(o.config.primary, Condition()).locked
        received = row.flushed if (row := node.row) and probes else None
        return replace(signs, upstream_hangs_for=self._upstream.observe(received))

    def judge(self) -> float:
        """Judge once, and tell the other nodes and the resource agent."""
        if (seen := self._seen) is None:
            return IDLE_SECONDS
        verdict = self._triage.judge(seen[1], signs := self._signs(*seen), self._clock())
        before, self._verdict = self._verdict, verdict
        if verdict != before:
            self._group.say(json.dumps(vars(verdict.own)))
            marks = {self._store.hangs: verdict.failure, Path(self._settings.disk_hang_file): verdict.own.hung}
            with self._logged("marking PostgreSQL as sick"):
                for path, text in marks.items():
                    if text:
                        records.publish(path, text)
                    else:
                        path.unlink(missing_ok=True)
            self._actor.wake()
        if (back := signs.others.keys() - self._present) and back & records.stored(self._store.fenced).keys():
            self._store.fenced.unlink()
        self._present = set(signs.others)
        calm = signs.sound and signs.commits.works and not signs.upstream_hangs_for
        return IDLE_SECONDS if calm else BUSY_SECONDS

    def _fence(self, name: str, cause: str) -> None:
        enabled = parse.parse_properties(cib.read(Gateway(self._run).query_cib())).get("stonith-enabled", "true")
        # A watchdog is only assumed to have fired, which proves nothing about a node that still has quorum (S1).
        if enabled.lower() in TRUE and not self._settings.watchdog:
            LOG.error("fencing %s: %s", name, cause)
            records.publish(self._store.fenced, json.dumps({name: cause}))
            # With the tolerance, the requests of two nodes reboot it once.
            argv = ["stonith_admin", f"--reboot={name}", "--tolerance=10", "--tag=pgha-guard"]
            output_of(argv, f"Fencing of {name} failed.", timeout=FENCE_SECONDS, runner=self._run)

    def act(self) -> float:
        """Pass the verdict to Pacemaker."""
        if not self._verdict or not (self._verdict.failure or self._verdict.fence):
            return math.inf
        with self._logged("acting on a sick node"):
            monitor = parse.parse_monitor(Gateway(self._run).must_monitor())
            # Read again, because that may have hung for as long as the disk.
            verdict, own = self._verdict, self._settings.name
            for name, cause in verdict.fence.items():
                if is_managed(monitor, name):
                    self._fence(name, cause)
            if verdict.failure and is_managed(monitor, own):
                LOG.error("%s: reporting %s as failed on %s", verdict.failure, RESOURCE, own)
                self._run(fail_command(RESOURCE, own), timeout=REPORT_SECONDS)
        # The cause changes with each second that it names, which is no reason to repeat this sooner.
        time.sleep(RETRY_SECONDS)
        return 0.0
