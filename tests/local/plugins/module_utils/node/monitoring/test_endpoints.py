# SPDX-License-Identifier: GPL-3.0-or-later
"""The status code of each path, and the metrics."""

import json
import subprocess

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.node.monitoring import endpoints, metrics
from ansible_collections.pgha.cluster.plugins.module_utils.node.state import snapshot
from ansible_collections.pgha.cluster.tests.support.fakes.node_states import (
    PRIMARY,
    STANDBY,
    with_manager,
    with_service,
)
from ansible_collections.pgha.cluster.tests.support.local.promtool import needs_promtool

PATHS = ("/primary", "/replica", "/sync", "/async", "/read-only", "/health", "/status")


def code(target, state, method="GET"):
    return endpoints.respond(method, target, state).status.value


@pytest.mark.parametrize(
    ("state", "passing"),
    [
        pytest.param(PRIMARY, "/primary /read-only /health /status", id="primary"),
        pytest.param(STANDBY, "/replica /sync /read-only /health /status", id="synchronous standby"),
        pytest.param(with_service(STANDBY, streaming=False), "/replica /async /read-only /health /status", id="alone"),
        pytest.param(with_manager(PRIMARY, role=""), "/health /status", id="only PostgreSQL says primary"),
        pytest.param(with_service(PRIMARY, state="standby"), "/health /status", id="only the manager says primary"),
        pytest.param(with_service(PRIMARY, state=snapshot.UNRESPONSIVE), "/status", id="hanging"),
        pytest.param(None, "", id="stale"),
    ],
)
def test_the_paths_that_pass(state, passing):
    assert {path: code(path, state) for path in PATHS} == {one: 200 if one in passing.split() else 503 for one in PATHS}


@pytest.mark.parametrize("path", ["/", "/master", "/leader", "/read-write", "/primary/", "/primary?x=1"])
def test_other_names_of_the_primary_check(path):
    assert (code(path, PRIMARY), code(path, STANDBY)) == (200, 503)


@pytest.mark.parametrize(
    ("lag", "expected"),
    [("2048", 200), ("2047", 503), ("2kB", 200), ("2+KB", 200), ("1kb", 503), ("", 400), ("-1", 400), ("1e9", 400)],
)
def test_a_lag_limit(lag, expected):
    assert code(f"/replica?lag={lag}", STANDBY) == expected


def test_an_unknown_lag_exceeds_every_limit():
    assert code("/replica?lag=1TB", with_service(STANDBY, streaming=False, lag_bytes=None)) == 503


def test_nothing_can_be_changed_and_no_request_is_echoed():
    assert [code("/primary", PRIMARY, method) for method in ("POST", "PATCH", "OPTIONS")] == [405, 405, 200]
    for target in ("/<script>", "/replica?lag=<script>"):
        assert "script" not in endpoints.respond("GET", target, STANDBY).body


def test_a_published_state_expires_and_may_come_from_a_newer_release(tmp_path):
    path, data = tmp_path / "state.json", json.loads(STANDBY.as_json())
    assert snapshot.read(0, path) is None
    path.write_text(json.dumps({**data, "new": 1, "manager": {**data["manager"], "new": 1}, "valid_until": 7}))
    assert (snapshot.read(7, path).report(), snapshot.read(7.1, path)) == (STANDBY.report(), None)


def test_metrics_have_values_only_while_they_are_current():
    assert {"pgha_is_sync_standby 1", "pgha_replication_lag_bytes 2048"} <= set(metrics.render(STANDBY).splitlines())
    assert [one for one in metrics.render(None).splitlines() if one[0] != "#"] == ["pgha_state_fresh 0"]


@needs_promtool
def test_promtool_accepts_the_metrics():
    argv = ["promtool", "check", "metrics"]
    done = subprocess.run(argv, input=metrics.render(PRIMARY), capture_output=True, text=True, check=False)
    assert done.returncode == 0, done.stderr
