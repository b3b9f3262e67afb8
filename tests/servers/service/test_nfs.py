# SPDX-License-Identifier: GPL-3.0-or-later
"""A kernel NFS client keeps its records, its lock and its mount through a switchover and a power cut."""

import contextlib
import itertools
import secrets
from collections.abc import Iterator
from dataclasses import dataclass

import pytest
from ansible_collections.pgha.cluster.tests.support import guides
from ansible_collections.pgha.cluster.tests.support.failures import faults
from ansible_collections.pgha.cluster.tests.support.failures.fault_cases import wait_until_ok
from ansible_collections.pgha.cluster.tests.support.failures.stalls import BOOT
from ansible_collections.pgha.cluster.tests.support.operations.playbooks import PROJECT
from ansible_collections.pgha.cluster.tests.support.servers.cluster import Cluster
from ansible_collections.pgha.cluster.tests.support.servers.lab import Server, wait_until

pytestmark = [pytest.mark.on("nfs"), pytest.mark.usefixtures("healed")]
EXPORT, MOUNT = "/srv/nfs/data", "/mnt/data"


@pytest.fixture(scope="module")
def client(cluster, deployed):
    """The witness, which has its own kernel here, with the export mounted once for all tests."""
    wait_until_ok(cluster, 300)
    host = cluster.lab["vote1"]
    host.must("DEBIAN_FRONTEND=noninteractive apt-get -qy --no-install-recommends install nfs-common", timeout=600)
    assert host.ssh("cat >/root/writer.py", stdin=(PROJECT / "tests/support/clients/nfs_writer.py").read_text()).rc == 0
    mount = guides.example("guides/nfs.md", "mount -t", {"192.0.2.100": cluster.write})
    host.must(f"mkdir -p {MOUNT} && {mount}", timeout=180)
    yield host
    host.ssh(f"umount --force --lazy {MOUNT}")


def holder(cluster) -> Server:
    [found] = [one for one in cluster.servers() if one.is_on() and one.ssh("mountpoint -q /srv/nfs").rc == 0]
    return found


@dataclass
class Writer:
    client: Server
    name: str

    def acknowledged(self) -> list[float]:
        lines = self.client.must(f"systemctl is-active -q {self.name} && cat /root/{self.name}").splitlines()
        return [float(line.split()[1]) for line in lines]

    def continues(self, deadline):
        before = len(self.acknowledged())
        wait_until(lambda: len(self.acknowledged()) > before + 20, deadline, "the client writes")


@contextlib.contextmanager
def writing(cluster, client, record_property) -> Iterator[Writer]:
    writer = Writer(client, f"records-{secrets.token_hex(4)}")
    name = writer.name
    client.must(f"systemd-run -q -u {name} -p StandardOutput=file:/root/{name} python3 /root/writer.py {MOUNT}/{name}")
    try:
        writer.continues(120)
        yield writer
        times, server = writer.acknowledged(), holder(cluster)
        stored = server.must(f"cat {EXPORT}/{name}").split()
        assert stored[: len(times)] == [str(number) for number in range(1, len(times) + 1)]
        # The server's own kernel must refuse the lock, and not just the client's.
        take = f"import fcntl; fcntl.lockf(open('{EXPORT}/{name}', 'a'), fcntl.LOCK_EX | fcntl.LOCK_NB)"
        assert "BlockingIOError" in server.ssh("python3 -", stdin=take).stderr
        pause = max(later - earlier for earlier, later in itertools.pairwise(times))
        record_property("pause_seconds", pause)
        print(f"longest pause of the client: {pause:.1f} s in {len(times)} records")
    finally:
        client.ssh(f"systemctl kill {name}")


def test_a_client_continues_through_a_switchover_and_back(cluster: Cluster, client, record_property):
    boots = [one.must(BOOT) for one in cluster.servers()]
    for _turn in range(2):
        old = holder(cluster)
        with writing(cluster, client, record_property) as writer:
            assert ": OK: healthy" in cluster.playbooks.must("switchover").output
            writer.continues(120)
            assert holder(cluster).name != old.name
    assert [one.must(BOOT) for one in cluster.servers()] == boots, "a stop has failed, and the node was fenced"


def test_a_client_continues_through_a_power_cut(cluster: Cluster, client, record_property):
    old = holder(cluster)
    with writing(cluster, client, record_property) as writer:
        with faults.power_cut(old):
            writer.continues(240)
        assert holder(cluster).name != old.name
    wait_until_ok(cluster, 300)


def test_a_client_outside_of_the_range_is_refused(cluster: Cluster, client):
    refused = client.ssh(f"mkdir -p /mnt/other && mount -t nfs4 {cluster.write}:/srv/nfs/other /mnt/other", timeout=90)
    assert "No such file or directory" in refused.stderr or "access denied" in refused.stderr, refused
    assert "/srv/nfs/other" in holder(cluster).must("exportfs")


@pytest.mark.parametrize(
    ("export", "message"),
    [
        ({"path": "/etc", "clients": "10.0.0.0/24"}, "/etc is not below /srv/nfs"),
        ({"path": EXPORT, "clients": "10.0.0.0/33"}, "is not an IP address or a network"),
    ],
    ids=["path", "clients"],
)
def test_a_bad_export_is_refused_before_a_host_is_touched(cluster: Cluster, export, message):
    refused = cluster.playbooks.run("deploy", pgha_service={"directory": "/srv/nfs", "exports": [export]})
    assert (refused.rc != 0, message in refused.output, "Inspect the hosts" in refused.output) == (True, True, False)
