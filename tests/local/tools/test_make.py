# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The commands that `make` would run, and those that it prints for the user."""

import subprocess

from ansible_collections.pgha.cluster.tests.support.operations.playbooks import PROJECT


def would_run(*words: str) -> str:
    """Return what make would run; it runs nothing."""
    return subprocess.run(["make", "-n", *words], cwd=PROJECT, capture_output=True, text=True, check=True).stdout


def test_the_demo_passes_its_prefix_to_every_command() -> None:
    plays = [line for line in would_run("demo", "PREFIX=172.28").splitlines() if "ansible-playbook" in line]
    assert len(plays) == 4
    assert [line for line in plays if "-e lab_prefix=172.28" not in line] == []
    assert "lab_prefix" not in would_run("demo")
