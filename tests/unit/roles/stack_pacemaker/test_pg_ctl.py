# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The pg_ctl wrappers of both Pacemaker stacks: what they pass to the real pg_ctl."""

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
NO_STANDBY, ONE, OTHER = (f"synchronous_standby_names = '{name}'\n" for name in ("", '"n2"', '"n3"'))


def install(stack: str, tmp_path: Path) -> list[str]:
    """Return the command that runs a stack's wrapper. The fake pg_ctl prints its arguments and exits with 3.

    The fake pgha-guard agrees if the file ``yes`` exists, and PostgreSQL reports n2 as the synchronous standby.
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
        "pgha_config": {"watchdog": {}},
        "postgresql_bin_directory": str(tmp_path),
        "postgresql_port": 5432,
        "postgresql_data_directory": "/d",
        "__stack_drbd_start_seconds": 90,
        "__stack_drbd_connect_seconds": 1,
        "__stack_pacemaker_recovery_seconds": 90,
        "__stack_pacemaker_promote_seconds": 120,
        "__stack_pacemaker_state": str(tmp_path),
        "__stack_pacemaker_mode_in_effect": str(tmp_path / "in_effect"),
        "__stack_pacemaker_no_sync_standby": NO_STANDBY.rstrip(),
        "__stack_pacemaker_caught_up_file": str(tmp_path / "complete"),
        "__stack_pacemaker_query": str(tmp_path / "ask"),
        "__stack_pacemaker_cancel_conflicts_sql": switchover.TERMINATE_BLOCKERS,
        "__stack_pacemaker_guard": str(tmp_path / "guard"),
        "__stack_pacemaker_guard_socket": str(tmp_path / "ask"),
    }
    script = tmp_path / "script"
    script.write_text(Template(TEMPLATES[stack].read_text("utf-8")).render(variables))
    return ["/bin/sh", str(script)]


@pytest.fixture(name="wrapper")
def _wrapper(tmp_path: Path) -> list[str]:
    return install("pacemaker", tmp_path)


@pytest.mark.parametrize(
    ("stacks", "given", "passed"),
    [
        pytest.param(["pacemaker"], PROMOTE, [*PROMOTE, "-w", "-t", "120"], id="a promotion is waited for"),
        pytest.param(TEMPLATES, STOP, STOP, id="stop"),
        pytest.param(
            TEMPLATES,
            ["-D", "/d", "-o", "-c port=1 -c x=y", "-W", "start"],
            ["-D", "/d", "-o", "-c port=1 -c x=y", "-W", "start", "-w", "-t", "90"],
            id="a start is waited for, arguments with spaces",
        ),
    ],
)
def test_arguments_passed_to_pg_ctl(tmp_path: Path, stacks: Iterable[str], given: list[str], passed: list[str]) -> None:
    for stack in stacks:
        done = subprocess.run([*install(stack, tmp_path), *given], stdout=subprocess.PIPE, text=True, check=False)
        assert done.stdout.splitlines() == passed
        assert done.returncode == 3


@pytest.mark.parametrize("stack", TEMPLATES)
def test_the_oom_killer_may_choose_a_backend(stack: str, tmp_path: Path) -> None:
    """It would otherwise inherit the score that protects the postmaster."""
    argv = [*install(stack, tmp_path), "start"]
    (tmp_path / "psql").symlink_to("/bin/true")
    (tmp_path / "pg_ctl").write_text('#!/bin/sh\necho "$PG_OOM_ADJUST_FILE"\n')
    assert subprocess.run(argv, stdout=subprocess.PIPE, text=True, check=True).stdout == "/proc/self/oom_score_adj\n"


@pytest.mark.parametrize(("psql", "last", "status"), [("/bin/true", "90", 0), ("/bin/false", "stop", 1)])
def test_a_start_fails_if_postgresql_rejects_connections(tmp_path: Path, psql: str, last: str, status: int) -> None:
    """The peer could run the service from the same disk, while the resource agent would retry for hours."""
    argv = [*install("drbd", tmp_path), "start"]
    (tmp_path / "psql").symlink_to(psql)
    (tmp_path / "pg_ctl").write_text('#!/bin/sh\nprintf "%s\\n" "$@"\n')
    done = subprocess.run(argv, stdout=subprocess.PIPE, text=True, check=False)
    assert (done.stdout.splitlines()[-1], done.returncode) == (last, status)


@pytest.mark.parametrize(
    ("before", "wanted", "answer", "after"),
    [
        pytest.param(ONE, NO_STANDBY, True, NO_STANDBY, id="no standby, permitted"),
        pytest.param(ONE, NO_STANDBY, False, ONE, id="no standby, denied"),
        pytest.param(NO_STANDBY, ONE, False, ONE, id="a standby is back"),
        pytest.param(ONE, OTHER, False, OTHER, id="another standby"),
        pytest.param(NO_STANDBY, NO_STANDBY, False, NO_STANDBY, id="no standby, as before"),
        pytest.param(None, NO_STANDBY, False, ONE, id="no standby, nothing saved"),
        pytest.param(ONE, "", False, ONE, id="truncated by a full disk, denied"),
        pytest.param(ONE, "", True, NO_STANDBY, id="truncated by a full disk, permitted"),
        pytest.param(None, ONE, False, ONE, id="the first standby"),
    ],
)
def test_synchronous_replication_is_disabled_only_with_permission(
    wrapper: list[str], tmp_path: Path, *, before: str | None, wanted: str, answer: bool, after: str
) -> None:
    (tmp_path / "rep_mode.conf").write_text(wanted)
    if before is not None:
        (tmp_path / "in_effect").write_text(before)
    if answer:
        (tmp_path / "yes").touch()
    done = subprocess.run([*wrapper, *RELOAD], stdout=subprocess.PIPE, text=True, check=False)
    # Always reloaded: something else may have made PostgreSQL read the file before pgha-guard answered.
    assert (done.stdout.splitlines(), done.returncode) == (RELOAD, 3)
    assert (tmp_path / "in_effect").read_text() == after
    assert (tmp_path / "rep_mode.conf").read_text() == (wanted if answer else after)


def test_no_reload_if_the_standby_name_cannot_be_restored(wrapper: list[str], tmp_path: Path) -> None:
    """The reload would disable synchronous replication."""
    (tmp_path / "in_effect").write_text(ONE)
    (tmp_path / "rep_mode.conf").mkdir()
    done = subprocess.run([*wrapper, *RELOAD], stdout=subprocess.PIPE, text=True, check=False)
    assert (done.stdout, done.returncode) == ("", 0)


@pytest.mark.parametrize(("wanted", "complete"), [(ONE, True), (OTHER, False)])
def test_a_new_synchronous_standby_must_catch_up_first(
    wrapper: list[str], tmp_path: Path, *, wanted: str, complete: bool
) -> None:
    (tmp_path / "complete").touch()
    (tmp_path / "in_effect").write_text(ONE)
    (tmp_path / "rep_mode.conf").write_text(wanted)
    subprocess.run([*wrapper, *RELOAD], stdout=subprocess.PIPE, check=False)
    assert (tmp_path / "complete").exists() is complete


def test_a_promotion_starts_without_a_synchronous_standby(wrapper: list[str], tmp_path: Path) -> None:
    (tmp_path / "in_effect").write_text(ONE)
    subprocess.run([*wrapper, *PROMOTE], stdout=subprocess.PIPE, check=False)
    assert (tmp_path / "in_effect").read_text() == NO_STANDBY


def test_conflicting_queries_are_terminated_until_the_promotion_ends(wrapper: list[str], tmp_path: Path) -> None:
    """The node may later be a standby again, with queries that conflict with nothing."""
    asked = tmp_path / "asked"
    (tmp_path / "pg_ctl").write_text(f'#!/bin/sh\nuntil [ -s "{asked}" ]; do sleep 0.01; done\n')
    subprocess.run([*wrapper, *PROMOTE], stdout=subprocess.PIPE, check=True)
    assert asked.read_text().startswith(switchover.TERMINATE_BLOCKERS)
    left = ["pgrep", "-f", wrapper[1]]
    wait_until(lambda: subprocess.run(left, capture_output=True, check=False).returncode == 1, 60, "nothing is left")


def test_failover_and_switchover_terminate_the_same_queries() -> None:
    variables = yaml.safe_load((PROJECT / "roles/stack_pacemaker/vars/main.yml").read_text("utf-8"))
    assert variables["__stack_pacemaker_cancel_conflicts_sql"].split() == switchover.TERMINATE_BLOCKERS.split()


def test_a_mode_that_cannot_be_saved_leaves_no_stale_file(wrapper: list[str], tmp_path: Path) -> None:
    (tmp_path / "in_effect").write_text(NO_STANDBY)
    (tmp_path / "rep_mode.conf").write_text(ONE)
    (tmp_path / "in_effect.new").mkdir()
    assert subprocess.run([*wrapper, *RELOAD], capture_output=True, check=False).returncode == 3
    assert not (tmp_path / "in_effect").exists()
