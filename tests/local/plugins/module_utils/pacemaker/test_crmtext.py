# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Parsing crmsh text: line numbers, secrets, error messages, and agreement with the real crmsh."""

import shutil
from pathlib import Path

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.common.errors import ParseError
from ansible_collections.pgha.cluster.plugins.module_utils.common.runner import run
from ansible_collections.pgha.cluster.plugins.module_utils.pacemaker import cib, configure
from ansible_collections.pgha.cluster.plugins.module_utils.pacemaker.crmtext import (
    SETS,
    error_messages,
    is_secret,
    parse_text,
    secret_values,
    without_secrets,
)
from ansible_collections.pgha.cluster.plugins.module_utils.pacemaker.gateway import Gateway
from hypothesis import given
from hypothesis import strategies as st

TEXT = """\
# the address
property stonith-enabled=true \\
  no-quorum-policy=stop

primitive write ocf:heartbeat:IPaddr2 \\
  params ip=10.0.0.1 \\
  op monitor interval=10s
rsc_defaults options: resource-stickiness=1
location near write 100: n1
fencing_topology n1: fence-n1
"""


def test_statements_have_line_kind_and_name() -> None:
    found = [(s.line, s.kind, s.name) for s in parse_text(TEXT)]
    assert found == [
        (2, "property", ""),
        (5, "primitive", "write"),
        (8, "rsc_defaults", "options"),
        (9, "location", "near"),
        (10, "fencing_topology", ""),
    ]
    assert parse_text(TEXT)[0].pairs == {"stonith-enabled", "no-quorum-policy"}


@pytest.mark.parametrize(
    ("text", "message"),
    [
        ("\nprimitiv x y", "'primitiv' is not a kind .* \\(at line 2\\)"),
        ("node n1 attributes a=b", "'node' is not a kind"),
        ("primitive", "primitive needs a name \\(at line 1\\)"),
        ("group g a\n\nclone g b", "g is defined twice, first in line 1 \\(at line 3\\)"),
        ("property dc-version=1", "dc-version is written by the cluster itself"),
        ("group g a \\", "ends after a line continuation.* \\(at line 1\\)"),
    ],
)
def test_errors_give_the_line(text: str, message: str) -> None:
    with pytest.raises(ParseError, match=message):
        parse_text(text)


@pytest.mark.parametrize(
    ("name", "secret"),
    [
        ("password", True),
        ("passwd", True),
        ("snmp_community", True),
        ("auth_token", True),
        ("password_script", False),
        ("passwd_file", False),
        ("secret_path", False),
        ("ip", False),
        ("tokenring", False),
    ],
)
def test_secret_names(name: str, secret: bool) -> None:
    assert is_secret(name) is secret


@given(st.text(alphabet="abcXYZ019 !%/+", min_size=1, max_size=20).filter(lambda value: value.strip("\"' ") != ""))
def test_no_secret_survives(value: str) -> None:
    text = f'primitive f stonith:x params password="{value}" ip=10.0.0.1'
    hidden = without_secrets(text, secret_values(text))
    assert f'"{value}"' not in hidden
    assert "ip=10.0.0.1" in hidden or value in "ip=10.0.0.1"


def test_a_crmsh_4_error_gets_its_line() -> None:
    said = (
        "\x1b[31mERROR\x1b[0m: (cluster_status) \twarning: Fencing and resource management disabled\n"
        '\x1b[31mERROR\x1b[0m: write: required parameter "ip" not defined\n'
        '\x1b[31mERROR\x1b[0m: write: required parameter "ip" not defined\n'
        "ERROR: 9: syntax: Unknown command near <x> parsing 'location near write 100: n1'\n"
    )
    assert error_messages(said, parse_text(TEXT)) == (
        'line 5 (primitive write): required parameter "ip" not defined',
        "line 9 (location near): syntax: Unknown command near <x> parsing 'location near write 100: n1'",
    )


def test_an_unknown_agent_is_found_by_its_name_and_a_traceback_left_out() -> None:
    said = (
        "ERROR: ocf:heartbeat:IPaddr2: no such resource agent\n"
        "Traceback (most recent call last):\n  File x\nKeyError: 'y'\n"
    )
    assert error_messages(said, parse_text(TEXT)) == (
        "line 5 (primitive write): ocf:heartbeat:IPaddr2: no such resource agent",
        "KeyError: 'y'",
    )


def test_a_name_does_not_match_inside_a_longer_name() -> None:
    assert error_messages("ERROR: near-by is odd\n", parse_text(TEXT)) == ("near-by is odd",)


UNUSUAL_TEXT = """\
property "stonith-enabled=false" $own:no-quorum-policy=ignore
primitive id=a ocf:pacemaker:Dummy
PRIMITIVE "b" ocf:pacemaker:Dummy description="x y=z"
primitive long-\\
  name ocf:pacemaker:Dummy params passwd=a"b c"
# a comment that goes on \\
primitive commented ocf:pacemaker:Dummy
tag t1: a b
tag t2 a
collocation together inf: a b
"""


@pytest.fixture
def live(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    if not shutil.which("crm"):
        pytest.skip("NOT RUN: needs the package crmsh (tools/prerequisites)")
    path = tmp_path / "cib.xml"
    path.write_text(run(["cibadmin", "--empty"], timeout=60).stdout)
    monkeypatch.setenv("CIB_file", str(path))
    return path


def test_crmsh_creates_the_objects_that_we_parse(live: Path) -> None:
    wanted = configure.Wanted(UNUSUAL_TEXT, "test")
    plan = configure.read_and_plan(Gateway(run), wanted)
    named = {one.name for one in wanted.statements if one.kind not in SETS}
    assert named == {"a", "b", "long-name", "t1", "t2", "together"}
    assert {change.key.id for change in plan.changes if change.key.section != "crm_config"} == named
    properties = plan.desired.iterfind(".//cluster_property_set[@id='cib-bootstrap-options']/nvpair")
    assert wanted.statements[0].pairs == {pair.get("name") for pair in properties}
    assert {pair.get("value") for pair in cib.secrets(plan.desired)} == {"ab c"} <= secret_values(UNUSUAL_TEXT)
    live.write_text(cib.write(plan.desired))
    assert configure.read_and_plan(Gateway(run), wanted).changes == ()


def test_an_unclosed_quote_is_refused_with_its_line() -> None:
    with pytest.raises(ParseError, match=r"quotation mark is not closed.* line 2"):
        parse_text('group g a\nprimitive a Dummy description="x\n')


def test_another_notation_of_an_ipv6_address_changes_no_resource(live: Path) -> None:
    text = "property stonith-enabled=false\nprimitive vip ocf:heartbeat:IPaddr2 params ip={}\n"
    live.write_text(
        cib.write(configure.read_and_plan(Gateway(run), configure.Wanted(text.format("FD00::0100"), "test")).desired)
    )
    assert configure.read_and_plan(Gateway(run), configure.Wanted(text.format("fd00::100"), "test")).changes == ()
    assert configure.read_and_plan(Gateway(run), configure.Wanted(text.format("fd00::101"), "test")).changes
