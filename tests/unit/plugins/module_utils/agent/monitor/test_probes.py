# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The network probes, and that a result from before the peer's last heartbeat does not count."""

import threading
from concurrent.futures import wait
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.agent.core.model import Witness
from ansible_collections.pgha.cluster.plugins.module_utils.agent.monitor.probes import (
    DEVICES_ROUTINE_SECONDS,
    KEEPALIVED_CHECK_SECONDS,
    RELAY_ROUTINE_SECONDS,
    ROUTINE_SECONDS,
    SILENT_PEER_SECONDS,
    Probes,
    answered,
    ping,
    reachability,
    runs,
    witness_of_relay,
    witness_of_vrrp,
)
from ansible_collections.pgha.cluster.plugins.module_utils.agent.monitor.sessions import HELPER
from ansible_collections.pgha.cluster.plugins.module_utils.common.errors import PghaError
from ansible_collections.pgha.cluster.plugins.module_utils.common.runner import Completed
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.local.ping import Answer

from tests.support.fakes.server import FakeRunner, Settings

NO_REPLY, NO_NETWORK = Completed(1, "", ""), Completed(2, "", "Network is unreachable")


class Harness:
    """Probes on a fake network."""

    def __init__(self, **settings: Any) -> None:
        self.now, self.last_heartbeat_at, self.woken = 100.0, 100.0, 0
        self.answer: dict[str, Answer] = {}
        self.tcp_pinged: list[str] = []
        self.checks, self.runs = 0, True
        self.held = threading.Event()
        self.held.set()
        self.runner = FakeRunner()
        self.probes = Probes(
            Settings(**settings),
            runner=self.runner,
            silent_for=lambda: self.now - self.last_heartbeat_at,
            wake=self.wake,
            clock=lambda: self.now,
            tcp_ping=self.ping_tcp,
            keepalived=self.keepalived,
        )

    def keepalived(self) -> bool:
        self.checks += 1
        return self.runs

    def ping_tcp(self, host: str, port: int, seconds: float) -> Answer:
        assert port == (5433 if host == "10.0.0.19" else 5432)
        self.tcp_pinged.append(host)
        self.held.wait(10)
        return self.answer.get(host, Answer.NONE)

    def wake(self) -> None:
        self.woken += 1

    def clients_reachable(self) -> bool | None:
        return self.probes.clients_reachable

    def witness(self) -> Witness:
        return self.probes.witness

    def pinged(self) -> list[str]:
        hosts = [command.split()[-1] for command in self.runner.ran]
        self.runner.ran.clear()
        return sorted(hosts)


def test_the_peer_is_not_probed_while_heartbeats_arrive() -> None:
    harness = Harness()
    harness.probes.probe_peer()
    assert harness.tcp_pinged == []
    assert harness.probes.answers
    assert harness.witness() is Witness.SILENT


def test_a_silent_peer_is_probed_on_every_address_and_through_the_witness() -> None:
    harness = Harness()
    harness.now += 1
    harness.answer["10.0.0.19"] = Answer.CLOSED
    harness.probes.probe_peer()
    assert sorted(harness.tcp_pinged) == ["10.0.0.12", "10.0.0.19", "10.1.0.12"]
    assert (harness.probes.answers, harness.probes.witness) == (False, Witness.GONE)
    harness.probes.probe_peer()
    assert len(harness.tcp_pinged) == 3
    harness.now += SILENT_PEER_SECONDS
    harness.answer["10.1.0.12"] = Answer.POSTGRES
    harness.probes.probe_peer()
    assert harness.probes.answers


def test_results_from_before_the_last_heartbeat_are_ignored() -> None:
    harness = Harness()
    harness.now += 1
    harness.answer["10.0.0.19"] = Answer.CLOSED
    harness.probes.probe_peer()
    harness.now += 0.1
    harness.last_heartbeat_at = harness.now
    harness.now += 3
    assert (harness.probes.answers, harness.probes.witness) == (True, Witness.SILENT)
    harness.probes.probe_peer()
    assert (harness.probes.answers, harness.probes.witness) == (False, Witness.GONE)


def test_the_witness_is_probed_routinely() -> None:
    harness = Harness()
    harness.answer["10.0.0.19"] = Answer.POSTGRES
    harness.probes.probe_witness()
    assert (harness.tcp_pinged, harness.witness()) == (["10.0.0.19"], Witness.ALIVE)
    harness.now = harness.last_heartbeat_at = harness.now + RELAY_ROUTINE_SECONDS - 1
    harness.probes.probe_witness()
    assert len(harness.tcp_pinged) == 1
    harness.answer["10.0.0.19"] = Answer.NONE
    harness.now = harness.last_heartbeat_at = harness.now + 1
    harness.probes.probe_witness()
    assert (len(harness.tcp_pinged), harness.witness()) == (2, Witness.SILENT)
    harness.answer["10.0.0.19"] = Answer.POSTGRES
    harness.now = harness.last_heartbeat_at = harness.now + ROUTINE_SECONDS
    harness.probes.probe_witness()
    assert harness.witness() is Witness.ALIVE


def test_a_routine_witness_result_does_not_count_while_the_peer_is_silent() -> None:
    harness = Harness()
    harness.answer["10.0.0.19"] = Answer.CLOSED
    harness.probes.probe_witness()
    assert harness.witness() is Witness.GONE
    harness.now += 1
    assert harness.witness() is Witness.SILENT
    harness.now += RELAY_ROUTINE_SECONDS
    harness.probes.probe_witness()
    assert harness.tcp_pinged == ["10.0.0.19"], "routine probes stop while the peer is silent"


def test_no_relay_is_probed_without_a_witness_host() -> None:
    harness = Harness(uses_vrrp=True, relay=None)
    harness.probes.probe_witness()
    assert harness.tcp_pinged == []


def test_only_the_first_ping_target_is_pinged_while_it_responds() -> None:
    harness = Harness()
    assert harness.clients_reachable() is None
    harness.probes.probe_client_network()
    assert harness.pinged() == ["10.0.0.1", "10.0.0.2"]
    assert harness.clients_reachable() is True
    harness.probes.probe_client_network()
    assert harness.pinged() == []
    harness.now = harness.last_heartbeat_at = harness.now + ROUTINE_SECONDS
    harness.probes.probe_client_network()
    assert harness.pinged() == ["10.0.0.1"]


def test_all_targets_are_pinged_when_the_first_fails() -> None:
    harness = Harness()
    harness.probes.probe_client_network()
    harness.pinged()
    harness.runner.answers = {"10.0.0.1": NO_REPLY, "10.0.0.2": NO_NETWORK}
    harness.now = harness.last_heartbeat_at = harness.now + ROUTINE_SECONDS
    harness.probes.probe_client_network()
    assert harness.pinged() == ["10.0.0.1", "10.0.0.1", "10.0.0.2"]
    assert harness.clients_reachable() is False


def test_with_vrrp_the_targets_are_pinged_again_when_the_peer_goes_silent() -> None:
    harness = Harness(uses_vrrp=True)
    harness.probes.probe_client_network()
    harness.probes.note_vrrp("write", "MASTER")
    harness.probes.note_vrrp("watch", "MASTER")
    assert harness.woken == 1
    harness.last_heartbeat_at = harness.now = harness.now + 0.1
    harness.now += 1
    # They responded before the last heartbeat, perhaps before this node's own cable was cut.
    assert harness.witness() is Witness.SILENT
    harness.probes.probe_client_network()
    assert harness.witness() is Witness.GONE
    harness.runner.answers = {"10.0.0.1": NO_REPLY, "10.0.0.2": NO_REPLY}
    harness.now += SILENT_PEER_SECONDS
    harness.probes.probe_client_network()
    assert harness.witness() is Witness.SILENT


@pytest.mark.parametrize(
    ("answer", "done", "there"),
    [
        (Answer.NONE, NO_REPLY, False),
        (Answer.NONE, Completed(0, "", ""), True),
        (Answer.NONE, NO_NETWORK, None),
        # Where ICMP is blocked.
        (Answer.REFUSED, NO_REPLY, True),
        (Answer.TAKEN, NO_REPLY, True),
        (Answer.CLOSED, NO_REPLY, True),
        (Answer.POSTGRES, NO_NETWORK, True),
    ],
)
def test_whether_the_peer_responds_on_any_address(answer: Answer, done: Completed, there: bool | None) -> None:
    harness = Harness()
    harness.answer["10.1.0.12"] = answer
    harness.runner.answers = {"10.0.0.12": done, "10.1.0.12": done}
    assert harness.probes.peer_responds() is there


def answered_all(harness: Harness) -> None:
    """Wait until no probe is running."""
    wait([*harness.probes._futures.values()], timeout=10)


def test_due_probes_run_in_the_background_and_wake_the_loop() -> None:
    harness = Harness()
    harness.now += 1
    harness.probes.run_once()
    answered_all(harness)
    assert harness.woken
    assert harness.tcp_pinged
    # Not due again yet.
    harness.tcp_pinged.clear()
    harness.probes.run_once()
    answered_all(harness)
    assert harness.tcp_pinged == []
    harness.probes.stop()


def test_a_probe_never_runs_twice_at_once() -> None:
    harness = Harness()
    harness.held.clear()
    harness.now += 1
    harness.probes.run_once()
    harness.now += 10
    harness.probes.run_once()
    harness.held.set()
    answered_all(harness)
    assert harness.tcp_pinged
    assert len(harness.tcp_pinged) == len(set(harness.tcp_pinged))
    harness.probes.stop()


def test_the_keepalived_check_is_cached_unless_the_peer_is_silent() -> None:
    harness = Harness(uses_vrrp=True)
    harness.probes.note_vrrp("watch", "BACKUP")
    assert [harness.witness() for _poll in range(3)] == [Witness.ALIVE] * 3
    assert harness.checks == 1
    harness.runs = False
    harness.now += KEEPALIVED_CHECK_SECONDS
    harness.last_heartbeat_at = harness.now
    assert harness.witness() is Witness.SILENT
    harness.runs = True
    harness.now += 1
    assert harness.witness() is Witness.ALIVE
    harness.runs = False
    assert harness.witness() is Witness.SILENT


def test_fence_devices_are_checked_routinely() -> None:
    harness = Harness()
    ask = " ".join([*HELPER, "fence", "ask"])
    asked = harness.runner.ran
    assert harness.probes.fence_device == "unknown"
    harness.probes.probe_fence_devices()
    harness.now = harness.last_heartbeat_at = harness.now + DEVICES_ROUTINE_SECONDS - 1
    harness.probes.probe_fence_devices()
    assert (asked, harness.probes.fence_device) == ([ask], "ok")
    harness.runner.answers["fence ask"] = NO_REPLY
    harness.now += 1
    harness.probes.probe_fence_devices()
    assert len(asked) == 1, "they may be needed while the peer is silent"
    harness.last_heartbeat_at = harness.now
    harness.probes.probe_fence_devices()
    assert (asked, harness.probes.fence_device) == ([ask, ask], "failed")


def test_no_device_is_checked_without_fencing() -> None:
    harness = Harness(fencing=False)
    harness.probes.probe_fence_devices()
    assert (harness.runner.ran, harness.probes.fence_device) == ([], "unknown")


@pytest.mark.parametrize(
    ("pings", "clients_reachable"),
    [((), None), ((True,), True), ((False, True), True), ((False, None), False), ((None,), False)],
)
def test_client_network_reachability(pings: tuple[bool | None, ...], clients_reachable: bool | None) -> None:
    assert reachability(pings) is clients_reachable


@pytest.mark.parametrize(
    ("pings", "there"),
    [((True, False), True), ((False, False), False), ((False, None), False), ((None, None), None), ((), None)],
)
def test_a_ping_that_could_not_be_sent_proves_nothing(pings: tuple[bool | None, ...], there: bool | None) -> None:
    assert answered(pings) is there


@pytest.mark.parametrize(
    ("answer", "witness"),
    [
        (Answer.POSTGRES, Witness.ALIVE),
        (Answer.CLOSED, Witness.GONE),
        # A witness that hangs has not reported the primary as gone (S3).
        (Answer.TAKEN, Witness.SILENT),
        (Answer.REFUSED, Witness.SILENT),
        (Answer.NONE, Witness.SILENT),
    ],
)
def test_the_report_of_a_witness_host(answer: Answer, witness: Witness) -> None:
    assert witness_of_relay(answer) is witness


@pytest.mark.parametrize(
    ("state", "keepalived", "clients_reachable", "witness"),
    [
        ("BACKUP", True, True, Witness.ALIVE),
        ("BACKUP", True, False, Witness.ALIVE),
        ("MASTER", True, True, Witness.GONE),
        ("MASTER", True, False, Witness.SILENT),
        ("MASTER", True, None, Witness.SILENT),
        ("MASTER", False, True, Witness.SILENT),
        ("BACKUP", False, True, Witness.SILENT),
        ("FAULT", True, True, Witness.SILENT),
        ("STOP", True, True, Witness.SILENT),
        ("", True, True, Witness.SILENT),
    ],
)
def test_the_report_of_vrrp(state: str, keepalived: bool, clients_reachable: bool | None, witness: Witness) -> None:
    assert witness_of_vrrp(state, keepalived, clients_reachable) is witness


@pytest.mark.parametrize(
    ("done", "found"),
    [(Completed(0, "", ""), True), (NO_REPLY, False), (NO_NETWORK, None), (PghaError("no answer"), None)],
)
def test_ping_exit_codes(done: Completed | PghaError, found: bool | None) -> None:
    assert ping("10.0.0.1", FakeRunner({"10.0.0.1": done})) is found


def test_whether_keepalived_runs(tmp_path: Path) -> None:
    pid_file, place = tmp_path / "keepalived.pid", tmp_path / "77"
    place.mkdir()
    assert not runs(pid_file, "keepalived", tmp_path)
    pid_file.write_text("77\n")
    assert not runs(pid_file, "keepalived", tmp_path)
    (place / "comm").write_text("keepalived\n")
    assert runs(pid_file, "keepalived", tmp_path)
    (place / "comm").write_text("bash\n")
    assert not runs(pid_file, "keepalived", tmp_path)
