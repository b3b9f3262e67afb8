# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a play needs before it can be right: the variables that it reads, and all servers."""

from __future__ import annotations

import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
import yaml
from ansible_collections.pgha.cluster.tests.support.playbooks import PROJECT, Playbooks

PLAYBOOKS = PROJECT / "playbooks"
VERBS = sorted(path.stem for path in PLAYBOOKS.glob("*.yml") if path.stem not in ("lab", "refuse", "set_up"))


def plays(playbook: str) -> Iterator[dict[str, Any]]:
    """Return the plays of a playbook in their order, those of the playbooks that it imports, too."""
    for play in yaml.safe_load((PLAYBOOKS / playbook).read_text("utf-8")):
        imported = play.get("ansible.builtin.import_playbook")
        yield from plays(imported) if imported else [play]


@pytest.mark.parametrize("verb", VERBS)
def test_a_play_loads_the_variables_that_it_reads(verb: str) -> None:
    """Seen: the controller is no server of the inventory, and did not find the secrets there."""
    derived = yaml.safe_load((PLAYBOOKS / "vars/cluster.yml").read_text("utf-8"))
    for play in plays(f"{verb}.yml"):
        read = [name for name in derived if name in yaml.safe_dump(play, width=10000)]
        assert not read or play.get("vars_files") == ["vars/cluster.yml"], (play["name"], read)


@pytest.mark.parametrize("verb", VERBS)
def test_the_first_play_on_servers_sees_all_of_them(verb: str) -> None:
    first = next(play for play in plays(f"{verb}.yml") if play["hosts"].startswith("pgha_"))
    assert first["tasks"][0]["ansible.builtin.import_tasks"] == "tasks/all_servers.yml"


@pytest.mark.parametrize("verb", VERBS)
def test_servers_keep_modules_compiled_and_the_controller_keeps_its_own_python(verb: str) -> None:
    for play in plays(f"{verb}.yml"):
        wanted = None if play["hosts"] == "localhost" else "{{ pgha_module_environment }}"
        assert play.get("environment") == wanted, play["name"]


def said(place: Path, verb: str, *options: str, further: tuple[Path, ...] = ()) -> str:
    """Run a playbook that reaches no server and has to refuse; return what it says."""
    nobody = {"ansible_host": "127.0.0.1", "ansible_port": 1, "pgha_target": "n1"}
    argv = Playbooks(PROJECT / "inventories/lab_pacemaker", nobody, *further).argv(verb, *options)
    program = str(Path(sys.executable).with_name(argv[0]))
    done = subprocess.run(
        [program, *argv[1:]], cwd=place, env=Playbooks.environment(), capture_output=True, text=True, check=False
    )
    assert done.returncode != 0
    return done.stdout


@pytest.mark.parametrize("verb", ["failover", "status"])
def test_a_limit_is_refused(verb: str, tmp_path: Path) -> None:
    """It leaves out the controller: a server was promoted, and nobody had judged what would be lost by that."""
    assert "Run it without --limit" in said(tmp_path, verb, "--limit", "!n2")


def test_a_misspelt_name_is_refused_wherever_it_stands(tmp_path: Path) -> None:
    """Told to the servers only, the controller does not see it: a cluster that was to be strict was not."""
    more = tmp_path / "more.yml"
    more.write_text(yaml.safe_dump({"pgha_database": {"vars": {"pgha_replicaton_mode": "strict"}}}))
    assert "Unknown variable pgha_replicaton_mode" in said(tmp_path, "deploy", further=(more,))
