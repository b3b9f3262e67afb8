# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Our reading of crm text agrees with that of the real crmsh, which works on a CIB file here."""

from __future__ import annotations

import shutil
from pathlib import Path

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.common.errors import ParseError
from ansible_collections.pgha.cluster.plugins.module_utils.common.runner import run
from ansible_collections.pgha.cluster.plugins.module_utils.pacemaker import cib, configure
from ansible_collections.pgha.cluster.plugins.module_utils.pacemaker.crmtext import SETS, parse_text, secret_values
from ansible_collections.pgha.cluster.plugins.module_utils.pacemaker.gateway import Gateway

TEXT = """\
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
    wanted = configure.Wanted(TEXT, "test")
    plan = configure.look(Gateway(run), wanted)
    named = {one.name for one in wanted.statements if one.kind not in SETS}
    assert named == {"a", "b", "long-name", "t1", "t2", "together"}
    assert {change.key.id for change in plan.changes if change.key.section != "crm_config"} == named
    properties = plan.desired.iterfind(".//cluster_property_set[@id='cib-bootstrap-options']/nvpair")
    assert wanted.statements[0].pairs == {pair.get("name") for pair in properties}
    assert {pair.get("value") for pair in cib.secrets(plan.desired)} == {"ab c"} <= secret_values(TEXT)
    live.write_text(cib.write(plan.desired))
    assert configure.look(Gateway(run), wanted).changes == ()


def test_an_unclosed_quote_is_refused_with_its_line() -> None:
    with pytest.raises(ParseError, match=r"quotation mark is not closed.* line 2"):
        parse_text('group g a\nprimitive a Dummy description="x\n')


def test_another_notation_of_an_ipv6_address_changes_no_resource(live: Path) -> None:
    text = "property stonith-enabled=false\nprimitive vip ocf:heartbeat:IPaddr2 params ip={}\n"
    live.write_text(
        cib.write(configure.look(Gateway(run), configure.Wanted(text.format("FD00::0100"), "test")).desired)
    )
    assert configure.look(Gateway(run), configure.Wanted(text.format("fd00::100"), "test")).changes == ()
    assert configure.look(Gateway(run), configure.Wanted(text.format("fd00::101"), "test")).changes
