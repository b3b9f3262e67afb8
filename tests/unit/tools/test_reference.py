# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The committed reference pages match the code."""

import re

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.model.codes import Code
from ansible_collections.pgha.cluster.tools import reference


@pytest.mark.parametrize("name", reference.PAGES)
def test_page_is_current(name):
    committed = (reference.DIRECTORY / name).read_text(encoding="utf-8")
    assert committed == reference.render(name), "run: make reference"


def test_only_imported_playbooks_are_left_out():
    sources = {path.stem: path.read_text(encoding="utf-8") for path in (reference.ROOT / "playbooks").glob("*.yml")}
    imported = set(re.findall(r"import_playbook: (\w+)\.yml", "".join(sources.values())))
    public, _heading, internal = reference.render("playbooks.md").partition("## Internal playbooks")
    documented = {*re.findall(r"^## (\w+)", public, re.MULTILINE), *re.findall(r"`(\w+)`", internal)}
    assert set(sources) - imported <= documented


def test_finding_codes_in_the_runbooks_exist():
    text = "".join(page.read_text(encoding="utf-8") for page in reference.ROOT.glob("docs/runbooks/*.md"))
    listed = re.findall(r"`(\w+)`", " ".join(re.findall(r"^Findings: .*", text, re.MULTILINE)))
    in_first_column = re.findall(r"^\| [^|]* \(`([a-z]+_\w+)`\)", text, re.MULTILINE)
    assert listed
    assert in_first_column
    assert set(listed + in_first_column) <= {code.code for code in Code}


def test_table_cells_stay_on_one_line_and_escape_the_separator():
    assert reference.table(("A",), [("x|y\n z",)]) == "| A |\n|---|\n| x\\|y z |"


def test_nested_json_keys_get_their_full_path():
    name = {"type": "str", "description": ["See C(n1).", "More."], "choices": ["a"]}
    returned = {"nodes": {"type": "list", "elements": "dict", "description": "All.", "contains": {"name": name}}}
    assert list(reference.json_keys(returned)) == [
        ("`nodes`", "list of dict", "All."),
        ("`nodes[].name`", "str", "See `n1`. More. One of `a`."),
    ]
