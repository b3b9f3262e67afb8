# SPDX-License-Identifier: GPL-3.0-or-later
"""The command pgha: its output and its exit statuses."""

import json
from dataclasses import replace

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.node import cli, config
from ansible_collections.pgha.cluster.plugins.module_utils.node.monitoring import events, nagios
from ansible_collections.pgha.cluster.plugins.module_utils.node.state.snapshot import ManagerView, RejoinView
from ansible_collections.pgha.cluster.tests.support.fakes.node_states import (
    PRIMARY,
    REPORT,
    STANDBY,
    judged,
    with_manager,
    with_service,
)

STOPPED = with_manager(with_service(STANDBY, state="stopped", streaming=False, lag_bytes=None), role="")


@pytest.fixture(name="pgha")
def _pgha(tmp_path, capsys):
    files = [tmp_path / name for name in ("node.json", "state.json", "events.jsonl")]
    files[0].write_text(json.dumps({"cluster": "demo", "name": "n1", "stack": "pacemaker", "from_a_later_release": 1}))

    def run(words, state=None):
        files[1].write_text(state.as_json() if state else "")
        status = cli.main(words.split(), *files)
        return status, "".join(capsys.readouterr())

    return run


@pytest.mark.parametrize(
    ("state", "status", "text"),
    [
        (PRIMARY, 0, "PGHA OK - n1 is primary, and the cluster is redundant | lag=0B;"),
        (with_service(PRIMARY, replicas=[]), 1, "NOT REDUNDANT: n1 is the only node"),
        (with_manager(PRIMARY, paused=True, report=replace(REPORT, maintenance=True)), 1, "is in maintenance mode"),
        (with_manager(STANDBY, primary="", switchover=True), 1, "a switchover is in progress"),
        (replace(STOPPED, rejoin=RejoinView("running", "rewind")), 1, "n2 is rejoining by itself (running, rewind)"),
        (replace(STOPPED, rejoin=RejoinView("waiting", "a|b")), 2, "does not rejoin by itself: a/b | lag=U;"),
        (replace(STOPPED, rejoin=RejoinView("failed", "password authentication failed")), 2, "interrupted rotation"),
        (with_manager(STANDBY, primary=""), 2, "there is no primary"),
        (with_manager(STANDBY, quorum=False), 2, "have no quorum"),
        (with_manager(PRIMARY, fencing={"n2": "failed"}), 2, "fencing of n2 failed"),
        (with_service(STANDBY, lag_bytes=2**30), 2, "the replication lag"),
        (replace(PRIMARY, manager=ManagerView()), 2, "Pacemaker is not running on n1"),
        (STOPPED, 2, "the service on n2 is stopped"),
        (None, 3, "PGHA UNKNOWN - pgha-observer"),
    ],
)
def test_check_follows_the_conventions_of_nagios(pgha, state, status, text):
    found, output = pgha("check", state and judged(state))
    assert (found, text in output, output.count("\n")) == (status, True, 1), output


def test_a_passive_node_of_a_moving_disk_is_ok():
    assert nagios.check(judged(replace(STOPPED, stack="drbd")), 1, 2, streaming=False)[0] == 0


def test_a_state_of_the_previous_release_has_no_verdict(pgha):
    status, output = pgha("check", replace(PRIMARY, state=""))
    assert (status, "has published no verdict" in output) == (3, True)


def test_a_usage_error_is_unknown_to_nagios_and_2_otherwise(pgha):
    assert [pgha(words)[0] for words in ("check --lag-warning much", "events -n 0", "stauts")] == [3, 2, 2]
    assert pgha("check --lag-warning 1kB", STANDBY)[0] == 1


def test_status(pgha):
    assert pgha("status", PRIMARY)[1].startswith("demo (pacemaker): primary n1; redundant\n")
    assert json.loads(pgha("status --json", STANDBY)[1])["role"] == "standby"
    assert pgha("status")[0] == cli.STALE


def test_only_the_latest_events_are_kept(pgha, tmp_path):
    assert pgha("events") == (0, "No events.\n")
    data = [events.Event(events.Kind.FENCED, "n2", f"number {n}").as_data("demo", "n1", n, n, n) for n in range(600)]
    events.record(data, tmp_path / "events.jsonl")
    assert pgha("events -n 1")[1].endswith("fenced: number 599\n")
    assert json.loads(pgha("events --json -n 1000")[1]) == data[-events.KEPT :]


def test_a_missing_configuration_says_what_to_do(tmp_path, capsys):
    assert cli.main(["status"], tmp_path / config.PATH.name) == cli.FAILED
    assert "run the deploy playbook" in capsys.readouterr().err
