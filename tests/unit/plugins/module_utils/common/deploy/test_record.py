# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The deploy record detects every change since the last deploy."""

from collections.abc import Callable
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.common.deploy import phases as deploy_phases
from ansible_collections.pgha.cluster.plugins.module_utils.common.deploy import record as deploy_record

NOW = {"asked": "a", "at": 1000.0, "traces": {"/etc/hosts": "1", "services": "a.service b.service"}}


def changed(**traces: str) -> dict[str, Any]:
    return {**NOW, "traces": {**NOW["traces"], **traces}}  # type: ignore[dict-item]


@pytest.mark.parametrize(
    ("record", "said"),
    [
        (NOW, []),
        ({}, ["no completed deploy is recorded"]),
        ({**NOW, "asked": "b"}, ["the inventory or the collection has changed since the last deploy"]),
        ({**NOW, "at": 1000.0 - 8 * 86400}, ["the last full deploy was more than a week ago"]),
        ({**NOW, "at": 1001.0}, ["the last full deploy was more than a week ago"]),
        (changed(**{"/etc/hosts": "2"}), ["changed since the last deploy: /etc/hosts"]),
        (changed(**{"/etc/gone": "2"}), ["changed since the last deploy: /etc/gone"]),
        (changed(services="a.service c.service"), ["c.service is not running"]),
        (changed(**{deploy_record.PRIVILEGES: ""}), []),
        (changed(**{"the cluster's resources": "2"}), ["changed since the last deploy: CIB resources"]),
        # Additional services are not a difference.
        (changed(services="a.service"), []),
        (changed(a="", b="", c="", d=""), ["changed since the last deploy: a, b, c, and 1 more"]),
    ],
)
def test_every_difference_is_reported(record: dict[str, Any], said: list[str]) -> None:
    assert deploy_record.compare(record, NOW)[0] == said


def _replaced(path: Path) -> None:
    """Recreate a file with the same content; a daemon may have read other content in between."""
    text = path.read_text()
    path.unlink()
    path.write_text(text)


@pytest.mark.parametrize(
    "change",
    [
        lambda path: path.write_text("two"),
        lambda path: path.chmod(0o600),
        lambda path: path.unlink(),
        lambda path: path.with_name("other").touch(),
        _replaced,
    ],
)
def test_every_change_to_a_file_changes_its_fingerprint(tmp_path: Path, change: Callable[[Path], Any]) -> None:
    path = tmp_path / "below" / "file"
    path.parent.mkdir()
    path.write_text("one")
    (tmp_path / "link").symlink_to("/nowhere")
    trees = [str(tmp_path), "/no/such/file"]
    before = deploy_record.files(trees)
    assert set(before) == {str(tmp_path), str(path.parent), str(path), str(tmp_path / "link")}
    assert deploy_record.files(trees) == before
    change(path)
    assert deploy_record.files(trees) != before


def test_the_fingerprint_of_a_proc_file_is_stable() -> None:
    name = "/proc/sys/vm/swappiness"
    before = deploy_record.files([name])
    assert before[name].endswith(" 0")
    assert deploy_record.files([name]) == before


@pytest.mark.parametrize(
    ("record", "phases"),
    [
        (NOW, []),
        ({**NOW, "inputs": {"pgha_users": "1"}}, ["pgpool"]),
        ({**NOW, "inputs": {"postgresql_hba": "1", "haproxy_max_lag": "1"}}, ["access", "haproxy"]),
        ({**NOW, "inputs": {"pgha_users": "1", "pgha_stack": "1"}}, list(deploy_phases.PHASES)),
        (changed(**{"/etc/postgresql/15/main/pg_hba.conf": "2"}), ["access"]),
        (changed(**{"/etc/postgresql/15/main/start.conf": "2"}), list(deploy_phases.PHASES)),
        (changed(services="pgha-pgbouncer.service"), ["pgbouncer"]),
        (changed(services="pgha-agent.service"), list(deploy_phases.PHASES)),
        ({**NOW, "at": 1000.0 - 8 * 86400}, list(deploy_phases.PHASES)),
    ],
)
def test_only_a_change_that_is_known_to_be_local_skips_phases(record, phases):
    assert deploy_record.compare(record, NOW)[1] == phases


def test_the_phase_nodes_never_runs_without_the_facts_and_checks_of_hosts():
    for phases in (*deploy_phases.VARIABLES.values(), *deploy_phases.STATE.values()):
        assert "nodes" not in phases or "hosts" in phases
    assert [deploy_phases.needs_facts([phase]) for phase in ("hosts", "access", "backups")] == [False, False, True]
