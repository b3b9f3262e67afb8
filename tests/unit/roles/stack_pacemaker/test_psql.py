# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The psql wrapper: which results count, and when a standby is reported as synchronous."""

from __future__ import annotations

import os
import subprocess
from pathlib import Path

import pytest
from ansible_collections.pgha.cluster.tests.support.playbooks import PROJECT
from jinja2 import Template

TEMPLATE = PROJECT / "roles/stack_pacemaker/templates/pgha-psql.j2"


def run_psql(
    directory: Path, real: str, sql: str = "SELECT 'a b'", mode: str = "sync"
) -> subprocess.CompletedProcess[str]:
    """Run the wrapper with the given script as psql."""
    (directory / "psql").write_text(f"#!/bin/sh\n{real}\n")
    (directory / "psql").chmod(0o755)
    variables = {
        "pgha_config": {"replication_mode": mode},
        "postgresql_bin_directory": directory,
        "postgresql_data_directory": directory,
        "__stack_pacemaker_caught_up_file": directory / "complete",
        "__stack_pacemaker_connect_seconds": 2,
        "__stack_pacemaker_query": f"{directory}/psql -c",
    }
    script = Template(TEMPLATE.read_text("utf-8")).render(variables)
    argv = ["sh", "-c", script, "sh", "-c", sql]
    return subprocess.run(argv, capture_output=True, text=True, check=False)


def test_arguments_and_output_are_passed_on(tmp_path: Path) -> None:
    (tmp_path / "postmaster.pid").write_text(f"{os.getpid()}\n/d\n")
    done = run_psql(tmp_path, 'printf "%s|" "$@"')
    assert (done.returncode, done.stdout) == (0, "-X|-c|SELECT 'a b'|")


def test_a_new_slot_reserves_wal_immediately(tmp_path: Path) -> None:
    """Not only from its first use: the old primary may return minutes later."""
    (tmp_path / "postmaster.pid").write_text(f"{os.getpid()}\n")
    done = run_psql(tmp_path, 'printf "%s|" "$@"', "SELECT pg_create_physical_replication_slot('pgha_n1');")
    assert done.stdout.startswith("-X|-c|SELECT pg_create_physical_replication_slot('pgha_n1', true) ")


def test_the_exit_code_is_passed_on(tmp_path: Path) -> None:
    (tmp_path / "postmaster.pid").write_text(f"{os.getpid()}\n")
    assert run_psql(tmp_path, "exit 3").returncode == 3


def test_a_brief_lack_of_connections_is_no_failure(tmp_path: Path) -> None:
    (tmp_path / "postmaster.pid").write_text(f"{os.getpid()}\n")
    full = f"[ -e {tmp_path}/run_psql ] || {{ touch {tmp_path}/run_psql; exit 2; }}"
    assert run_psql(tmp_path, full).returncode == 0
    assert run_psql(tmp_path, "exit 2").returncode == 2, "a lasting one is"


@pytest.mark.parametrize("reaped", [True, False])
def test_a_result_from_a_dying_postgresql_is_discarded(tmp_path: Path, *, reaped: bool) -> None:
    """A killed process exists until its parent reaps it."""
    with subprocess.Popen(["sleep", "60"]) as postmaster:
        (tmp_path / "postmaster.pid").write_text(f"{postmaster.pid}\n")
        assert run_psql(tmp_path, "true").returncode == 0
        postmaster.kill()
        os.waitid(os.P_PID, postmaster.pid, os.WEXITED | (0 if reaped else os.WNOWAIT))
        assert run_psql(tmp_path, "true").returncode == 2


STANDBYS = "SELECT application_name, upper(state), upper(sync_state) FROM pg_stat_replication"


@pytest.mark.parametrize(
    ("before", "position", "reached", "counts"),
    [
        pytest.param(True, "", "", True, id="known"),
        pytest.param(False, "0/3000060", "t", True, id="has all"),
        pytest.param(False, "0/3000060", "f", False, id="behind"),
        pytest.param(False, "", "t", False, id="commits may not wait yet"),
        pytest.param(False, "0/3000060", "", False, id="gone"),
    ],
)
def test_a_standby_is_synchronous_once_it_has_all_earlier_commits(
    tmp_path: Path, *, before: bool, position: str, reached: str, counts: bool
) -> None:
    """PostgreSQL reports it as synchronous as soon as it is named, and the resource agent would let it take over."""
    (tmp_path / "postmaster.pid").write_text(f"{os.getpid()}\n")
    if before:
        (tmp_path / "complete").write_text("yes\n")
    answers = f"""case $* in
        *CheckpointerMain*) echo '{position}' ;; *flush_lsn*) echo '{reached}' ;;
        *concat*) echo 'f|n2,47,streaming,sync' ;;
        *) printf 'n2|STREAMING|SYNC\\nn3|STREAMING|POTENTIAL\\n' ;; esac"""
    sync = "SYNC" if counts else "ASYNC"
    assert run_psql(tmp_path, answers, STANDBYS).stdout == f"n2|STREAMING|{sync}\nn3|STREAMING|POTENTIAL\n"
    assert run_psql(tmp_path, answers, f"{STANDBYS} concat").stdout == f"f|n2,47,streaming,{sync.lower()}\n"


@pytest.mark.parametrize(("mode", "state"), [("sync", "CATCHUP"), ("async", "STREAMING")])
def test_a_lagging_standby_is_not_made_synchronous(tmp_path: Path, mode: str, state: str) -> None:
    """The resource agent picks the first streaming standby."""
    (tmp_path / "postmaster.pid").write_text(f"{os.getpid()}\n")
    answers = """case $* in *67108864*) echo n2 ;; *) printf 'n2|STREAMING|ASYNC\\nn22|STREAMING|ASYNC\\n' ;; esac"""
    output = run_psql(tmp_path, answers, STANDBYS, mode).stdout
    assert output == f"n2|{state}|ASYNC\nn22|STREAMING|ASYNC\n"


def test_a_standby_catches_up_under_constant_writes(tmp_path: Path) -> None:
    """The LSN that it must reach is fixed, because a distant standby is always slightly behind the current one."""
    (tmp_path / "postmaster.pid").write_text(f"{os.getpid()}\n")
    (tmp_path / "complete").write_text("0/3000060\n")
    answers = """case $* in *CheckpointerMain*) echo 0/9000000 ;; *">= '0/3000060'"*) echo t ;;
        *) echo 'n2|STREAMING|SYNC' ;; esac"""
    assert run_psql(tmp_path, answers, STANDBYS).stdout == "n2|STREAMING|SYNC\n"
