# SPDX-License-Identifier: GPL-3.0-or-later
"""``operations.drill.check``."""

import json
from pathlib import Path

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.operations.drill import DATA_LOSS
from ansible_collections.pgha.cluster.tests.support.local.module_process import run_call
from ansible_collections.pgha.cluster.tests.support.operations.playbooks import PROJECT


def check(*, mode="sync", reached=True, **options):
    given = json.loads((PROJECT / "tests/fixtures/status/pacemaker.json").read_text())
    given["expected"]["mode"], given["servers"][1]["reached"] = mode, reached
    text = json.dumps(given)
    if mode == "async":
        text = text.replace('"sync"', '"async"').replace("STREAMING|SYNC", "STREAMING|ASYNC").replace(":sync", ":async")
    given = json.loads(text)
    return run_call("operations.drill.check", {"observed": given["servers"], "expected": given["expected"], **options})


def test_a_healthy_cluster_gets_every_fault():
    assert check()["faults"] == ["switchover", "kill", "hang", "stall", "fence_standby", "fence_primary"]


@pytest.mark.parametrize(
    ("options", "why"),
    [
        ({"reached": False}, "The cluster is degraded"),
        ({"faults": ["flood"]}, "There is no fault flood"),
        ({"faults": ["isolate_primary"]}, "needs pgha_etcd"),
        ({"client": "n2"}, "which the drill may power off"),
    ],
)
def test_a_refusal(options, why):
    assert why in check(**options)["msg"]


def test_a_crash_in_async_mode_needs_consent():
    assert f"-e pgha_accept={DATA_LOSS}" in check(mode="async", faults=["kill"])["msg"]
    assert check(mode="async", faults=["kill"], accept=[DATA_LOSS])["faults"] == ["kill"]
    assert check(mode="async", faults=["stall"])["faults"] == ["stall"]


def test_a_drill_that_never_started_has_both_reports_and_fails(tmp_path):
    expected = {"cluster": "demo", "stack": "vote", "mode": "sync"}
    result = run_call(
        "operations.drill.write_report", {"expected": expected, "faults": ["kill"], "directory": str(tmp_path)}
    )
    data, page = (Path(one).read_text(encoding="utf-8") for one in result["files"])
    assert (json.loads(data), result["report"]["passed"], result["report"]["lost"]) == (result["report"], False, None)
    assert "Not run: kill." in page
