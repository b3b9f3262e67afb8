# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Two running agents: heartbeats, invalid datagrams, requests, handover, and restarts that change nothing."""

import contextlib
import re
import socket
import threading
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from dataclasses import replace
from pathlib import Path

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.agent import state_files
from ansible_collections.pgha.cluster.plugins.module_utils.agent.control.client import RefusedError
from ansible_collections.pgha.cluster.plugins.module_utils.agent.control.operation import OperationTracker
from ansible_collections.pgha.cluster.plugins.module_utils.agent.core.model import (
    Action,
    FenceStatus,
    Postgres,
    Witness,
)
from ansible_collections.pgha.cluster.plugins.module_utils.agent.monitor.vrrp_fifo import FIFO
from ansible_collections.pgha.cluster.plugins.module_utils.agent.runtime import loop
from ansible_collections.pgha.cluster.tests.support.fakes.agents import (
    RunningAgent,
    agents,
    await_status,
    fake_pair,
    form_cluster,
    has_status,
    pair_settings,
    receives_heartbeats,
    start_agent,
    wait_until,
)


def test_two_agents_form_a_cluster_and_switch_over(tmp_path: Path) -> None:
    with agents(tmp_path) as (one, two):
        form_cluster(one, two)
        lines: list[str] = []
        tracker, before = OperationTracker(one.ask, lines.append), len(one.server.vip_updates)
        assert tracker.track("switchover", 10) == 0
        assert "asked: " in lines[0] and lines[-1].endswith("n2 is primary and accepts writes")
        assert int(lines[-1].split()[0]) < 5000
        assert any("offer" in line for line in lines)
        await_status(two, role="primary", reign=2, write=True, redundant=True)
        await_status(one, role="standby", reign=2, postgres="standby", wanted="")
        assert Action.OFFER in one.server.done
        assert Action.FENCE not in one.server.done + two.server.done
        offered = next(update for update in one.server.vip_updates[before:] if update.record.offered)
        assert offered.postgres is Postgres.PRIMARY, "the write VIP is released before PostgreSQL stops"


def test_invalid_datagrams_are_ignored(tmp_path: Path) -> None:
    with agents(tmp_path) as (one, two):
        form_cluster(one, two)
        must_survive_garbage(two)
        assert receives_heartbeats(two)
        two.stop()
        wait_until(lambda: not receives_heartbeats(one), "n1 notices the silence")
        silent = one.status()["peer_state"]["silent_for"]
        must_survive_garbage(one)
        assert one.status()["peer_state"]["silent_for"] >= silent


def must_survive_garbage(agent: RunningAgent) -> None:
    """Send from the peer's own address, so that only the signature check applies."""
    source = "127.0.0.32" if agent.server.name == "n1" else "127.0.0.31"
    before = agent.status()["reign"]
    with socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as opened:
        opened.bind((source, 0))
        for garbage in (b"", b"\0" * 4000, b"{}", b"0" * 64 + b'{"reign": 99}', b"\xff" * 65, b"0" * 64 + b"[" * 1900):
            opened.sendto(garbage, agent.listen)
    assert agent.status()["reign"] == before
    assert agent.thread.is_alive()


def test_agents_with_different_secrets_ignore_each_other(tmp_path: Path) -> None:
    datas = pair_settings(tmp_path)
    datas[1]["secret"] = "another secret of more than 32 characters"
    running = [start_agent(data, server) for data, server in zip(datas, fake_pair(), strict=True)]
    try:
        wait_until(lambda: all((Path(agent.run_directory) / "control").exists() for agent in running), "they listen")
        wait_until(lambda: has_status(running[0], role="out"), "it has polled")
        wait_until(lambda: running[0].status()["peer_state"]["silent_for"] > 1.0, "a second has passed")
        assert running[0].status()["peer_state"]["heard"] is None
    finally:
        for agent in running:
            agent.stop()


def test_a_restart_changes_nothing(tmp_path: Path) -> None:
    with agents(tmp_path) as running:
        one, two = running
        form_cluster(one, two)
        done = list(one.server.done)
        one.stop()
        assert one.server.postgres is Postgres.PRIMARY
        data = pair_settings(tmp_path)[0]
        data["listen"], data["peers"] = [list(one.listen)], [list(two.listen)]
        running[0] = again = start_agent(data, one.server)
        await_status(again, role="primary", reign=1, write=True, redundant=True)
        assert one.server.postgres is Postgres.PRIMARY
        assert set(one.server.done[len(done) :]) <= {Action.ENABLE_SYNC}
        sessions = [re.search(r"session=(\d+)", line) for agent in (one, again) for line in agent.lines]
        before, after = (int(found.group(1)) for found in sessions if found)
        assert before < after


def test_the_vips_stay_until_a_restarted_agent_has_polled(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    with agents(tmp_path) as running:
        one, two = running
        form_cluster(one, two)
        one.stop()
        collect, before = one.server.collect, len(one.server.vip_updates)
        monkeypatch.setattr(one.server, "collect", lambda last: replace(collect(last), polled=False))
        data = pair_settings(tmp_path)[0]
        data["listen"], data["peers"] = [list(one.listen)], [list(two.listen)]
        running[0] = again = start_agent(data, one.server)
        wait_until(lambda: receives_heartbeats(again), "it has ticked")
        assert len(one.server.vip_updates) == before
        one.server.postgres = Postgres.STARTING
        monkeypatch.setattr(one.server, "collect", collect)
        wait_until(lambda: len(one.server.vip_updates) > before, "the VIPs are placed")
        assert one.server.vip_updates[before].postgres is Postgres.STARTING


def test_a_pause_blocks_actions_and_survives_a_restart(tmp_path: Path) -> None:
    with agents(tmp_path) as running:
        one, two = running
        form_cluster(one, two)
        two.ask("pause")
        await_status(two, paused=True)
        two.server.postgres = Postgres.STOPPED
        two.stop()
        data = pair_settings(tmp_path)[1]
        data["listen"], data["peers"] = [list(two.listen)], [list(one.listen)]
        running[1] = again = start_agent(data, two.server)
        await_status(again, paused=True, postgres="stopped")
        assert again.status()["decision"]["reason"] == "paused"
        again.ask("resume")
        await_status(again, paused=False, postgres="standby")


def test_a_lost_standby_is_fenced_in_the_background(tmp_path: Path) -> None:
    with agents(tmp_path) as (one, two):
        form_cluster(one, two)
        one.server.fenced = FenceStatus.OFF
        two.stop()
        two.server.postgres = Postgres.STOPPED
        wait_until(lambda: Action.DISABLE_SYNC in one.server.done, "n1 disables synchronous replication")
        assert one.server.done.index(Action.FENCE) < one.server.done.index(Action.DISABLE_SYNC)
        kinds = [event["kind"] for event in one.ask("events")["events"]]
        assert "begun" in kinds
        assert "done" in kinds


def test_a_command_is_refused_while_the_state_file_cannot_be_written(tmp_path: Path) -> None:
    data = pair_settings(tmp_path)[0]
    server = fake_pair()[0]
    agent = start_agent(data, server)
    try:
        wait_until(lambda: has_status(agent, role="out"), "it has polled")
        with full_disk(agent):
            with pytest.raises(RefusedError, match="record"):
                agent.ask("init")
            assert agent.status()["role"] == "out"
        agent.ask("init")
        await_status(agent, role="primary", write=True)
    finally:
        agent.stop()


@contextlib.contextmanager
def full_disk(agent: RunningAgent) -> Iterator[None]:
    """A directory in place of the temporary file acts like a full disk, even for root."""
    draft = Path(agent.run_directory).with_name("state") / ".record.json.new"
    draft.mkdir()
    try:
        yield
    finally:
        draft.rmdir()


def test_a_standby_that_cannot_save_a_revocation_is_fenced(tmp_path: Path) -> None:
    with agents(tmp_path) as (one, two):
        form_cluster(one, two)
        one.server.fenced = FenceStatus.OFF
        with full_disk(two):
            two.server.postgres = Postgres.UNKNOWN
            wait_until(lambda: Action.DISABLE_SYNC in one.server.done, "n1 disables synchronous replication")
        assert Action.FENCE in one.server.done


def test_a_stopped_primary_that_cannot_save_its_offer_is_replaced(tmp_path: Path) -> None:
    with agents(tmp_path) as (one, two):
        form_cluster(one, two)
        two.server.fenced, two.server.witness = FenceStatus.OFF, Witness.GONE
        with full_disk(one):
            one.server.broken = True
            one.server.postgres = Postgres.STOPPED
            wait_until(lambda: two.server.postgres is Postgres.PRIMARY, "n2 takes over")
            # That ends its beacon, so VRRP reports it as gone.
            with pytest.raises(RefusedError, match="cannot write"):
                one.ask("write")


def test_a_primary_that_cannot_be_killed_is_fenced(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    with agents(tmp_path, timing={"unhealthy_timeout": 0.2, "kill_timeout": 0.5}) as (one, two):
        form_cluster(one, two)
        two.server.fenced, two.server.witness = FenceStatus.OFF, Witness.GONE
        snapshot = replace(one.server.collect(None), postgres=Postgres.UNKNOWN, healthy=False)
        monkeypatch.setattr(one.server, "collect", lambda _last: snapshot)
        wait_until(lambda: two.server.postgres is Postgres.PRIMARY, "n2 takes over")
        assert Action.FENCE in two.server.done


def test_the_collector_wakes_the_loop_immediately(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    with agents(tmp_path) as (one, two):
        form_cluster(one, two)
        # From here on, only a wake-up causes a tick before the test times out.
        monkeypatch.setattr(loop, "TICK_SECONDS", 600.0)
        two.server.postgres = Postgres.STOPPED

        def started() -> bool:
            two.server.wake()
            return two.server.postgres is Postgres.STANDBY

        wait_until(started, "it was started again")


def test_vrrp_changes_reach_the_collector(tmp_path: Path) -> None:
    with agents(tmp_path) as (one, _two):
        wait_until(lambda: has_status(one, role="out"), "it has polled")
        with (Path(one.run_directory) / FIFO).open("w", encoding="ascii") as keepalived:
            keepalived.write('INSTANCE "watch" MASTER 100\n')
        wait_until(lambda: one.server.notices == [("watch", "MASTER")], "the collector has the change")


def test_clients_keep_writing_during_the_checkpoint_of_a_switchover(tmp_path: Path) -> None:
    with agents(tmp_path) as (one, two):
        form_cluster(one, two)
        one.server.busy = True
        one.ask("switchover")
        before = len(one.server.vip_updates)
        wait_until(lambda: len(one.server.vip_updates) > before + 3, "n1 has ticked a few times")
        assert has_status(one, write=True, offered=False, wanted="switchover", redundant=True)
        one.server.busy = False
        await_status(two, role="primary", write=True)


def test_unwritable_track_files_are_reported_and_block_no_decision(tmp_path: Path) -> None:
    with agents(tmp_path) as (one, two):
        one.server.track_files_full = True
        form_cluster(one, two)
        assert one.status()["error"] == "pgha-agent cannot write the VIP track files: no space left"
        assert len([line for line in one.lines if line.startswith("failed")]) == 1
        one.server.track_files_full = False
        await_status(one, error="")


def test_a_state_write_that_hangs_fails_and_the_agent_keeps_answering(tmp_path, monkeypatch) -> None:
    begun, released = threading.Event(), threading.Event()
    with agents(tmp_path) as (one, two), ThreadPoolExecutor() as pool:
        form_cluster(one, two)
        monkeypatch.setattr(loop, "WRITE_SECONDS", 60)
        monkeypatch.setattr(state_files, "store_record", lambda *_given: begun.set() or released.wait(60))
        one.ask("switchover")
        assert begun.wait(30)
        cancelled = pool.submit(one.ask, "cancel")
        assert one.status()["role"] == "primary" and not cancelled.done()
        monkeypatch.setattr(loop, "WRITE_SECONDS", 0)
        assert cancelled.result()["done"]
        assert "cannot write its state file" in one.status()["error"]
        assert Action.OFFER not in one.server.done
        monkeypatch.undo()
        released.set()
        await_status(one, role="primary", redundant=True, error="")
