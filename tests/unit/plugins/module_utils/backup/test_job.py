# SPDX-License-Identifier: GPL-3.0-or-later
"""How a job follows its unit."""

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.backup import job
from ansible_collections.pgha.cluster.plugins.module_utils.backup.calls import run_job
from ansible_collections.pgha.cluster.plugins.module_utils.backup.config import BackupConfig
from ansible_collections.pgha.cluster.plugins.module_utils.common.errors import PghaError
from ansible_collections.pgha.cluster.plugins.module_utils.common.runner import Completed
from ansible_collections.pgha.cluster.plugins.module_utils.runtime.records import write_json


class Systemd:
    def __init__(self, tmp_path):
        (tmp_path / "main").mkdir()
        self.config, self.active, self.started = BackupConfig("main", state_directory=str(tmp_path)), False, []

    def report(self, token="now", **content):
        write_json(self.config.state_file(job.REPORT), {"token": token, **content})

    def __call__(self, argv, **_options):
        if argv[0] == "systemd-run":
            self.started.append(argv[-1])
            self.active = True
            self.report(progress="10 %")
        return Completed(0, "active" if self.active else "inactive", "")

    def follow(self, token="now"):
        return job.Job(self.config, ["--value=$HOME"], token, self).follow(0)


def test_a_job_starts_once_after_that_of_an_earlier_run_and_never_returns_its_result(tmp_path):
    systemd = Systemd(tmp_path)
    systemd.active = True
    systemd.report("earlier", lines=["stale"])
    assert "earlier run" in systemd.follow()["progress"]
    systemd.active = False
    assert [systemd.follow()["progress"] for _call in range(2)] == ["10 %"] * 2
    assert systemd.started == ["--value=$$HOME"]
    systemd.report(lines=["done"])
    assert systemd.follow() == {"finished": True, "lines": ["done"], "warnings": []}


@pytest.mark.parametrize(
    ("report", "why"), [({"progress": "1 %"}, "was killed"), ({"error": {"message": "full"}}, "full")]
)
def test_a_failure_is_raised(tmp_path, report, why):
    systemd = Systemd(tmp_path)
    systemd.report(**report)
    with pytest.raises(PghaError, match=why):
        systemd.follow()


def test_check_mode_starts_nothing():
    assert run_job("none", ["backup"], "one", check_mode=True) == {"changed": True, "lines": []}


def test_the_same_job_of_an_interrupted_run_is_taken_over_once(tmp_path):
    systemd = Systemd(tmp_path)
    systemd.follow()
    assert systemd.follow("second")["progress"] == "10 %"
    systemd.report(lines=["done"], warnings=["a warning"])
    result = systemd.follow("third")
    assert (result["lines"][-1], result["warnings"], len(systemd.started)) == ("done", ["a warning"], 1)
    assert "earlier run" in systemd.follow("fourth")["progress"]
