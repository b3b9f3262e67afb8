# SPDX-License-Identifier: GPL-3.0-or-later
"""The module cluster_drill_check."""

import json

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.operations.drill import DATA_LOSS
from ansible_collections.pgha.cluster.tests.support.local.module_process import run_module
from ansible_collections.pgha.cluster.tests.support.operations.playbooks import PROJECT


def check(*, mode="sync", reached=True, **options):
    given = json.loads((PROJECT / "tests/fixtures/status/pacemaker.json").read_text())
    given["expected"]["mode"], given["servers"][1]["reached"] = mode, reached
    text = json.dumps(given)
    if mode == "async":
        text = text.replace('"sync"', '"async"').replace("STREAMING|SYNC", "STREAMING|ASYNC").replace(":sync", ":async")
    given = json.loads(text)
    return run_module("cluster_drill_check", {"servers": given["servers"], "expected": given["expected"], **options})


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
