# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""An unusable disk is refused before anything is installed, also in check mode. A disk in use is not touched."""

from __future__ import annotations

import subprocess
from pathlib import Path
from typing import Any

import pytest
import yaml
from ansible_collections.pgha.cluster.tests.support.playbooks import PROJECT, play_here

NEW: dict[str, Any] = {"generations": None, "configured": False}
IN_USE: dict[str, Any] = {"generations": {"current": "B5"}, "configured": True}
# It was /dev/sdb before the last boot, and the inventory has the new path.
MOVED: dict[str, Any] = {"generations": None, "configured": True}


def test_the_disk_is_checked_before_the_host_is_prepared() -> None:
    tasks = yaml.safe_load((PROJECT / "roles/stack_drbd/tasks/prepare.yml").read_text(encoding="utf-8"))
    # The postgres user comes next, before a package can take its UID.
    assert [task.get("ansible.builtin.include_tasks") for task in tasks] == [
        "check_disk.yml",
        "postgres_user.yml",
        None,
    ]


def test_both_disk_checks_pass_the_cluster_name() -> None:
    names = ("check_disk", "install_resources")
    texts = [(PROJECT / f"roles/stack_drbd/tasks/{name}.yml").read_text(encoding="utf-8") for name in names]
    assert all('cluster: "{{ __stack_drbd_new_cluster }}"' in text for text in texts)


def check_disk(tmp_path: Path, found: dict[str, Any], **more: Any) -> subprocess.CompletedProcess[str]:
    play = {
        "hosts": "localhost",
        "gather_facts": False,
        "tasks": [{"ansible.builtin.include_role": {"name": "pgha.cluster.stack_drbd", "tasks_from": "check_disk"}}],
        "vars": {
            "pgha_disk": "/nonexistent",
            "pgha_cluster_name": "orders",
            "pgha_primary": "localhost",
            "pgha_data_plan": {"first": "localhost", "resources": [] if found is NEW else ["filesystem"]},
            "stack_drbd_discovered": {"disk": found},
            **more,
        },
    }
    return play_here(tmp_path, play, "--check")


@pytest.mark.parametrize(
    ("storage", "found", "message"),
    [
        ("replicated", NEW, "No metadata was written: /nonexistent does not exist"),
        ("shared", NEW, "No file system was created: /nonexistent does not exist"),
        ("replicated", IN_USE, ""),
        ("replicated", MOVED, ""),
        ("shared", IN_USE, ""),
    ],
)
def test_a_missing_disk_is_refused(tmp_path: Path, storage: str, found: dict[str, Any], message: str) -> None:
    done = check_disk(tmp_path, found, pgha_storage=storage)
    assert (done.returncode == 0) is (not message), done.stdout + done.stderr
    assert message in done.stdout


@pytest.mark.parametrize(
    ("given", "found", "message"),
    [
        ({"ansible_facts": {"nodename": "db1.example.com"}}, IN_USE, "hostnamectl set-hostname localhost"),
        ({"postgresql_tablespace_directories": ["/srv/fast"]}, IN_USE, "only the disk moves"),
        ({}, {**NEW, "others": ["r0"]}, "already has other resources: r0"),
    ],
    ids=["wrong host name", "tablespaces on another disk", "foreign DRBD resource"],
)
def test_a_node_that_could_not_run_the_service_is_refused(
    tmp_path: Path, given: dict[str, Any], found: dict[str, Any], message: str
) -> None:
    done = check_disk(tmp_path, found, **given)
    assert done.returncode != 0
    # The output may be wrapped anywhere.
    assert message in " ".join(done.stdout.split()), done.stdout + done.stderr
