# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The real proxies before a real PostgreSQL, configured from an inventory by the roles' templates.

All run in a private network namespace, so the addresses and ports are fixed. A connection to a local address also comes
from that address, so a client chooses its own by the one that it connects to. Only those to the nodes come from PROXY.
"""

import contextlib
import ctypes
import json
import math
import os
import shutil
import signal
import socket
import subprocess
import sys
import threading
from collections.abc import Iterator
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

import psycopg
import pytest
import yaml
from ansible_collections.pgha.cluster.plugins.module_utils.common.runner import run
from ansible_collections.pgha.cluster.plugins.module_utils.common.wait import listens
from ansible_collections.pgha.cluster.plugins.module_utils.node.health import HealthServer
from ansible_collections.pgha.cluster.plugins.module_utils.node.state.snapshot import ManagerView, ServiceView, Snapshot
from ansible_collections.pgha.cluster.plugins.module_utils.proxy import installed, logins
from ansible_collections.pgha.cluster.plugins.module_utils.proxy.pgpool import pool_passwd

from ..operations.playbooks import PROJECT, Playbooks
from ..servers.lab import wait_until
from . import certificates
from .postgres import OWNER, LocalPostgres, local_postgres
from .rendering import show, shown

PROGRAMS = Path("/usr/sbin")
NODES = {"n1": "10.0.0.1", "n2": "10.0.0.2"}
PROXY, CLIENT, OUTCAST = "10.0.0.9", "10.0.1.5", "10.0.1.66"
CONSOLE = "10.0.2.1"
"""A second address of n1."""
OTHERS = (PROXY, CLIENT, OUTCAST, CONSOLE)
PORTS = {"haproxy": 5000, "pgbouncer": 6432, "pgpool": 9999}
READ_PORT, PASSWORD = 5001, "secret"
CLONE_NEWNET = 0x40000000
TEMPLATES = {
    "pgha-haproxy/haproxy.cfg": "haproxy/templates/haproxy.cfg.j2",
    "pgha-pgbouncer/pgbouncer.ini": "pgbouncer/templates/pgbouncer.ini.j2",
    "pgha-pgbouncer/hba.conf": "pgbouncer/templates/hba.conf.j2",
    "pgha-pgpool/pgpool.conf": "pgpool/templates/pgpool.conf.j2",
    "pgha-pgpool/pool_hba.conf": "pgpool/templates/pool_hba.conf.j2",
    "primary/pg_hba.conf": "postgresql/templates/pg_hba.conf.j2",
}
INVENTORY = {
    "pgha_stack": "vote",
    "pgha_cluster_name": "shop",
    "pgha_failure_tolerance_seconds": 1,
    "pgha_networks": {"public": "10.0.0.0/24"},
    "pgha_client_networks": ["10.0.1.0/24"],
    "pgha_databases": ["shop"],
    "pgha_haproxy": True,
    "pgha_pgbouncer": True,
    "pgha_pgpool": {"settings": {"num_init_children": 8}},
}


@contextlib.contextmanager
def private_network() -> Iterator[None]:
    """Move this thread, and so all that it starts, into a new network namespace."""
    libc = ctypes.CDLL(None)
    with Path("/proc/thread-self/ns/net").open("rb") as original:
        if libc.unshare(CLONE_NEWNET):
            pytest.skip("NOT RUN: needs root for a network namespace")
        try:
            addresses = "".join(f"address add {one}/32 dev lo\n" for one in (*NODES.values(), *OTHERS))
            for node in NODES.values():
                addresses += f"route replace local {node} dev lo src {PROXY} table local\n"
            subprocess.run(["ip", "-batch", "-"], input=f"link set lo up\n{addresses}", text=True, check=True)
            yield
        finally:
            assert libc.setns(original.fileno(), CLONE_NEWNET) == 0


class Health:
    """The health service of a node, with the state that a test gives it."""

    def __init__(self, path: Path, address: str) -> None:
        self._path, self._address = path, address
        self._listener: socket.socket | None = None

    def report(
        self, role: str, lag: int = 0, *, stale: bool = False, unmanaged: bool = False, silent: bool = False
    ) -> None:
        """Publish a state, and start the service if it is stopped.

        :param silent: the cluster manager does not answer.
        """
        manager = ManagerView() if silent else ManagerView(running=True, role=role)
        service, until = ServiceView(role or "stopped", lag_bytes=lag), 0 if stale else math.inf
        state = Snapshot("shop", self._path.stem, "vote", manager, service, valid_until=until, unmanaged=unmanaged)
        self._path.with_suffix(".new").write_text(state.as_json())
        self._path.with_suffix(".new").replace(self._path)
        if self._listener is None:
            self._listener = socket.create_server((self._address, 8008))
            self._thread = threading.Thread(target=self._serve, args=[self._listener], daemon=True)
            self._thread.start()

    def _serve(self, listener: socket.socket) -> None:
        server = HealthServer(listener, ["0.0.0.0/0"], self._path)
        with listener:
            while self._listener is listener:
                server.step()

    def stop(self) -> None:
        """Close the port."""
        if self._listener is not None:
            self._listener = None
            listens(self._address, 8008)
            self._thread.join()


@dataclass
class LocalProxies:
    """One PostgreSQL stands for both nodes: a session's ``inet_server_addr()`` tells which of them it has reached."""

    server: LocalPostgres
    health: dict[str, Health]
    processes: dict[str, subprocess.Popen[bytes]] = field(default_factory=dict)

    @property
    def directory(self) -> Path:
        """Holds all files."""
        return self.server.directory

    def render(self, **variables: Any) -> dict[str, Any]:
        """Write the configuration files for these inventory variables; return what else the playbooks derive.

        Without PgBouncer that is only pg_hba.conf.
        """
        roles, place = PROJECT / "roles", self.directory
        found = {"proxies": installed.read(run, PROGRAMS, place)}
        local = {"ansible_connection": "local", "ansible_python_interpreter": sys.executable}
        hosts = {name: {"pgha_addresses": {"public": address}} for name, address in {**NODES, "p1": PROXY}.items()}
        hosts["n1"]["pgha_addresses"]["management"] = CONSOLE
        groups = {"pgha_database": {"hosts": dict.fromkeys(NODES)}, "pgha_proxy": {"hosts": {"p1": None}}}
        inventory = {"all": {"hosts": hosts, "children": groups, "vars": {**local, **INVENTORY, **variables}}}
        given = {
            **{f"__{name}_directory": str(place / f"pgha-{name}") for name in ("pgbouncer", "pgpool")},
            **{f"__{name}_run_directory": str(place / f"pgha-{name}") for name in ("haproxy", "pgpool")},
            **{f"__{name}_found": found for name in ("pgbouncer", "pgpool")},
            "__haproxy_script": str(place / "pgha-haproxy/old-worker.lua"),
            "__postgresql_syncs_slots": False,
            "postgresql_hba": variables.get("postgresql_hba", []),
        }
        files = [roles / name / kind / "main.yml" for name in (*PORTS, "postgresql") for kind in ("defaults", "vars")]
        files.append(PROJECT / "playbooks/vars/cluster.yml")
        [include] = yaml.safe_load((PROJECT / "playbooks/tasks/proxies.yml").read_text())
        pooled = {**INVENTORY, **variables}["pgha_pgbouncer"]
        written = {name: path for name, path in TEMPLATES.items() if pooled or name.startswith("primary/")}
        templates = ", ".join(f"'{roles / path}'" for path in written.values())
        derived = {
            "texts": f"query('ansible.builtin.template', {templates})",
            "layout": "pgha_config.proxies",
            "databases": "pgbouncer_databases",
            **({"restarts": "__pgpool_restarts", "warning": "__pgbouncer_pooling.warning"} if pooled else {}),
            "bypasses": "pgha_config.proxy_access.bypasses",
            "strings": "connection.lines",
        }
        cache = {"pgha.cluster._resolve": {}, "register": "pgha_config"}
        arguments = {"layout": "{{ pgha_config.proxies }}", "authorities": "", "ca_file": f"{place}/pgha-pgpool/ca.crt"}
        call = {"call": "operations.deploy.publish_connection", "with": arguments}
        connection = {"pgha.cluster._check": call, "check_mode": True, "register": "connection"}
        tasks = [cache, connection, show("{" + ", ".join(f"'{name}': {text}" for name, text in derived.items()) + "}")]
        tasks[-1]["vars"] = include["vars"]
        play = {"hosts": "p1", "gather_facts": False, "vars_files": list(map(str, files)), "tasks": tasks}
        (place / "hosts.yml").write_text(yaml.safe_dump(inventory))
        (place / "play.yml").write_text(yaml.safe_dump([play]))
        argv = ["ansible-playbook", "-i", place / "hosts.yml", place / "play.yml", "-e", json.dumps(given)]
        done = subprocess.run(
            argv, env=Playbooks.environment(), stdin=subprocess.DEVNULL, capture_output=True, text=True, check=False
        )
        assert done.returncode == 0, done.stdout + done.stderr
        (result,) = shown(done.stdout)
        for name, text in zip(written, result["texts"], strict=True):
            (place / name).write_text(text)
        # The tests have no operating system user for the cluster's own entries.
        hba = self.server.data / "pg_hba.conf"
        hba.write_text("local all all trust\n" + hba.read_text())
        self.server.sql("SELECT pg_reload_conf()")
        logins.set_up(
            instance=self.server.instance,
            databases=result["databases"],
            password=PASSWORD,
            pooler=logins.Pooler("pgha_proxy", PASSWORD) if pooled else None,
            check_mode=False,
        )
        return dict(result)

    def start(self, *names: str) -> None:
        """Start proxies, or start them again."""
        for name in names:
            self.stop(name)
            own = self.directory / f"pgha-{name}"
            words = {
                "haproxy": ["-W", "-db", "-f", own / "haproxy.cfg"],
                "pgbouncer": [own / "pgbouncer.ini"],
                "pgpool": ["-n", "-D", "-F", own / "pcp.conf", "-a", own / "pool_hba.conf", "-k", own / "key"],
            }[name] + ["-f", own / "pgpool.conf"] * (name == "pgpool")
            with (own / "log").open("ab") as log:
                self.processes[name] = subprocess.Popen(
                    [PROGRAMS / name, *words], user=OWNER, stdout=log, stderr=log, cwd=own, start_new_session=True
                )
            wait_until(
                lambda name=name: self.processes[name].poll() is not None or listens(PROXY, PORTS[name]), 30, name
            )
            assert self.processes[name].poll() is None, (own / "log").read_text()
            if name == "haproxy":
                wait_until(lambda: self.state("primary", "n2") == "DOWN", 30, "HAProxy has checked the nodes")

    def reload(self, *names: str) -> None:
        """Send what the units send."""
        for name in names:
            self.processes[name].send_signal(signal.SIGUSR2 if name == "haproxy" else signal.SIGHUP)

    def stop(self, *names: str) -> None:
        """Stop proxies with all their processes."""
        for name in names:
            if process := self.processes.pop(name, None):
                # Pgpool-II must remove its shared memory.
                process.send_signal(signal.SIGINT if name == "pgpool" else signal.SIGTERM)
                with contextlib.suppress(subprocess.TimeoutExpired):
                    process.wait(5 if name == "pgpool" else 0.2)
                with contextlib.suppress(ProcessLookupError):
                    os.killpg(process.pid, signal.SIGKILL)
                process.wait()
                wait_until(lambda name=name: not listens(PROXY, PORTS[name]), 30, f"{name} has ended")

    def haproxy(self, command: str) -> str:
        """Ask HAProxy's newest worker."""
        with contextlib.suppress(OSError), socket.socket(socket.AF_UNIX) as admin:
            admin.connect(str(self.directory / "pgha-haproxy/admin.sock"))
            admin.sendall(f"{command}\n".encode())
            return admin.makefile().read()
        return ""

    def state(self, backend: str, node: str) -> str:
        """Return UP, DOWN or NOLB."""
        rows = (line.split(",") for line in self.haproxy("show stat").splitlines())
        return next((row[17].split()[0] for row in rows if row[:2] == [backend, node]), "")

    def connect(self, port: int, client: str = CLIENT, user: str = "app", **more: Any) -> psycopg.Connection[Any]:
        """Log in from a client's address."""
        login = {"dbname": "shop", "password": PASSWORD, "sslmode": "require", "connect_timeout": 10, **more}
        return psycopg.connect(host=client, port=port, user=user, **login)

    def admits(self, port: int, client: str = CLIENT, user: str = "app") -> bool:
        """Return whether a client can run a query."""
        with contextlib.suppress(psycopg.OperationalError), self.connect(port, client, user) as connection:
            return bool(connection.execute("SELECT true").fetchall())
        return False


def _write_files(place: Path) -> None:
    authority = certificates.issue("authority")
    own = certificates.issue("server", authority, (*NODES.values(), PROXY, CLIENT))
    files = {
        "ca.crt": authority.pem,
        "server.crt": own.pem,
        "server.key": own.key_pem(),
        "pcp.conf": "",
        "key": "key\n",
    }
    files["userlist.txt"] = f'"pgha_proxy" "{PASSWORD}"\n"pgha_probe" "{PASSWORD}"\n'
    files["pool_passwd"] = pool_passwd(dict.fromkeys(("app", "report", "pgha_probe"), PASSWORD), "key")
    # Where the play finds it.
    (place / "pgpool.conf.j2").symlink_to(PROJECT / "roles" / TEMPLATES["pgha-pgpool/pgpool.conf"])
    files["old-worker.lua"] = (PROJECT / "roles/haproxy/files/old-worker.lua").read_text()
    for directory in (place / f"pgha-{name}" for name in PORTS):
        directory.mkdir()
        shutil.chown(directory, OWNER)
        for name, text in files.items():
            (directory / name).write_text(text)
            (directory / name).chmod(0o600)
            shutil.chown(directory / name, OWNER)


@contextlib.contextmanager
def local_proxies() -> Iterator[LocalProxies]:
    """Run PostgreSQL with the database shop and the roles app and report; n1 reports as primary, and n2 as standby."""
    if not all((PROGRAMS / name).exists() for name in PORTS):
        pytest.skip("NOT RUN: needs the packages haproxy, pgbouncer and pgpool2 (tools/prerequisites)")
    with private_network(), local_postgres() as server:
        _write_files(server.directory)
        roles = (f"CREATE ROLE {name} LOGIN PASSWORD '{PASSWORD}'" for name in ("app", "report", "pgha_proxy"))
        server.sql(*roles, "CREATE DATABASE shop OWNER app")
        server.stop()
        tls = server.directory / "pgha-pgpool/server"
        server.start(
            "listen_addresses = '*'", "ssl = on", f"ssl_cert_file = '{tls}.crt'", f"ssl_key_file = '{tls}.key'"
        )
        proxies = LocalProxies(server, {name: Health(server.directory / f"{name}.json", NODES[name]) for name in NODES})
        try:
            proxies.health["n1"].report("primary")
            proxies.health["n2"].report("standby")
            yield proxies
        finally:
            proxies.stop(*reversed(PORTS))
            for health in proxies.health.values():
                health.stop()
