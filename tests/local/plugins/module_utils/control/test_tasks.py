# SPDX-License-Identifier: GPL-3.0-or-later
"""Operations as a playbook runs them: detached, under one lock, and with their progress."""

import os
from types import SimpleNamespace

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.common.errors import PghaError
from ansible_collections.pgha.cluster.plugins.module_utils.control import jobs, operations, tasks
from ansible_collections.pgha.cluster.plugins.module_utils.node import config
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.pooler import Poolers
from ansible_collections.pgha.cluster.tests.support.servers.lab import wait_until

ORDER = tasks.Order("n1", "n2", [], {})
NODE = config.NodeConfig("demo", "n2", "vote")


@pytest.fixture(autouse=True)
def _places(tmp_path, monkeypatch):
    monkeypatch.setattr(jobs, "DIRECTORY", tmp_path / "jobs")
    monkeypatch.setattr(operations, "LOCK", tmp_path / "lock")
    monkeypatch.setattr(config, "SWITCHOVER", tmp_path / "switchover")


def to_the_end(step):
    while not (result := step())["finished"]:
        pass
    return result


@pytest.fixture
def work(tmp_path):
    def run(report):
        report(f"started by {os.getpid()}")
        wait_until((tmp_path / "go").exists, 60, "it may end")

    return run


def started(token, work):
    job = jobs.Job("rebuild", token)
    wait_until(lambda: job.follow("clone", work, seconds=0.05)["progress"], 30, "it reports")
    return job.follow("clone", work, seconds=0)["progress"]


def test_a_later_run_takes_over_a_job_that_still_runs(work, tmp_path):
    first = started("lost", work)
    assert started("next", work) == first
    (tmp_path / "go").touch()
    assert to_the_end(lambda: jobs.Job("rebuild", "next").follow("clone", work))["lines"] == [first]


def test_a_later_run_never_takes_an_old_result_for_its_own(work, tmp_path):
    first = started("lost", work)
    (tmp_path / "go").touch()
    wait_until(lambda: not jobs.Job("rebuild", "lost").runs(), 30, "it has ended")
    assert to_the_end(lambda: jobs.Job("rebuild", "next").follow("clone", work))["lines"] != [first]


def test_a_failure_shows_what_led_to_it():
    def fail(report):
        report("Aborted: the standby is behind.")
        raise PghaError("It was aborted.")

    with pytest.raises(PghaError) as failed:
        to_the_end(lambda: jobs.Job("hand-over", "run").follow((), fail))
    assert "the standby is behind" in failed.value.as_result()["msg"]


@pytest.fixture
def target(tmp_path, monkeypatch):
    """The target of a switchover, whose cluster manager sees what the file ``view`` says."""

    def read():
        primary, membership = (tmp_path / "view").read_text().split()
        return SimpleNamespace(primary=primary, members={"n1": membership}, candidates=[]), None

    (tmp_path / "view").write_text("n1 online")
    manager = SimpleNamespace(take_over=lambda _switchover: None, read=read)
    monkeypatch.setattr(tasks, "_local", lambda _limits: (NODE, manager))
    monkeypatch.setattr(tasks, "LOST_SECONDS", 2)
    monkeypatch.setattr(Poolers, "resume", lambda _self: (tmp_path / "resumed").touch())
    tasks.take_over(ORDER, "run")
    yield tmp_path
    (jobs.DIRECTORY / "hand-over.ended").touch()


def test_the_target_holds_the_lock_until_the_primarys_side_has_ended(target):
    for other in (lambda: tasks.take_over(ORDER, "other"), lambda: tasks.stop_standby(False, False), tasks.halt):
        with pytest.raises(PghaError, match="Another operation is in progress on n2"):
            other()
    assert not (target / "resumed").exists()
    to_the_end(lambda: tasks.take_over(ORDER, "run", ended=True))
    with operations.exclusive(NODE):
        assert (target / "resumed").exists()


@pytest.mark.parametrize("view", ["n2 online", "n1 lost"])
def test_without_the_playbook_it_resumes_pgbouncer_after_the_promotion_or_the_loss_of_the_primary(target, view):
    (target / "next").write_text(view)
    (target / "next").replace(target / "view")
    wait_until((target / "resumed").exists, 30, "PgBouncer is resumed")
    if view == "n1 lost":
        wait_until(lambda: not jobs.Job("take-over", "run").runs(), 30, "a failover can have the lock")
    assert config.SWITCHOVER.exists() is (view == "n2 online")
