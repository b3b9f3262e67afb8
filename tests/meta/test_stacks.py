# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Every stack role offers all entry points that the playbooks call, and depends on no other stack role."""

import re
from typing import Any

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.stacks.registry import stack_named

from . import house

VERBS = {
    str(include["tasks_from"])
    for path in house.files("playbooks/*.yml")
    for mapping in house.mappings(house.load(path))
    if isinstance(include := mapping.get("ansible.builtin.include_role"), dict) and "stack_{{" in str(include["name"])
}
STACKS = [role for role in house.ROLES if role.startswith("stack_")]
SHARED = [role for role in house.ROLES if role.startswith("common_")]


def test_the_contract_names_exactly_those() -> None:
    contract = (house.ROOT / "docs/stack-operations.md").read_text(encoding="utf-8").partition("## Entry points")[2]
    assert set(re.findall(r"(?m)^\| `(\w+)` \|", contract)) == VERBS


@pytest.mark.parametrize("stack", STACKS)
def test_a_stack_offers_the_verbs_of_the_playbooks(stack: str) -> None:
    offered = {path.stem for path in (house.ROOT / "roles" / stack / "tasks").glob("*.yml")}
    assert offered >= VERBS


def _tasks(role: str, name: str = "*") -> list[dict[str, Any]]:
    paths = house.files(f"roles/{role}/tasks/{name}.yml")
    return [task for path in paths for task in house.mappings(house.load(path))]


def _included_roles(tasks: list[dict[str, Any]]) -> list[tuple[str, str]]:
    """Return the role and the entry point of each include."""
    includes = [task.get(f"ansible.builtin.{action}_role") for task in tasks for action in ("include", "import")]
    return [
        (one["name"].removeprefix("pgha.cluster."), one.get("tasks_from", "main").removesuffix(".yml"))
        for one in includes
        if one
    ]


@pytest.mark.parametrize("role", house.ROLES)
def test_no_role_includes_a_stack(role: str) -> None:
    tasks = _tasks(role)
    assert not [name for name, _entry in _included_roles(tasks) if name.startswith("stack_")]
    files = [task.get(f"ansible.builtin.{action}_tasks") for task in tasks for action in ("include", "import")]
    assert not [file for file in files if "/stack_" in str(file)]


@pytest.mark.parametrize("role", STACKS + SHARED)
def test_every_included_file_exists(role: str) -> None:
    """A dynamic include fails only when an operation reaches it."""
    tasks = _tasks(role)
    wanted = [f"{name}/tasks/{entry}.yml" for name, entry in _included_roles(tasks) if "{{" not in entry]
    for task in tasks:
        included = str(task.get("ansible.builtin.include_tasks", ""))
        wanted += [f"{role}/tasks/{file}" for file in re.findall(r"[\w./]+\.yml", included)]
    assert wanted or role in ("common_node", "common_site")
    assert not [file for file in wanted if not (house.ROOT / "roles" / file).exists()]


@pytest.mark.parametrize("role", STACKS + SHARED)
def test_a_role_reads_no_internal_variable_of_another_stack(role: str) -> None:
    for path in house.files(f"roles/{role}/*.yml", f"roles/{role}/*.j2"):
        owners = set(re.findall(rf"\b__({'|'.join(STACKS)})_", path.read_text(encoding="utf-8")))
        assert owners <= {role}, house.name_of(path)


def test_both_agent_stacks_have_the_same_defaults() -> None:
    defaults = house.load(house.ROOT / "roles/stack_keepalived/defaults/main.yml")
    shared = (house.ROOT / "roles/common_agent/vars/main.yml").read_text(encoding="utf-8")
    for name in set(defaults) - {"stack_keepalived_router_id", "stack_keepalived_wait_seconds"}:
        assert f"{name} | default({str(defaults[name]).strip('{ }')})" in shared


@pytest.mark.parametrize("stack", STACKS)
@pytest.mark.parametrize(("verb", "fact"), [("discover", "discovered"), ("observe", "observed")])
def test_a_stack_stores_the_facts_that_the_playbooks_read(stack: str, verb: str, fact: str) -> None:
    own = _tasks(stack, verb)
    tasks = [task for role, entry in _included_roles(own) if role in SHARED for task in _tasks(role, entry)] + own
    [reader] = [task for task in tasks if task.get("pgha.cluster._node", {}).get("call") == "stacks.survey.read"]
    stored = [task[f"{stack}_{fact}"] for task in own if f"{stack}_{fact}" in task]
    [registered] = [reader["register"]] if isinstance(reader["register"], str) else reader["register"]
    assert registered == f"{stack}_{fact}" or registered in str(stored)
    fences = not stack_named(stack.removeprefix("stack_")).capabilities.lease
    arguments = reader["pgha.cluster._node"]["with"]
    assert set(arguments) >= {"name", "manager", "postgres"}
    assert ("fence_devices" in arguments, "'settings'" in str(tasks)) == (
        verb == "observe" and fences,
        verb == "discover",
    )


@pytest.mark.parametrize("stack", [stack.removeprefix("stack_") for stack in STACKS])
def test_a_stack_has_a_lab_and_an_example(stack: str) -> None:
    for kind in ("lab", "example"):
        place = house.ROOT / "inventories" / f"{kind}_{stack}"
        assert house.load(place / "group_vars" / "all.yml")["pgha_stack"] == stack
        assert set(house.load(place / "hosts.yml")["all"]["children"]) == {"pgha_database", "pgha_vote"}


@pytest.mark.parametrize("role", STACKS + SHARED)
def test_no_role_variable_is_read_from_hostvars(role: str) -> None:
    """Role variables are not in hostvars, and a default filter would hide that."""
    variables = house.load(house.ROOT / "roles" / role / "vars" / "main.yml")
    for path in house.files(f"roles/{role}/*.yml", f"roles/{role}/*.j2"):
        read = set(re.findall(r"hostvars\[[^\]]+\](?:\.|\[')(\w+)", path.read_text(encoding="utf-8")))
        assert not read & set(variables), house.name_of(path)
