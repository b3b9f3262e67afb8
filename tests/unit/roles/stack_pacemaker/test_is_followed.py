# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""An old primary may stream from the new one without a rebuild only if the new one has all of its WAL."""

from __future__ import annotations

import subprocess
from pathlib import Path

import pytest
from ansible_collections.pgha.cluster.tests.support.playbooks import PROJECT
from jinja2 import Template

TEMPLATE = PROJECT / "roles/stack_pacemaker/templates/pgha-is-followed.j2"
FIXTURES = PROJECT / "tests/fixtures/postgres"
SYSTEM_ID = "7710550411548550235"
"""System identifier of the captured server, which is on timeline 1 with its last checkpoint at 0/50000D8."""


def is_followed(directory: Path, situation: str, system_id: str, history: str, timeline: int = 1) -> bool:
    control = FIXTURES / f"15/controldata-{situation}.txt"
    (directory / "pg_controldata").write_text(f"#!/bin/sh\nsed 's/ID: *1$/ID: {timeline}/' {control}\n")
    (directory / "history").write_text(history)
    (directory / "psql").write_text(
        f"#!/bin/sh\ncase $2 in IDENTIFY_SYSTEM) echo '{system_id}|3|0/7000060|' ;; 'TIMELINE_HISTORY 3') "
        f"printf '00000003.history|'; cat {directory}/history ;; *) exit 2 ;; esac\n"
    )
    for name in ("pg_controldata", "psql"):
        (directory / name).chmod(0o755)
    variables = {
        "postgresql_bin_directory": str(directory),
        "postgresql_data_directory": str(directory),
        "pgha_topology": {"virtual": {"replication": {"address": "10.0.1.100"}}},
    }
    script = Template(TEMPLATE.read_text("utf-8")).render(variables)
    return subprocess.run(["sh", "-c", script], stderr=subprocess.DEVNULL, timeout=10, check=False).returncode == 0


@pytest.mark.parametrize(
    ("situation", "system_id", "history", "expected"),
    [
        pytest.param("stopped-primary", SYSTEM_ID, "1\t0/5000150\tno target\n\n2\t0/6000000\tx\n", True, id="all WAL"),
        pytest.param("stopped-primary", SYSTEM_ID, "1\t0/50000D8\tno target\n", False, id="last record missing"),
        pytest.param("stopped-primary", SYSTEM_ID, "1\t0/4FFFFF8\tno target\n", False, id="diverged earlier"),
        pytest.param("stopped-primary", SYSTEM_ID, "2\t0/5000150\tno target\n", False, id="another history"),
        pytest.param("stopped-primary", SYSTEM_ID, "", False, id="no history"),
        pytest.param("stopped-primary", "77", "1\t0/5000150\tno target\n", False, id="another cluster"),
        pytest.param("crashed-primary", SYSTEM_ID, "1\t1/0\tno target\n", False, id="it crashed"),
    ],
)
def test_the_new_primary_must_have_the_shutdown_checkpoint(
    tmp_path: Path, situation: str, system_id: str, history: str, *, expected: bool
) -> None:
    assert is_followed(tmp_path, situation, system_id, history) is expected


@pytest.mark.parametrize(("divergence", "expected"), [("0/3000060", True), ("0/3000100", False)])
def test_equal_timeline_ids_may_have_different_histories(tmp_path: Path, divergence: str, *, expected: bool) -> None:
    """Isolated nodes can choose the same timeline ID at different divergence points."""
    (tmp_path / "pg_wal").mkdir()
    (tmp_path / "pg_wal" / "00000002.history").write_text("1\t0/3000060\tno target\n")
    history = f"1\t{divergence}\tno target\n\n2\t0/5000150\tno target\n"
    assert is_followed(tmp_path, "stopped-primary", SYSTEM_ID, history, timeline=2) is expected
