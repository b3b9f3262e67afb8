# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The faults of the proxy host that holds the VIP, each of which must move it, and a fault of a node's VIP."""

import contextlib
import time
from collections.abc import Callable, Iterator

from ..clients import proxies
from ..clients.client import SHOP
from ..servers.cluster import Cluster
from ..servers.lab import Server, wait_until
from . import faults

BOUND_SECONDS = 25
FAULTS: dict[str, tuple[str, Callable[[Cluster, Server], contextlib.AbstractContextManager[None]]]] = {
    "HAProxy hangs": ("haproxy", lambda _cluster, host: faults.service_paused(host, "pgha-haproxy")),
    "PgBouncer hangs": ("pgbouncer", lambda _cluster, host: faults.service_paused(host, "pgha-pgbouncer")),
    "Pgpool-II hangs": ("pgpool", lambda _cluster, host: faults.service_paused(host, "pgha-pgpool")),
    "PgBouncer stopped": ("pgbouncer", lambda _cluster, host: faults.service_stopped(host, "pgha-pgbouncer")),
    "route to the primary cut": (
        "haproxy",
        lambda cluster, host: faults.partitioned(host, cluster.primary(), also=[cluster.write]),
    ),
}
"""The proxy whose clients notice it, and the fault."""


def wait_sound(cluster: Cluster) -> None:
    """Wait until every port serves, and either host may hold the VIP."""

    def is_sound() -> bool:
        vitals = cluster.primary().published()["vitals"]
        checks = (cluster.lab[name].ssh("cat /run/pgha-vip-check/verdict").stdout for name in ("proxy1", "proxy2"))
        return bool(vitals["proxies"]) and not vitals["port_failures"] and set(map(str.strip, checks)) == {"stay"}

    wait_until(is_sound, 90, "both proxy hosts are sound")


@contextlib.contextmanager
def vip_kept(cluster: Cluster) -> Iterator[None]:
    """Fail if the holder lets go of the VIP, however briefly."""
    holder, changes = proxies.active(cluster), "journalctl -u keepalived --grep 'Entering .* STATE'"
    before = holder.must(changes)
    yield
    assert holder.must(changes) == before, holder.must("journalctl -n 30 -u pgha-vip-check -u keepalived")


def write_outage(cluster: Cluster, name: str, until: Callable[[], object] = tuple) -> float:
    """Return the longest pause of a writer at the VIP. No commit may be lost.

    :param until: called when it commits again, and before the repair.
    """
    (program, fault), holder = FAULTS[name], proxies.active(cluster)
    way = {program: (proxies.vip(cluster), proxies.PORTS[program])}
    wait_sound(cluster)
    with proxies.writing(cluster, "proxy-fault", way) as writers:
        writers.wait_writes(began := time.monotonic())
        with fault(cluster, holder):
            writers.wait_writes(time.monotonic())
            until()
        return writers.outages(began)[program]


def must_move_the_vip(cluster: Cluster, name: str) -> None:
    """Clients must commit again in time, and the repair must not move the VIP back."""
    holder, outage = proxies.active(cluster), write_outage(cluster, name)
    print(f"{name}: no commit for {outage:.1f} s")
    assert outage < BOUND_SECONDS
    wait_sound(cluster)
    assert proxies.active(cluster).name != holder.name


def must_log_in_through_the_vip(cluster: Cluster) -> None:
    """Status must report a declared database that refuses logins. Only the probe fails, so no client notices."""
    primary, role = cluster.primary(), f"ALTER ROLE pgha_probe IN DATABASE {SHOP}"
    cluster.must_sql(primary, f"{role} SET session_preload_libraries = gone")
    try:
        found = {one["code"]: one["message"] for one in cluster.status()["findings"]}
    finally:
        cluster.must_sql(primary, f"{role} RESET ALL")
    assert f"the write VIP port 5432 (database {SHOP}: " in found.get("clients_not_served", ""), found
