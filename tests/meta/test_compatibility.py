# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Whatever was written against a release still finds its names, with the same types."""

from __future__ import annotations

import json
import shutil
import subprocess
from pathlib import Path

import pytest
from ansible_collections.pgha.cluster.tests.compat.shape import Shape, breaks
from ansible_collections.pgha.cluster.tests.compat.surface import HERE, PARTS, SNAPSHOTS, modules, public
from ansible_collections.pgha.cluster.tests.support.operations import releases

from . import house

PROMISED: dict[str, dict[str, Shape]] = {
    name: json.loads((HERE / f"{name}.json").read_text(encoding="utf-8")) for name in SNAPSHOTS
}
BEFORE: Shape = {"m": [], "m.a": ["str"], "m.a choices": ["x", "y"], "m.b": ["list of int"], "m.b required": ["b"]}


@pytest.mark.parametrize("part", PARTS)
def test_no_public_name_is_removed_or_retyped(part: str) -> None:
    promised = {name: PROMISED[name][part] for name, (_commit, parts) in SNAPSHOTS.items() if part in parts}
    assert promised
    assert all(promised.values())
    current = PARTS[part](house.ROOT)
    broken = [
        f"{line} (in {name})" for name, names in promised.items() for line in breaks(public(names, part), current)
    ]
    assert not broken, "\n".join(broken)


@pytest.mark.parametrize(
    ("removed", "changed", "broken"),
    [
        ("m.a", {}, ["m.a: removed"]),
        ("", {"m.a": ["int"]}, ["m.a: was ['str'], is ['int']"]),
        ("", {"m.a choices": ["x"]}, ["m.a choices: was ['x', 'y'], is ['x']"]),
        ("", {"m.c": ["str"], "m.c required": ["c"]}, ["m.c: now required"]),
        ("", {"m.c": ["str"], "m.a choices": ["x", "y", "z"], "n": [], "n.a required": ["a"]}, []),
        ("", {"m.c": ["list of int"], "m.c required": ["c", "b"], "m.b required": ["c", "b"]}, []),
        ("m.a choices", {"m.a": ["any"], "m.b": ["list of any"]}, []),
    ],
)
def test_what_counts_as_a_break(removed: str, changed: Shape, broken: list[str]) -> None:
    assert breaks(BEFORE, {name: kinds for name, kinds in BEFORE.items() if name != removed} | changed) == broken


@pytest.mark.parametrize(
    ("part", "file", "text", "changed", "broken"),
    [
        ("pgha", "node/cli.py", "DENIED, STALE = 1, 3, 4", "DENIED, STALE = 1, 3, 5", "status (stale) exits with: was"),
        ("health", "node/monitoring/endpoints.py", '"/master", ', "", "GET /master: removed"),
        ("metrics", "node/monitoring/metrics.py", '"pgha_timeline"', '"pgha_tli"', "pgha_timeline: removed"),
        ("events", "node/monitoring/events.py", '"node": self.node,', "", "event .node: removed"),
    ],
)
def test_a_change_to_the_code_is_reported(
    tmp_path: Path, *, part: str, file: str, text: str, changed: str, broken: str
) -> None:
    copy = tmp_path / ".collections/ansible_collections/pgha/cluster/plugins/module_utils"
    shutil.copytree(house.ROOT / "plugins/module_utils", copy)
    (copy / file).write_text((copy / file).read_text(encoding="utf-8").replace(text, changed), encoding="utf-8")
    assert [line for line in breaks(PROMISED["0.2.0"][part], PARTS[part](tmp_path)) if line.startswith(broken)]


def test_a_renamed_module_counts_under_its_redirect_and_aliases(tmp_path: Path) -> None:
    namespace = tmp_path / ".collections/ansible_collections/pgha"
    for directory in (namespace, tmp_path / "meta", tmp_path / "plugins/modules"):
        directory.mkdir(parents=True)
    (namespace / "cluster").symlink_to(tmp_path)
    (tmp_path / "meta/runtime.yml").write_text("plugin_routing: {modules: {old: {redirect: pgha.cluster.new}}}")
    (tmp_path / "plugins/modules/new.py").write_text(
        'DOCUMENTATION = """{module: new, short_description: x, description: x,'
        ' options: {after: {description: x, type: int, aliases: [before]}}}"""'
    )
    assert breaks({"old": [], "old.before": ["int"], "gone": []}, modules(tmp_path)) == ["gone: removed"]


def test_a_clone_without_the_commit_says_how_to_get_it(tmp_path: Path) -> None:
    subprocess.run(["git", "init", "--quiet", str(tmp_path)], check=True)
    with pytest.raises(releases.HistoryError, match="git fetch --unshallow"):
        releases.export(releases.FORMAT_1, tmp_path / "tree", tmp_path)
