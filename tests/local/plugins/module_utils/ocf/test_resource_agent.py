# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The resource agent and pgha-guard as programs, with a real PostgreSQL and without Pacemaker."""

import contextlib
import json
import os
import signal
import subprocess
import sys
import xml.etree.ElementTree as ET
from dataclasses import asdict, dataclass, replace
from pathlib import Path

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.common.runner import Completed
from ansible_collections.pgha.cluster.plugins.module_utils.common.system.proc import text_of
from ansible_collections.pgha.cluster.plugins.module_utils.model.manager import Lockout, Member
from ansible_collections.pgha.cluster.plugins.module_utils.ocf import conf_files, entry, metadata, operator, requests
from ansible_collections.pgha.cluster.plugins.module_utils.ocf.settings import Settings
from ansible_collections.pgha.cluster.plugins.module_utils.ocf.store import Store
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.local.processes import Processes
from ansible_collections.pgha.cluster.plugins.module_utils.quorum import decide, election
from ansible_collections.pgha.cluster.plugins.module_utils.quorum.model import Data, Quorum, Record
from ansible_collections.pgha.cluster.plugins.module_utils.stacks import pacemaker_cib
from ansible_collections.pgha.cluster.tests.support.local.postgres import LocalPostgres, local_postgres
from ansible_collections.pgha.cluster.tests.support.operations.playbooks import PROJECT
from ansible_collections.pgha.cluster.tests.support.servers.lab import wait_until

LAUNCHER = """#!{python}
import sys
sys.path.insert(0, {path!r})
from module_utils.ocf.{module} import main
sys.exit(main(sys.argv[1:]))
"""
SUCCESS, ERROR, NOT_RUNNING, PROMOTED = 0, 1, 7, 8
RECURRING = {"OCF_RESKEY_CRM_meta_interval": "10000"}


@dataclass
class Node:
    server: LocalPostgres
    settings: Settings
    work: Path

    @property
    def store(self):
        return Store(self.settings)

    @property
    def lock(self):
        return self.server.directory / "PGSQL.lock"

    @property
    def parameters(self):
        server = self.server
        place = {"socketdir": server.directory, "tmpdir": server.directory, "logfile": server.directory / "log"}
        return {
            "pgdata": server.data,
            "config": server.data / "postgresql.conf",
            "settings": self.work / "json",
            **place,
        }

    @property
    def environment(self):
        return {"PATH": f"{self.work}:/usr/sbin:/usr/bin:/bin", "OCF_ROOT": "/usr/lib/ocf"}

    def run(self, action, **more):
        given = {f"OCF_RESKEY_{name}": str(value) for name, value in self.parameters.items()}
        argv, environment = [self.work / "entry", action], self.environment | given | more
        return subprocess.run(argv, env=environment, capture_output=True, text=True, timeout=200, check=False)

    def must(self, action, status=SUCCESS, **more):
        done = self.run(action, **more)
        assert done.returncode == status, done.stderr
        return done.stderr

    @contextlib.contextmanager
    def guard(self):
        # Corosync's socket belongs to a network namespace.
        argv = ["unshare", "--net", self.work / "guard", "serve", self.work / "json"]
        with subprocess.Popen(argv, env=self.environment) as process:
            try:
                yield process
            finally:
                process.kill()

    def promote(self):
        self.must("start")
        with self.guard():
            self.must("promote")


@pytest.fixture
def node(tmp_path):
    """A stopped node that a first deploy has made the primary."""
    for module in ("entry", "guard"):
        (tmp_path / module).write_text(
            LAUNCHER.format(python=sys.executable, path=str(PROJECT / "plugins"), module=module)
        )
    # The cluster's tools answer as they do while it is stopped, and never reach one that runs on this machine.
    for tool in ("attrd_updater", "cibadmin", "crm_attribute", "crm_master", "crm_resource", "corosync-quorumtool"):
        (tmp_path / tool).write_text("#!/bin/sh\nexit 102\n")
    for program in tmp_path.iterdir():
        program.chmod(0o755)
    with local_postgres("max_connections = 10") as server:
        server.stop()
        names = ("record_directory", "run_directory", "disk_hang_file", "subscribes_file")
        places = {name: str(tmp_path / name) for name in names}
        settings = Settings("n1", str(server.bin), {"n1": "127.0.0.1", "n2": str(tmp_path)}, tolerance=1, **places)
        (tmp_path / "json").write_text(json.dumps(asdict(settings)))
        Store(settings).update(lambda record: election.forced(record, "n1", 0))
        yield Node(server, settings, tmp_path)


def supersede(node):
    """Store what the node learns when another one has been promoted."""
    node.store.update(lambda record: replace(record, config=replace(record.config, term=2000, primary="n2", start=1)))


@pytest.mark.slow
def test_it_passes_ocf_tester(node):
    options = [word for name, value in node.parameters.items() for word in ("-o", f"{name}={value}")]
    with node.guard():
        argv = ["ocf-tester", "-n", "postgresql", *options, node.work / "entry"]
        done = subprocess.run(argv, env=node.environment, capture_output=True, text=True, timeout=600, check=False)
    # The user nobody cannot enter the directory of this test.
    findings = [line for line in done.stdout.splitlines() if line.startswith("*") and "permissions" not in line]
    assert findings == ["* Your agent does not support the reload action (optional)"], done.stdout + done.stderr
    assert "Aborting" not in done.stdout


def test_the_metadata_names_every_parameter_of_a_released_cib():
    names = {one.get("name") for one in ET.fromstring(metadata.text()).iter("parameter")}
    released = "pgctl psql pgdata config pgport socketdir pgdb logfile tmpdir rep_mode node_list master_ip repuser"
    assert {*released.split(), "primary_conninfo_opt", "replication_slot_name", "restart_on_promote"} <= names


def test_a_frozen_client_does_not_delay_the_stop_and_every_start_is_that_of_a_standby(node):
    """K3: whatever ALTER SYSTEM has set."""
    node.promote()
    node.server.sql("ALTER SYSTEM SET wal_sender_timeout = 0", "SELECT pg_reload_conf()")
    node.server.must("/bin/mkdir", "received")
    client = node.server.spawn("pg_receivewal", "-D", "received")
    wait_until(lambda: node.server.sql("SELECT state FROM pg_stat_replication") == "streaming", 30, "it streams")
    client.send_signal(signal.SIGSTOP)
    node.server.sql("ALTER SYSTEM SET recovery_target_timeline = 'current'", "ALTER SYSTEM SET work_mem = '5MB'")
    node.must("stop")
    assert not node.lock.exists(), "the shutdown was not clean"
    node.must("start")
    shown = node.server.sql("SELECT pg_is_in_recovery()", "SHOW recovery_target_timeline", "SHOW work_mem")
    assert shown.split() == ["t", "latest", "5MB"]


def test_a_standby_whose_wal_needs_a_higher_limit_is_promoted_at_the_first_attempt(node):
    node.must("start")
    source = node.server.beside("n2")
    node.server.must("pg_basebackup", "-D", source.data, "-c", "fast", "--no-sync")
    (source.data / "standby.signal").unlink()
    source.start("max_connections = 20", "synchronous_standby_names = ''")
    source.stop()
    for segment in (source.data / "pg_wal").glob("0*"):
        node.server.must("/bin/cp", segment, node.server.data / "pg_wal")
    node.server.sql("SELECT pg_reload_conf()")
    wait_until(lambda: node.server.sql("SELECT pg_is_wal_replay_paused()") == "t", 30, "its replay is paused")
    with node.guard():
        wait_until(lambda: requests.ask(node.store.socket, requests.REFRESH, 30), 60, "pgha-guard answers")
        assert entry.shortcut("promote", node.settings.run_directory) is None
        assert Processes(node.server.data).postmaster() is None
        node.must("promote")
    assert node.server.sql("SELECT pg_is_in_recovery(), current_setting('max_connections')") == "f|20"


def test_a_limit_is_lowered_only_by_a_restart_in_place(node):
    node.promote()
    node.server.sql("ALTER SYSTEM SET max_connections = 8")
    node.must("stop")
    node.promote()
    assert node.server.sql("SHOW max_connections") == "10"
    node.store.restarting.touch()
    node.server.stop()
    node.must("monitor", PROMOTED)
    assert node.server.sql("SHOW max_connections") == "8"


@pytest.mark.slow_variants
@pytest.mark.parametrize("meanwhile", [supersede, lambda node: node.must("stop")], ids=["superseded", "stopped"])
def test_a_primary_that_may_have_been_replaced_is_not_restarted_in_place(node, meanwhile):
    """S2."""
    node.promote()
    node.store.restarting.touch()
    node.server.stop()
    meanwhile(node)
    node.must("monitor", NOT_RUNNING)
    assert not Processes(node.server.data).all()


def crash_with_a_subscription(node):
    Path(node.settings.subscribes_file).touch()
    os.kill(postmaster := Processes(node.server.data).postmaster(), signal.SIGKILL)
    wait_until(lambda: not Path(f"/proc/{postmaster}").exists(), 30, "the postmaster is gone")


def test_a_crashed_subscriber_is_restarted_in_place_by_the_next_monitor(node):
    node.must("start")
    (node.work / "crm_resource").write_text(f'#!/bin/sh\necho "$@" >> {node.work}/reported\n')
    with node.guard():
        node.must("promote")
        crash_with_a_subscription(node)
        assert requests.ask(node.store.socket, requests.REFRESH, 30) == requests.OK
        node.must("monitor", PROMOTED, **RECURRING)
        assert node.server.sql("SELECT pg_is_in_recovery()") == "f"
    assert "--fail" not in text_of(node.work / "reported")
    crash_with_a_subscription(node)
    node.must("monitor", NOT_RUNNING)
    node.must("monitor", NOT_RUNNING, INVOCATION_ID="another Pacemaker", **RECURRING)
    supersede(node)
    node.must("monitor", NOT_RUNNING, **RECURRING)


def test_a_backend_that_outlives_the_postmaster_is_killed(node):
    """K2. The lock stays, because the primary has crashed."""
    node.promote()
    processes = Processes(node.server.data)
    with node.server.spawn("psql", "-Xc", "DO $$ BEGIN LOOP END LOOP; END $$") as client:
        busy = "SELECT pid FROM pg_stat_activity WHERE query LIKE 'DO%'"
        backend = int(wait_until(lambda: node.server.sql(busy), 30, "the loop runs"))
        os.kill(processes.postmaster(), signal.SIGKILL)
        wait_until(lambda: processes.all() == [backend], 30, "only the loop is left")
        node.must("monitor", NOT_RUNNING)
        node.must("stop")
        assert client.wait(30) != 0
    assert not processes.all()
    assert node.lock.exists()


def test_without_a_free_connection_slot_it_monitors_and_promotes(node):
    """K1."""
    node.must("start")
    with contextlib.ExitStack() as clients:
        for _number in range(10):
            clients.callback(clients.enter_context(node.server.spawn("psql", "-Xc", "SELECT pg_sleep(300)")).kill)

        def full():
            with node.server.spawn("psql", "-Xc", "") as client:
                refused = "too many clients" in client.communicate()[1]
            if not refused:
                clients.callback(clients.enter_context(node.server.spawn("psql", "-Xc", "SELECT pg_sleep(300)")).kill)
            return refused

        wait_until(full, 60, "every slot is taken")
        node.must("monitor")
        with node.guard():
            node.must("promote")
        node.must("monitor", PROMOTED)


def test_a_crashed_primary_starts_only_while_it_knows_of_no_successor(node):
    node.promote()
    node.server.kill()
    node.promote()
    node.server.kill()
    supersede(node)
    assert "ocf-exit-reason:My data may be inconsistent" in node.must("start", ERROR)
    assert not Processes(node.server.data).all()


def test_a_standby_that_was_promoted_by_hand_is_stopped_and_stays_out(node):
    supersede(node)
    node.must("start")
    node.server.sql("SELECT pg_promote()")
    assert "while another node is the primary" in node.must("monitor", NOT_RUNNING)
    assert not Processes(node.server.data).all()
    node.must("start", ERROR)
    assert decide.doubt(node.store.record())


def test_a_former_primary_that_still_archives_after_a_switchover_becomes_a_standby(node):
    node.promote()
    node.server.sql("ALTER SYSTEM SET archive_mode = on", "ALTER SYSTEM SET archive_command = 'sleep 600'")
    node.must("stop")
    node.promote()
    processes = Processes(node.server.data)
    os.kill(processes.postmaster(), signal.SIGINT)
    wait_until(processes.was_shut_down, 30, "it has written its shutdown checkpoint")
    supersede(node)
    assert processes.postmaster()
    assert "another node is the primary" not in node.must("monitor", NOT_RUNNING, OCF_RESKEY_CRM_meta_timeout="4000")
    assert not processes.all() and not node.store.record().stray
    node.must("start")
    processes.kill()


def test_a_node_without_the_votes_is_not_promoted(node):
    waits = (Quorum(("n2",), waits=True),)
    node.store.update(lambda record: replace(record, config=replace(record.config, quorums=waits, start=1)))
    node.must("start")
    with node.guard():
        assert "not proven to have every acknowledged commit" in node.must("promote", ERROR)
    assert node.server.sql("SELECT pg_is_in_recovery()") == "t"


def test_a_clone_loses_its_vote_at_its_first_start(node):
    node.promote()
    clone = node.server.directory / "clone"
    node.server.must("pg_basebackup", "-D", clone, "-c", "fast", "--no-sync")
    node.must("stop")
    node.server.data.rename(node.server.directory / "old")
    clone.rename(node.server.data)
    supersede(node)
    node.must("start")
    assert node.store.record().data is Data.REBUILT


def test_an_admission_ends_with_a_stop_and_with_a_restart_of_pacemaker(node):
    node.must("start", INVOCATION_ID="first")
    token = node.store.token()
    node.must("monitor", INVOCATION_ID="first")
    assert node.store.token() == token
    node.must("monitor", INVOCATION_ID="second")
    assert node.store.token() not in ("", token)
    node.must("stop")
    assert node.store.token() == ""


def test_a_stop_fails_at_once_while_the_disk_hangs(node):
    node.must("start")
    Path(node.settings.disk_hang_file).touch()
    assert "does not respond" in node.must("stop", ERROR)


def test_a_failed_start_is_reported_at_once(node):
    with (node.server.data / "postgresql.conf").open("a") as conf:
        conf.write("no_such_setting = 1\n")
    assert "Cannot start PostgreSQL" in node.must("start", ERROR)


def test_the_shortcuts_promote_and_stop_only_what_is_demoted(node):
    place = node.settings.run_directory
    node.must("start")
    assert entry.shortcut("promote", place) is None
    with node.guard():
        assert wait_until(lambda: entry.shortcut("promote", place) == SUCCESS, 60, "it is promoted")
    assert node.server.sql("SELECT pg_is_in_recovery()") == "f"
    assert entry.shortcut("stop", place) is None
    node.must("demote")
    assert entry.shortcut("stop", place) == SUCCESS
    node.must("monitor", NOT_RUNNING)


def test_the_slots_of_the_other_nodes_retain_the_wal_from_before_the_promotion(node):
    node.promote()
    divergence = (node.server.data / "pg_wal/00000002.history").read_text().split()[1]
    assert node.server.sql(f"SELECT slot_name, restart_lsn <= '{divergence}' FROM pg_replication_slots") == "pgha_n2|t"


def test_a_primary_is_healthy_without_the_guard_needs_no_forcing_and_fails_if_its_postmaster_hangs(node):
    node.promote()
    node.must("monitor", PROMOTED, **RECURRING)
    assert not operator.force(node.settings, lambda *_given, **_options: Completed(102, "", ""))
    postmaster = Processes(node.server.data).postmaster()
    os.kill(postmaster, signal.SIGSTOP)
    assert "accepts no connection" in node.must("monitor", ERROR, OCF_RESKEY_CRM_meta_timeout="2000")
    os.kill(postmaster, signal.SIGCONT)


@pytest.mark.slow_variants
@pytest.mark.parametrize(("header", "kept"), [("", True), (conf_files.HEADER, False)])
def test_without_a_term_only_the_upstream_of_the_former_agent_is_kept(node, header, kept):
    node.store.write(Record())
    upstream = f"host={node.work}"
    (node.server.directory / "recovery.conf").write_text(f"{header}primary_conninfo = '{upstream}'\n")
    node.must("start")
    assert node.server.sql("SHOW primary_conninfo") == (upstream if kept else "")


@pytest.mark.slow_variants
@pytest.mark.parametrize(("follows_from", "lockout"), [(0, Lockout.CRASHED_AS_PRIMARY), (1, Lockout.AHEAD_OF_PRIMARY)])
def test_status_recognises_why_a_node_is_locked_out(node, follows_from, lockout):
    supersede(node)
    node.store.update(lambda record: replace(record, follows_from=follows_from))
    node.lock.touch()
    member = Member("n1", failures=(node.must("start", ERROR),))
    assert pacemaker_cib.with_lockout(member, pacemaker_cib.Cib.of({})).lockout is lockout


def test_it_starts_nothing_with_settings_that_are_incomplete_or_of_another_node(node):
    assert "on n2 is that of n1" in node.must("start", ERROR, OCF_RESKEY_CRM_meta_on_node="n2")
    settings = asdict(node.settings)
    for missing in ("name", "mode", "addresses"):
        (node.work / "json").write_text(json.dumps({key: settings[key] for key in settings if key != missing}))
        assert "cannot be read" in node.must("start", ERROR)
    (node.work / "json").unlink()
    assert "cannot be read" in node.must("start", ERROR)
    assert not Processes(node.server.data).all()


def test_a_half_rewound_directory_is_not_started(node):
    data = node.server.data
    data.with_name(f"{data.name}.pgha-rewind.json").write_text(json.dumps({"inode": data.stat().st_ino}))
    assert "was interrupted" in node.must("start", ERROR)


def test_the_guard_reports_a_crash(node):
    (node.work / "crm_resource").write_text(
        f'#!/bin/sh\necho "$@" >{node.work}/new; mv {node.work}/new {node.work}/said\n'
    )
    node.must("start")
    pid = Processes(node.server.data).postmaster()
    with node.guard() as guard:

        def watches():
            return sum(f"Pid:\t{pid}\n" in text_of(one) for one in Path(f"/proc/{guard.pid}/fdinfo").iterdir())

        wait_until(lambda: watches() == 2, 60, "the loop and the crash report watch the postmaster")
        # Not server.kill(), which removes the PID file and so makes it look like a shutdown.
        os.kill(pid, signal.SIGKILL)
        wait_until((node.work / "said").exists, 30, "it is reported")
    assert (node.work / "said").read_text() == "--fail --resource postgresql --node n1\n"
