# SPDX-License-Identifier: GPL-3.0-or-later
"""Cuts the power after each step of an operation, and then does what an operator would.

No step is named here. A step is a task that has changed a host, or a line of progress of a job on a host.
"""

import contextlib
import itertools
import json
import re
import shlex
import time
from collections.abc import Callable, Iterator, Mapping
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

import yaml
from ansible_collections.pgha.cluster.plugins.module_utils.control import jobs
from ansible_collections.pgha.cluster.plugins.module_utils.drill import history
from ansible_collections.pgha.cluster.plugins.module_utils.model.advice import RECHECK

from ..clients import intolerant
from ..clients.client import SHOP
from ..clients.traffic import GrowingFile
from ..failures import faults
from ..servers import backups
from ..servers.cluster import Cluster
from ..servers.lab import patient, run, wait_until
from .playbooks import PLAY_SECONDS, PlaybookResult, unfolded
from .steps import ENTRIES

POLL_SECONDS = 0.01
PERSISTS_SECONDS = 60.0
"""After this time the operator takes the advice for a state that has not passed by itself."""
COMMAND = re.compile(
    r"(?P<playbook>\S*ansible-playbook .*?(?<!status)\.yml(?: -e \S+)*)"
    r"|^on (?P<host>each node|\S+): (?P<shell>(?:pgha|systemctl (?:re)?start) .*)"
)
"""A command in an advice that changes something."""
_ROUNDS = itertools.count(int(time.time()) % 1000)


@dataclass(frozen=True)
class Attempt:
    """An operation that has something to do.

    :ivar in_effect: whether it has been done, on a healthy cluster.
    :ivar variables: returns those of its playbook, which may depend on the roles of the nodes.
    :ivar lasts: no failover and no advice undoes it.
    :ivar discards: it is asked to discard commits.
    """

    playbook: str
    in_effect: Callable[[], bool]
    variables: Callable[[], Mapping[str, Any]] = field(default=dict)
    lasts: bool = True
    discards: bool = False


def edit(cluster: Cluster, **variables: Any) -> None:
    """Set variables of the inventory."""
    file = cluster.inventory / "group_vars/all.yml"
    file.write_text(yaml.safe_dump(yaml.safe_load(file.read_text(encoding="utf-8")) | variables), encoding="utf-8")


def declare_application(cluster: Cluster, *users: dict[str, str]) -> None:
    """Declare the writer's database, so that the proxies serve it."""
    shop = {"name": SHOP, "password": "{{ vault_shop_password }}"}
    edit(cluster, pgha_users=[shop, *users], pgha_databases=[{"name": SHOP, "owner": SHOP}])


def _on_nodes(cluster: Cluster, command: str) -> list[str]:
    return [node.must(command) for node in cluster.servers()]


def _all_answer(cluster: Cluster, query: str, expected: str) -> bool:
    return all(cluster.must_sql(node, query) == expected for node in cluster.servers())


def _standby(cluster: Cluster) -> str:
    return cluster.other(cluster.primary()).name


def _rotation(cluster: Cluster) -> Attempt:
    def secrets() -> set[str]:
        passwords = _on_nodes(cluster, "sha256sum </var/lib/postgresql/.pgpass")
        keys = _on_nodes(cluster, "cat /etc/postgresql/*/main/pgha-server.key | sha256sum")
        return {*passwords, *keys, *cluster.lab["proxy1"].must("sha256sum /etc/pgha-pg*/server.key").splitlines()}

    before = secrets()
    return Attempt("rotate_secrets", lambda: before.isdisjoint(secrets()))


def _deploy(cluster: Cluster) -> Attempt:
    """Certificates of another authority, a setting and a user, in one edit."""
    number = next(_ROUNDS)
    authority = "second" if "first" in str(cluster.settings.get("pgha_tls")) else "first"
    start, user = cluster.work / authority, f"user_{number}"
    tls = {"certificate": f"{start}.crt", "key": f"{start}.key", "ca": f"{start}-root.crt"}
    edit(cluster, pgha_tls=tls, pgha_postgresql_settings={"geqo_pool_size": number})
    declare_application(cluster, {"name": user, "password": user})

    def in_effect() -> bool:
        key = Path(tls["key"]).read_text(encoding="ascii").strip()
        return (
            _all_answer(cluster, f"SELECT to_regrole('{user}'), current_setting('geqo_pool_size')", f"{user}|{number}")
            and set(_on_nodes(cluster, "cat /etc/postgresql/*/main/pgha-server.key")) == {key}
            and cluster.lab["proxy1"].must("cat /etc/pgha-pgbouncer/server.key") == key
        )

    return Attempt("deploy", in_effect)


def _restart(cluster: Cluster) -> Attempt:
    value = str(2000 + next(_ROUNDS))
    for node in cluster.servers():
        cluster.must_sql(node, f"ALTER SYSTEM SET max_files_per_process = {value};\nSELECT pg_reload_conf()")
    return Attempt("rolling_restart", lambda: _all_answer(cluster, "SHOW max_files_per_process", value))


def _switchover(cluster: Cluster) -> Attempt:
    target = _standby(cluster)
    return Attempt("switchover", lambda: _standby(cluster) != target, lambda: {"pgha_target": target}, lasts=False)


def _rebuild(cluster: Cluster) -> Attempt:
    created = "stat --format=%w /var/lib/postgresql/*/main"
    before = _on_nodes(cluster, created)
    return Attempt(
        "rebuild_standby",
        lambda: _on_nodes(cluster, created) != before,
        lambda: {"pgha_target": _standby(cluster), "pgha_rebuild": "clone"},
    )


def _reload(cluster: Cluster) -> Attempt:
    number = next(_ROUNDS)
    edit(cluster, pgha_postgresql_settings={"geqo_pool_size": number})
    return Attempt("reload", lambda: _all_answer(cluster, "SHOW geqo_pool_size", str(number)))


def _maintenance(cluster: Cluster, wanted: str) -> Attempt:
    if wanted == "off":
        _on_nodes(cluster, "pgha pause")

    def in_effect() -> bool:
        states = map(json.loads, _on_nodes(cluster, "pgha-agent status --json"))
        return all(bool(state["paused"]) == (wanted == "on") for state in states)

    return Attempt("maintenance", in_effect, lambda: {"pgha_maintenance": wanted}, lasts=wanted == "off")


def _backup(cluster: Cluster) -> Attempt:
    before = backups.backups(cluster)[-1]["label"]
    return Attempt("backup", lambda: backups.backups(cluster)[-1]["label"] != before)


def _restore(cluster: Cluster) -> Attempt:
    name = f"precious_{next(_ROUNDS)}"
    statements = f"CREATE TABLE {name} ();\nSELECT pg_create_restore_point('{name}');\nDROP TABLE {name}"
    cluster.must_sql(cluster.primary(), statements)
    variables = {"pgha_confirm": cluster.cluster_name, "pgha_restore_point": name}
    return Attempt(
        "restore", lambda: _all_answer(cluster, f"SELECT to_regclass('{name}')", name), variables.copy, discards=True
    )


OPERATIONS: dict[str, Callable[[Cluster], Attempt]] = {
    "rotate_secrets": _rotation,
    "rolling_restart": _restart,
    "switchover": _switchover,
    "rebuild_standby": _rebuild,
    "reload": _reload,
    "maintenance_on": lambda cluster: _maintenance(cluster, "on"),
    "maintenance_off": lambda cluster: _maintenance(cluster, "off"),
    "backup": _backup,
    "restore": _restore,
    # Last, because no rotation replaces the certificates that it leaves.
    "deploy": _deploy,
}
"""Each gives the operation something new to do."""


def victims(changed: list[str], nodes: tuple[str, ...], primary: str) -> list[str]:
    """Return the hosts whose power is cut after a step, one in each run.

    Where the nodes differ after the step, the loss of either matters. Otherwise that of the primary tells more.
    """
    if len({*changed} & {*nodes}) == 1:
        return sorted(nodes, key=lambda node: node not in changed)
    return [primary] if primary in changed or changed == ["localhost"] else changed[:1]


class Steps:
    """Finds the steps in the output of a playbook and in the logs of the nodes' jobs, while they grow."""

    def __init__(self, output: Path, logs: Mapping[str, Path]) -> None:
        self._output, self._logs = GrowingFile(output, str.splitlines), logs
        self._lines = self._unread(self._output)
        self._jobs: dict[tuple[str, Path], Iterator[str | None]] = {}
        self._task, self._changed = "", list[str]()

    @staticmethod
    def _unread(file: GrowingFile[str]) -> Iterator[str | None]:
        """Yield each line once, and None whenever there is no further one yet."""
        seen = 0
        while True:
            lines = file.read()[seen:]
            seen += len(lines)
            yield from (*lines, None)

    def new(self) -> Iterator[tuple[str, list[str]]]:
        """Yield the steps since the last call, each with the hosts that it has changed."""
        for host, directory in self._logs.items():
            for path in directory.glob("*.log"):
                lines = self._jobs.setdefault((host, path), self._unread(GrowingFile(path, str.splitlines)))
                yield from ((line, [host]) for line in iter(lines.__next__, None))
        for line in iter(self._lines.__next__, None):
            if found := re.match(r"changed: \[([^\] ]+)", line):
                self._changed.append(found[1])
            elif found := re.fullmatch(r"  (\S.*) \((\S+)\)", line):
                # A job that has a log was seen there, and sooner.
                if not any(host == found[2] for host, _path in self._jobs):
                    yield found[1], [found[2]]
            elif found := re.match(r"(?:TASK|RUNNING HANDLER|PLAY) \[?(.*?)\]? \*+$", line):
                if self._changed:
                    yield self._task, sorted(set(self._changed))
                self._task, self._changed = found[1], []


def _job_logs(cluster: Cluster) -> dict[str, Path]:
    """Return the directories of the nodes as this machine sees them. SSH would deliver a line too late."""
    _on_nodes(cluster, f"rm -f {jobs.DIRECTORY}/*.log")
    inspect = ["podman", "inspect", "--format", "{{.State.Pid}}"]
    pids = {node: run([*inspect, f"pgha-{cluster.name}-{node}"], timeout=60).stdout for node in cluster.database}
    return {node: Path(f"/proc/{int(pid)}/root{jobs.DIRECTORY}") for node, pid in pids.items()}


def run_with_cut(cluster: Cluster, attempt: Attempt, number: int, output: Path) -> tuple[str, PlaybookResult]:
    """Run the playbook to its end, with this cut. The host has booted again afterwards.

    :return: what was cut, or nothing if there are fewer cuts; and the result.
    """
    steps, primary = Steps(output, _job_logs(cluster)), cluster.primary().name
    argv = ["timeout", str(patient(PLAY_SECONDS)), *cluster.playbooks.argv(attempt.playbook, **attempt.variables())]
    began, cuts, cut = time.monotonic(), list[tuple[str, str]](), ""
    with output.open("w", encoding="utf-8") as file, contextlib.ExitStack() as stack:
        with cluster.playbooks.start(argv, file) as process:
            while len(cuts) < number and process.poll() is None:
                time.sleep(POLL_SECONDS)
                cuts += [
                    (step, one) for step, hosts in steps.new() for one in victims(hosts, cluster.database, primary)
                ]
            if len(cuts) >= number:
                step, victim = cuts[number - 1]
                stack.enter_context(faults.power_cut(cluster.lab[victim]))
                cut = f"{victim}{' (the primary at first)' if victim == primary else ''} after '{step}'"
        seconds = time.monotonic() - began
    return cut, PlaybookResult(process.returncode, unfolded(output.read_text(encoding="utf-8")), seconds)


def _obey(cluster: Cluster, advice: str) -> str:
    """Run the command of an advice; return its error."""
    found = next(COMMAND.finditer(advice))
    if found["shell"]:
        hosts = cluster.database if found["host"] == "each node" else [found["host"]]
        answers = [cluster.lab[host].ssh(found["shell"], timeout=PLAY_SECONDS) for host in hosts]
        return "\n".join(str(answer) for answer in answers if answer.rc)
    # The SSH key of the lab, and what an operator would type at the prompt.
    given = json.dumps({**cluster.playbooks.variables, "pgha_confirm": cluster.cluster_name})
    result = cluster.playbooks.execute([*shlex.split(found["playbook"]), "-e", given])
    return f"{result.first_failure}\n{result.output[-3000:]}" if result.rc else ""


def follow_advice(cluster: Cluster) -> None:
    """Do what the status advises first, until it is OK. A command that is advised again has not helped."""
    since, done = time.monotonic(), dict[str, str]()

    def is_ok() -> bool:
        nonlocal since
        for server in cluster.lab:
            server.wait_booted()
        status = cluster.status()
        if (status["state"], status["redundant"]) == ("ok", True):
            return True
        print(f"  {time.monotonic() - since:.0f} s: {status['problems']}; next: {status['next']}")
        first, _or, otherwise = next(iter(status["next"]), RECHECK).partition("; or, ")
        if not COMMAND.search(first):
            # It says to wait, or where to look. So the state has to pass by itself.
            if time.monotonic() < since + patient(PERSISTS_SECONDS):
                return False
            first = otherwise.partition(": ")[2]
            assert COMMAND.search(first), f"no command is advised: {status['problems']} {status['next']}"
        assert first not in done, f"{first} has not helped: {status['problems']}\n{done[first]}"
        done[first], since = _obey(cluster, first), time.monotonic()
        print(f"  followed: {first} {done[first][:600]}")
        return False

    # A poll takes seconds, or as long as the advised command.
    wait_until(is_ok, PLAY_SECONDS, "the status is OK", pause=lambda _seconds: None)


def must_survive(cluster: Cluster, operation: str, number: int) -> bool:
    """Cut the power in an operation, and bring it to its end. Return False if it has run through without a cut."""
    attempt = OPERATIONS[operation](cluster)
    with cluster.traffic(f"{operation}-{number}") as traffic:
        cut, result = run_with_cut(cluster, attempt, number, traffic.directory / "playbook.log")
        print(f"{operation} {number}: {cut or 'no cut'}; exit status {result.rc} after {result.seconds:.0f} s")
        # 2 is a failed task, and 4 a lost host. Anything else is a crash, or the timeout.
        assert result.rc in ((0, 2, 4) if cut else (0,)), f"{result.first_failure}\n{result.output[-3000:]}"
        assert "NO NODE IS REACHABLE" not in result.output, "it went on without its hosts"
        if cut:
            follow_advice(cluster)
        if not attempt.in_effect():
            assert result.rc or (cut and not attempt.lasts), "the playbook has succeeded without doing its work"
            cluster.playbooks.must(attempt.playbook, **attempt.variables())
            assert attempt.in_effect(), "the second run has succeeded without doing its work"
            follow_advice(cluster)
        elif not cut:
            follow_advice(cluster)
        traffic.wait_writes(time.monotonic(), 30, "clients commit")
    if attempt.discards:
        assert not history.two_writers(traffic.samples())
    else:
        traffic.check_guarantees(cluster.rows(traffic), {getattr(cluster, kind) for kind in cluster.stack.shared})
    for entry in ENTRIES:
        with intolerant.connect(cluster, entry) as session:
            assert session.execute("SELECT count(*) > 0 FROM written").fetchall() == [(True,)], entry
    return bool(cut)
