# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Removing a lab, which is the first step of every scenario and so precedes the installation of podman."""

from pathlib import Path

from ansible_collections.pgha.cluster.tests.support.operations.playbooks import play_here


def test_a_host_without_podman_has_nothing_to_remove(tmp_path: Path) -> None:
    programs = tmp_path / "bin"
    programs.mkdir()
    for program in Path("/usr/bin").iterdir():
        if program.name != "podman":
            (programs / program.name).symlink_to(program)
    play = {
        "hosts": "localhost",
        "gather_facts": False,
        "environment": {"PATH": str(programs)},
        "roles": ["pgha.lab.lab"],
        "vars": {
            "lab_name": "nopodman",
            "lab_state": "absent",
            "lab_root": str(tmp_path / "labs"),
            "lab_networks": {"public": "10.199.0.0/24"},
        },
    }
    done = play_here(tmp_path, play)
    assert done.returncode == 0, done.stdout
    assert "changed=0" in done.stdout
