# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Platform variables and the warning about untested platforms, run through Ansible."""

import re
from pathlib import Path
from typing import Any

from ansible_collections.pgha.cluster.plugins.module_utils.common.system.platform_facts import TESTED
from ansible_collections.pgha.cluster.tests.meta import house
from ansible_collections.pgha.cluster.tests.support.local.rendering import attempt, evaluate
from ansible_collections.pgha.cluster.tests.support.operations.playbooks import PROJECT, play_here


def _platform(distribution: str, version: str, **variables: Any) -> dict[str, Any]:
    facts = {
        "os_family": "Debian",
        "distribution": distribution,
        "distribution_version": version,
        "distribution_major_version": version.partition(".")[0],
    }
    return {"platform": facts, **variables}


HOSTS = {
    "bookworm": _platform("Debian", "12.9", expected="postgresql-15"),
    "trixie": _platform("Debian", "13.1", expected="postgresql-17"),
    "bullseye": _platform("Debian", "11.11", postgresql_version="13", expected="postgresql-13"),
    "noble1": _platform("Ubuntu", "24.04", expected="postgresql-16"),
    "resolute": _platform("Ubuntu", "26.04", expected="postgresql-18"),
    "noble2": _platform("Ubuntu", "24.04", postgresql_version="16", expected="postgresql-16"),
}


def test_deploy_warns_once_per_untested_host_and_continues(tmp_path: Path) -> None:
    warning = [
        task
        for path in house.files("playbooks/*.yml", "roles/*/tasks/*.yml")
        for task in house.mappings(house.load(path))
        if task.get("ansible.builtin.import_role") == {"name": "pgha.cluster.common", "rolespec_validate": False}
    ]
    assert warning[0] in house.mappings(house.load(PROJECT / "playbooks/private/_inspect.yml"))
    preflights = [
        {"ansible.builtin.include_role": {"name": f"pgha.cluster.{role}", "tasks_from": "preflight", "public": True}}
        for role in ("host", "postgresql")
    ]
    agents = "('resource-agents' in __pacemaker_packages) == (platform.distribution == 'Debian')"
    loaded = {"ansible.builtin.assert": {"that": ["expected in __postgresql_packages", agents]}}
    names = HOSTS["bookworm"]["platform"]
    facts = {"ansible.builtin.set_fact": {"cacheable": True} | {name: f"{{{{ platform.{name} }}}}" for name in names}}
    play = {"hosts": "all", "gather_facts": False, "tasks": [facts, *warning, *preflights, loaded]}
    done = play_here(tmp_path, play, hosts=HOSTS)
    assert done.returncode == 0, done.stdout + done.stderr
    warned = re.findall(r"\[WARNING\]: (\w+) runs (\w+ [\d.]+), which no test", " ".join(done.stderr.split()))
    assert len(warning) == 1
    assert sorted(warned) == [
        ("bullseye", "Debian 11.11"),
        ("noble1", "Ubuntu 24.04"),
        ("noble2", "Ubuntu 24.04"),
        ("resolute", "Ubuntu 26.04"),
    ]


def test_the_roles_and_python_name_the_same_tested_platforms() -> None:
    assert house.load(PROJECT / "roles/common/vars/main.yml")["__common_tested_platforms"] == list(TESTED)


def test_an_old_python_is_refused_and_installed_packages_do_not_run_the_package_manager(tmp_path: Path) -> None:
    facts = {"ansible.builtin.set_fact": {"cacheable": True, "python": {"version_info": "{{ version }}"}}}
    check = {"ansible.builtin.import_tasks": str(PROJECT / "playbooks/tasks/require_python.yml")}
    install = {
        "ansible.builtin.import_tasks": str(PROJECT / "roles/common/tasks/install_packages.yml"),
        "vars": {"__common_packages": ["pgha-a", "pgha-b"], "host_installed": "pgha-b procps pgha-a"},
    }
    skipped = {"ansible.builtin.assert": {"that": "__common_install is skipped and __common_install is not changed"}}
    hosts = {"jammy": {"version": [3, 10, 12, "final", 0]}, "bookworm": {"version": [3, 11, 2, "final", 0]}}
    errors = dict(evaluate(tmp_path, {"tasks": [facts, attempt(check, install, skipped)]}, "--check", hosts=hosts))
    assert "jammy has Python 3.10," in errors["jammy"]
    assert errors["bookworm"] == ""


def test_only_the_common_role_manages_packages_and_loads_platform_variables() -> None:
    pattern = re.compile(r"ansible\.builtin\.(?:apt|package):|ansible_facts\['os_family'\]")
    paths = house.files("roles/*/tasks/*.yml", "roles/*/handlers/*.yml", "playbooks/*.yml")
    found = {path: pattern.findall(path.read_text("utf-8")) for path in paths}
    # The preflight reads the family once, because it must go on where the role would refuse the platform.
    assert found.pop(PROJECT / "playbooks/preflight.yml") == ["ansible_facts['os_family']"]
    assert {path.parents[1].name for path, matches in found.items() if matches} == {"common"}
