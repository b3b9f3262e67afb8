# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Starts and stops through the wrapper. A start can take hours, and Pacemaker must not wait for it."""

from __future__ import annotations

import os
import subprocess
from collections.abc import Iterator
from pathlib import Path

import pytest
from ansible_collections.pgha.cluster.tests.unit.roles.stack_pacemaker.test_agent import META, WRAPPER


class Standby:
    """A node in recovery, whose resource agent's start runs until the test gives it an exit code."""

    def __init__(self, place: Path) -> None:
        self.place, self.end, self.calls = place, place / "end", place / "calls"
        self.more: dict[str, str] = {}
        agent = place / "resource.d" / "heartbeat" / "pgsql"
        agent.parent.mkdir(parents=True)
        agent.write_text(
            f"""#!/bin/sh
            echo "$1" >>{self.calls}
            [ "$1" = start ] || exit 7
            printf '1\\n2\\n3\\n4\\n5\\n6\\n7\\nstarting\\n' >{place}/postmaster.pid
            until [ -s {self.end} ]; do sleep 0.05; done
            echo ocf-exit-reason:failed >&2
            exit "$(cat {self.end})"
            """
        )
        agent.chmod(0o755)
        # Shortens the wrapper's 90 seconds to one.
        (place / "timeout").write_text('#!/bin/sh\nshift\nexec /usr/bin/timeout 1 "$@"\n')
        (place / "timeout").chmod(0o755)

    def run(self, action: str) -> tuple[int, str]:
        """Run an action of the wrapper and return its exit code and stderr."""
        environment = {
            "PATH": f"{self.place}:{os.environ['PATH']}", "OCF_ROOT": str(self.place), "HA_RSCTMP": str(self.place),
            "OCF_RESKEY_pgdata": str(self.place), "OCF_RESKEY_tmpdir": str(self.place),
            "OCF_RESOURCE_INSTANCE": "postgresql:1", f"{META}on_node": "n2", f"{META}notify_type": "post",
            f"{META}notify_operation": "demote", f"{META}notify_demote_uname": "n1", **self.more,
        }  # fmt: skip
        argv = ["/bin/sh", str(WRAPPER), action]
        done = subprocess.run(argv, env=environment, capture_output=True, text=True, timeout=30, check=False)
        return done.returncode, done.stderr

    def finish_start(self, status: int) -> None:
        """End the resource agent's start and wait for it."""
        self.end.write_text(f"{status}\n")
        subprocess.run(["flock", "--timeout", "10", str(self.place / "pgha-start"), "true"], check=True)


@pytest.fixture(name="standby")
def _standby(tmp_path: Path) -> Iterator[Standby]:
    standby = Standby(tmp_path)
    yield standby
    standby.end.write_text("1\n")


def test_a_long_recovery_does_not_block_pacemaker(standby: Standby) -> None:
    assert standby.run("start") == (0, "")
    assert (standby.run("monitor"), standby.run("notify")) == ((0, ""), (0, ""))
    assert standby.run("start") == (0, ""), "Pacemaker repeats the start after a DC election"
    assert standby.calls.read_text() == "start\n"
    standby.finish_start(0)
    assert standby.run("monitor") == (7, ""), "the resource agent answers from now on"
    assert standby.calls.read_text().split().count("start") == 1


def test_a_late_start_failure_is_reported_until_the_next_stop(standby: Standby) -> None:
    assert standby.run("start") == (0, "")
    standby.finish_start(1)
    assert standby.run("monitor") == standby.run("monitor") == (1, "ocf-exit-reason:failed\n")
    assert standby.run("stop") == (7, "")
    assert standby.run("monitor") == (7, "")


def test_a_stop_ends_a_start_in_progress(standby: Standby) -> None:
    assert standby.run("start") == (0, "")
    assert standby.run("stop") == (7, "")
    assert standby.run("monitor") == (7, "")
    standby.finish_start(0)


def test_an_immediate_start_failure_reports_its_reason(standby: Standby) -> None:
    standby.end.write_text("1\n")
    assert standby.run("start") == (1, "ocf-exit-reason:failed\n")
    assert standby.run("monitor") == (7, "")


def test_a_slow_start_without_recovery_is_not_reported_as_success(standby: Standby) -> None:
    """Only a recovery may continue in the background."""
    agent = standby.place / "resource.d" / "heartbeat" / "pgsql"
    agent.write_text("#!/bin/sh\nsleep 2\nexit 1\n")
    assert standby.run("start") == (1, "")


def test_a_rejected_setting_stops_no_other_node(standby: Standby) -> None:
    """Pacemaker treats exit code 6 as a cluster-wide error, and would stop the healthy primary."""
    standby.end.write_text("6\n")
    assert standby.run("start") == (1, "ocf-exit-reason:failed\n")


@pytest.mark.parametrize(
    ("record", "manager", "starts"),
    [
        ("LATEST", os.getpid(), True),
        ("STREAMING|SYNC", os.getpid(), True),
        ("LATEST", 1, False),
        ("LATEST", "", False),
        ("DISCONNECT", os.getpid(), False),
        ("", os.getpid(), False),
    ],
    ids=["last", "crashed in promotion", "Pacemaker restarted", "after a boot", "peer promoted", "unknown"],
)
def test_the_last_primary_may_start_again(standby: Standby, record: str, manager: int | str, starts: bool) -> None:
    """It crashed, or was stopped while a standby was catching up. No other node could ever be promoted."""
    lock, tool = standby.place / "PGSQL.lock", standby.place / "crm_attribute"
    lock.touch()
    (standby.place / "pgha-reign").write_text(f"{manager}\n")
    wanted = "--quiet --query --type nodes --node n2 --name postgresql-data-status"
    tool.write_text(f'#!/bin/sh\n[ "$*" = "{wanted}" ] && echo "{record}"\n')
    tool.chmod(0o755)
    standby.end.write_text("0\n")
    standby.run("start")
    assert lock.exists() is not starts


@pytest.mark.parametrize("action", ["stop", "demote"])
def test_a_stop_fails_at_once_if_the_disk_hangs(standby: Standby, action: str) -> None:
    """The node must be fenced, and two stop operations would have to time out first."""
    mark = standby.place / "pgha-disk-hangs"
    mark.touch()
    for code, expected in ((1, (7, "")), (0, (1, "The disk of the data directory does not respond\n"))):
        # 1: PostgreSQL is not running, as during a clone, which keeps a slow disk busy.
        (standby.place / "pgrep").write_text(f"#!/bin/sh\nexit {code}\n")
        (standby.place / "pgrep").chmod(0o755)
        assert standby.run(action) == expected
    mark.unlink()
    assert standby.run(action) == (7, "")


@pytest.mark.parametrize(("mode", "behind", "escalate"), [("async", 1, "600"), ("async", 0, ""), ("sync", 1, "")])
def test_a_demote_waits_for_a_lagging_asynchronous_standby(
    standby: Standby, monkeypatch: pytest.MonkeyPatch, mode: str, behind: int, escalate: str
) -> None:
    for name, text in {"runuser": 'shift 3; exec "$@"', "psql": f"echo {behind}"}.items():
        (standby.place / name).write_text(f"#!/bin/sh\n{text}\n")
        (standby.place / name).chmod(0o755)
    (standby.place / "timeout").write_text('#!/bin/sh\nshift\nexec "$@"\n')
    agent = standby.place / "resource.d" / "heartbeat" / "pgsql"
    agent.write_text('#!/bin/sh\necho "$OCF_RESKEY_stop_escalate" >&2\n')
    monkeypatch.setattr(standby, "more", {"OCF_RESKEY_rep_mode": mode, "OCF_RESKEY_psql": "psql"})
    assert standby.run("demote") == (0, f"{escalate}\n")


def test_a_stop_fails_if_postgresql_still_runs(standby: Standby) -> None:
    agent = standby.place / "resource.d" / "heartbeat" / "pgsql"
    agent.write_text("#!/bin/sh\nexit 0\n")
    lock = standby.place / "postmaster.pid"
    with subprocess.Popen(["sleep", "60"], cwd=standby.place) as postmaster:
        lock.write_text(f"{postmaster.pid}\n{standby.place}\n")
        assert standby.run("stop") == (1, f"PostgreSQL still runs (process {postmaster.pid})\n")
        postmaster.kill()
    assert standby.run("stop") == (0, "")
    lock.write_text(f"{os.getpid()}\n")
    assert standby.run("stop") == (0, ""), "another process has its PID now"
