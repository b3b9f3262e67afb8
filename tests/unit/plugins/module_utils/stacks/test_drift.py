# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Drift in files, against a real deploy record."""

from pathlib import Path

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.common.deploy import record as deploy_record
from ansible_collections.pgha.cluster.plugins.module_utils.stacks import drift


def test_only_what_counts_is_drift(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(drift, "FILES", (f"{tmp_path}/pgha-*",))
    monkeypatch.setattr(drift, "SECRETS", (f"{tmp_path}/secret-*",))
    names = ("pgha-edited", "pgha-gone", "pgha-restored", "secret-edited", "secret-opened", "other")
    for name in names:
        (tmp_path / name).write_text("deployed")
        (tmp_path / name).chmod(0o600)
    traces = deploy_record.files([str(tmp_path)])
    for name in ("pgha-edited", "secret-edited", "other"):
        (tmp_path / name).write_text("edited")
    (tmp_path / "pgha-restored").write_text("deployed")
    (tmp_path / "pgha-gone").unlink()
    (tmp_path / "secret-opened").chmod(0o644)
    assert sorted(one.replace(f"{tmp_path}/", "") for one in drift.changed_files(traces)) == [
        "pgha-edited has changed since the last deploy",
        "pgha-gone is missing",
        "the mode or owner of secret-opened has changed since the last deploy",
    ]


@pytest.mark.parametrize(
    ("text", "mode"),
    [("# auto\n\n manual # ours\n", "manual"), ("auto\nmanual\n", "auto"), ("", "auto"), (None, "auto")],
)
def test_start_conf_is_read_as_debian_reads_it(tmp_path: Path, text: str | None, mode: str) -> None:
    if text is not None:
        (tmp_path / "start.conf").write_text(text)
    assert drift.start_mode(tmp_path) == mode
