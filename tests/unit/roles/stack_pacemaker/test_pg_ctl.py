# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The pg_ctl of the resource agent, on each stack that has one: what it hands on to PostgreSQL's own."""

from __future__ import annotations

import subprocess
from collections.abc import Iterable
from pathlib import Path

import pytest
import yaml
from ansible_collections.pgha.cluster.plugins.module_utils.postgres import switchover
from ansible_collections.pgha.cluster.tests.support.lab import wait_until
from ansible_collections.pgha.cluster.tests.support.playbooks import PROJECT
from jinja2 import Template

TEMPLATES = {stack: PROJECT / f"roles/stack_{stack}/templates/pgha-pg-ctl.j2" for stack in ("pacemaker", "drbd")}
STOP = ["-W", "-D", "/d", "-m", "fast", "stop"]
PROMOTE = ["-D", "/var/lib/a data", "-W", "promote"]
RELOAD = ["-D", "/var/lib/a data", "reload"]
NOBODY, ONE, OTHER = (f"synchronous_standby_names = '{name}'\n" for name in ("", '"n2"', '"n3"'))


def place(stack: str, tmp_path: Path) -> list[str]:
    """Return the command that calls a stack's; PostgreSQL's pg_ctl prints each of its words on a line and ends with 3.

    The guard says yes where there is a file ``yes`` beside it, and PostgreSQL that commits wait for n2.
    """
    (tmp_path / "guard").write_text(
        "import pathlib, sys\nsys.exit(not pathlib.Path(__file__).with_name('yes').exists())\n"
    )
    ask = tmp_path / "ask"
    ask.write_text('#!/bin/sh\nprintf \'"n2"\'\nprintf "%s" "$1" >>"$0ed"\n')
    ask.chmod(0o755)
    real = tmp_path / "pg_ctl"
    real.write_text('#!/bin/sh\nprintf "%s\\n" "$@"\nexit 3\n')
    real.chmod(0o755)
    variables = {
        "ansible_managed": "Managed",
        "postgresql_bin_directory": str(tmp_path),
        "postgresql_port": 5432,
        "postgresql_data_directory": "/d",
        "__stack_drbd_start_seconds": 90,
        "__stack_drbd_answer_seconds": 1,
        "__stack_pacemaker_recovery_seconds": 90,
        "__stack_pacemaker_promote_seconds": 120,
        "__stack_pacemaker_state": str(tmp_path),
        "__stack_pacemaker_mode_in_force": str(tmp_path / "in_force"),
        "__stack_pacemaker_nobody": NOBODY.rstrip(),
        "__stack_pacemaker_complete": str(tmp_path / "complete"),
        "__stack_pacemaker_ask": str(tmp_path / "ask"),
        "__stack_pacemaker_way": switchover.WAY,
        "__stack_pacemaker_guard": str(tmp_path / "guard"),
        "__stack_pacemaker_guard_socket": str(tmp_path / "ask"),
    }
    ours = tmp_path / "ours"
    ours.write_text(Template(TEMPLATES[stack].read_text("utf-8")).render(variables))
    return ["/bin/sh", str(ours)]


@pytest.fixture(name="handed_on")
def _handed_on(tmp_path: Path) -> list[str]:
    return place("pacemaker", tmp_path)


@pytest.mark.parametrize(
    ("stacks", "said", "heard"),
    [
        pytest.param(["pacemaker"], PROMOTE, [*PROMOTE, "-w", "-t", "120"], id="a promotion is waited for"),
        pytest.param(TEMPLATES, STOP, STOP, id="stop"),
        pytest.param(
            TEMPLATES,
            ["-D", "/d", "-o", "-c port=1 -c x=y", "-W", "start"],
            ["-D", "/d", "-o", "-c port=1 -c x=y", "-W", "start", "-w", "-t", "90"],
            id="a start is waited for, words with blanks",
        ),
    ],
)
def test_what_postgresql_s_own_is_told(
    tmp_path: Path, stacks: Iterable[str], said: list[str], heard: list[str]
) -> None:
    for stack in stacks:
        done = subprocess.run([*place(stack, tmp_path), *said], stdout=subprocess.PIPE, text=True, check=False)
        assert done.stdout.splitlines() == heard
        assert done.returncode == 3


@pytest.mark.parametrize("stack", TEMPLATES)
def test_what_serves_one_client_may_be_killed_when_memory_runs_out(stack: str, tmp_path: Path) -> None:
    """It would have the score of its parent otherwise, which nothing is to kill."""
    argv = [*place(stack, tmp_path), "start"]
    (tmp_path / "psql").symlink_to("/bin/true")
    (tmp_path / "pg_ctl").write_text('#!/bin/sh\necho "$PG_OOM_ADJUST_FILE"\n')
    assert subprocess.run(argv, stdout=subprocess.PIPE, text=True, check=True).stdout == "/proc/self/oom_score_adj\n"


@pytest.mark.parametrize(("psql", "last", "status"), [("/bin/true", "90", 0), ("/bin/false", "stop", 1)])
def test_one_that_starts_and_lets_nobody_in_has_not_started(tmp_path: Path, psql: str, last: str, status: int) -> None:
    """On one disk the other server could do it; the agent would ask for hours."""
    argv = [*place("drbd", tmp_path), "start"]
    (tmp_path / "psql").symlink_to(psql)
    (tmp_path / "pg_ctl").write_text('#!/bin/sh\nprintf "%s\\n" "$@"\n')
    done = subprocess.run(argv, stdout=subprocess.PIPE, text=True, check=False)
    assert (done.stdout.splitlines()[-1], done.returncode) == (last, status)


@pytest.mark.parametrize(
    ("before", "wanted", "answer", "after"),
    [
        pytest.param(ONE, NOBODY, True, NOBODY, id="alone, as it may be"),
        pytest.param(ONE, NOBODY, False, ONE, id="alone, as it may not be"),
        pytest.param(NOBODY, ONE, False, ONE, id="a standby is back"),
        pytest.param(ONE, OTHER, False, OTHER, id="another standby"),
        pytest.param(NOBODY, NOBODY, False, NOBODY, id="nobody, as before"),
        pytest.param(None, NOBODY, False, ONE, id="alone, and nothing was kept"),
        pytest.param(ONE, "", False, ONE, id="a full disk has cut the file off"),
        pytest.param(ONE, "", True, NOBODY, id="a full disk has cut the file off, alone as it may be"),
        pytest.param(None, ONE, False, ONE, id="the first standby"),
    ],
)
def test_a_primary_goes_on_alone_only_where_it_may(
    handed_on: list[str], tmp_path: Path, *, before: str | None, wanted: str, answer: bool, after: str
) -> None:
    (tmp_path / "rep_mode.conf").write_text(wanted)
    if before is not None:
        (tmp_path / "in_force").write_text(before)
    if answer:
        (tmp_path / "yes").touch()
    done = subprocess.run([*handed_on, *RELOAD], stdout=subprocess.PIPE, text=True, check=False)
    # Loaded in any case: somebody may have had PostgreSQL read what was wanted before the answer was there.
    assert (done.stdout.splitlines(), done.returncode) == (RELOAD, 3)
    assert (tmp_path / "in_force").read_text() == after
    assert (tmp_path / "rep_mode.conf").read_text() == (wanted if answer else after)


def test_a_name_that_cannot_be_put_back_is_not_loaded(handed_on: list[str], tmp_path: Path) -> None:
    """PostgreSQL would read that commits wait for nobody."""
    (tmp_path / "in_force").write_text(ONE)
    (tmp_path / "rep_mode.conf").mkdir()
    done = subprocess.run([*handed_on, *RELOAD], stdout=subprocess.PIPE, text=True, check=False)
    assert (done.stdout, done.returncode) == ("", 0)


@pytest.mark.parametrize(("wanted", "complete"), [(ONE, True), (OTHER, False)])
def test_a_standby_that_is_named_anew_has_to_be_complete_first(
    handed_on: list[str], tmp_path: Path, *, wanted: str, complete: bool
) -> None:
    (tmp_path / "complete").touch()
    (tmp_path / "in_force").write_text(ONE)
    (tmp_path / "rep_mode.conf").write_text(wanted)
    subprocess.run([*handed_on, *RELOAD], stdout=subprocess.PIPE, check=False)
    assert (tmp_path / "complete").exists() is complete


def test_a_promotion_begins_alone(handed_on: list[str], tmp_path: Path) -> None:
    (tmp_path / "in_force").write_text(ONE)
    subprocess.run([*handed_on, *PROMOTE], stdout=subprocess.PIPE, check=False)
    assert (tmp_path / "in_force").read_text() == NOBODY


def test_readers_in_the_way_are_ended_until_the_promotion_is_over(handed_on: list[str], tmp_path: Path) -> None:
    """Later the server may be a standby again, with readers that are in nobody's way."""
    asked = tmp_path / "asked"
    (tmp_path / "pg_ctl").write_text(f'#!/bin/sh\nuntil [ -s "{asked}" ]; do sleep 0.01; done\n')
    subprocess.run([*handed_on, *PROMOTE], stdout=subprocess.PIPE, check=True)
    assert asked.read_text().startswith(switchover.WAY)
    left = ["pgrep", "-f", handed_on[1]]
    wait_until(lambda: subprocess.run(left, capture_output=True, check=False).returncode == 1, 60, "nothing is left")


def test_both_who_promote_end_the_same_readers() -> None:
    variables = yaml.safe_load((PROJECT / "roles/stack_pacemaker/vars/main.yml").read_text("utf-8"))
    assert variables["__stack_pacemaker_way"].split() == switchover.WAY.split()


def test_what_cannot_be_kept_is_not_kept_wrongly(handed_on: list[str], tmp_path: Path) -> None:
    (tmp_path / "in_force").write_text(NOBODY)
    (tmp_path / "rep_mode.conf").write_text(ONE)
    (tmp_path / "in_force.new").mkdir()
    assert subprocess.run([*handed_on, *RELOAD], capture_output=True, check=False).returncode == 3
    assert not (tmp_path / "in_force").exists()
