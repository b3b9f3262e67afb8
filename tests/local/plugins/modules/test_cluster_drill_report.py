# SPDX-License-Identifier: GPL-3.0-or-later
"""The module cluster_drill_report."""

import json
from pathlib import Path

from ansible_collections.pgha.cluster.tests.support.local.module_process import run_module


def test_a_drill_that_never_started_has_both_reports_and_fails(tmp_path):
    expected = {"cluster": "demo", "stack": "vote", "mode": "sync"}
    result = run_module("cluster_drill_report", {"expected": expected, "faults": ["kill"], "directory": str(tmp_path)})
    data, page = (Path(one).read_text(encoding="utf-8") for one in result["files"])
    assert (json.loads(data), result["report"]["passed"], result["report"]["lost"]) == (result["report"], False, None)
    assert "Not run: kill." in page
