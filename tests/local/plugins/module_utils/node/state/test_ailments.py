# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The causes that a node names."""

import os
import signal
import time

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.node.config import NodeConfig
from ansible_collections.pgha.cluster.plugins.module_utils.node.state.ailments import (
    Ailments,
    cluster_unit,
    suspended_processes,
)
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.instance import Instance
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.local import disk_probe
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.local.poll import Row, WalSender
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.local.processes import Processes
from ansible_collections.pgha.cluster.tests.support.local.disks import fill, hung, small_disk
from ansible_collections.pgha.cluster.tests.support.local.postgres import local_postgres
from ansible_collections.pgha.cluster.tests.support.servers.lab import wait_until


def test_a_hung_a_full_and_an_emptied_disk(tmp_path, monkeypatch):
    monkeypatch.setattr(NodeConfig, "service_directories", [])
    with small_disk(tmp_path / "disk") as disk:
        runs = []
        config = NodeConfig("demo", "n1", "vote", tolerance=1, instance=Instance(str(disk)))
        ailments = Ailments(config, lambda: bool(runs), tmp_path)
        ailments.workers["disks"].step()
        with hung(disk):
            said = wait_until(lambda: ailments.read({}), 30, "it is named")
            assert said["disk_hung"].startswith(f"writes to {disk} on n1 have hung for")
            assert disk_probe.write_result(disk_probe.published(tmp_path / "disks.json"), "n1", time.monotonic()).slow
        wait_until(lambda: not ailments.read({}), 30, "it has ended")
        fill(disk)
        wait_until(lambda: "No space" in ailments.read({}).get("disk_failing", ""), 30, "it is full")
        runs.append(True)
        ailments.workers["disks"].step()
        assert "pg_control is gone" in ailments.read({})["disk_failing"]


def test_a_suspended_process():
    with local_postgres() as server:
        pid = int(server.sql("SELECT pid FROM pg_stat_activity WHERE backend_type = 'checkpointer'"))
        os.kill(pid, signal.SIGSTOP)
        name = f"PostgreSQL's checkpointer (process {pid})"
        wait_until(lambda: name in suspended_processes(Processes(server.data)), 30, "it is named")
        os.kill(pid, signal.SIGCONT)


@pytest.mark.parametrize(
    ("group", "of_init", "unit"),
    [
        ("0::/system.slice/pgha-guard.service", "0::/init.scope", "pgha-guard"),
        ("9:name=systemd:/ct/system.slice/patroni.service", "9:name=systemd:/ct/init.scope", "patroni"),
        ("0::/ct/system.slice/pacemaker.service", "0::/init.scope", ""),
        ("0::/system.slice/cron.service", "0::/init.scope", ""),
    ],
)
def test_the_unit_of_a_process_on_a_host_and_in_a_container(group, of_init, unit):
    assert cluster_unit(f"10:cpu:/\n{group}\n", f"10:cpu:/\n{of_init}\n") == unit


@pytest.mark.parametrize(("waits", "slow"), [([0.001, 0.4] * 10, True), ([0.001] * 19 + [4], False)])
def test_commits_are_slow_with_packet_loss_but_not_for_one_stall(tmp_path, waits, slow):
    ailments = Ailments(NodeConfig("demo", "n1", "vote"), bool, tmp_path)
    for wait in waits:
        ailments.note_poll(Row(False, "n2", True, 1, senders={"n2": WalSender(1, 1, "streaming", "sync", 1, wait)}))
    assert ("commits_slow" in ailments.read({}), round(ailments.commit_seconds, 1)) == (slow, 0.2)
