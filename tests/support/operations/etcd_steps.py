# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Steps of a journey on a cluster with etcd."""

import contextlib
import re
import time
from collections.abc import Iterator

from ansible_collections.pgha.cluster.plugins.module_utils.drill.history import State

from ..clients.application import Application
from ..failures import faults
from ..servers.cluster import Cluster
from ..servers.lab import Server, wait_until
from . import steps


def unit(cluster: Cluster) -> str:
    """Return the service of a member."""
    return f"pgha-etcd-{cluster.cluster_name}"


def etcdctl(cluster: Cluster, server: Server, words: str) -> str:
    """Run etcdctl as the manual says."""
    return server.must(f". /etc/pgha/etcd/{cluster.cluster_name}/etcdctl.env && etcdctl {words}")


def member_ids(cluster: Cluster, server: Server) -> dict[str, str]:
    """Return the ID of each member."""
    listed = re.findall(r"(?m)^(\w+), started, ([^,]+),", etcdctl(cluster, server, "member list"))
    return {name: number for number, name in listed}


@contextlib.contextmanager
def stopped(cluster: Cluster, *servers: Server) -> Iterator[None]:
    """Stop these members."""
    with contextlib.ExitStack() as undo:
        for server in servers:
            undo.enter_context(faults.service_stopped(server, unit(cluster)))
        yield


def wipe(cluster: Cluster, server: Server) -> None:
    """Delete a member's data. It must not start again by itself."""
    name = unit(cluster)
    server.must(f"systemctl stop {name} && rm -r /var/lib/{name}/data && systemctl start {name}")
    assert server.ssh(f"systemctl is-active {name}").rc != 0


def must_replace_a_member(application: Application, *, damaged: bool = False) -> None:
    """The witness's data is lost or damaged, and a deploy makes it a new member."""
    cluster = application.cluster
    witness = cluster.lab["vote1"]
    before = member_ids(cluster, witness)
    options = {"etcd_replace_member": witness.name, "pgha_thorough": "true"} if damaged else {}
    if damaged:
        witness.must(f"systemctl stop {unit(cluster)} && truncate -s 9 /var/lib/{unit(cluster)}/data/member/wal/*.wal")
    else:
        wipe(cluster, witness)
    wait_until(lambda: "etcd_not_serving" in cluster.finding_codes(), 60, "status reports the member")
    steps.must_not_interrupt(application, "deploy", **options)
    after = member_ids(cluster, witness)
    assert ({name for name in before if before[name] != after[name]}, len(after)) == ({"vote1"}, 3)


def must_survive_freeze(application: Application, seconds: float) -> None:
    """Freeze the primary with its clients attached, and print for how long it is still up once it resumes."""
    with application.step("freeze") as run:
        run.resumed = True
        run.shared.add(application.cluster.write)
        with faults.frozen(run.primary):
            run.writes_return(steps.OUTAGE_SECONDS)
            run.watch(run.fault_time + seconds - time.monotonic())
            run.primary.thaw()
            resumed = time.monotonic()

        def stopped_at() -> list[float]:
            own = [one for one in run.traffic.samples() if one.server == run.primary.name and one.ended > resumed]
            return [one.ended for one in own if one.state in (State.DOWN, State.STANDBY)]

        window = min(wait_until(stopped_at, 30, "the old primary has stopped")) - resumed
    assert application.cluster.primary().name == run.standby.name
    print(f"The old primary has stopped {window:.2f} s after it resumed.")
