# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Each name that the manual of the last release shows to users still exists, or has its upgrade step in the changelog.

The reference stands for today's code, because another test keeps it current.
"""

import re
import subprocess
from collections.abc import Iterator
from pathlib import Path

import pytest
import yaml
from ansible_collections.pgha.cluster.plugins.module_utils.agent.core.model import TIMING_KEYS
from ansible_collections.pgha.cluster.plugins.module_utils.node.monitoring import endpoints
from ansible_collections.pgha.cluster.tests.support.operations import releases

from . import house

VERSION, COMMIT = (0, 4, 0), releases.RELEASE_0_4_0
Names = Iterator[tuple[str, str]]
"""What each name belongs to, and the name."""


def find(pattern: str, page: Path) -> list[str]:
    return re.findall(pattern, page.read_text(encoding="utf-8"), re.MULTILINE)


def in_reference(tree: Path) -> Names:
    """Playbooks, variables with their keys and values, modules, commands, options, events, metrics, codes and JSON."""
    pages = tree / "docs/reference"
    yield from (("playbook", name) for name in find(r"^## ([a-z_]+)$", pages / "playbooks.md"))
    variable = ""
    for heading, key in find(r"^### (\w+)$|^\| `([^`]+)` \|", pages / "variables.md"):
        variable = heading or variable
        yield (variable, key) if key else ("variable", variable)
    for page in ("plugins", "cli", "node-services", "finding-codes", "status-json", "drill-json"):
        yield from ((page, name) for name in find(r"^\| `([^`]+)` \| (?!`)", pages / f"{page}.md"))
        for verb, options in find(r"^\| `?(\w+)`? \| `(-[^`]+)` \|", pages / f"{page}.md"):
            yield from ((f"{page} {verb}", option) for option in re.findall(r"(?<!\S)-[\w-]+", options))


def module_options(tree: Path) -> Names:
    for module in find(r"^\| `(\w+)` \|", tree / "docs/reference/plugins.md"):
        (text,) = find(r'(?s)^DOCUMENTATION = r"""(.*?)"""', tree / f"plugins/modules/{module}.py")
        documentation = yaml.safe_load(text)
        parts = [documentation]
        for name in documentation["extends_documentation_fragment"]:
            file, _dot, part = name.removeprefix("pgha.cluster.").partition(".")
            source = tree / f"plugins/doc_fragments/{file}.py"
            parts += map(yaml.safe_load, find(rf'(?s)^    {part.upper() or "DOCUMENTATION"} = r"""(.*?)"""', source))
        yield from ((module, option) for part in parts for option in part.get("options") or ())


def of_roles(tree: Path) -> Names:
    """The variables of the public roles, and the entry points that their pages or the stacks' contract name."""
    contract = find(r"^\| `(\w+)` \|", tree / "docs/stack-operations.md")
    for role in find(r"^\| \[(\w+)\]\(\.\./\.\./roles/\S+ \| (?!internal)", tree / "docs/reference/README.md"):
        for spec in house.load(tree / f"roles/{role}/meta/argument_specs.yml")["argument_specs"].values():
            yield from ((role, name) for name in spec.get("options") or ())
        named = find(r"`(?:tasks_from: )?(\w+)`", tree / f"roles/{role}/README.md")
        named += contract if role.startswith("stack_") else []
        yield from ((role, name) for name in named if (tree / f"roles/{role}/tasks/{name}.yml").exists())


def announced() -> set[str]:
    """Return the names in the first sentence of each removal. The rest of an entry names what replaces them."""
    entries = house.load(house.ROOT / "changelogs/changelog.yaml")["releases"]
    changes = [entry["changes"] for version, entry in entries.items() if tuple(map(int, version.split("."))) > VERSION]
    changes += map(house.load, house.files("changelogs/fragments/*.yml"))
    sentences = (entry.partition(". ")[0] for one in changes for entry in one.get("removed_features", ()))
    return {name for sentence in sentences for name in re.findall(r"``([^`]+)``", sentence)}


def lost(shown: set[tuple[str, str]], present: set[tuple[str, str]]) -> list[tuple[str, str]]:
    assert shown
    removed = announced()
    return sorted((owner, name) for owner, name in shown - present if name not in removed)


@pytest.fixture(scope="module")
def released(tmp_path_factory: pytest.TempPathFactory) -> Path:
    return releases.export(COMMIT, tmp_path_factory.mktemp("release"))


@pytest.mark.parametrize("names", [in_reference, module_options, of_roles])
def test_a_name_exists_or_has_its_upgrade_step(released, names):
    assert not lost(set(names(released)), set(names(house.ROOT)))


def test_a_route_exists_or_has_its_upgrade_step(released):
    shown = {("route", path) for path in find(r"(?:^\| |, )`(/[a-z-]+)`(?=,| \|)", released / "docs/guides/health.md")}
    assert not lost(shown, {one for one in shown if endpoints.respond("GET", one[1], None).status != 404})


def test_a_timing_key_exists_or_has_its_upgrade_step(released):
    rows = find(r"^\| `(\w+)` \| `(\w+)` \|$", released / "docs/glossary.md")
    assert not lost({("timing", key) for row in rows for key in row}, {("timing", key) for key in TIMING_KEYS})


def test_a_clone_without_the_commit_says_how_to_get_it(tmp_path):
    subprocess.run(["git", "init", "--quiet", str(tmp_path)], check=True)
    with pytest.raises(releases.HistoryError, match="git fetch --unshallow"):
        releases.export(COMMIT, tmp_path / "tree", tmp_path)
