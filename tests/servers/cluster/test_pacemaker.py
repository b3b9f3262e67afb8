# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Features of the pacemaker stack: the replication VIP, the witness, and fence devices as resources."""

import socket

import pytest
from ansible_collections.pgha.cluster.tests.support.servers.cluster import Cluster

pytestmark = pytest.mark.on("pacemaker_faults")


def test_the_synchronous_standby_streams_over_the_replication_network(clients: Cluster) -> None:
    primary = clients.primary()
    standby = clients.other(primary)
    assert clients.standbys(primary) == [f"{standby.name} streaming sync"]
    assert clients.sql(standby, "SELECT sender_host FROM pg_stat_wal_receiver") == primary.addresses["replication"]
    assert clients.sql(primary, "SHOW synchronous_commit") in {"on", "remote_apply"}


def test_the_witness_provides_the_third_vote(clients: Cluster) -> None:
    for server in clients.servers():
        quorum = server.must("corosync-quorumtool -s || test $? -eq 1")
        values = dict(line.split(":", 1) for line in quorum.splitlines() if line.count(":") == 1)
        assert values["Total votes"].strip() == "3"
        assert values["Quorate"].strip() == "Yes"


def test_the_oom_killer_prefers_a_backend_to_the_postmaster(clients: Cluster) -> None:
    score = "/proc/self/oom_score_adj"
    for server in clients.servers():
        # Not every container may lower the score, so ask what this one allows.
        most = server.must(f"systemd-run --quiet --pipe --property OOMScoreAdjust=-900 cat {score}")
        assert server.must("cat /proc/$(pgrep -o -x postgres)/oom_score_adj") == most
        assert clients.must_sql(server, f"SELECT pg_read_file('{score}')") == "0"


def test_no_fence_device_runs_on_its_own_target(clients: Cluster) -> None:
    primary = clients.primary()
    for server in clients.servers():
        place = primary.must(f"crm_resource --resource fence-{server.name} --locate")
        assert f"is running on: {clients.other(server).name}" in place


def test_only_cluster_nodes_reach_the_witness(clients: Cluster) -> None:
    """The machine that runs the tests is a client and not a cluster node."""
    address = clients.lab["vote1"].addresses["management"]
    with pytest.raises(TimeoutError):
        socket.create_connection((address, 5403), timeout=3)
    for server in clients.servers():
        server.must(f"timeout 5 bash -c '</dev/tcp/{address}/5403'")


def test_another_cluster_can_share_the_witness(clients: Cluster) -> None:
    """The other cluster's firewall rules are a copy of this one's, with the test machine as its only node."""
    vote, rules = clients.lab["vote1"], "/etc/pgha-rules.d"
    address = vote.addresses["management"]
    here = vote.must("echo $SSH_CLIENT").split()[0]
    vote.must(f"sed 's/ip saddr {{[^}}]*}}/ip saddr {{ {here} }}/' {rules}/*.nft >/root/other.nft")
    try:
        vote.must(f"mv /root/other.nft {rules}/other.nft && systemctl reload pgha-rules")
        socket.create_connection((address, 5403), timeout=3).close()
        for server in clients.servers():
            server.must(f"timeout 5 bash -c '</dev/tcp/{address}/5403'")
    finally:
        vote.must(f"rm {rules}/other.nft && systemctl reload pgha-rules")
