# SPDX-License-Identifier: GPL-3.0-or-later
"""The dashboard's backup panels, evaluated by promtool on what the nodes serve at /metrics."""

import json

from ansible_collections.pgha.cluster.plugins.module_utils.model.backups import BackupState
from ansible_collections.pgha.cluster.plugins.module_utils.node.monitoring import metrics
from ansible_collections.pgha.cluster.plugins.module_utils.node.state.snapshot import (
    PRIMARY,
    STANDBY,
    ManagerView,
    ServiceView,
    Snapshot,
)
from ansible_collections.pgha.cluster.tests.support.local.promtool import must_pass, needs_promtool
from ansible_collections.pgha.cluster.tests.support.operations.playbooks import PROJECT

DASHBOARD = json.loads((PROJECT / "roles/monitoring/files/pgha-dashboard.json").read_text(encoding="utf-8"))
QUERIES = [target["expr"] for panel in DASHBOARD["panels"] for target in panel["targets"]]


def series(node, role, **backup):
    views = ManagerView(role=role), ServiceView(state=role)
    state = Snapshot("demo", node, "vote", *views, backup=BackupState(checked=True, **backup))
    for line in metrics.render(state).splitlines():
        if not line.startswith(("#", metrics.EVENTS[0])):
            name, value = line.split()
            yield {"series": f'{name}{{cluster="demo", node="{node}"}}', "values": value}


@needs_promtool
def test_the_backup_panels_show_the_primarys_backup_the_latest_verification_and_the_archive_lag(tmp_path):
    queries = [one.replace("$cluster", "demo") for one in QUERIES if "pgha_backup_" in one or "pgha_archive_" in one]
    test = {
        "input_series": [
            *series("n1", PRIMARY, backup_age=10, verified_age=500, lag_bytes=4096),
            *series("n2", STANDBY, backup_age=99, verified_age=30),
        ],
        "promql_expr_test": [
            {"expr": f"max({query})", "eval_time": "0m", "exp_samples": [{"labels": "{}", "value": value}]}
            for query, value in zip(queries, (10, 30, 4096), strict=True)
        ],
    }
    must_pass(tmp_path, tests=[test])
