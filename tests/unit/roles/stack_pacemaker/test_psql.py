# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The psql of the resource agent: what counts as an answer, and who as a complete standby."""

from __future__ import annotations

import os
import subprocess
from pathlib import Path

import pytest
from ansible_collections.pgha.cluster.tests.support.playbooks import PROJECT
from jinja2 import Template

TEMPLATE = PROJECT / "roles/stack_pacemaker/templates/pgha-psql.j2"


def asked(directory: Path, real: str, sql: str = "SELECT 'a b'", **more: str) -> subprocess.CompletedProcess[str]:
    """Ask, with this script in psql's place."""
    (directory / "psql").write_text(f"#!/bin/sh\n{real}\n")
    (directory / "psql").chmod(0o755)
    places = {
        "postgresql_bin_directory": directory,
        "postgresql_data_directory": directory,
        "__stack_pacemaker_complete": directory / "complete",
        "__stack_pacemaker_connect_seconds": 2,
        "__stack_pacemaker_ask": f"{directory}/psql -c",
        **more,
    }
    script = Template(TEMPLATE.read_text("utf-8")).render(places)
    argv = ["sh", "-c", script, "sh", "-c", sql]
    return subprocess.run(argv, capture_output=True, text=True, check=False)


def test_words_and_answer_are_handed_on(tmp_path: Path) -> None:
    (tmp_path / "postmaster.pid").write_text(f"{os.getpid()}\n/d\n")
    done = asked(tmp_path, 'printf "%s|" "$@"')
    assert (done.returncode, done.stdout) == (0, "-X|-c|SELECT 'a b'|")


def test_a_slot_that_the_agent_makes_keeps_the_log_from_its_first_moment(tmp_path: Path) -> None:
    """Not from when somebody first streams from it: the old primary may be minutes away."""
    (tmp_path / "postmaster.pid").write_text(f"{os.getpid()}\n")
    done = asked(tmp_path, 'printf "%s|" "$@"', "SELECT pg_create_physical_replication_slot('pgha_n1');")
    assert done.stdout == "-X|-c|SELECT pg_create_physical_replication_slot('pgha_n1', true);|"


def test_an_error_stays_the_same_error(tmp_path: Path) -> None:
    (tmp_path / "postmaster.pid").write_text(f"{os.getpid()}\n")
    assert asked(tmp_path, "exit 3").returncode == 3


def test_a_server_without_a_place_for_a_moment_has_not_failed(tmp_path: Path) -> None:
    (tmp_path / "postmaster.pid").write_text(f"{os.getpid()}\n")
    full = f"[ -e {tmp_path}/asked ] || {{ touch {tmp_path}/asked; exit 2; }}"
    assert asked(tmp_path, full).returncode == 0
    assert asked(tmp_path, "exit 2").returncode == 2, "for longer it has"


@pytest.mark.parametrize("reaped", [True, False])
def test_what_a_dying_postgresql_says_is_no_answer(tmp_path: Path, *, reaped: bool) -> None:
    """Killed, it is there until its parent has taken note of it."""
    with subprocess.Popen(["sleep", "60"]) as postmaster:
        (tmp_path / "postmaster.pid").write_text(f"{postmaster.pid}\n")
        assert asked(tmp_path, "true").returncode == 0
        postmaster.kill()
        os.waitid(os.P_PID, postmaster.pid, os.WEXITED | (0 if reaped else os.WNOWAIT))
        assert asked(tmp_path, "true").returncode == 2


FOLLOWERS = "SELECT application_name, upper(state), upper(sync_state) FROM pg_stat_replication"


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
def test_a_standby_counts_as_soon_as_it_has_what_was_acknowledged_without_it(
    tmp_path: Path, *, before: bool, position: str, reached: str, counts: bool
) -> None:
    """PostgreSQL calls it synchronous as soon as it is named, and the resource agent would let it take over."""
    (tmp_path / "postmaster.pid").write_text(f"{os.getpid()}\n")
    if before:
        (tmp_path / "complete").write_text("yes\n")
    answers = f"""case $* in
        *CheckpointerMain*) echo '{position}' ;; *flush_lsn*) echo '{reached}' ;;
        *concat*) echo 'f|n2,47,streaming,sync' ;;
        *) printf 'n2|STREAMING|SYNC\\nn3|STREAMING|POTENTIAL\\n' ;; esac"""
    sync = "SYNC" if counts else "ASYNC"
    assert asked(tmp_path, answers, FOLLOWERS).stdout == f"n2|STREAMING|{sync}\nn3|STREAMING|POTENTIAL\n"
    assert asked(tmp_path, answers, f"{FOLLOWERS} concat").stdout == f"f|n2,47,streaming,{sync.lower()}\n"


@pytest.mark.parametrize(("mode", "state"), [("sync", "CATCHUP"), ("async", "STREAMING")])
def test_commits_are_not_to_wait_for_a_standby_that_is_far_behind(tmp_path: Path, mode: str, state: str) -> None:
    """The agent names the first one that streams."""
    (tmp_path / "postmaster.pid").write_text(f"{os.getpid()}\n")
    answers = """case $* in *67108864*) echo n2 ;; *) printf 'n2|STREAMING|ASYNC\\nn22|STREAMING|ASYNC\\n' ;; esac"""
    said = asked(tmp_path, answers, FOLLOWERS, __stack_pacemaker_input_replication_mode=mode).stdout
    assert said == f"n2|{state}|ASYNC\nn22|STREAMING|ASYNC\n"


def test_a_standby_that_is_written_to_all_the_time_becomes_complete(tmp_path: Path) -> None:
    """What it needs stays the same, while the log goes on: a distant one is always a little behind its end."""
    (tmp_path / "postmaster.pid").write_text(f"{os.getpid()}\n")
    (tmp_path / "complete").write_text("0/3000060\n")
    answers = """case $* in *CheckpointerMain*) echo 0/9000000 ;; *">= '0/3000060'"*) echo t ;;
        *) echo 'n2|STREAMING|SYNC' ;; esac"""
    assert asked(tmp_path, answers, FOLLOWERS).stdout == "n2|STREAMING|SYNC\n"
