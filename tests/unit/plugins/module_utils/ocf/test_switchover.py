# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Both sides of a switchover under failures and partitions: which node may start afterwards (S1)."""

import contextlib
from collections.abc import Callable, Mapping
from dataclasses import replace
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.common.errors import PghaError
from ansible_collections.pgha.cluster.plugins.module_utils.common.runner import Completed
from ansible_collections.pgha.cluster.plugins.module_utils.ocf import requests, switchover
from ansible_collections.pgha.cluster.plugins.module_utils.ocf.settings import Settings
from ansible_collections.pgha.cluster.plugins.module_utils.ocf.store import Store
from ansible_collections.pgha.cluster.plugins.module_utils.pacemaker import maintenance, vips
from ansible_collections.pgha.cluster.plugins.module_utils.postgres import pgdata
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.instance import Instance
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.local.processes import Processes
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.pooler import Poolers
from ansible_collections.pgha.cluster.plugins.module_utils.quorum import election
from ansible_collections.pgha.cluster.plugins.module_utils.quorum.model import Record
from ansible_collections.pgha.cluster.tests.support.fakes.pacemaker import FakePacemaker, fixture

STANDBY_STATE = (False, "streaming", "sync", 0, 0)
SHUTDOWN = "rmgr: XLOG len (rec/tot): 114/114, tx: 0, lsn: 0/030001D0, prev 0/030001A8, desc: CHECKPOINT_SHUTDOWN redo"
COMMIT = "rmgr: Transaction len (rec/tot): 34/34, tx: 741, lsn: 0/030001D0, prev 0/03000170, desc: COMMIT"


class Session:
    """A fake PostgreSQL session that matches statements by a substring."""

    def __init__(self, answers: Mapping[str, Callable[[], Any]], *, ended: bool = False) -> None:
        self.answers = answers
        self.ended = ended
        self.asked: list[str] = []

    def ask(self, statement: str, values: tuple[Any, ...] = (), *, seconds: float = 5) -> list[Any]:
        self.asked.append(statement)
        for word, answer in self.answers.items():
            if word in statement:
                return [answer()]
        return []

    def has_pending_input(self) -> bool:
        return self.ended

    def close(self) -> None:
        pass


class Cluster(FakePacemaker):
    """A cluster that accepts any maintenance window."""

    printed = ""
    members: tuple[str, ...] = ("pm-t1", "pm-t2")

    def __init__(self) -> None:
        super().__init__(fixture("3.0", "cib-healthy.xml"), fixture("3.0", "crm_mon-healthy.xml"))
        self.monitor = (self.monitor or "").replace('maintenance-mode="false"', 'maintenance-mode="true"')

    def __call__(self, argv: Any, **more: Any) -> Completed:
        if "route" in argv:
            return Completed(0, '[{"dst": "10.0.0.0/24", "dev": "fake0"}]', "")
        if "-oneline" in argv and "inet" not in self.printed:
            return Completed(0, "", "")
        if argv[0].endswith(("pg_waldump", "ip")):
            self.calls.append(list(argv))
            return Completed(0, self.printed, "")
        return super().__call__(argv, **more)

    def _crm_node(self, _argv: list[str], _stdin: str, _env: Mapping[str, str]) -> Completed:
        return Completed(0, " ".join(self.members) + "\n", "")

    def _cibadmin(self, argv: list[str], stdin: str, env: Mapping[str, str]) -> Completed:
        return Completed(0, "", "") if "--query" not in argv else super()._cibadmin(argv, stdin, env)


@pytest.fixture
def asked(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> list[str]:
    """The requests to pgha-guard, which grants them."""
    settings = Settings("pm-t2", "/bin", record_directory=str(tmp_path / "record"), run_directory=str(tmp_path / "run"))
    Store(settings).update(lambda record: election.forced(record, "pm-t1", 0))
    monkeypatch.setattr(switchover.operator, "installed", lambda: settings)
    found: list[str] = []
    monkeypatch.setattr(requests, "ask", lambda _place, request, _seconds: found.append(request) or requests.OK)
    return found


@pytest.fixture
def options(tmp_path: Path, monkeypatch: pytest.MonkeyPatch, asked: list[str]) -> switchover.Options:
    monkeypatch.setattr(Processes, "was_shut_down", lambda _processes: True)
    # Shorten the timeouts that these tests let expire. The others keep their values, as the machine may be busy.
    for name in ("PROMOTED_SECONDS", "RELEASE_SECONDS"):
        monkeypatch.setattr(switchover, name, 0.2)
    monkeypatch.setattr(maintenance.MaintenanceWindow, "is_open", lambda _window: True)
    monkeypatch.setattr(maintenance.MaintenanceWindow, "has_begun", lambda _window, _before: True)
    (tmp_path / "PGSQL.lock").touch()
    return switchover.Options(
        primary="pm-t1",
        standby="pm-t2",
        mode="sync",
        instance=Instance(str(tmp_path / "data"), "/bin", socket_directory="local", resource_directory=str(tmp_path)),
        resource="postgresql",
        addresses=(vips.Vip("write-address", "10.0.0.100", 24),),
        maintenance_seconds=60,
        timeout=60,
        peer={"host": "peer"},
        poolers=Poolers(()),
    )


def connect(monkeypatch: pytest.MonkeyPatch, local: Session, peer: Session) -> None:
    monkeypatch.setattr(switchover, "Session", lambda **given: local if given["host"] == "local" else peer)


def test_the_vips_do_not_wait_for_the_archiver_but_the_lock_file_does(
    options: switchover.Options, monkeypatch: pytest.MonkeyPatch
) -> None:
    """Clients wait for the VIPs. A server that is still stopping has not yet shut down cleanly."""
    local = Session({"FROM (VALUES (%s))": lambda: STANDBY_STATE, "client_addr IS NOT NULL": lambda: (True,)})
    connect(monkeypatch, local, Session({"pg_is_in_recovery": lambda: (False,)}))
    cluster = Cluster()
    cluster.printed = "2: eth0    inet 10.0.0.100/24 scope global eth0"
    seen: list[tuple[bool, bool]] = []

    def pid(_directory: Path) -> int | None:
        given_up = any(argv[:3] == ["ip", "addr", "del"] for argv in cluster.calls)
        seen.append((given_up, options.instance.lock.exists()))
        return 4711 if len(seen) < 4 else None

    monkeypatch.setattr(pgdata, "postmaster_pid", pid)
    monkeypatch.setattr("os.kill", lambda *_given: None)
    monkeypatch.setattr(maintenance.MaintenanceWindow, "is_open", lambda _window: False)
    phases = switchover.run_old_primary(options, cluster)
    assert seen == [(False, True), (True, True), (True, True), (True, True)]
    assert not options.instance.lock.exists()
    assert list(phases) == ["checkpoint", "rest", "handover", "addresses", "end"]


def test_a_primary_waits_out_bursts_of_wal_and_does_not_stop_if_the_final_check_fails(
    options: switchover.Options, monkeypatch: pytest.MonkeyPatch
) -> None:
    burst = (False, "streaming", "sync", 51130144, 0)
    rows = iter([*[burst, STANDBY_STATE] * 2, burst, (False, "streaming", "async", 0, 0)])
    local = Session({"FROM (VALUES (%s))": lambda: next(rows), "client_addr IS NOT NULL": lambda: (True,)})
    connect(monkeypatch, local, Session({}))
    monkeypatch.setattr("os.kill", lambda *_given: pytest.fail("the primary was stopped"))
    with pytest.raises(PghaError, match="pm-t2 is not a synchronous standby"):
        switchover.run_old_primary(options, Cluster())


def watching(*, streams: int) -> dict[str, Callable[[], Any]]:
    """A standby whose streaming ends after this many polls."""
    looks = iter(range(100000))

    def look() -> Any:
        number = next(looks)
        return ("0/3000100" if number < streams else "0/3000248", "0/3000248", number < streams, 1, 2**24)

    return {"pg_stat_wal_receiver": look, "client_addr IS NOT NULL": lambda: (True,)}


def test_a_standby_without_the_shutdown_checkpoint_does_not_promote(
    options: switchover.Options, monkeypatch: pytest.MonkeyPatch, asked: list[str]
) -> None:
    monkeypatch.setattr(switchover, "FINAL_WAL_SECONDS", 0.2)
    local = Session(watching(streams=3))
    connect(monkeypatch, local, Session({}))
    cluster = Cluster()
    cluster.printed = COMMIT
    with pytest.raises(PghaError, match="Not promoted"):
        switchover.run_candidate(options, cluster)
    assert not asked
    assert not [argv for argv in cluster.calls if argv[0] == "sh"]


def test_a_standby_whose_primary_aborts_does_not_promote(
    options: switchover.Options, monkeypatch: pytest.MonkeyPatch
) -> None:
    there = iter([True, True, False])
    local = Session({**watching(streams=100000), "client_addr IS NOT NULL": lambda: (next(there),)})
    connect(monkeypatch, local, Session({}))
    cluster = Cluster()
    with pytest.raises(PghaError, match="pm-t1 aborted before it stopped"):
        switchover.run_candidate(options, cluster)


def pooled(options: switchover.Options, said: list[str]) -> switchover.Options:
    """Return the options with a PgBouncer that records its commands."""

    class Console(Session):
        def ask(self, statement: str, values: tuple[Any, ...] = (), *, seconds: float = 5) -> list[Any]:
            said.append(statement)
            return []

    login = {"host": "pool", "port": 6432, "user": "admin", "password": "secret"}
    return replace(options, poolers=Poolers((login,), lambda **_login: Console({})))


def test_poolers_pause_just_before_the_stop_and_resume_after_an_abort(
    options: switchover.Options, monkeypatch: pytest.MonkeyPatch
) -> None:
    said: list[str] = []
    rows = iter([STANDBY_STATE, STANDBY_STATE, (False, "streaming", "async", 0, 0)])
    local = Session({"FROM (VALUES (%s))": lambda: next(rows), "client_addr IS NOT NULL": lambda: (True,)})
    connect(monkeypatch, local, Session({}))
    with pytest.raises(PghaError, match="not a synchronous standby"):
        switchover.run_old_primary(pooled(options, said), Cluster())
    assert said == ["SHOW CONFIG", "PAUSE", "RESUME"]


def test_the_old_primary_resumes_poolers_if_the_new_one_dies(
    options: switchover.Options, monkeypatch: pytest.MonkeyPatch
) -> None:
    said: list[str] = []

    def gone() -> Any:
        raise PghaError("no answer")

    local = Session({"FROM (VALUES (%s))": lambda: STANDBY_STATE, "client_addr IS NOT NULL": lambda: (True,)})
    connect(monkeypatch, local, Session({"pg_is_in_recovery": gone}))
    pids = [4711]
    monkeypatch.setattr(pgdata, "postmaster_pid", lambda _directory: pids.pop() if pids else None)
    monkeypatch.setattr("os.kill", lambda *_given: None)
    with pytest.raises(PghaError, match="until pm-t2 was promoted"):
        switchover.run_old_primary(pooled(options, said), Cluster())
    assert said == ["SHOW CONFIG", "PAUSE", "RESUME"]


@pytest.mark.parametrize("printed", [SHUTDOWN, COMMIT])
def test_the_standby_resumes_poolers_whether_or_not_it_was_promoted(
    options: switchover.Options, monkeypatch: pytest.MonkeyPatch, printed: str
) -> None:
    said: list[str] = []
    if printed == COMMIT:
        monkeypatch.setattr(switchover, "FINAL_WAL_SECONDS", 0.2)
    cluster = Cluster()
    cluster.printed = printed
    promoted = iter([True, *[False] * 9])
    local = Session({**watching(streams=3), "pg_promote": lambda: (True,), "in_recovery": lambda: (next(promoted),)})
    connect(monkeypatch, local, Session({}))
    with contextlib.suppress(PghaError):
        switchover.run_candidate(pooled(options, said), cluster)
    assert said == ["SHOW CONFIG", "RESUME"]


def test_interrupted_streaming_is_not_a_shutdown(options: switchover.Options, monkeypatch: pytest.MonkeyPatch) -> None:
    """The primary is in its first checkpoint, which may take minutes."""
    monkeypatch.setattr(maintenance.MaintenanceWindow, "has_begun", lambda _window, _before: False)
    connect(monkeypatch, Session({"application_name": lambda: (True,)}), Session({}, ended=True))
    candidate = "ansible_collections.pgha.cluster.plugins.module_utils.ocf.switchover.Candidate"
    for name in ("old_primary_is_connected", "stream_has_ended"):
        monkeypatch.setattr(f"{candidate}.{name}", lambda _taker: True)
    cluster = Cluster()
    with pytest.raises(PghaError, match="before its shutdown had started"):
        switchover.run_candidate(options, cluster)


@pytest.mark.parametrize("members", [("pm-t1", "pm-t2"), ("pm-t2",)])
def test_a_standby_ends_maintenance_mode_if_its_primary_is_dead(
    options: switchover.Options, monkeypatch: pytest.MonkeyPatch, members: tuple[str, ...]
) -> None:
    """Otherwise failover waits until the window expires. A primary that is alive may still have to stop."""
    monkeypatch.setattr(switchover, "FINAL_WAL_SECONDS", 0.2)
    connect(monkeypatch, Session(watching(streams=3)), Session({}))
    cluster = Cluster()
    cluster.members = members
    with pytest.raises(PghaError, match="Not promoted"):
        switchover.run_candidate(options, cluster)
    assert bool(cluster.ran("crm_resource")) is (len(members) == 1)


@pytest.mark.parametrize("clean", [True, False])
def test_a_primary_whose_standby_dies_loses_its_lock_only_after_a_clean_shutdown(options, monkeypatch, clean):
    def gone() -> Any:
        raise PghaError("no answer")

    local = Session({"FROM (VALUES (%s))": lambda: STANDBY_STATE, "client_addr IS NOT NULL": lambda: (True,)})
    connect(monkeypatch, local, Session({"pg_is_in_recovery": gone}))
    pids, cluster = [4711], Cluster()
    monkeypatch.setattr(pgdata, "postmaster_pid", lambda _directory: pids.pop() if pids else None)
    monkeypatch.setattr(Processes, "was_shut_down", lambda _processes: clean)
    monkeypatch.setattr("os.kill", lambda *_given: None)
    with pytest.raises(PghaError, match="until pm-t2 was promoted"):
        switchover.run_old_primary(options, cluster)
    assert options.instance.lock.exists() is not clean
    assert cluster.ran("crm_resource"), "the resources were not refreshed"


def test_the_standby_is_promoted_by_an_election_in_the_term_that_it_began_in(options, monkeypatch, asked):
    cluster = Cluster()
    cluster.printed = SHUTDOWN
    connect(monkeypatch, Session(watching(streams=3)), Session({}))
    assert list(switchover.run_candidate(options, cluster)) == ["stop", "promotion", "addresses"]
    assert asked == [f"promote {election.FORCED_STEP}", "refresh"]


def test_a_standby_that_loses_the_election_takes_no_vip(options, monkeypatch):
    cluster = Cluster()
    cluster.printed = SHUTDOWN
    connect(monkeypatch, Session(watching(streams=3)), Session({}))
    monkeypatch.setattr(requests, "ask", lambda *_given: "another node has been promoted in the meantime")
    with pytest.raises(PghaError, match="Not promoted: another node"):
        switchover.run_candidate(options, cluster)
    assert not [argv for argv in cluster.calls if argv[:3] == ["ip", "addr", "add"]]


@pytest.mark.parametrize("side", [switchover.run_old_primary, switchover.run_candidate])
def test_a_cluster_that_is_not_migrated_yet_is_refused(options, side):
    Store(switchover.operator.installed()).write(Record())
    cluster = Cluster()
    with pytest.raises(PghaError, match="resource agent of an earlier release"):
        side(options, cluster)
    assert not cluster.calls
