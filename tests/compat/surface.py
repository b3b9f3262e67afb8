# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read the public surface of a tree of this collection through the tools that a user has.

``PYTHONPATH=.collections python -m tests.compat.surface NAME`` writes a release's snapshot from the clone's history.
"""

from __future__ import annotations

import argparse
import ast
import json
import re
import subprocess
import sys
import tempfile
from collections.abc import Callable, Iterator, Mapping, Sequence
from pathlib import Path
from typing import Any

import yaml
from ansible_collections.pgha.cluster.tests.compat.shape import ANY, Shape, shape_of
from ansible_collections.pgha.cluster.tests.meta import house
from ansible_collections.pgha.cluster.tests.support.operations import releases

HERE = Path(__file__).parent
PREFIX = "pgha.cluster."
Entries = Iterator[tuple[str, list[str]]]
_TYPES = {"string": "str", "integer": "int", "boolean": "bool", "dictionary": "dict", "raw": ANY, "any": ANY}


def _run(tree: Path, program: str, *words: str) -> str:
    argv = [program if program == "make" else str(Path(sys.executable).with_name(program)), *words]
    env = releases.environment_of(tree)
    done = subprocess.run(
        argv, cwd=tree, env=env, stdin=subprocess.DEVNULL, capture_output=True, text=True, check=False
    )
    assert done.returncode == 0, f"{program} failed:\n{done.stdout[-3000:]}\n{done.stderr[-3000:]}"
    return done.stdout


def _type(spec: Mapping[str, Any]) -> str:
    outer, inner = (_TYPES.get(name, name) for name in (spec.get("type", "str"), spec.get("elements", "raw")))
    return f"list of {inner}" if outer == "list" else str(outer)


def _options(owner: str, options: Mapping[str, Any] | None) -> Entries:
    """Return documented options or return values, each also under its aliases."""
    for key, spec in (options or {}).items():
        spellings = [key, *spec.get("aliases", ())]
        for name in (f"{owner}.{one}" for one in spellings):
            yield name, [_type(spec)]
            if "choices" in spec:
                yield f"{name} choices", sorted(map(str, spec["choices"]))
            if spec.get("required"):
                yield f"{name} required", spellings
            yield from _options(name, spec.get("options") or spec.get("suboptions") or spec.get("contains"))


def public(promised: Shape, part: str) -> Shape:
    """Return a part of a snapshot without the private playbooks, modules and filters, which may change freely."""
    has_private_names = part in ("playbooks", "modules", "filters")
    return {name: kinds for name, kinds in promised.items() if not (has_private_names and name.startswith("_"))}


def playbooks(tree: Path) -> Shape:
    """Return the playbooks."""
    return {path.stem: [] for path in tree.glob("playbooks/*.yml")}


def roles(tree: Path) -> Shape:
    """Return the roles with their variables."""
    found: Shape = {}
    for path in tree.glob("roles/*/meta/argument_specs.yml"):
        for entry, spec in house.load(path)["argument_specs"].items():
            name = f"{path.parents[1].name}/{entry}"
            found |= {name: [], **dict(_options(name, spec.get("options")))}
    return found


def entry_points(tree: Path) -> Shape:
    """Return everything that ``tasks_from`` can name."""
    return {f"{path.parents[1].name}/{path.stem}": [] for path in tree.glob("roles/*/tasks/*.yml")}


def _called_entry_points(tree: Path) -> set[str]:
    """Return the task files that a playbook or role calls by ``tasks_from``, or that a role's README offers."""
    names = {path.name for path in (tree / "roles").iterdir()}
    called = {f"{role}/main" for role in names}
    for path in (*tree.glob("playbooks/**/*.yml"), *tree.glob("roles/*/tasks/*.yml")):
        for task in (one for one in house.mappings(house.load(path)) if "tasks_from" in one):
            start, templated, _rest = task["name"].removeprefix(PREFIX).partition("{{")
            meant = {role for role in names if role.startswith(start)} if templated else {start}
            called |= {f"{role}/{task['tasks_from'].removesuffix('.yml')}" for role in meant}
    for path in tree.glob("roles/*/README.md"):
        called |= {f"{path.parent.name}/{one}" for one in re.findall(r"tasks_from: (\w+)", path.read_text("utf-8"))}
    return called


def _plugins(tree: Path, kind: str, routed_as: str) -> Shape:
    listed = json.loads(_run(tree, "ansible-doc", "--type", kind, "--list", "--json", PREFIX.rstrip(".")))
    routing = house.load(tree / "meta/runtime.yml").get("plugin_routing", {}).get(routed_as, {})
    targets = {name.removeprefix(PREFIX): name for name in listed}
    targets |= {name: route["redirect"] for name, route in routing.items() if "redirect" in route}
    pages = json.loads(_run(tree, "ansible-doc", "--type", kind, "--json", *set(targets.values())))
    found: Shape = {}
    for name, target in targets.items():
        doc = pages[target]["doc"]
        found |= {name: [], **dict(_options(name, doc.get("options")))}
        found |= dict(_options(f"{name} returns", pages[target].get("return")))
        for number, option in enumerate(re.findall(r"\w+", str(doc.get("positional", ""))), 1):
            found[f"{name} argument {number}"] = [option, *doc["options"].get(option, {}).get("aliases", ())]
    return found


def modules(tree: Path) -> Shape:
    """Return the modules with their options and return values."""
    return _plugins(tree, "module", "modules")


def filters(tree: Path) -> Shape:
    """Return the filters with their arguments."""
    return _plugins(tree, "filter", "filter")


def make_targets(tree: Path) -> Shape:
    """Return the make targets, with one for each molecule scenario."""
    targets = [line.split()[0] for line in _run(tree, "make", "--no-print-directory", "help").splitlines()]
    scenarios = [path.parent.name for path in tree.glob("molecule/*/molecule.yml")]
    return {target.replace("%", scenario): [] for target in targets for scenario in scenarios}


def _play(tree: Path, scratch: str, inventory: Mapping[str, Any], plays: Sequence[Mapping[str, Any]]) -> None:
    hosts, playbook = Path(scratch, "hosts.yml"), Path(scratch, "play.yml")
    hosts.write_text(yaml.safe_dump(inventory), encoding="utf-8")
    playbook.write_text(yaml.safe_dump(plays), encoding="utf-8")
    _run(tree, "ansible-playbook", "--inventory", str(hosts), str(playbook))


def variables(tree: Path) -> Shape:
    """Return the ``pgha_*`` variables of variables.yml with their types; fail if the inventory check refuses one."""
    given = house.load(HERE / "variables.yml")
    groups = {group: {"hosts": hosts} for group, hosts in given["hosts"].items()}
    accepted = [host for hosts in given["hosts"].values() for host in hosts.values()]
    for cluster in given["clusters"]:
        accepted.append(given["common"] | cluster)
        with tempfile.TemporaryDirectory() as scratch:
            inventory = {"all": {"children": groups, "vars": accepted[-1]}}
            _play(tree, scratch, inventory, [{"import_playbook": f"{PREFIX}refuse"}])
    return {path.lstrip("."): kinds for path, kinds in shape_of(*accepted).items() if path}


def status(tree: Path) -> Shape:
    """Return the status JSON of recorded clusters: healthy, and with each node unreachable."""
    cases = []
    for path in sorted(HERE.parent.glob("fixtures/status/*.json")):
        healthy = json.loads(path.read_text(encoding="utf-8"))
        lost = {"reached": False, "postgres": {}, "crm": {}, "disk": {}, "fencing": {}, "addresses": []}
        for name in ("", "n1", "n2"):
            servers = [{**one, **lost} if one["name"] == name else one for one in healthy["servers"]]
            cases.append({**healthy, "servers": servers})
    with tempfile.TemporaryDirectory() as scratch:
        files = [Path(scratch, f"{number}.json") for number in range(len(cases))]
        tasks = [
            {f"{PREFIX}cluster_status": {**one, "path": str(file)}} for one, file in zip(cases, files, strict=True)
        ]
        _play(tree, scratch, {"all": {}}, [{"hosts": "localhost", "gather_facts": False, "tasks": tasks}])
        return shape_of(*(json.loads(file.read_text(encoding="utf-8")) for file in files), name="status")


def _probe(tree: Path, script: str, argument: str) -> dict[str, Any]:
    probed: dict[str, Any] = json.loads(_run(tree, "python", str(HERE / script), argument))
    return probed


def _names_and_shapes(probed: Mapping[str, Any], suffix: str = " ") -> Shape:
    found: Shape = probed["names"]
    for name, documents in probed["documents"].items():
        found |= shape_of(*documents, name=name + suffix)
    return found


def agent(tree: Path) -> Shape:
    """Return the verbs, options, exit codes, JSON and timing keys of ``pgha-agent``."""
    return _names_and_shapes(_probe(tree, "agent_probe.py", str(tree)), " --json ")


def _of_a_node(part: str) -> Callable[[Path], Shape]:
    return lambda tree: _names_and_shapes(_probe(tree, "node_probe.py", part))


def schema(tree: Path) -> Shape:
    """Return the ``pgha_*`` variables of each stack, with their keys and choices."""
    found: Shape = {}
    for stack, (specs,) in _probe(tree, "node_probe.py", "schema")["documents"].items():
        found |= {stack: [], **dict(_options(stack, specs))}
    return found


def agent_events(tree: Path) -> Shape:
    """Return the kinds of event that the source of ``pgha-agent`` logs. No short run would produce them all."""
    sources = (path.read_text(encoding="utf-8") for path in tree.glob("plugins/module_utils/agent/runtime/*.py"))
    return {
        word.value: []
        for call in (node for source in sources for node in ast.walk(ast.parse(source)))
        if isinstance(call, ast.Call) and ast.unparse(call.func).endswith(("event_log.log", "self.log"))
        for word in ast.walk(call.args[0])
        if isinstance(word, ast.Constant)
    }


def programs(tree: Path) -> Shape:
    """Return the paths at which the roles install the commands that an operator runs."""
    values = {
        value
        for path in (*tree.glob("roles/*/tasks/*.yml"), *tree.glob("roles/*/vars/*.yml"))
        for mapping in house.mappings(house.load(path))
        # A task that only looks for a program has no mode.
        for key, value in (*mapping.items(), *((name, name) for name in mapping))
        if isinstance(value, str) and (key != "path" or "mode" in mapping)
    }
    return {value: [] for value in values if re.fullmatch(r"/usr/.*bin/pgha(-agent|-backup|-start-permit)?", value)}


def start_permit(tree: Path) -> Shape:
    """Return the exit codes of ``pgha-start-permit``, with the permit in a temporary directory."""
    template = (tree / "roles/postgresql/templates/pgha-start-permit.j2").read_text(encoding="utf-8")
    found: Shape = {}
    with tempfile.TemporaryDirectory() as scratch:
        script = re.sub(r"\{\{.*?\}\}", scratch, template).replace("/run/postgresql", scratch)
        for words in ("--help", "run", "run true", "run false", "no-such-verb"):
            done = subprocess.run(["sh", "-c", script, "sh", *words.split()], capture_output=True, check=False)
            found[f"{words} exits with"] = [str(done.returncode)]
    return found


def alert_rules(tree: Path) -> Shape:
    """Return the names of the Prometheus alerts."""
    rules = house.mappings(house.load(tree / "roles/monitoring/files/pgha-rules.yml"))
    return {rule["alert"]: [] for rule in rules if "alert" in rule}


_SINCE_FORMAT_1: dict[str, Callable[[Path], Shape]] = {
    part.__name__: part
    for part in (playbooks, roles, entry_points, variables, modules, filters, make_targets, agent, status)
}
PARTS = {
    **_SINCE_FORMAT_1,
    **{part.__name__: part for part in (schema, agent_events, programs, start_permit, alert_rules)},
    **{part: _of_a_node(part) for part in ("pgha", "pgha_backup", "health", "metrics", "events", "finding_codes")},
}
SNAPSHOTS = {
    "format-1": (releases.FORMAT_1, [*_SINCE_FORMAT_1]),
    "0.2.0": (releases.RELEASE_0_2_0, [*PARTS]),
    "0.3.0": (releases.RELEASE_0_3_0, [*PARTS]),
    "0.4.0": (releases.RELEASE_0_4_0, [*PARTS]),
}
"""The commit and the parts of each snapshot, by the name of its file."""


def main() -> None:
    """Write a snapshot, one name per line."""
    parser = argparse.ArgumentParser(description="Write the public surface of a release to tests/compat.")
    parser.add_argument("snapshot", choices=SNAPSHOTS)
    snapshot = parser.parse_args().snapshot
    commit, parts = SNAPSHOTS[snapshot]
    with tempfile.TemporaryDirectory() as scratch:
        tree = releases.export(commit, Path(scratch))
        surface = {name: PARTS[name](tree) for name in parts}
        called = _called_entry_points(tree)
    surface["entry_points"] = {name: [] for name in surface["entry_points"] if name in called}
    text = json.dumps(surface, indent=1, sort_keys=True)
    lines = re.sub(r"(?<=: )\[\n(.*?)\n *\]", lambda found: f"[{' '.join(found[1].split())}]", text, flags=re.DOTALL)
    (HERE / f"{snapshot}.json").write_text(lines + "\n", encoding="utf-8")


if __name__ == "__main__":
    main()
