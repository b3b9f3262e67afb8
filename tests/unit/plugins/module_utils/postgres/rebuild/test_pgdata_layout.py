# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The data directory must not be a mount point, and its parent must not be shared with other users."""

from pathlib import Path

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.common.errors import PghaError
from ansible_collections.pgha.cluster.plugins.module_utils.operations.deploy import (
    plan,
    refuse_bad_layout,
    refuse_to_cover,
)
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.rebuild.pgdata_layout import inspect
from ansible_collections.pgha.cluster.plugins.module_utils.stacks.registry import STACKS
from ansible_collections.pgha.cluster.tests.support.fakes.cluster_facts import discover


def shared(data: Path | str, owner: str = "postgres") -> bool:
    return bool(inspect(Path(data), owner)["shared"])


def test_a_parent_with_foreign_files_counts_as_shared(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    assert shared("/pgdata")
    assert shared("/var/lib/pgdata")
    assert not shared(tmp_path / "missing" / "main")
    for own in ("main", "main.pgha-old-20260101", "lost+found"):
        (tmp_path / own).mkdir()
        assert not shared(tmp_path / "main"), "a dedicated file system"
    (tmp_path / "vmlinuz.old").symlink_to("nowhere")
    assert shared(tmp_path / "main", "postgres")
    (tmp_path / "vmlinuz.old").unlink()
    monkeypatch.setattr(Path, "owner", lambda path: "postgres" if path.name == "fast" else "root")
    (tmp_path / "fast").mkdir()
    assert not shared(tmp_path / "main"), "a tablespace that an interrupted deploy created"
    (tmp_path / "mail").mkdir()
    assert shared(tmp_path / "main")
    assert not shared(tmp_path / "main", "root"), "PostgreSQL's user already owns it"


def test_a_disk_is_not_mounted_over_foreign_files(tmp_path: Path) -> None:
    data = tmp_path / "15" / "main"
    for own in ("main", "main.pgha-old-20260101", "lost+found", ".pgpass"):
        (tmp_path / "15" / own).mkdir(parents=True)
    found = {"name": "n2", "postgres": {"ground": inspect(data, "postgres")}}
    refuse_to_cover(discover([found]).nodes[0])
    (tmp_path / "15" / "reports").mkdir()
    found = {"name": "n2", "postgres": {"ground": inspect(data, "postgres")}}
    owned = {"name": "n2", "postgres": {"ground": inspect(data, data.owner())}}
    plan(STACKS["drbd"], discover([owned], stack="drbd", resources=["filesystem"]), "n2")
    with pytest.raises(PghaError, match=r"mounted on .*/15, over reports\.") as refused:
        plan(STACKS["drbd"], discover([found], stack="drbd"), "n2")
    assert f"{tmp_path}/pgha/main" in str(refused.value.as_result())
    assert inspect(Path("/proc/main"), "postgres")["beside"][-1] == "a file system of its own"


def test_a_data_directory_that_a_clone_could_not_replace_is_refused() -> None:
    def refused(data: str, kept: set[str], **changed: bool) -> None:
        refuse_bad_layout(
            discover([{"name": "n2", "postgres": {"ground": inspect(Path(data), "postgres") | changed}}]).nodes[0],
            kept="n2" in kept,
        )

    refused("/nowhere/main", set())
    for kept in (set(), {"n2"}):
        with pytest.raises(PghaError, match="other users have files in /: ") as shared:
            refused("/pgdata", kept)
        assert "/pgdata/main" in str(shared.value.as_result())
    with pytest.raises(PghaError, match="/proc on n2 is a mount point"):
        refused("/proc", set(), shared=False)
    refused("/proc", {"n2"}, shared=False)
