# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The steps of each action on the local PostgreSQL, their order, and their failures."""

import contextlib
import threading
from collections.abc import Callable
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.agent.actions.postgres import (
    NAMES,
    POSITION,
    RECOVERING,
    RELOAD,
    RESET,
    LocalPostgres,
    PostgresAction,
)
from ansible_collections.pgha.cluster.plugins.module_utils.agent.core.model import Postgres
from ansible_collections.pgha.cluster.plugins.module_utils.agent.monitor.health_query import standby_names
from ansible_collections.pgha.cluster.plugins.module_utils.common.errors import PghaError
from ansible_collections.pgha.cluster.plugins.module_utils.common.runner import Completed
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.local.ping import StartupResponse
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.local.processes import Postmaster
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.local.promotion import PROMOTE
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.local.slots import SLOT
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.local.sync_proof import SyncProof, SyncProofHolder

from tests.support.fakes.server import (
    FakeProcesses,
    FakeRunner,
    FakeSession,
    Settings,
    observed,
    refusal,
    silence,
    use_fake_clock,
)

HERE, ANOTHER = Postmaster(100, 5000), Postmaster(200, 6000)
SYSTEMCTL, HELPER, UNIT = (
    "sudo -n /usr/bin/systemctl",
    "sudo -n /usr/lib/pgha/pgha-agent-hand",
    Settings().instance.unit,
)
SET = "ALTER SYSTEM SET synchronous_standby_names = %s"


class Harness:
    """A fake PostgreSQL: settings take effect after a reload, and a promotion succeeds when requested."""

    def __init__(self, *postmasters: Postmaster | None, left: Any = ([],), strict: bool = False) -> None:
        self.file = self.shown = ""
        self.recovering, self.ignored_promotions, self.blocked = False, 0, False
        self.said: list[str] = []
        self.refused: dict[str, PghaError] = {}
        self.during_checkpoint: Callable[[], None] = lambda: None
        self.runner, self.sync_proof, self.preempted = FakeRunner(), SyncProofHolder(), threading.Event()
        self.processes = FakeProcesses(*postmasters, left=left)
        self.server = LocalPostgres(
            Settings(strict=strict),
            self.processes,  # type: ignore[arg-type]
            self.sync_proof,
            runner=self.runner,
            connect=lambda: FakeSession(self.answer),
        )
        self.effect = PostgresAction(self.server, self.preempted)

    def answer(self, statement: str, values: tuple[Any, ...]) -> Any:
        if statement in self.refused:
            return self.refused[statement]
        if statement not in (NAMES, RECOVERING):
            self.said.append(statement)
        if statement == "CHECKPOINT":
            self.during_checkpoint()
        if statement == SET:
            self.file = values[0]
        if statement == RESET:
            self.file = ""
        if statement == RELOAD:
            self.shown = self.file
        if statement == PROMOTE:
            self.ignored_promotions -= 1
            self.recovering = self.ignored_promotions >= 0
        promoted = [(True, self.blocked)]
        results = {NAMES: [(self.shown,)], RECOVERING: [(self.recovering,)], POSITION: [(1234,)], PROMOTE: promoted}
        return results.get(statement, [])


@pytest.fixture(autouse=True)
def _time(monkeypatch: pytest.MonkeyPatch) -> None:
    use_fake_clock(monkeypatch)


@pytest.mark.parametrize("rc", [0, 1])
def test_the_start_request_exists_only_during_the_start(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, rc: int
) -> None:
    harness, request, seen = Harness(HERE), tmp_path / "start-request", []
    harness.server.start_request = request

    def systemctl(*_words: str) -> Completed:
        seen.append(request.exists())
        return Completed(rc, "", "")

    monkeypatch.setattr(harness.server, "systemctl", systemctl)
    with pytest.raises(PghaError) if rc else contextlib.nullcontext():
        harness.effect.start()
    assert seen == [True]
    assert not request.exists()


def test_a_start_without_a_process_has_failed() -> None:
    with pytest.raises(PghaError, match="the postmaster is running"):
        Harness(None).effect.start()


@pytest.mark.parametrize(("job", "error"), [("", "ended without a postmaster"), ("17", "Timed out")])
def test_a_start_lasts_no_longer_than_the_job_of_systemd(job: str, error: str) -> None:
    harness = Harness(None)
    harness.runner.answers = {f"--property=Job {UNIT}": Completed(0, f"Job={job}\n", "")}
    with pytest.raises(PghaError, match=error):
        harness.effect.start()


def test_a_standby_is_configured_before_it_is_started() -> None:
    harness = Harness(HERE)
    harness.sync_proof.proven(SyncProof(HERE, standby_names("n2"), 1))
    harness.effect.start_standby()
    assert harness.runner.ran == [f"{HELPER} follow", f"{SYSTEMCTL} start --no-block {UNIT}"]
    assert harness.sync_proof.proof is None


def test_a_standby_that_cannot_be_configured_is_not_started() -> None:
    harness = Harness(HERE)
    harness.runner.answers = {"follow": Completed(1, "", "PostgreSQL runs")}
    with pytest.raises(PghaError):
        harness.effect.start_standby()
    assert harness.runner.ran == [f"{HELPER} follow"]


def test_stop_does_nothing_if_postgresql_is_down() -> None:
    harness = Harness(None)
    harness.effect.stop()
    assert harness.runner.ran == []


def test_stop_cancels_a_start_that_has_no_postmaster_yet() -> None:
    harness = Harness(None)
    with pytest.raises(PghaError, match="the postmaster is running"):
        harness.effect.start()
    harness.effect.stop()
    harness.effect.stop()
    changes = [command for command in harness.runner.ran if not command.startswith("systemctl show")]
    assert changes == [f"{SYSTEMCTL} {verb} --no-block {UNIT}" for verb in ("start", "stop")]


def test_a_start_that_is_preempted_during_its_request_does_not_reach_systemd(monkeypatch: pytest.MonkeyPatch) -> None:
    harness = Harness(HERE)
    monkeypatch.setattr(harness.server, "request_start", lambda **_options: harness.preempted.set())
    with pytest.raises(PghaError):
        harness.effect.start()
    assert harness.runner.ran == []


def test_stop_waits_for_the_last_process() -> None:
    harness = Harness(HERE, HERE, None, left=[[101], []])
    harness.effect.stop()
    assert harness.runner.ran == [f"{SYSTEMCTL} kill -s SIGQUIT {UNIT}"]


def test_stop_escalates_to_sigkill_and_to_processes_outside_the_unit() -> None:
    harness = Harness(HERE)
    with pytest.raises(PghaError, match="processes have exited"):
        harness.effect.stop()
    kills = [f"{SYSTEMCTL} kill -s {number} {UNIT}" for number in ("SIGQUIT", "SIGKILL")]
    assert harness.runner.ran == [*kills, f"{HELPER} kill"]


@pytest.mark.parametrize("requested", ["switchover", ""])
def test_an_offer_shuts_a_healthy_primary_down_cleanly(requested: str) -> None:
    harness = Harness(HERE, None)
    harness.effect.offer(observed(requested=requested))
    assert harness.said == []
    assert harness.runner.ran == [f"{SYSTEMCTL} kill -s SIGINT --kill-who main {UNIT}"]


def test_a_failed_checkpoint_is_ignored() -> None:
    harness = Harness(HERE)
    harness.server.checkpoint()
    assert harness.said == ["CHECKPOINT"]
    harness.refused["CHECKPOINT"] = refusal("42501")
    harness.server.checkpoint()


def test_a_slow_clean_shutdown_becomes_an_immediate_one() -> None:
    harness = Harness(HERE)

    def end(command: str) -> None:
        if "SIGQUIT" in command:
            harness.processes.postmasters = [None]

    harness.runner.then = end
    harness.effect.offer(observed())
    assert [command.split()[5] for command in harness.runner.ran] == ["SIGINT", "SIGQUIT"]


@pytest.mark.parametrize("changes", [{"healthy": False}, {"postgres": Postgres.UNKNOWN}])
def test_an_offer_stops_an_unhealthy_primary_immediately(changes: dict[str, Any]) -> None:
    harness = Harness(HERE, None)
    harness.effect.offer(observed(requested="switchover", **changes))
    assert harness.said == []
    assert harness.runner.ran == [f"{SYSTEMCTL} kill -s SIGQUIT {UNIT}"]


def test_synchronous_replication_is_proven_by_a_reload_and_two_checkpoints() -> None:
    harness = Harness(HERE)
    harness.effect.enable_sync()
    assert harness.said == ["CHECKPOINT", SET, RELOAD, "CHECKPOINT", "CHECKPOINT", POSITION]
    assert harness.sync_proof.proof == SyncProof(HERE, '"n2"', 1234)


def test_a_setting_that_was_not_applied_proves_nothing() -> None:
    harness = Harness(HERE)
    harness.refused[RELOAD] = refusal("42501")
    with pytest.raises(PghaError):
        harness.effect.enable_sync()
    assert harness.sync_proof.proof is None
    harness.refused = {}
    harness.file = harness.shown = ""
    harness.refused[SET] = refusal("42501")
    with pytest.raises(PghaError):
        harness.effect.enable_sync()
    assert harness.sync_proof.proof is None


@pytest.mark.parametrize("postmasters", [(HERE, ANOTHER), (HERE, None), (None,)])
def test_a_postmaster_that_exited_meanwhile_proves_nothing(postmasters: tuple[Postmaster | None, ...]) -> None:
    harness = Harness(*postmasters)
    with pytest.raises(PghaError):
        harness.effect.enable_sync()
    assert harness.sync_proof.proof is None


@pytest.mark.parametrize(("number", "message"), [(1, ["CHECKPOINT"]), (2, ["CHECKPOINT", SET, RELOAD, "CHECKPOINT"])])
def test_preemption_during_a_checkpoint_ends_the_action_without_a_proof(number: int, message: list[str]) -> None:
    harness = Harness(HERE)
    harness.during_checkpoint = lambda: harness.preempted.set() if harness.said.count("CHECKPOINT") == number else None
    with pytest.raises(PghaError, match="was preempted"):
        harness.effect.enable_sync()
    assert (harness.said, harness.sync_proof.proof) == (message, None)


def test_synchronous_replication_is_not_enabled_on_a_standby() -> None:
    harness = Harness(HERE)
    harness.recovering = True
    with pytest.raises(PghaError, match="standby"):
        harness.effect.enable_sync()
    assert harness.said == []


def test_a_failed_checkpoint_proves_nothing() -> None:
    harness = Harness(HERE)
    harness.refused["CHECKPOINT"] = refusal("58030")
    with pytest.raises(PghaError):
        harness.effect.enable_sync()
    assert harness.sync_proof.proof is None


def test_the_proof_is_discarded_before_synchronous_replication_is_disabled() -> None:
    harness = Harness(HERE)
    harness.file = harness.shown = standby_names("n2")
    harness.sync_proof.proven(SyncProof(HERE, standby_names("n2"), 1))
    harness.refused[RESET] = refusal("57014")
    with pytest.raises(PghaError):
        harness.effect.disable_sync()
    assert harness.sync_proof.proof is None
    harness.refused = {}
    harness.effect.disable_sync()
    assert (harness.said, harness.shown) == ([RESET, RELOAD], "")


def test_the_slot_is_created_first_and_the_promotion_is_repeated() -> None:
    harness = Harness(HERE)
    harness.recovering, harness.ignored_promotions = True, 2
    harness.effect.promote()
    assert harness.said == [SLOT] + [PROMOTE] * 3 + [SLOT]


def test_queries_that_block_a_promotion_are_terminated() -> None:
    """By the privileged helper, because the agent's role may not terminate a superuser's."""
    harness = Harness(HERE)
    harness.recovering, harness.ignored_promotions, harness.blocked = True, 1, True
    harness.effect.promote()
    assert harness.runner.ran == [f"{HELPER} way"] * 2


def test_a_new_primary_starts_without_synchronous_replication() -> None:
    harness = Harness(HERE)
    harness.recovering, harness.file, harness.shown = True, standby_names("n2"), standby_names("n2")
    harness.effect.promote()
    assert harness.said[:3] == [SLOT, RESET, RELOAD]


def test_strict_mode_enables_synchronous_replication_before_the_promotion() -> None:
    harness = Harness(HERE, strict=True)
    harness.recovering = True
    harness.effect.promote()
    assert harness.said == [SLOT, SET, RELOAD, "CHECKPOINT", "CHECKPOINT", PROMOTE, SLOT]
    assert harness.shown == standby_names("n2")


def test_with_alter_system_disabled_the_helper_writes_the_file() -> None:
    harness = Harness(HERE)
    harness.file = harness.shown = standby_names("n2")
    harness.refused = {RESET: refusal("0A000")}
    harness.runner.then = lambda _command: setattr(harness, "file", "")
    harness.effect.disable_sync()
    assert harness.runner.ran == [f"{HELPER} sync off"]
    assert not harness.shown


def test_promoting_a_primary_keeps_its_setting() -> None:
    harness = Harness(HERE)
    harness.file = harness.shown = standby_names("n2")
    harness.effect.promote()
    assert harness.said == [SLOT, SLOT]


def test_a_stopped_standby_is_started_to_be_promoted() -> None:
    harness = Harness(None, HERE)
    harness.recovering = True
    harness.effect.promote()
    assert harness.runner.ran[0] == f"{HELPER} follow"
    assert harness.said == [SLOT, PROMOTE, SLOT]


@pytest.mark.parametrize(
    "begin",
    [
        lambda effect: effect.start(),
        lambda effect: effect.start_standby(),
        lambda effect: effect.promote(),
        lambda effect: effect.enable_sync(),
        lambda effect: effect.disable_sync(),
    ],
)
def test_a_preempted_action_changes_nothing(begin: Callable[[PostgresAction], None]) -> None:
    harness = Harness(HERE)
    harness.recovering = False
    harness.preempted.set()
    with pytest.raises(PghaError, match="was preempted"):
        begin(harness.effect)
    assert (harness.runner.ran, harness.said) == ([], [])


@pytest.mark.parametrize(
    ("refused", "accepts", "asked"), [(RECOVERING, True, True), (PROMOTE, False, True), (RECOVERING, False, False)]
)
def test_the_helper_promotes_when_the_agents_role_is_locked_out(
    monkeypatch: pytest.MonkeyPatch, refused: str, accepts: bool, asked: bool
) -> None:
    harness = Harness(HERE)
    monkeypatch.setattr(harness.server, "ping", lambda: StartupResponse.READY if accepts else StartupResponse.STARTING)
    harness.recovering, harness.refused = True, {refused: refusal("42501" if refused == PROMOTE else "")}
    with contextlib.nullcontext() if asked else pytest.raises(PghaError, match="accepts connections"):
        harness.effect.promote()
    assert (f"{HELPER} promote" in harness.runner.ran) is asked


@pytest.mark.parametrize("error", [silence(), refusal(None, "too many clients")])
def test_the_helper_promotes_a_standby_that_admits_no_session(
    monkeypatch: pytest.MonkeyPatch, error: PghaError
) -> None:
    harness = Harness(HERE)
    monkeypatch.setattr(harness.server, "ping", lambda: StartupResponse.FULL)
    harness.refused = {RECOVERING: error}
    harness.effect.promote()
    assert harness.runner.ran == [f"{HELPER} promote"]
