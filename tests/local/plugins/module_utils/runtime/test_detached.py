# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Work that outlives its caller."""

import os
import signal

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.common.errors import PghaError
from ansible_collections.pgha.cluster.plugins.module_utils.runtime import detached
from ansible_collections.pgha.cluster.plugins.module_utils.runtime.progress import ProgressFile, last_line
from ansible_collections.pgha.cluster.tests.support.servers.lab import wait_until


def test_another_request_waits_for_the_running_job_and_does_not_get_its_result(tmp_path):
    def first():
        ProgressFile(tmp_path / "progress")("halfway")
        wait_until((tmp_path / "go").exists, 60, "the test lets it end")
        return {"of": "first"}

    assert detached.follow(tmp_path / "job", "first", first, 0) is None
    wait_until(lambda: last_line(tmp_path / "progress") == "halfway", 30, "it reports")
    assert detached.follow(tmp_path / "job", "second", lambda: {"of": "second"}, 0.1) is None
    (tmp_path / "go").touch()
    assert detached.follow(tmp_path / "job", "second", lambda: {"of": "second"}, 60) == {"of": "second"}


def refuse():
    raise PghaError("Refused.", next_step="wait")


@pytest.mark.parametrize(
    ("work", "message"),
    [
        (refuse, "Refused"),
        (lambda: 1 / 0, "ZeroDivisionError"),
        (lambda: os.kill(os.getpid(), signal.SIGKILL), "killed"),
    ],
)
def test_a_failure_is_reported_once_and_the_next_call_starts_again(tmp_path, work, message):
    with pytest.raises(PghaError, match=message):
        detached.follow(tmp_path / "job", "same", work, 60)
    assert detached.follow(tmp_path / "job", "same", dict, 60) == {}


def test_a_job_that_failed_after_its_run_was_interrupted_is_started_again(tmp_path):
    def fail_later():
        wait_until((tmp_path / "go").exists, 60, "the test lets it end")
        refuse()

    assert detached.follow(tmp_path / "job", "same", fail_later, 0, "first") is None
    (tmp_path / "go").touch()
    assert detached.wait_for_end(tmp_path / "job", 60, "first")
    assert detached.follow(tmp_path / "job", "same", dict, 60, "second") == {}
