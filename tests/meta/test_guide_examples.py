# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Each code block of the guides is used by a test, and our own commands in them are valid."""

import ast
import re
import shlex

import pytest
from ansible.cli.playbook import PlaybookCLI
from ansible.parsing.splitter import parse_kv
from ansible.template import Templar
from ansible_collections.pgha.cluster.plugins.module_utils.inventory.schema import PREFIX, RUN_OPTIONS, VARIABLES
from ansible_collections.pgha.cluster.plugins.module_utils.node import cli
from ansible_collections.pgha.cluster.plugins.plugin_utils.controller_checks import refuse_invalid_options
from ansible_collections.pgha.cluster.tests.support import guides

from . import house

OURS = re.compile(r"(?:\.venv/bin/)?(ansible-playbook|pgha|make) ")
"""These lines need no test of their own. test_docs.py looks for the targets of make."""


def lines_of(program):
    lines = {line for page in guides.PAGES for block in guides.blocks(page, "sh") for line in block.splitlines()}
    return sorted(line for line in lines if (found := OURS.match(line)) and found[1] == program)


def taken_by_tests():
    """Yield the blocks that the tests ask for. That fails for one which a page no longer has."""
    for path in house.files("tests/*.py"):
        text = path.read_text(encoding="utf-8")
        for call in ast.walk(ast.parse(text)) if re.search(r"guides\.(example|blocks)", text) else ():
            if isinstance(call, ast.Call) and all(isinstance(one, ast.Constant) for one in call.args[:2]):
                match ast.unparse(call.func), [one.value for one in call.args[:2]]:
                    case "guides.example", [page, mark]:
                        yield guides.example(page, mark)
                    case "guides.blocks", [page, language]:
                        yield from guides.blocks(page, language)


def test_each_block_is_used_by_a_test():
    taken = set(taken_by_tests())
    unused = [
        f"{page}:\n{block}"
        for page in guides.PAGES
        for block in guides.blocks(page)
        # tests/local/playbooks/test_guides.py validates all YAML.
        if block not in {*taken, *guides.blocks(page, "ya?ml")}
        and not (block in guides.blocks(page, "sh") and all(map(OURS.match, block.splitlines())))
    ]
    assert not unused, "Use these in a test, with guides.example():\n" + "\n".join(unused)


@pytest.mark.parametrize("line", lines_of("ansible-playbook"))
def test_a_playbook_takes_its_options(line):
    words = shlex.split(line, comments=True)
    command = PlaybookCLI(words)
    command.init_parser()
    given = command.parser.parse_args(words[1:])
    [playbook] = (name.removeprefix("pgha.cluster.") for name in given.args)
    assert (house.ROOT / f"playbooks/{playbook}.yml").exists()
    # A comment may offer a further one.
    for option in map(parse_kv, {*given.extra_vars, *re.findall(r"-e ([^\s,]+=\S*[^\s,])", line)}):
        refuse_invalid_options(Templar(), option)
        for name in {name.removeprefix(PREFIX) for name in option} & RUN_OPTIONS:
            assert playbook in VARIABLES[name].playbooks, f"{playbook} ignores {PREFIX}{name}"


@pytest.mark.parametrize("line", lines_of("pgha"))
def test_pgha_takes_its_arguments(line):
    words = shlex.split(line, comments=True)
    assert cli.parser().parse_args(words[1:]).verb == words[1]
