# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Two clusters in labs of their own, one the standby cluster of the other, with the application on the primary one."""

import contextlib
import re
import tempfile
import time
from collections.abc import Iterator
from dataclasses import dataclass, replace
from pathlib import Path
from typing import Any

from ..clients.application import Application
from ..clients.client import SHOP
from ..clients.traffic import Traffic
from ..servers import health, wan
from ..servers.cluster import Cluster
from ..servers.examples import Example
from ..servers.lab import Server, wait_until
from ..servers.provision import on_a_lab
from . import drills

OUTAGE_SECONDS = 120
IDENTITY = "stat -c %i /var/lib/postgresql/*/main"


def describe(cluster: Cluster) -> dict[str, Any]:
    """Return a cluster as its peer's inventory names it. A lab's node may connect from any of its networks."""
    hosts = [server.address for server in cluster.servers()]
    return {"cluster": cluster.cluster_name, "hosts": hosts, "networks": f"{cluster.prefix}.0.0/16"}


def site_of(server: Server) -> dict[str, Any]:
    """Return what a node's health endpoint says about the other site."""
    return server.published().get("vitals", {}).get("site", {})


def must_follow(standby: Cluster, source: Cluster, primary: Server | None = None) -> None:
    """Wait until every node has replayed what the source has now."""
    standby.wait_replayed(primary or source.primary(), *standby.servers(), deadline=180)
    for server in standby.servers():
        wait_until(lambda s=server: site_of(s).get("streaming"), 60, f"{server.name} reports that it streams")


def must_be_standby_cluster(standby: Cluster) -> None:
    """Fail unless the status and the health endpoints show a healthy standby cluster."""
    status = standby.status()
    assert (status["state"], status["redundant"], status["primary"]) == ("ok", True, None), status["findings"]
    for server, node in zip(standby.servers(), status["standby_cluster"]["nodes"].values(), strict=True):
        assert node["streaming"] and node["lag_bytes"] is not None and node["lag_seconds"] is not None, node
        assert (health.code(server, "/primary"), health.code(server, "/replica")) == (503, 200)
        assert not {standby.write, standby.read} & standby.node_state(server).addresses


@dataclass
class Sites:
    """Both clusters.

    :ivar standby: the one that follows now. The application has the other.
    """

    application: Application
    standby: Cluster

    @property
    def primary(self) -> Cluster:
        """The cluster that accepts writes now."""
        return self.application.cluster

    def must_deploy(self, **variables: Any) -> None:
        """Deploy the primary cluster, start the application, and deploy the standby cluster under its load."""
        primary, standby, application = self.primary, self.standby, self.application
        clients = {"pgha_client_networks": [f"{one.prefix}.0.0/16" for one in (primary, standby)], **variables}
        primary.declare("site", {"pgha_standby_cluster": describe(standby)})
        standby.declare("site", {"pgha_standby_of": describe(primary)})
        standby.playbooks.variables["pgha_secrets_file"] = str(primary.inventory / "group_vars" / "secrets.yml")
        for cluster in (primary, standby):
            cluster.playbooks.variables |= clients
            cluster.declare("application", application.variables)
        primary.playbooks.must("deploy")
        application.hosts = ",".join(map(entry_of, (primary, standby)))
        application.start()
        standby.playbooks.must("deploy")

    @contextlib.contextmanager
    def traffic(self, name: str) -> Iterator[Traffic]:
        """Provide a writer that knows both sites, and an observer for each node of both."""
        traffic, clusters = self.primary.traffic(name), (self.primary, self.standby)
        servers = {f"{one.name}-{server.name}": server.addresses for one in clusters for server in one.servers()}
        place = replace(traffic.place, servers=servers, write="", read="", replication="")
        both = replace(
            traffic, place=replace(place, entry=(self.application.hosts, 5432)), directory=traffic.directory / "both"
        )
        with both:
            self.application.wait_busy()
            yield both

    def swap(self) -> None:
        """Note that the standby cluster was promoted."""
        self.application.cluster, self.standby = self.standby, self.primary

    def promote(self, *options: str, **variables: Any) -> Any:
        """Run promote_cluster.yml, whether it succeeds or not."""
        return self.standby.playbooks.run(
            "promote_cluster", *options, pgha_confirm=self.standby.cluster_name, **variables
        )

    def wait_cut_off(self) -> None:
        """Wait until the streams from a lost source have timed out, and are no sign of life any more."""
        for server in self.standby.servers():
            wait_until(lambda s=server: site_of(s).get("streaming") is False, 90, f"{server.name} gets no WAL")

    def must_drill(self, **variables: Any) -> dict[str, Any]:
        """Run the drill of the standby cluster, and return its figures. No data directory is replaced."""
        standby, output = self.standby, tempfile.mkdtemp(prefix="drill-", dir=self.standby.work)
        directories = [server.must(IDENTITY) for server in standby.servers()]
        standby.playbooks.must("drill", pgha_confirm=standby.cluster_name, pgha_output_directory=output, **variables)
        takeover: dict[str, Any] = drills.report_in(Path(output))["takeover"]
        print(f"drill: {takeover}", flush=True)
        assert SHOP in takeover["databases"] and takeover["takeover_seconds"] and takeover["lag_bytes"] is not None
        assert [server.must(IDENTITY) for server in standby.servers()] == directories
        return takeover

    def must_stay_standby_cluster(self, **variables: Any) -> None:
        """Cut the power of the standby cluster's nodes under load, and deploy it with these variables."""
        with self.traffic("reboot") as traffic:
            for server in self.standby.servers():
                server.power_cut()
            for server in self.standby.servers():
                server.power_on()
            must_follow(self.standby, self.primary)
            self.standby.playbooks.must("deploy", **variables)
        traffic.check_guarantees(self.primary.rows(traffic))
        must_be_standby_cluster(self.standby)

    def must_give_up(self) -> None:
        """Remove the standby cluster as the guide says. The source keeps no slot for it."""
        self.standby.playbooks.must("remove_cluster", pgha_confirm=self.standby.cluster_name)
        assert not any(self.standby.roles().values())
        self.primary.declare("site", {"pgha_standby_of": {}})
        self.primary.playbooks.must("deploy")
        slots = "SELECT count(*) FROM pg_replication_slots WHERE slot_name ~ '_site_'"
        assert {self.primary.must_sql(server, slots) for server in self.primary.servers()} == {"0"}
        assert not self.primary.finding_codes()

    def must_move(self, name: str, interruptions: tuple[str, ...] = ()) -> float:
        """Promote the standby cluster under load, and return the write outage.

        No commit is lost, nothing is copied, and the old site follows.

        :param interruptions: the tasks at which earlier runs are killed.
        """
        servers = [*self.primary.servers(), *self.standby.servers()]
        directories = [server.must(IDENTITY) for server in servers]
        with self.traffic(name) as traffic:
            began, playbooks = time.monotonic(), self.standby.playbooks
            for task in interruptions:
                assert playbooks.interrupted("promote_cluster", task, pgha_confirm=self.standby.cluster_name), task
            playbooks.must("promote_cluster", pgha_confirm=self.standby.cluster_name)
            self.swap()
            traffic.wait_writes(time.monotonic(), OUTAGE_SECONDS, "clients commit on the promoted cluster")
            outage = traffic.outages(began)[0]
        traffic.check_guarantees(self.primary.rows(traffic))
        self.primary.recover()
        self.application.must_have_status_ok()
        must_follow(self.standby, self.primary)
        must_be_standby_cluster(self.standby)
        assert [server.must(IDENTITY) for server in servers] == directories
        print(f"{name}: write outage {outage:.1f} s", flush=True)
        return outage


def entry_of(cluster: Cluster) -> str:
    """Return the hosts at which clients look for a cluster's primary."""
    return cluster.write or ",".join(server.address for server in cluster.servers())


def stated_commit(output: str) -> int:
    """Return the transaction that promote_cluster.yml has last called the last commit."""
    return int(re.findall(r"The last commit received is transaction (\d+)", output)[-1])


@contextlib.contextmanager
def second_site(first: Cluster, example: Example, round_trip: float = wan.ROUND_TRIP_SECONDS) -> Iterator[Cluster]:
    """Provide the empty servers of another site, with a cluster of another name and the same application password."""
    with on_a_lab(example) as second, wan.between(first.prefix, second.prefix, round_trip):
        second.cluster_name, second.password = f"{SHOP}-dr", first.password
        second.playbooks.variables |= {"pgha_cluster_name": second.cluster_name, "vault_shop_password": first.password}
        yield second
