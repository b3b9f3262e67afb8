# SPDX-License-Identifier: GPL-3.0-or-later
"""The health endpoints and the command pgha."""

import contextlib
import json
import re
import socket
import threading
from collections.abc import Iterator

import pytest
import yaml
from ansible_collections.pgha.cluster.tests.support.failures import faults
from ansible_collections.pgha.cluster.tests.support.failures.fault_run import FaultLog
from ansible_collections.pgha.cluster.tests.support.servers import health
from ansible_collections.pgha.cluster.tests.support.servers.cluster import Cluster
from ansible_collections.pgha.cluster.tests.support.servers.lab import Server, must_stay, wait_until

pytestmark = [pytest.mark.on("vote_unattended"), pytest.mark.usefixtures("healed")]
PATHS = ("/primary", "/replica", "/replica?lag=16MB", "/sync", "/health", "/status", "/metrics")
AS_NOBODY = "cd / && setpriv --reuid nobody --regid nogroup --clear-groups"


def codes(server: Server) -> list[int]:
    return [health.code(server, path) for path in PATHS]


def must_answer_for_their_roles(cluster: Cluster) -> None:
    primary = cluster.primary()
    standby = cluster.other(primary)
    passive = [503, 200, 200, 200, 200] if cluster.stack.reads_on_standbys else [503] * 5
    wait_until(lambda: codes(primary) == [200, 503, 503, 503, 200, 200, 403], 20, "the primary answers as one")
    wait_until(lambda: codes(standby) == [*passive, 200, 403], 20, "the standby answers as one")
    for server in (primary, standby):
        wait_until(lambda server=server: server.ssh(f"{AS_NOBODY} pgha check").rc == 0, 20, "pgha check is OK")


@pytest.mark.on("drbd_faults", "shared_disk", "pacemaker_unattended", "vote_unattended")
def test_each_node_answers_for_its_role(cluster: Cluster) -> None:
    cluster.wait_healthy()
    must_answer_for_their_roles(cluster)
    primary = cluster.primary()
    assert health.request(primary, "/primary", "OPTIONS") == (200, "")
    assert health.request(primary, "/primary", "POST")[0] == 405
    assert (
        json.loads(primary.must(f"{AS_NOBODY} pgha status --json"))["role"]
        == health.state(primary)["role"]
        == "primary"
    )
    assert f"primary {primary.name}; redundant" in cluster.other(primary).must("pgha status")
    assert primary.ssh(f"{AS_NOBODY} pgha pause").rc == 3
    assert primary.must("ps -o uid= -p $(systemctl show -P MainPID pgha-health)") != "0"


@pytest.mark.on("web")
def test_the_node_with_another_service_answers_as_primary(cluster: Cluster) -> None:
    def agree() -> bool:
        holders = [one.name for one in cluster.servers() if cluster.has_address(one, cluster.write)]
        return (
            bool(holders) and [one.name for one in cluster.servers() if health.code(one, "/primary") == 200] == holders
        )

    wait_until(agree, 60, "only the node with the VIP answers /primary")


def test_no_endpoint_and_no_readable_file_shows_a_secret(cluster: Cluster) -> None:
    secrets = yaml.safe_load(cluster.secrets_file.read_text(encoding="utf-8"))["pgha_secrets"]
    hidden = [one for one in secrets.values() if isinstance(one, str) and len(one) > 16] + [":8099/pgha"]
    assert len(hidden) > 4
    for server in cluster.servers():
        text = "".join(health.request(server, path)[1] for path in PATHS) + health.metrics(server)
        text += server.ssh(f"{AS_NOBODY} grep -rhs '' /etc/pgha /run/pgha-node /var/lib/pgha-node").stdout
        assert "health_port" in text
        assert not [one for one in hidden if one in text]


def test_only_listed_sources_get_an_answer(cluster: Cluster) -> None:
    """The request comes from an extra address of the node itself, which the packet filter does not stop."""
    server, stranger = cluster.servers()[0], f"{cluster.prefix}.9.9"
    client = (
        'python3 -c "import socket, sys; '
        f"s = socket.create_connection(('{server.addresses['public']}', {health.PORT}), 5, (sys.argv[1], 0)); "
        "s.sendall(b'GET /status HTTP/1.0\\r\\n\\r\\n'); print(s.recv(99))\""
    )
    server.must(f"ip address add {stranger}/32 dev lo")
    try:
        assert "200 OK" in server.must(f"{client} {server.addresses['public']}")
        assert "HTTP" not in server.ssh(f"{client} {stranger}").stdout
    finally:
        server.must(f"ip address del {stranger}/32 dev lo")
    assert re.search(rf"tcp dport {health.PORT} counter .* drop", server.must("nft list table inet pgha_firewall"))


def test_a_lagging_standby_fails_only_the_check_with_a_limit(clients: Cluster) -> None:
    clients.wait_healthy()
    primary = clients.primary()
    standby = clients.other(primary)
    clients.must_sql(standby, "SELECT pg_wal_replay_pause()")
    try:
        clients.must_sql(primary, "SELECT pg_logical_emit_message(true, 'lag', repeat('x', 3000000))")
        wait_until(lambda: health.code(standby, "/replica?lag=1MB") == 503, 10, "the lag is reported")
        assert [health.code(standby, path) for path in ("/replica", "/replica?lag=1GB")] == [200, 200]
        assert standby.ssh("pgha check --lag-warning 1MB").rc == 1
    finally:
        clients.must_sql(standby, "SELECT pg_wal_replay_resume()")
    wait_until(lambda: health.code(standby, "/replica?lag=1MB") == 200, 10, "it has caught up")


def test_stale_knowledge_is_503(cluster: Cluster) -> None:
    cluster.wait_healthy()
    primary = cluster.primary()
    primary.must("systemctl kill --kill-whom=main --signal STOP pgha-observer")
    try:
        wait_until(lambda: codes(primary) == [503] * 6 + [403], 15, "every check fails")
        assert "pgha_state_fresh 0" in health.metrics(primary)
        assert primary.ssh("pgha check").rc == 3
    finally:
        primary.must("systemctl kill --signal CONT pgha-observer")
    must_answer_for_their_roles(cluster)


@pytest.mark.on("pacemaker_unattended", "vote_unattended")
def test_a_primary_that_its_cluster_manager_does_not_confirm_is_503(clients: Cluster, fault_log: FaultLog) -> None:
    with fault_log.run(clients, "manager does not confirm") as run, contextlib.ExitStack() as undo:
        run.mark_fault()
        # Only the observer's query fails; the cluster manager itself keeps working.
        if clients.stack.service == "pacemaker":
            undo.callback(run.primary.must, "rm /usr/local/sbin/cibadmin")
            script = (
                '#!/bin/sh\ngrep -q pgha-observer /proc/self/cgroup && exec sleep 60\nexec /usr/sbin/cibadmin "$@"\n'
            )
            assert run.primary.ssh("install -m 755 /dev/stdin /usr/local/sbin/cibadmin", stdin=script).rc == 0
        else:
            undo.enter_context(faults.service_stopped(run.primary, "pgha-agent"))
        wait_until(lambda: health.code(run.primary, "/primary") == 503, 30, "/primary is 503")
        assert clients.roles()[run.primary.name] == "primary"


@contextlib.contextmanager
def flooded(server: Server) -> Iterator[None]:
    """Send a bounded stream of complete, oversized and unfinished requests to a node's health service."""
    stop = threading.Event()

    def flood(request: bytes) -> None:
        held: list[socket.socket] = []
        for _number in range(100_000):
            if stop.is_set():
                break
            with contextlib.suppress(OSError):
                held.append(socket.create_connection((server.addresses["public"], health.PORT), 1))
                held[-1].sendall(request)
            while len(held) > 200:
                held.pop(0).close()
            stop.wait(0.002)
        for one in held:
            one.close()

    requests = (b"GET /status HTTP/1.1\r\n\r\n", b"GET /" + b"x" * 20_000, b"GET /pri")
    threads = [threading.Thread(target=flood, args=(one,)) for one in requests]
    for thread in threads:
        thread.start()
    try:
        yield
    finally:
        stop.set()
        for thread in threads:
            thread.join()


def test_failover_works_while_the_health_service_is_flooded(clients: Cluster, fault_log: FaultLog) -> None:
    with fault_log.run(clients, "health flooded") as run:
        with flooded(run.standby):
            started = run.standby.must("systemctl show -P MainPID pgha-health")
            run.mark_fault()
            with faults.power_cut(run.primary):
                run.writes_return(60)
                run.primary_is(run.standby)
                wait_until(lambda: health.request(run.standby, "/primary", network="management")[0] == 200, 10, "200")
            assert run.standby.must("systemctl show -P MainPID pgha-health") == started
        clients.wait_healthy(120)


@pytest.mark.on("pacemaker_unattended", "vote_unattended")
def test_failover_works_while_the_services_are_dead(clients: Cluster, fault_log: FaultLog) -> None:
    with fault_log.run(clients, "health dead") as run:
        with faults.service_stopped(run.standby, "pgha-health pgha-observer"):
            run.mark_fault()
            with faults.power_cut(run.primary):
                run.writes_return(60)
                run.primary_is(run.standby)
        clients.wait_healthy(120)
    # The observer reports what it has missed.
    assert "failover" in health.kinds(run.standby)[-4:]
    must_answer_for_their_roles(clients)


@pytest.mark.on("pacemaker_unattended", "vote_unattended")
def test_maintenance_mode_pauses_failover_until_it_is_ended(clients: Cluster) -> None:
    clients.wait_healthy()
    primary = clients.primary()
    standby = clients.other(primary)
    try:
        paused = clients.playbooks.must("maintenance", pgha_maintenance=True)
        assert paused.changed
        assert "maintenance mode" in paused.output
        wait_until(
            lambda: re.match("PGHA WARNING - .*maintenance mode", standby.ssh("pgha check").stdout), 15, "a warning"
        )
        assert health.code(primary, "/primary") == 200
        primary.must("pkill -KILL -o -x postgres")
        must_stay(lambda: clients.roles() == {primary.name: "", standby.name: "standby"}, 8, "nothing is started")
    finally:
        clients.playbooks.must("maintenance", pgha_maintenance="resume")
    clients.wait_healthy(120)


@pytest.mark.on("pacemaker_unattended", "vote_unattended")
def test_pgha_pauses_and_resumes_and_the_playbook_is_idempotent(clients: Cluster) -> None:
    clients.wait_healthy()
    assert "pgha_maintenance=on" in clients.playbooks.run("maintenance").errors
    assert clients.playbooks.must("maintenance", "--check", pgha_maintenance="on").changed
    assert not clients.playbooks.must("maintenance", pgha_maintenance="off").changed
    try:
        for server in clients.servers():
            server.must("pgha pause")
        assert not clients.playbooks.must("maintenance", pgha_maintenance="on").changed
    finally:
        for server in clients.servers():
            server.must("pgha resume")
    clients.wait_healthy()
    must_answer_for_their_roles(clients)
    assert {"maintenance_started", "maintenance_ended"} <= set(health.kinds(clients.primary()))


def test_a_port_that_is_taken_does_not_fail_the_deploy_and_0_turns_the_service_off(clients: Cluster) -> None:
    server = clients.servers()[0]
    server.must("systemd-run --unit other-program --collect python3 -m http.server --directory /var/empty 8009")
    try:
        assert "does not answer on port 8009" in " ".join(
            clients.playbooks.must("deploy", pgha_health_port=8009).output.split()
        )
    finally:
        server.must("systemctl stop other-program")
    with clients.deployed(pgha_health_port=0):
        assert server.ssh("systemctl is-active pgha-health").rc != 0
        assert clients.status()["state"] == "ok"
    must_answer_for_their_roles(clients)
