# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a deploy has left is recognised, and so is anything that has changed since."""

from __future__ import annotations

import os
from collections.abc import Callable, Sequence
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.common import deploy_record
from ansible_collections.pgha.cluster.plugins.module_utils.common.errors import PghaError
from ansible_collections.pgha.cluster.plugins.module_utils.common.runner import Completed

NOW = {"asked": "a", "at": 1000.0, "traces": {"/etc/hosts": "1", "services": "a.service b.service"}}


def changed(**traces: str) -> dict[str, Any]:
    return {**NOW, "traces": {**NOW["traces"], **traces}}  # type: ignore[dict-item]


@pytest.mark.parametrize(
    ("record", "said"),
    [
        (NOW, []),
        ({}, ["no complete deploy is on record"]),
        ({**NOW, "asked": "b"}, ["the inventory, or this collection, is not that of the last deploy"]),
        ({**NOW, "at": 1000.0 - 8 * 86400}, ["the last look at everything is a week old"]),
        ({**NOW, "at": 1001.0}, ["the last look at everything is a week old"]),
        (changed(**{"/etc/hosts": "2"}), ["not as the last deploy left it: /etc/hosts"]),
        (changed(**{"/etc/gone": "2"}), ["not as the last deploy left it: /etc/gone"]),
        (changed(services="a.service c.service"), ["c.service does not run"]),
        (changed(**{deploy_record.GRANTED: ""}), []),
        # A server may run more than it did.
        (changed(services="a.service"), []),
        (changed(a="", b="", c="", d=""), ["not as the last deploy left it: a, b, c, and 1 more"]),
    ],
)
def test_any_difference_is_told(record: dict[str, Any], said: list[str]) -> None:
    assert deploy_record.differences(record, NOW) == said


def _replaced(path: Path) -> None:
    """Give a file its old content again, as a daemon that read it in between does not know."""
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
def test_a_file_leaves_a_trace_of_all_that_counts(tmp_path: Path, change: Callable[[Path], Any]) -> None:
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


def test_what_the_kernel_shows_as_a_file_is_no_newer_at_each_look() -> None:
    name = "/proc/sys/vm/swappiness"
    before = deploy_record.files([name])
    assert before[name].endswith(" 0")
    assert deploy_record.files([name]) == before


CIB = """<cib epoch="{}"><configuration>
    <crm_config><cluster_property_set id="a"><nvpair id="l" name="last-lrm-refresh" value="{}"/></cluster_property_set>
    </crm_config>
    <nodes><node id="{}"/></nodes><resources><primitive id="{}"/></resources></configuration></cib>"""


def test_programs_are_asked_where_they_are(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    """A failover and cleaning up after a failure are no change, and a program that hangs is one."""
    for program in ("cibadmin", "systemctl"):
        (tmp_path / program).touch()
    monkeypatch.setitem(os.environ, "PATH", str(tmp_path))

    def seen(cib: str | None) -> dict[str, str]:
        def runner(argv: Sequence[str], **_options: Any) -> Completed:
            if argv[0] == "systemctl":
                return Completed(0, "Id=a.service\nUnitFileState=enabled\n\nId=b.service\nUnitFileState=static\n", "")
            if cib is None:
                raise PghaError("cibadmin gave no answer")
            return Completed(0, cib, "")

        return deploy_record.traces(runner, [], 5432)

    before = seen(CIB.format(1, 1, 1, 1))
    assert before["services"] == "a.service"
    assert {"the cluster's resources", "the cluster's crm_config"} < set(before)
    assert seen(CIB.format(2, 2, 2, 1)) == before
    assert seen(CIB.format(2, 2, 2, 1).replace('<nvpair id="l" name="last-lrm-refresh" value="2"/>', "\n  ")) == before
    assert seen(CIB.format(1, 1, 1, 2)) != before
    assert seen(None) != seen(None)
