# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""An unusable disk is refused before anything is installed, also in check mode. A disk in use is not touched."""

from typing import Any

import pytest
import yaml
from ansible_collections.pgha.cluster.tests.support.local.rendering import attempt, evaluate
from ansible_collections.pgha.cluster.tests.support.operations.playbooks import PROJECT

NEW: dict[str, Any] = {"generations": None, "configured": False}
IN_USE: dict[str, Any] = {"generations": {"current": "B5"}, "configured": True}
# It was /dev/sdb before the last boot, and the inventory has the new path.
MOVED: dict[str, Any] = {"generations": None, "configured": True}


def test_the_disk_is_checked_before_the_host_is_prepared() -> None:
    tasks = yaml.safe_load((PROJECT / "roles/stack_drbd/tasks/prepare.yml").read_text(encoding="utf-8"))
    # The postgres user comes next, before a package can take its UID.
    assert [task.get("ansible.builtin.include_tasks") for task in tasks[:3]] == [
        "check_disk.yml",
        "postgres_user.yml",
        None,
    ]


def test_both_disk_checks_pass_the_cluster_name() -> None:
    names = ("check_disk", "install_resources")
    texts = [(PROJECT / f"roles/stack_drbd/tasks/{name}.yml").read_text(encoding="utf-8") for name in names]
    assert all('cluster: "{{ __stack_drbd_new_cluster }}"' in text for text in texts)


CASES: dict[str, tuple[dict[str, Any], dict[str, Any], str]] = {
    "new": (NEW, {"pgha_storage": "replicated"}, "No metadata was written: /nonexistent does not exist"),
    "new-shared": (NEW, {"pgha_storage": "shared"}, "No file system was created: /nonexistent does not exist"),
    "in-use": (IN_USE, {"pgha_storage": "replicated"}, ""),
    "moved": (MOVED, {"pgha_storage": "replicated"}, ""),
    "in-use-shared": (IN_USE, {"pgha_storage": "shared"}, ""),
    "misnamed": (IN_USE, {"facts": {"nodename": "db1.example.com"}}, "hostnamectl set-hostname misnamed"),
    "tablespaces": (IN_USE, {"postgresql_tablespace_directories": ["/srv/fast"]}, "only the disk moves"),
    "foreign-resource": ({**NEW, "others": ["r0"]}, {}, "already has other resources: r0"),
}
"""By host: what is on its disk, its other variables, and why it is refused."""


@pytest.fixture(name="refusals", scope="module")
def _refusals(tmp_path_factory: pytest.TempPathFactory) -> dict[str, str]:
    """Check every case in one play, and return the error of each host."""
    role = {"name": "pgha.cluster.stack_drbd", "tasks_from": "check_disk"}
    hosts = {
        name: {
            "pgha_primary": name,
            "pgha_data_plan": {"first": name, "resources": [] if found is NEW else ["filesystem"]},
            "stack_drbd_discovered": {"disk": found},
            **given,
        }
        for name, (found, given, _message) in CASES.items()
    }
    common = {"pgha_disk": "/nonexistent", "pgha_cluster_name": "orders", "ansible_facts": "{{ facts | default({}) }}"}
    play = {"tasks": [attempt({"ansible.builtin.include_role": role})], "vars": common}
    return dict(evaluate(tmp_path_factory.mktemp("disks"), play, "--check", hosts=hosts))


@pytest.mark.parametrize("case", CASES)
def test_a_missing_disk_or_a_node_that_could_not_run_the_service_is_refused(
    refusals: dict[str, str], case: str
) -> None:
    message, refusal = CASES[case][2], refusals[case]
    assert bool(refusal) is bool(message), refusal
    assert message in " ".join(refusal.split())
