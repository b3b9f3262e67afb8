# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A deployed cluster as a test sees it: roles, health, and recovery by the documented commands."""

import contextlib
import re
import secrets
import shlex
import time
from collections.abc import Callable, Iterator, Mapping
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import yaml

from ..clients.client import SHOP
from ..clients.traffic import Endpoints, Traffic
from ..operations.playbooks import Playbooks
from .examples import Example, hosts_in, variables_in
from .lab import ROOT, Answer, Lab, Server, wait_until
from .snapshot import Snapshot, can_save
from .stacks import STACKS

UNAIDED_SECONDS = 300.0
HEALTHY_SECONDS = 90.0
# Overrides any defaults that a test has configured.
SESSION = r"PGOPTIONS='-c default_transaction_isolation=read\ committed -c statement_timeout=0'"
NEWEST_PSQL = "$(ls -d /usr/lib/postgresql/*/bin | tail -n 1)/psql"
PSQL = f"cd / && {SESSION} runuser -u postgres -- {NEWEST_PSQL} -XAtq -v ON_ERROR_STOP=1"
ROLES = {"f": "primary", "t": "standby"}
# Without the replication connections that only ask a question, such as those of the resource agent and pgha-agent.
STANDBYS = (
    "SELECT application_name || ' ' || state || ' ' || sync_state FROM pg_stat_replication WHERE state <> 'startup'"
    " AND NOT EXISTS (SELECT FROM pg_replication_slots WHERE active_pid = pid AND slot_type = 'logical')"
)


def _shows_recovery(output: str) -> bool:
    """On a busy machine a simulated BMC is slow, which the status rightly reports of a pair without a witness."""
    problems = output.rpartition("- Problems\n")[2].partition("- What to do\n")[0]
    messages = re.findall(r"- ['\"]  - (.*)", problems) if "- Problems\n" in output else []
    return "; redundant" in output or (bool(messages) and all("a status request took" in one for one in messages))


@dataclass(frozen=True)
class NodeState:
    """The state of one node, queried directly.

    :ivar role: `primary`, `standby` or empty.
    :ivar standbys: the standbys that stream from it, as `name state sync_state`.
    :ivar addresses: its IPv4 addresses.
    """

    role: str
    standbys: list[str]
    addresses: set[str]


class Cluster:
    """The cluster of an example inventory, on a lab of its own.

    :ivar work: has the inventory, the ledgers and the logs.
    :ivar inventory: the edited copy of the example.
    :ivar vips: its VIPs by kind.
    :ivar database: its database nodes; a test that adds one updates this.
    :ivar watched: other lab nodes that are also observed.
    :ivar zones: the nodes of each zone. Commits do not wait for the primary's own.
    :ivar preamble: SQL that runs before each direct query, for settings that not every PostgreSQL version knows.
    :ivar after_restore: called when a restore has discarded the rows that were written since the save.
    :ivar has_operator: after a fault, the playbooks that status advises are run. Otherwise it must heal by itself.
    :ivar commit_seconds: the time between two commits of a writer.
    """

    def __init__(self, example: Example, work: Path) -> None:
        self.example, self.work, self.inventory = example, work, work / "inventory"
        self.name, self.prefix, self.release = example.lab, example.prefix, example.release
        self.password = secrets.token_urlsafe(24)
        example.write(self.inventory)
        variables = {"ansible_ssh_common_args": self.ssh_options, **example.extra_variables()}
        self.playbooks = Playbooks(self.inventory, variables)
        self.stack = STACKS[example.storage or self.settings["pgha_stack"]]
        self.zones: tuple[tuple[str, ...], ...] = ()
        self.cluster_name: str = self.settings["pgha_cluster_name"]
        self.vips: Mapping[str, str] = self.settings.get("pgha_virtual_addresses", {})
        self.port: int = self.settings.get("postgresql_port", 5432)
        self.database = self.group("pgha_database")
        self.watched: tuple[str, ...] = ()
        self.preamble = ""
        self.has_operator = False
        self.commit_seconds = 0.05
        self.runs: Iterator[int] = iter(range(1, 1000))
        self.after_restore: list[Callable[[], None]] = []
        self._snapshot: Snapshot | None = None
        self._saved_inputs: object = None

    # The inventory

    @property
    def settings(self) -> dict[str, Any]:
        """The variables that all hosts have now."""
        return {**variables_in(self.inventory), **self.playbooks.variables}

    def group(self, name: str) -> tuple[str, ...]:
        """Return the hosts of a group."""
        return tuple(host for host, group in hosts_in(self.inventory) if group == name)

    def declare(self, name: str, variables: Mapping[str, Any]) -> None:
        """Add variables for all hosts to the inventory, in a file of this name."""
        text = yaml.safe_dump({"all": {"vars": dict(variables)}})
        (self.inventory / f"vars_{name}.yml").write_text(text, encoding="utf-8")

    def playbooks_with(self, addition: str) -> Playbooks:
        """Return the playbooks on the inventory and a further file."""
        path = self.work / f"addition-{next(self.runs)}.yml"
        path.write_text(self.example.filled(addition), encoding="utf-8")
        return Playbooks(self.playbooks.inventory, self.playbooks.variables, path)

    @property
    def fenced(self) -> bool:
        """Whether the example's nodes have fence devices."""
        return "pgha_fence_devices" in (self.inventory / "hosts.yml").read_text(encoding="utf-8")

    @property
    def secrets_file(self) -> Path:
        """Where the examples keep the cluster's secrets."""
        return self.inventory / "group_vars" / "secrets.yml"

    @property
    def ssh_options(self) -> str:
        """The key and the known hosts, which a user has in ``~/.ssh``."""
        directory = ROOT / self.name
        key, known = directory / "ssh" / "id_ed25519", directory / "known_hosts"
        return f"-o IdentityFile={key} -o IdentitiesOnly=yes -o UserKnownHostsFile={known}"

    def _vip(self, kind: str) -> str:
        return str(self.playbooks.variables.get("pgha_virtual_addresses", self.vips).get(kind, ""))

    @property
    def write(self) -> str:
        """The write VIP; empty if there is none."""
        return self._vip("write")

    @property
    def read(self) -> str:
        """The read VIP; empty if there is none."""
        return self._vip("read")

    @property
    def replication(self) -> str:
        """The replication VIP; empty if there is none."""
        return self._vip("replication")

    # The servers

    @property
    def lab(self) -> Lab:
        """The lab, read on every access because it may just have been created."""
        return Lab(self.name)

    def servers(self) -> list[Server]:
        """Return the database nodes."""
        lab = self.lab
        return [lab[name] for name in self.database]

    def other(self, server: Server) -> Server:
        """Return another database node, or this one if it is alone."""
        return next((one for one in self.servers() if one.name != server.name), server)

    # Direct queries

    def ask(self, server: Server, statement: str, database: str = "postgres", *, timeout: float = 15) -> Answer:
        """Run SQL on a node as postgres, over the Unix socket."""
        return server.ssh(f"{PSQL} -p {self.port} -d {database}", timeout=timeout, stdin=self.preamble + statement)

    def sql(self, server: Server, statement: str, database: str = "postgres") -> str:
        """Return the result of a query on a node, or an empty string if it fails."""
        answer = self.ask(server, statement, database)
        return answer.stdout.strip() if answer.rc == 0 else ""

    def must_sql(self, server: Server, statement: str, database: str = "postgres", *, timeout: float = 15) -> str:
        """Run SQL that must succeed on a node."""
        answer = self.ask(server, statement, database, timeout=timeout)
        assert answer.rc == 0, f"{server.name}: {answer.stderr or answer.stdout}"
        return answer.stdout.strip()

    def roles(self) -> dict[str, str]:
        """Return `primary`, `standby` or `` for each database node."""
        return {one.name: self.node_state(one).role for one in self.servers()}

    def instances(self) -> dict[str, tuple[str, str]]:
        """Return each node's role and the start time of its postmaster, which a restart or failover changes."""
        started = "SELECT pg_postmaster_start_time()"
        return {one.name: (self.node_state(one).role, self.must_sql(one, started)) for one in self.servers()}

    def primary(self) -> Server:
        """Return the primary; there must be exactly one."""
        found = [name for name, role in self.roles().items() if role == "primary"]
        assert len(found) == 1, f"primaries: {found}"
        return self.lab[found[0]]

    def standbys(self, primary: Server) -> list[str]:
        """Return the standbys that stream from this node, as `name state sync_state`."""
        return self.sql(primary, STANDBYS).splitlines()

    def wait_replayed(self, source: Server, *standbys: Server, deadline: float = 120) -> None:
        """Wait until these nodes have applied the WAL that the source has now. It may be of another cluster."""
        position = self.must_sql(source, "SELECT pg_current_wal_flush_lsn()")
        replayed = f"SELECT pg_last_wal_replay_lsn() >= '{position}'"
        for one in standbys:
            wait_until(lambda one=one: self.sql(one, replayed) == "t", deadline, f"{one.name} has replayed {position}")

    def unhealthy_reason(self) -> str:
        """Return why the cluster is not healthy, or an empty string if it is."""
        with ThreadPoolExecutor() as pool:  # In parallel: this is polled often, and on a busy machine.
            states = dict(zip(self.database, pool.map(self.node_state, self.servers()), strict=True))
        roles = {name: state.role for name, state in states.items()}
        if sorted(roles.values()) != ["primary", *["standby"] * (len(self.database) - 1)]:
            return f"roles are {roles}"
        primary = next(name for name, role in roles.items() if role == "primary")
        # The resource agent connects under a lower-case name.
        standbys = [line.lower() for line in states[primary].standbys]
        streaming = {
            name for name in self.database if any(line.startswith(f"{name.lower()} streaming ") for line in standbys)
        }
        wanted = "async" if self.playbooks.variables.get("pgha_replication_mode") == "async" else "sync"
        synchronous = [name for name in self.database if f"{name.lower()} streaming {wanted}" in standbys]
        quorum = {name for name in self.database if f"{name.lower()} streaming quorum" in standbys}
        elsewhere = {name for name in streaming if not any({name, primary} <= set(zone) for zone in self.zones)}
        enough = quorum == elsewhere or (synchronous if wanted == "async" else len(synchronous) == 1)
        if streaming != set(self.database) - {primary} or not enough:
            return f"expected all standbys streaming, and one of them {wanted} or all a quorum: {standbys}"
        places = {self.write: [primary], self.replication: [primary], self.read: [*synchronous, *quorum] or [primary]}
        for address, allowed in places.items():
            holders = [name for name, state in states.items() if address in state.addresses]
            if address and (len(holders) != 1 or holders[0] not in allowed):
                return f"{address} is on {holders} and not on {' or '.join(allowed)}"
        return self.stack.unsettled(self.servers(), self.lab[primary])

    def node_state(self, server: Server) -> NodeState:
        """Query the state of a node."""
        query = f"SELECT pg_is_in_recovery(); {STANDBYS}"
        command = self.stack.state_command(f"{PSQL} -p {self.port} -c {shlex.quote(query)}", self.other(server).name)
        answer = server.ssh(f"ip -o -4 address show; echo; {command}", timeout=15)
        addresses, *text = answer.stdout.split("\n\n", 1)
        role, *standbys = "".join(text).splitlines() or [""]
        return NodeState(ROLES.get(role, ""), standbys, set(re.findall(r" inet ([0-9.]+)/", addresses)))

    def has_address(self, server: Server, address: str) -> bool:
        """Return whether an address is configured on a node."""
        return address in self.node_state(server).addresses

    def wait_healthy(self, deadline: float = HEALTHY_SECONDS) -> None:
        """Wait until the cluster is healthy."""
        last = ""

        def healthy() -> bool:
            nonlocal last
            last = self.unhealthy_reason()
            return not last

        try:
            wait_until(healthy, deadline, "the cluster is healthy")
        except AssertionError as late:
            raise AssertionError(f"{late}: {last}\n{self.diagnostics()}") from None

    def diagnostics(self) -> str:
        """Return the stack's own status output, for a failure message."""
        return "\n".join(self.stack.show(one) for one in self.servers())

    # Operator actions

    def recover(self) -> list[str]:
        """Wait until the cluster is healthy; return the commands that its operator needed, as `status` advised them."""
        if not self.has_operator:
            for server in self.lab:
                server.wait_booted()
            self.wait_healthy(UNAIDED_SECONDS)
            return []
        advised = wait_until(self.advice, HEALTHY_SECONDS, "the cluster is healthy, or status advises a command")
        commands = []
        while advised != [()]:
            for verb, name in advised:
                result = self.playbooks.must(verb, pgha_target=name)
                commands.append(" ".join(filter(None, (verb, name, result.decision))))
            advised = wait_until(self.advice, HEALTHY_SECONDS, "the cluster is healthy, or status advises another")
        # The last playbook prints the status, which must be accurate; but failover does not wait for a standby first.
        redundant = not commands or (
            self.status()["redundant"] if verb == "failover" else _shows_recovery(result.output)
        )
        assert redundant, result.output[-3000:]
        return commands

    def advice(self) -> list[tuple[str, ...]]:
        """Return the playbooks and targets that `status` advises; one empty entry if the cluster is healthy.

        A failover is returned alone: further steps only become clear once there is a primary.
        """
        # Including a node that was just fenced.
        for server in self.lab:
            server.wait_booted()
        if not self.unhealthy_reason():
            return [()]
        # While the cluster is still in transition, the advice is about to change.
        self.stack.settle(self.servers())
        text = self.first_steps()
        for verb in ("failover", "rebuild_standby"):
            found = [(verb, name) for name in self.database if f"{verb}.yml -e pgha_target={name}" in text]
            if found:
                return [*found]
        return []

    def first_steps(self) -> str:
        """Return the steps that `status` advises now, without the alternatives for when they do not help."""
        return " ".join(step.partition("; or, ")[0] for step in self.status()["next"])

    @contextlib.contextmanager
    def deployed(self, **settings: Any) -> Iterator[None]:
        """Deploy with other settings, and with the usual ones again afterwards. For a test of the way back, too."""
        usual = self.playbooks.variables
        try:
            self.playbooks.variables = {**usual, **settings}
            self.playbooks.must("deploy")
            self.wait_healthy()
            yield
        finally:
            self.playbooks.variables = usual
            self.playbooks.must("deploy")
            self.wait_healthy()

    @contextlib.contextmanager
    def reconfigured(self, **settings: Any) -> Iterator[None]:
        """Deploy with other settings, and restore the saved lab afterwards. A lab that cannot be saved is redeployed.

        The restore is a power cut, so no client load may outlast the block.
        """
        if not can_save(self.lab):
            with self.deployed(**settings):
                yield
            return
        with self.restored_afterwards():
            self.playbooks.variables = {**self.playbooks.variables, **settings}
            self.playbooks.must("deploy")
            self.wait_healthy()
            yield

    # Saving and restoring

    def _inputs(self) -> object:
        playbooks = self.playbooks
        return playbooks.inventory, playbooks.further, dict(playbooks.variables), self.database

    def save(self) -> None:
        """Save the lab, which must be healthy."""
        self.wait_healthy()
        self._snapshot, self._saved_inputs = Snapshot(self.lab, self.secrets_file.parent), self._inputs()
        self._snapshot.save()
        # On a slow host the freeze may outlast the failure tolerance.
        self.recover()

    def can_restore(self) -> bool:
        """Return whether the lab was saved with the servers, the inventory and the variables that it has now."""
        return self._snapshot is not None and self._saved_inputs == self._inputs() and self._snapshot.fits(self.lab)

    def restore(self) -> None:
        """Put the saved lab back and return when it is healthy. Either node may be the primary then."""
        assert self._snapshot is not None and self.can_restore(), "the lab was not saved in this configuration"
        self._snapshot.restore()
        for callback in self.after_restore:
            callback()
        wait_until(lambda: "primary" in self.roles().values(), 2 * HEALTHY_SECONDS, "a node is primary again")
        self.recover()

    @contextlib.contextmanager
    def restored_afterwards(self) -> Iterator[None]:
        """Discard whatever the block does to the servers and to the variables."""
        if not self.can_restore():
            self.save()
        usual = self.playbooks.variables
        try:
            yield
        finally:
            self.playbooks.variables = usual
            self.restore()

    # Client actions

    def traffic(self, name: str) -> Traffic:
        """Return the writer, reader and observers as a context manager."""
        servers = [*self.servers(), *(self.lab[name] for name in self.watched)]
        addresses = {one.name: one.addresses for one in servers}
        place = Endpoints(addresses, self.write, self.read, self.replication, self.password, self.port)
        run = f"{next(self.runs):02d}-{name}"
        return Traffic(place, self.work / run, f"{run}-{time.time():.0f}", interval=self.commit_seconds)

    def rows(self, traffic: Traffic) -> list[int]:
        """Return the rows of a writer that the primary has."""
        query = f"SELECT number FROM written WHERE writer = '{traffic.name}'"
        text = self.must_sql(self.primary(), query, SHOP)
        return [int(line) for line in text.splitlines()]

    def written(self) -> dict[str, int]:
        """Return the number of rows on the primary for each writer so far."""
        query = "SELECT writer, count(*) FROM written GROUP BY writer"
        text = self.must_sql(self.primary(), query, SHOP)
        return {writer: int(count) for writer, _bar, count in (line.rpartition("|") for line in text.splitlines())}

    def finding_codes(self) -> set[str]:
        """Return the codes of the findings that status reports."""
        return {finding["code"] for finding in self.status()["findings"]}

    def status(self) -> dict[str, Any]:
        """Return the JSON report of the status playbook."""
        return self.playbooks.status()
