# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Strict mode, alert hooks, an upgrade of pgha-agent, and clock skew."""

import contextlib
import json
import time
from collections.abc import Iterator

import pytest
from ansible_collections.pgha.cluster.tests.support.failures import faults
from ansible_collections.pgha.cluster.tests.support.failures.fault_cases import Fault, must_survive
from ansible_collections.pgha.cluster.tests.support.failures.fault_run import FaultLog, FaultRun
from ansible_collections.pgha.cluster.tests.support.local.listener import Listener
from ansible_collections.pgha.cluster.tests.support.servers.cluster import Cluster
from ansible_collections.pgha.cluster.tests.support.servers.lab import Server, wait_until

pytestmark = [pytest.mark.on("vote_faults"), pytest.mark.usefixtures("healed")]

HOOK = "/usr/local/bin/tell"
EVENTS = "/srv/told"
"""Not under /tmp or /var/tmp, which are private to pgha-agent and its children."""
HOOK_SCRIPT = f"#!/bin/sh\\nexec cat >> {EVENTS}\\n"
LIBRARY = "/usr/lib/x86_64-linux-gnu/faketime/libfaketime.so.1"
# Fake only the wall clock: the monotonic clock cannot be set on a real machine either.
AHEAD = {"LD_PRELOAD": LIBRARY, "FAKETIME": "+1h", "FAKETIME_DONT_FAKE_MONOTONIC": "1"}
# For pgha-agent, patch Python instead: under libfaketime every sleep of Python 3.11 fails.
CLOCK = "/usr/local/lib/python3*/dist-packages"
SET_CLOCK = """set -e
cd {place}
echo "import pgha_ahead" > pgha-ahead.pth
cat > pgha_ahead.py <<'END'
import os, time
if ahead := float(os.environ.get("PGHA_AHEAD", 0)):
    time.time = lambda now=time.time: now() + ahead
END
mkdir -p $(dirname {unit})
printf '[Service]\\nEnvironment=PGHA_AHEAD=3600\\n' > {unit}
"""
AGENT, POSTGRES = "/etc/systemd/system/pgha-agent.service.d/clock.conf", "$(ls -d /etc/postgresql/*/main)/environment"


def nothing_is_acknowledged(run: FaultRun) -> None:
    """Observe for longer than a failover takes. The remaining node can write, but must acknowledge no commit."""
    moment = time.monotonic()
    run.watch(8)
    assert not run.traffic.acknowledged_since(moment)


def test_strict_without_a_fence_device(clients: Cluster, fault_log: FaultLog) -> None:
    """Safety then depends only on the old primary being unable to acknowledge a commit. The price: writes wait."""
    with clients.reconfigured(pgha_replication_mode="strict", pgha_fence_devices=[]):
        with fault_log.run(clients, "strict, standby's power cut") as run:
            run.mark_fault()
            with faults.power_cut(run.standby):
                nothing_is_acknowledged(run)
                report = clients.status()
                assert report["primary"] == run.primary.name, report
                assert "writes are blocked" in str(report["problems"]), report
            run.writes_return(60)
            run.primary_is(run.primary)
        with fault_log.run(clients, "strict, primary's power cut") as run:
            run.mark_fault()
            with faults.power_cut_with_bmc(run.primary):
                wait_until(
                    lambda: clients.roles()[run.standby.name] == "primary", 60, f"{run.standby.name} is promoted"
                )
                nothing_is_acknowledged(run)
            clients.recover()
            run.primary_is(run.standby)


def test_alerts_reach_a_program_a_web_server_and_a_mailbox(clients: Cluster) -> None:
    for server in clients.servers():
        server.must(f"printf '{HOOK_SCRIPT}' > {HOOK} && chmod 755 {HOOK} && install -m 666 /dev/null {EVENTS}")
        # A minimal mailer that delivers to a local mailbox.
        server.install("dma")
    with Listener(f"{clients.prefix}.2.1") as listener:
        hooks = {"command": HOOK, "webhook": f"{listener.address}/pgha", "mail": "root@localhost"}
        with clients.reconfigured(pgha_hooks=hooks):
            after = clients.other(clients.primary())
            clients.playbooks.must("switchover")
            wait_until(lambda: "promote" in after.ssh(f"cat {EVENTS}").stdout, 30, "the program got the event")
            wait_until(lambda: "promote" in after.ssh("cat /var/mail/root").stdout, 30, "the mail has come")

            def posted() -> list[dict[str, object]]:
                events = [json.loads(body) for body in listener.bodies]
                return [one for one in events if one["server"] == after.name and one.get("action") == "promote"]

            report = wait_until(posted, 30, "the webhook got the event")
            assert {"kind", "text", "time", "reason", "proof", "seen"} <= set(report[0]), report
            # The program gets the same complete event.
            lines = [json.loads(line) for line in after.must(f"cat {EVENTS}").splitlines()]
            assert report[0] in lines, lines


@pytest.mark.on("keepalived_faults")
def test_a_deploy_replaces_another_version_of_the_agent(clients: Cluster, fault_log: FaultLog) -> None:
    """A deploy installs different code and restarts the agents, and no client notices."""
    code = "/usr/lib/pgha/current/pgha/agent/core/decide.py"
    with fault_log.run(clients, "agents upgraded") as run:
        wanted = run.primary.must(f"sha256sum {code}")
        for server in clients.servers():
            server.must(f"echo '# Of another version.' >> {code} && systemctl restart pgha-agent")
            clients.wait_healthy()
        numbers = [server.must("systemctl show -P MainPID pgha-agent") for server in clients.servers()]
        run.mark_fault()
        clients.playbooks.must("deploy")
        assert [server.must(f"sha256sum {code}") for server in clients.servers()] == [wanted, wanted]
        assert not set(numbers) & {server.must("systemctl show -P MainPID pgha-agent") for server in clients.servers()}
        run.must_stay()


@contextlib.contextmanager
def an_hour_ahead(clients: Cluster, server: Server) -> Iterator[None]:
    """Reboot a node with the clocks of pgha-agent and PostgreSQL one hour ahead."""
    server.install("faketime")
    with contextlib.ExitStack() as undo:
        undo.callback(reboot, clients, server)
        undo.callback(server.must, f"rm -f {AGENT} {POSTGRES} {CLOCK}/pgha?ahead.p*")
        server.must(SET_CLOCK.format(place=CLOCK, unit=AGENT))
        for name, value in AHEAD.items():
            server.must(f"""echo "{name} = '{value}'" >> {POSTGRES}""")
        reboot(clients, server)
        yield


def reboot(clients: Cluster, server: Server) -> None:
    """Reboot a node and restore a healthy cluster."""
    with faults.shut_down(server):
        pass
    clients.recover()


@pytest.mark.on("keepalived_faults")
def test_clocks_an_hour_apart(clients: Cluster, fault_log: FaultLog) -> None:
    """No decision may depend on the wall clock."""
    standby = clients.other(clients.primary())
    with an_hour_ahead(clients, standby):
        ahead = int(clients.must_sql(standby, "SELECT extract(epoch FROM now())::bigint")) - time.time()
        assert 3500 < ahead < 3700, f"PostgreSQL of {standby.name} is {ahead:.0f} s ahead"
        report = json.loads(standby.must("pgha-agent why --json"))["events"][-1]["time"] - time.time()
        assert 3000 < report < 3700, f"the agent of {standby.name} is {report:.0f} s ahead"
        # Fail over to the node that is ahead, and back.
        for number, name in ((1, standby.name), (2, clients.other(standby).name)):
            must_survive(
                clients,
                fault_log,
                Fault(f"clocks apart, power cut {number}", lambda run: faults.power_cut(run.primary), True),
            )
            assert clients.primary().name == name
