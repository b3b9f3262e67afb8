# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The runner counts nothing as fine that has not run to its end."""

import math
import sys
import threading
import time

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.model.versions import RELEASED
from ansible_collections.pgha.cluster.tests import runner


@pytest.fixture(autouse=True)
def build(monkeypatch, tmp_path):
    monkeypatch.setattr(runner, "BUILD", tmp_path)


def result_of(tmp_path, body, deadline=math.inf):
    (tmp_path / "test_it.py").write_text(f"import pytest, time\ndef test_first(): pass\ndef test_second(): {body}\n")
    argv = [sys.executable, "-m", "pytest", "--noconftest", f"--junitxml={tmp_path}/job.xml", str(tmp_path)]
    job = runner.Job("job", argv, "job.xml")
    runner.run(job, deadline, threading.Event())
    return "\n".join(runner.summary([job], []))


@pytest.mark.parametrize(
    ("body", "end"),
    [("pass", "3 passed, 0 failed"), ("assert 1 == 2", "1 passed, 1 failed"), ("pytest.skip()", "2 passed, 1 failed")],
)
def test_a_skipped_step_fails_like_a_failed_one(tmp_path, body, end):
    assert result_of(tmp_path, body).endswith(end)


@pytest.mark.parametrize(("seconds", "reason"), [(-1, "did not start"), (1, "was terminated")])
def test_a_job_that_the_time_limit_ends_has_failed_whatever_an_earlier_run_left(tmp_path, seconds, reason):
    (tmp_path / "job.xml").write_text("<testsuite><testcase/></testsuite>")
    said = result_of(tmp_path, "time.sleep(600)", time.monotonic() + seconds)
    assert reason in said and said.endswith("0 passed, 1 failed")


def test_each_run_has_three_nodes_and_any_eight_in_a_row_have_every_streaming_stack():
    cycle = runner.ROTATION * len(runner.PAIRS)
    runs = [{job.name: job.argv for job in runner.default_jobs(turn)} for turn in range(len(cycle) + 7)]
    for turn, whole in enumerate(cycle):
        assert runs[turn].keys() >= {"checks", "three", whole}
        assert whole in runner.SETUPS and f"setup(name='{whole}')" in runs[turn][whole]
        assert set().union(*runs[turn : turn + 8]) >= {"pacemaker", "vote", "keepalived", "patroni"}


def test_a_set_up_with_two_labs_takes_the_place_of_the_pair():
    assert [job.name for job in runner.default_jobs(0, "sites_mixed")] == ["checks", "sites_mixed", "three"]


def test_each_supported_version_has_a_job():
    assert [runner.job_of(name).argv[-1] for name in runner.VERSIONS] == [f"POSTGRESQL={major}" for major in RELEASED]
