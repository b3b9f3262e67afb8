# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""pgha-guard on two real PostgreSQL servers. Only the tools of Pacemaker and Corosync are replaced."""

import socket
from dataclasses import replace

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.common.runner import Completed, run
from ansible_collections.pgha.cluster.plugins.module_utils.ocf import guard, node, overtaken
from ansible_collections.pgha.cluster.plugins.module_utils.ocf.conf_files import ConfFiles
from ansible_collections.pgha.cluster.plugins.module_utils.ocf.core import election
from ansible_collections.pgha.cluster.plugins.module_utils.ocf.core.decide import Upstream
from ansible_collections.pgha.cluster.plugins.module_utils.ocf.guard import Guard
from ansible_collections.pgha.cluster.plugins.module_utils.ocf.resource_agent import Resource
from ansible_collections.pgha.cluster.plugins.module_utils.ocf.settings import Instance, Settings
from ansible_collections.pgha.cluster.plugins.module_utils.ocf.store import Store
from ansible_collections.pgha.cluster.tests.support.lab import wait_until
from ansible_collections.pgha.cluster.tests.support.local_postgres import local_postgres

NAMES = ("n1", "n2")


class Pair:
    """Each server has its own directory and socket, which stands for its address."""

    def __init__(self, first, tmp_path):
        self.reports, self.parted, self.quorate, self.resets = {}, False, True, []
        self.attributes, self.outdated = {}, {}
        self.servers, self.settings, self.instances = {}, {}, {}
        for name in NAMES:
            home = first.directory / name
            first.must("/bin/mkdir", home)
            first.must("pg_basebackup", "-D", home / "primary", "-c", "fast", "--no-sync")
            self.servers[name] = replace(first, directory=home)
            places = {
                kind: str(tmp_path / f"{name}-{kind}")
                for kind in ("record_directory", "run_directory", "timeouts_file")
            }
            addresses = {one: str(first.directory / one) for one in NAMES}
            self.settings[name] = Settings(
                name, str(first.bin), addresses, tolerance=600, conninfo="user=postgres", **places
            )
            data = home / "primary"
            self.instances[name] = Instance(
                str(data), f"{data}/postgresql.conf", f"{home}/log", "5432", str(home), str(home)
            )
        # The second is a copy of the first, as after a clone.
        first.must("/bin/sh", "-c", "rm -r n2/primary && cp -a n1/primary n2/")
        Store(self.settings["n1"]).update(lambda record: election.forced(record, "n1", 0))
        self.guards = {name: Guard(self.settings[name], self.tools(name)) for name in NAMES}
        for name in NAMES:
            self.resource(name).start()
        self.promote("n1")
        self.until(lambda: self.record("n2").config.admitted, "the standby is admitted")

    def tools(self, name):
        def answer(argv, **options):
            words = " ".join(argv)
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
                nodes = "".join(f'<node id="{one}" uname="{one}"/>' for one in NAMES)
                states = "".join(f'<node_state id="{one}" in_ccm="1" crmd="1"/>' for one in NAMES)
                return Completed(
                    0, f"<cib><configuration><nodes>{nodes}</nodes></configuration><status>{states}</status></cib>", ""
                )
            elif argv[0] == "corosync-quorumtool":
                return Completed(0, f"Quorate: {'Yes' if self.quorate else 'No'}\n", "")
            return run(argv, timeout=60, env=options.get("env")) if "/pg_" in words else Completed(0, "", "")

        return answer

    def resource(self, name):
        return Resource(self.settings[name], self.instances[name], 120, self.tools(name))

    def record(self, name):
        return Store(self.settings[name]).record()

    def until(self, condition, what):
        def holds():
            for one in self.guards.values():
                one.step()
            return condition()

        wait_until(holds, 120, what)

    def promote(self, name):
        with socket.socket(socket.AF_UNIX) as listener, socket.socket(socket.AF_UNIX) as client:
            listener.bind("")
            listener.listen()
            client.connect(listener.getsockname())
            client.sendall(b"promote\n")
            self.guards[name].accept(listener)
            self.until(
                lambda: self.record(name).config.primary == name and self.record(name).config.start, "it is promoted"
            )
            assert client.recv(100) == b"ok"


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


def test_a_former_primary_follows_after_a_shutdown_and_its_slots_are_dropped(pair):
    pair.resource("n1").demote()
    pair.promote("n2")
    pair.resource("n1").monitor(probe=False)
    pair.until(lambda: "n1" in pair.record("n1").config.admitted, "it is admitted")
    assert pair.servers["n1"].sql("SELECT count(*) FROM pg_replication_slots") == "0"
    assert pair.servers["n2"].sql("SELECT sync_state FROM pg_stat_replication") == "sync"


def test_a_former_primary_withdraws_its_claim_when_its_successor_runs(pair, monkeypatch):
    monkeypatch.setattr(guard, "QUIET_SECONDS", 600)
    pair.resource("n1").demote()
    pair.guards["n1"].step()
    assert pair.attributes["n1", "postgresql-status"] == "PRI"
    pair.promote("n2")
    pair.guards["n1"].step()
    assert [pair.attributes[name, "postgresql-status"] for name in NAMES] == ["STOP", "PRI"]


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


def test_a_standby_without_quorum_gives_up_its_admission(pair, monkeypatch):
    # However recent the term is.
    monkeypatch.setattr(guard, "VIP_SECONDS", 600)
    store = Store(pair.settings["n2"])
    before, pair.parted, pair.quorate = store.token(), True, False
    pair.until(lambda: store.token() != before, "it has a new token")
    assert store.token() not in ("", *pair.record("n2").config.admitted.values())


def test_a_report_that_the_other_node_has_lost_is_sent_again(pair, monkeypatch):
    """When a node rejoins, pacemaker-attrd can overwrite its new report with the old one on the other node."""
    monkeypatch.setattr(guard, "REPEAT_SECONDS", 1)
    store, old = Store(pair.settings["n2"]), pair.reports["n2"]
    store.renew_token()
    pair.guards["n2"].step()
    assert pair.reports["n2"] != old
    pair.outdated["n2"] = old
    pair.until(lambda: pair.record("n2").config.admitted == {"n2": store.token()}, "it is admitted again")


def test_a_candidate_fetches_wal_under_a_name_that_no_commit_waits_for(pair):
    files = ConfFiles(pair.settings["n2"], pair.instances["n2"])
    assert files.set_upstream(Upstream("n1"))
    assert not files.set_upstream(Upstream("n1"))
    assert "application_name=n2" not in files.recovery.read_text()
