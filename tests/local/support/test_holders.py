# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The VIP observer and two nodes, each in a network namespace of its own."""

import contextlib
import os
import subprocess
import sys

import pytest
from ansible_collections.pgha.cluster.tests.support.clients import holders, records
from ansible_collections.pgha.cluster.tests.support.operations.playbooks import PROJECT

VIP = "192.0.2.100"
NODE = """
ip link add n$0 master lan up type veth peer name eth0 netns $1
nsenter --net --target=$1 sh -ec "ip link set eth0 up; for one in $2; do ip address add \\$one/24 dev eth0; done"
"""


def must(pid, *argv):
    subprocess.run(["nsenter", "--net", f"--target={pid}", *map(str, argv)], check=True, timeout=60)


@pytest.fixture
def namespaces():
    if os.geteuid() != 0:
        pytest.skip("NOT RUN: needs root")
    with contextlib.ExitStack() as stack:
        argv, pipe = ["unshare", "--net", "sh", "-c", "echo; exec cat"], subprocess.PIPE
        started = [stack.enter_context(subprocess.Popen(argv, stdin=pipe, stdout=pipe)) for _number in range(3)]
        yield [one.pid for one in started if one.stdout.readline()]


@pytest.mark.slow_variants
@pytest.mark.parametrize("names", [("n1", "n2"), ("n2",), ()])
def test_it_sees_each_node_that_has_the_address(namespaces, tmp_path, monkeypatch, names):
    monkeypatch.setenv("PYTHONPATH", str(PROJECT / ".collections"))
    own, *nodes = namespaces
    must(own, "sh", "-ec", "ip link add lan up type bridge; ip address add 192.0.2.9/24 dev lan")
    for number, pid in enumerate(nodes, 1):
        must(own, "sh", "-ec", NODE, number, pid, f"192.0.2.{number} {VIP * (f'n{number}' in names)}")
    servers = ["--server=n1=192.0.2.1", "--server=n2=192.0.2.2"]
    record = tmp_path / "record"
    must(own, sys.executable, "-m", holders.__name__, *servers, f"--address={VIP}", f"--record={record}", "--seconds=2")
    seen = records.holdings(record.read_text())
    assert max((one.holders for one in seen), key=len) == names
    assert bool(records.two_holders(seen)) == (len(names) == 2)
