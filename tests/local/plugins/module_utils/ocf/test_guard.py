# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""pgha-guard on real PostgreSQL servers. Only the tools of Pacemaker and Corosync are replaced."""

import math
import os
import select
import signal
import socket
import time
from dataclasses import replace
from pathlib import Path

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.common.errors import PghaError
from ansible_collections.pgha.cluster.plugins.module_utils.common.runner import Completed, run
from ansible_collections.pgha.cluster.plugins.module_utils.ocf import guard, node, overtaken, sickness, sickness_watch
from ansible_collections.pgha.cluster.plugins.module_utils.ocf.conf_files import ConfFiles
from ansible_collections.pgha.cluster.plugins.module_utils.ocf.guard import Guard
from ansible_collections.pgha.cluster.plugins.module_utils.ocf.monitor import Monitor
from ansible_collections.pgha.cluster.plugins.module_utils.ocf.resource_agent import Resource
from ansible_collections.pgha.cluster.plugins.module_utils.ocf.settings import Settings
from ansible_collections.pgha.cluster.plugins.module_utils.ocf.store import Store
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.local import write_probe
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.local.write_probe import WriteResult
from ansible_collections.pgha.cluster.plugins.module_utils.quorum import election
from ansible_collections.pgha.cluster.plugins.module_utils.quorum.decide import Upstream
from ansible_collections.pgha.cluster.tests.support.local.disks import fill, small_disk
from ansible_collections.pgha.cluster.tests.support.local.locks import catalogs_locked
from ansible_collections.pgha.cluster.tests.support.local.postgres import local_postgres
from ansible_collections.pgha.cluster.tests.support.servers.lab import wait_until

NAMES = ("n1", "n2")


def instance_of(settings, data, home):
    files = {"pgdata": str(data), "config": f"{data}/postgresql.conf", "logfile": f"{home}/log"}
    return settings.instance({**files, "socketdir": str(home), "tmpdir": str(home)})


class SteppedGuard(Guard):
    def step(self):
        # The clock of these tests jumps between two steps, which would leave every reading stale.
        self._cib.worker.step()
        super().step()
        for worker in self.workers:
            worker.step()


class Pair:
    """Each server has its own directory and socket, which stands for its address."""

    def __init__(self, first, tmp_path, names=NAMES):
        self.names = names
        self.reports, self.parted, self.inquorate, self.resets = {}, False, set(), []
        self.attributes, self.outdated = {}, {}
        self.hanging, self.skipped = set(), 0
        self.servers, self.settings, self.instances = {}, {}, {}
        for name in self.names:
            home = first.directory / name
            first.must("/bin/mkdir", home)
            self.servers[name] = replace(first, directory=home)
            places = {
                kind: str(tmp_path / f"{name}-{kind}")
                for kind in ("record_directory", "run_directory", "timeouts_file")
            }
            addresses = {one: str(first.directory / one) for one in self.names}
            self.settings[name] = Settings(
                name, str(first.bin), addresses, tolerance=600, conninfo="user=postgres", **places
            )
            data = home / "primary"
            self.instances[name] = instance_of(self.settings[name], data, home)
        first.must("pg_basebackup", "-D", "n1/primary", "-c", "fast", "--no-sync")
        # The server that it was copied from keeps its socket.
        with (first.directory / "n1/primary/postgresql.conf").open("a") as conf:
            conf.write("unix_socket_directories = ''\n")
        # The others are copies of the first, as after a clone.
        for name in names[1:]:
            first.must("/bin/cp", "--archive", "n1/primary", name)
        Store(self.settings["n1"]).update(lambda record: election.forced(record, "n1", 0))
        self.guards = {name: self.guard(name) for name in self.names}
        for name in self.names:
            self.resource(name).start()
        self.promote("n1")
        self.first_record = self.record_file("n1").read_text()
        self.until(self.is_redundant, "the standbys are admitted")

    def is_redundant(self):
        return all(len(self.record(name).config.admitted) == len(self.names) - 1 for name in self.names)

    def tools(self, name):
        def answer(argv, **options):
            words = " ".join(argv)
            members = (name,) if self.parted else self.names
            if (name, argv[0]) in self.hanging:
                raise PghaError("timed out")
            if argv[0] == "reboot":
                self.resets.append(name)
            elif "--private" in argv:
                self.reports[name] = argv[2].removeprefix("--update=")
                self.outdated.pop(name, None)
            elif f"--node={name}" in argv:
                self.attributes[name, argv[-2].removeprefix("--name=")] = argv[-1].removeprefix("--update=")
            elif "--all" in argv:
                known = self.reports | self.outdated | {one: self.reports[one] for one in {name} & set(self.reports)}
                seen = [text for one, text in known.items() if one == name or not self.parted]
                return Completed(0, "".join(f'value="{text}"\n' for text in seen), "")
            elif argv[0] == "cibadmin":
                nodes = "".join(f'<node id="{one}" uname="{one}"/>' for one in self.names)
                states = "".join(f'<node_state id="{one}" in_ccm="1" crmd="1"/>' for one in members)
                return Completed(
                    0, f"<cib><configuration><nodes>{nodes}</nodes></configuration><status>{states}</status></cib>", ""
                )
            elif argv[0] == "corosync-quorumtool":
                quorate = "No" if name in self.inquorate else "Yes"
                return Completed(0, f"Nodes: {len(members)}\nRing ID: 1.1\nQuorate: {quorate}\nFlags: Qdevice\n", "")
            return run(argv, timeout=60, env=options.get("env")) if "/pg_" in words else Completed(0, "", "")

        return answer

    def guard(self, name):
        return SteppedGuard(self.settings[name], self.tools(name), lambda: time.monotonic() + self.skipped)

    def record_file(self, name):
        return Path(self.settings[name].record_directory, "record.json")

    def resource(self, name):
        return Resource(self.settings[name], self.instances[name], 120, self.tools(name))

    def record(self, name):
        return Store(self.settings[name]).record()

    def until(self, condition, what, *, skipping=0):
        def holds():
            self.skipped += skipping
            for one in self.guards.values():
                one.step()
            return condition()

        wait_until(holds, 120, what)

    def promote(self, name):
        assert self.request_promotion(name) == "ok"

    def request_promotion(self, name, *, skipping=0):
        with socket.socket(socket.AF_UNIX) as listener, socket.socket(socket.AF_UNIX) as client:
            listener.bind("")
            listener.listen()
            client.connect(listener.getsockname())
            client.sendall(b"promote\n")
            self.guards[name].take_request(listener.accept()[0])
            self.until(lambda: select.select([client], [], [], 0)[0], "it has answered", skipping=skipping)
            return client.recv(200).decode()


@pytest.fixture
def pair(tmp_path):
    with local_postgres() as first:
        yield Pair(first, tmp_path)


def test_a_standby_is_dropped_only_after_it_has_stored_that_and_is_admitted_again(pair):
    names = "SHOW synchronous_standby_names"
    assert pair.servers["n1"].sql(names) == '"n2"'
    pair.resource("n2").stop()
    pair.guards["n2"].step()
    stopped = pair.guards.pop("n2")
    pair.until(lambda: len(pair.record("n1").config.quorums) == 2, "the change is announced")
    for _poll in range(5):
        pair.guards["n1"].step()
    assert pair.servers["n1"].sql(names) == '"n2"'
    pair.guards["n2"] = stopped
    pair.until(lambda: pair.servers["n1"].sql(names) == "", "commits no longer wait")
    pair.resource("n2").start()
    pair.until(lambda: pair.record("n2").last_followed and pair.record("n2").config.admitted, "it is admitted again")


def test_a_former_primary_withdraws_its_claim_when_its_successor_runs_and_follows_without_its_slots(pair):
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(guard, "QUIET_SECONDS", 600)
        pair.resource("n1").demote()
        pair.guards["n1"].step()
        assert pair.attributes["n1", "postgresql-status"] == "PRI"
        pair.promote("n2")
        pair.guards["n1"].step()
        assert [pair.attributes[name, "postgresql-status"] for name in NAMES] == ["STOP", "PRI"]
    pair.resource("n1").monitor(probe=False)
    pair.until(lambda: "n1" in pair.record("n1").config.admitted, "it is admitted")
    assert pair.servers["n1"].sql("SELECT count(*) FROM pg_replication_slots") == "0"
    assert pair.servers["n2"].sql("SELECT sync_state FROM pg_stat_replication") == "sync"


def test_a_former_primary_with_more_wal_is_locked_out(pair, caplog):
    pair.parted = True
    pair.promote("n2")
    pair.resource("n1").stop()
    pair.parted = False
    pair.resource("n1").start()
    pair.until(pair.instances["n1"].lock.exists, "it has found that it has diverged")
    assert ConfFiles(pair.settings["n1"], pair.instances["n1"]).is_detached()
    assert (node.LOG.name, "needs a rewind") in [(one.name, one.message[-14:]) for one in caplog.records]


def test_a_primary_that_was_replaced_is_stopped_and_with_a_watchdog_reset(pair):
    settings, instance = replace(pair.settings["n1"], watchdog=True), pair.instances["n1"]
    overtaken.reset_if_overtaken(settings, instance, pair.tools("n1"))
    assert not pair.resets
    pair.parted = True
    pair.promote("n2")
    overtaken.reset_if_overtaken(settings, instance, pair.tools("n1"))
    assert pair.resets == ["n1"]
    pair.parted = False
    pair.until(lambda: not (instance.data / "postmaster.pid").exists(), "the stale primary is stopped")
    assert instance.lock.exists()


@pytest.mark.slow_variants
@pytest.mark.parametrize("hanging", ["cibadmin", "corosync-quorumtool"])
def test_a_standby_that_was_dropped_while_a_tool_hung_is_not_promoted(pair, hanging):
    primary = pair.servers["n1"]
    pair.hanging, pair.parted, pair.inquorate = {("n2", hanging)}, True, {"n2"}
    sender = int(primary.sql("SELECT pid FROM pg_stat_replication"))
    os.kill(sender, signal.SIGSTOP)
    primary.sql("SET synchronous_commit = local", "CREATE TABLE t ()")
    pair.until(lambda: primary.sql("SHOW synchronous_standby_names") == "", "it is dropped", skipping=150)
    primary.sql("INSERT INTO t DEFAULT VALUES")
    del pair.guards["n1"]
    os.kill(sender, signal.SIGKILL)
    primary.kill()
    pair.hanging, pair.inquorate = set(), set()
    assert "not proven to have every acknowledged commit" in pair.request_promotion("n2", skipping=150)


@pytest.mark.slow_variants
@pytest.mark.parametrize("with_copy", [True, False])
def test_a_primary_whose_record_is_damaged_removed_or_older_stays_synchronous(pair, with_copy):
    file, files = pair.record_file("n1"), ConfFiles(pair.settings["n1"], pair.instances["n1"])

    def recovered():
        assert files.has_synchronous()
        record = pair.record("n1")
        return record.enforced.waits and record.config.synchronous and pair.record("n2").config == record.config

    for damage in (lambda: file.write_text(""), file.unlink, lambda: file.write_text(pair.first_record)):
        damage()
        if with_copy:
            Path(pair.settings["n1"].run_directory, "record.json").unlink(missing_ok=True)
        pair.guards["n1"] = pair.guard("n1")
        pair.until(recovered, "the record is back")
        assert file.read_text() not in ("", pair.first_record)
    pair.resource("n1").demote()
    pair.promote("n2")


def test_a_standby_that_missed_the_restart_of_its_primary_confirms_no_commit(tmp_path):
    """It reconnects by itself. Its record would date those commits to the old term, so an election would drop them."""
    with local_postgres() as first:
        trio = Pair(first, tmp_path, (*NAMES, "n3"))
        unaware = trio.guards.pop("n3")
        trio.resource("n1").stop()
        trio.resource("n1").start()
        trio.promote("n1")
        state = "SELECT sync_state FROM pg_stat_replication WHERE application_name = 'n3' AND state = 'streaming'"
        trio.until(lambda: trio.record("n1").config.admitted and trio.servers["n1"].sql(state), "both stream")
        assert trio.servers["n1"].sql(state) == "async"
        trio.guards["n3"] = unaware
        # Its WAL is past the start of the term, so it asks the primary for the timeline history.
        trio.until(trio.is_redundant, "it is admitted")
        assert trio.servers["n1"].sql(state) == "quorum"


def test_an_unreadable_history_or_control_file_is_unknown(pair):
    data, monitor = pair.instances["n1"].data, Monitor(pair.settings["n1"], pair.instances["n1"], run)
    assert monitor.start_of_timeline() == pair.record("n1").config.start
    (data / "pg_wal/00000002.history").unlink()
    assert "cannot be read" in monitor.start_of_timeline().reason
    assert monitor.system_identifier() == pair.servers["n2"].sql("SELECT system_identifier FROM pg_control_system()")
    (data / "global/pg_control").write_bytes(b"")
    assert "cannot be read" in monitor.system_identifier().reason
    monitor.close()


def test_a_standby_without_quorum_gives_up_its_admission(pair):
    store = Store(pair.settings["n2"])
    before, pair.parted, pair.inquorate = store.token(), True, {"n2"}
    pair.until(lambda: store.token() != before, "it has a new token")
    assert store.token() not in ("", *pair.record("n2").config.admitted.values())


def test_a_report_that_the_other_node_has_lost_is_sent_again(pair):
    """When a node rejoins, pacemaker-attrd can overwrite its new report with the old one on the other node."""
    store, old = Store(pair.settings["n2"]), pair.reports["n2"]
    store.renew_token()
    pair.guards["n2"].step()
    assert pair.reports["n2"] != old
    pair.outdated["n2"] = old
    pair.until(lambda: pair.record("n2").config.admitted == {"n2": store.token()}, "it is admitted again")


def test_a_checkpointer_that_is_stopped_has_not_reloaded(pair):
    monitor = Monitor(pair.settings["n1"], pair.instances["n1"], run)
    idle = "SELECT pid FROM pg_stat_activity WHERE wait_event = 'CheckpointerMain'"
    pair.servers["n1"].sql("CHECKPOINT")
    pid = int(wait_until(lambda: pair.servers["n1"].sql(idle), 30, "it is idle"))
    os.kill(pid, signal.SIGSTOP)
    wait_until(lambda: not monitor.checkpointer_has_reloaded(), 10, "it proves nothing")
    os.kill(pid, signal.SIGCONT)
    wait_until(monitor.checkpointer_has_reloaded, 10, "it runs again")
    monitor.close()


def test_a_primary_that_answers_queries_but_cannot_commit_fails_its_monitor(pair, monkeypatch):
    monkeypatch.setattr(sickness, "GAP_SECONDS", math.inf)
    probe, hangs = pair.guards["n1"]._node.write_probe, Store(pair.settings["n1"]).hangs
    assert probe.run_once() == WriteResult(True)
    pid = int(pair.servers["n1"].sql("SELECT pid FROM pg_stat_activity WHERE query LIKE 'SELECT ''%lo_create%'"))
    os.kill(pid, signal.SIGSTOP)
    watch = pair.guards["n1"].sickness
    probe._clock, probe._connected_at = pair.guards["n1"]._clock, math.inf
    probe.worker.start()
    pair.until(lambda: watch.judge() and hangs.exists(), "it counts as hanging", skipping=30)
    os.kill(pid, signal.SIGCONT)
    pair.until(lambda: watch.judge() and not hangs.exists(), "it commits again")
    probe.worker.stop()


def test_guards_that_restart_during_a_catalog_lock_fail_no_node_and_move_no_vip(pair, monkeypatch):
    monkeypatch.setattr(sickness, "GAP_SECONDS", math.inf)
    monkeypatch.setattr(sickness_watch, "CURRENT_SECONDS", math.inf)
    monkeypatch.setattr(write_probe, "QUERY_SECONDS", 0.3)
    monkeypatch.setattr(Monitor._connect, "__defaults__", ("", 0.3))
    monkeypatch.setattr(guard, "QUIET_SECONDS", 0)
    pair.until(lambda: pair.attributes["n2", "postgresql-status"] == "HS:sync", "the standby serves reads")
    before = dict(pair.attributes)
    with catalogs_locked(pair.servers["n1"], "pg_authid", replayed_on=pair.servers["n2"]):
        pair.guards = {name: pair.guard(name) for name in NAMES}
        for pair.skipped in (0, 100):
            for one in pair.guards.values():
                one.step()
                one._node.write_probe._clock = one._clock
                one._node.write_probe.run_once()
                one.sickness.judge()
        verdicts = [one.sickness._verdict for one in pair.guards.values()]
        assert [(verdict.failure, verdict.fence) for verdict in verdicts] == [("", {})] * 2
        assert verdicts[0].own.locked
        assert pair.attributes == before
        assert [pair.resource(name).monitor(probe=False).name for name in NAMES] == ["PROMOTED", "SUCCESS"]


def test_a_smart_shutdown_fails_the_monitor(pair):
    processes = pair.guards["n1"]._node.monitor.processes
    os.kill(processes.postmaster(), signal.SIGTERM)
    wait_until(lambda: processes.status() == "stopping", 30, "it waits for the guard's session")
    with pytest.raises(PghaError, match="has not ordered"):
        pair.resource("n1").monitor(probe=False)


def test_a_standby_whose_record_is_on_a_full_disk_is_promoted(pair):
    with small_disk(pair.record_file("n2").parent) as disk:
        (disk / ".record.json.spare").unlink()
        Store(pair.settings["n2"]).repair()
        fill(disk)
        pair.servers["n1"].kill()
        assert pair.request_promotion("n2") == "ok"


def test_a_former_primary_that_cannot_write_its_record_withdraws_its_claim(pair):
    pair.record_file("n1").with_name(".record.json.new").mkdir()
    pair.servers["n1"].kill()
    assert pair.request_promotion("n2") == "ok"
    pair.until(lambda: pair.attributes["n1", "postgresql-status"] == "STOP", "only one node claims to be the primary")


def test_a_query_that_blocks_replay_does_not_block_the_election(tmp_path):
    with local_postgres("max_standby_streaming_delay = -1") as first:
        first.sql("CREATE TABLE t ()")
        pair = Pair(first, tmp_path, ("n1", "n2", "n3"))
        with pair.servers["n2"].spawn("psql", "-c", "TABLE t; SELECT pg_sleep(100)") as reader:
            waits = "SELECT 1 FROM pg_stat_activity WHERE wait_event = '{}'"
            wait_until(lambda: pair.servers["n2"].sql(waits.format("PgSleep")), 30, "it holds its lock")
            pair.servers["n1"].sql("DROP TABLE t")
            wait_until(lambda: pair.servers["n2"].sql(waits.format("relation")), 30, "replay is blocked")
            ends = "SELECT pg_terminate_backend(pid, 60000) FROM pg_stat_replication WHERE application_name = 'n2'"
            pair.servers["n1"].sql(ends, "CREATE TABLE only_on_n3 ()")
            del pair.guards["n1"], pair.reports["n1"]
            pair.servers["n1"].kill()
            pair.promote("n2")
            assert "terminating connection" in reader.communicate(timeout=30)[1]
        assert pair.servers["n2"].sql("SELECT count(*) FROM only_on_n3") == "0"


def test_a_former_primary_that_only_archives_is_left_to_finish_its_shutdown(tmp_path):
    with local_postgres("archive_mode = on", "archive_command = 'while test -e ../slow; do sleep 0.1; done'") as first:
        pair = Pair(first, tmp_path)
        old, slow = pair.guards["n1"]._node.monitor.processes, pair.servers["n1"].directory / "slow"
        slow.touch()
        pair.servers["n1"].sql("CREATE TABLE t ()", "SELECT pg_switch_wal()")
        os.kill(old.postmaster(), signal.SIGINT)
        wait_until(old.was_shut_down, 60, "it has written its shutdown checkpoint")
        pair.promote("n2")
        pair.until(lambda: pair.record("n1").config.primary == "n2", "it knows its successor")
        assert old.postmaster()
        slow.unlink()


def stop_the_winner(pair, *, promoted):
    """n1 crashes. n2 wins, and dies before pgha-guard has seen it as a primary."""
    old, winner = pair.servers["n1"], pair.servers["n2"]
    old.sql("CREATE TABLE acknowledged ()")
    old.kill()
    pair.resource("n1").stop()

    def request_promotion(**_how):
        if promoted:
            winner.sql("SELECT pg_promote()", "CREATE TABLE only_on_n2 ()")
        winner.kill()

    pair.guards["n2"]._node.monitor.request_promotion = request_promotion
    assert pair.request_promotion("n2") == "PostgreSQL is stopped"
    pair.resource("n1").start()


def test_a_winner_that_died_before_its_promotion_gives_way(pair):
    stop_the_winner(pair, promoted=False)
    pair.until(lambda: pair.attributes["n1", "master-postgresql"] != "-INFINITY", "n1 may be promoted", skipping=1)
    pair.promote("n1")
    assert pair.servers["n1"].sql("SELECT count(*) FROM acknowledged") == "0"


def test_a_winner_that_was_promoted_unseen_keeps_the_term(pair):
    stop_the_winner(pair, promoted=True)
    # As its next start would.
    (pair.instances["n2"].data / "standby.signal").touch()
    pair.guards["n2"].step()
    assert not pair.guards["n2"]._last.unpromoted
    assert "not proven" in pair.request_promotion("n1", skipping=30)


def test_a_candidate_fetches_wal_under_a_name_that_no_commit_waits_for(tmp_path):
    place = str(tmp_path)
    settings = Settings("n2", place, dict.fromkeys(NAMES, place), owner="", timeouts_file=f"{place}/timeouts")
    files = ConfFiles(settings, instance_of(settings, place, place))
    assert files.set_upstream(Upstream("n1"))
    assert not files.set_upstream(Upstream("n1"))
    assert "application_name=n2" not in files.recovery.read_text()
