# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The node states that DRBD's fence-peer handler sees, for each Pacemaker version."""

import os
import re
import subprocess
import xml.etree.ElementTree as ET
from pathlib import Path

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.pacemaker.cib import canonical
from ansible_collections.pgha.cluster.plugins.module_utils.storage.drbd.forced_promotion import _constraint
from ansible_collections.pgha.cluster.tests.support.operations.playbooks import PROJECT
from jinja2 import Environment

HELPER = PROJECT / "roles/drbd/files/cibadmin"
FIXTURES = PROJECT / "tests/fixtures/pacemaker"
WORDS = {"in_ccm": {"true", "false"}, "crmd": {"online", "offline"}}


def ask(place: Path, script: str) -> subprocess.CompletedProcess[str]:
    real = place / "cibadmin"
    real.write_text(f"#!/bin/sh\n{script}\n", "utf-8")
    real.chmod(0o755)
    path = f"{HELPER.parent}:{place}:{os.environ['PATH']}"
    return subprocess.run(["cibadmin", "-Q"], env={"PATH": path}, capture_output=True, text=True, check=False)


@pytest.mark.parametrize("version", ["2.1", "3.0"])
def test_membership_is_translated_to_keywords(tmp_path: Path, version: str) -> None:
    cib = FIXTURES / version / "cib-failed.xml"
    states = re.findall("<node_state .*", ask(tmp_path, f"cat {cib}").stdout)
    assert states
    for name, words in WORDS.items():
        assert {re.search(f' {name}="([^"]*)"', state)[1] for state in states} <= words  # type: ignore[index]


def test_a_fenced_node_is_not_a_member(tmp_path: Path) -> None:
    gone = '<node_state uname="n2" in_ccm="0" crmd="0" join="down" expected="down"/>'
    assert ask(tmp_path, f"echo '{gone}'").stdout.strip() == (
        '<node_state uname="n2" in_ccm="false" crmd="offline" join="down" expected="down"/>'
    )


def test_a_node_whose_pacemaker_was_shut_down_cleanly_is_not_a_member(tmp_path: Path) -> None:
    """Corosync still runs there. The handler would wait for a fencing that never happens, and block the failover."""
    gone = '<node_state uname="n1" in_ccm="true" crmd="offline" join="down" expected="down"/>'
    lost = '<node_state uname="n1" in_ccm="true" crmd="offline" join="member" expected="member"/>'
    assert 'in_ccm="false"' in ask(tmp_path, f"echo '{gone}'").stdout
    assert 'in_ccm="true"' in ask(tmp_path, f"echo '{lost}'").stdout


@pytest.mark.parametrize(
    ("disks", "bars"), [("Failed/Outdated", True), ("Diskless/DUnknown", False), ("Inconsistent/DUnknown", False)]
)
def test_a_primary_that_loses_its_disk_bans_the_peer_that_left_earlier(tmp_path: Path, disks: str, bars: bool) -> None:
    """The constraint must match the handler's exactly, because the unfence handler compares it before removing it."""
    template = (PROJECT / "roles/drbd/templates/pgha-disk-lost.j2").read_text("utf-8")
    (tmp_path / "drbd").write_text(f" 0: cs:WFConnection ro:Primary/Unknown ds:{disks} C r-----\n")
    script = Environment().from_string(template).render(__drbd_clone="disk-clone", ansible_managed="")
    (tmp_path / "script").write_text(script.replace("/proc/drbd", str(tmp_path / "drbd")))
    (tmp_path / "cibadmin").write_text(f'#!/bin/sh\nfor word; do :; done; printf %s "$word" >{tmp_path}/written\n')
    (tmp_path / "cibadmin").chmod(0o755)
    environment = {"PATH": f"{tmp_path}:{os.environ['PATH']}", "DRBD_RESOURCE": "pgha", "DRBD_MINOR": "0"}
    subprocess.run(["/bin/sh", str(tmp_path / "script")], env=environment, check=True)
    assert (tmp_path / "written").exists() is bars
    if bars:
        expected = _constraint("pgha", "disk-clone", os.uname().nodename)
        assert canonical(ET.fromstring((tmp_path / "written").read_text()), keep_ids=True) == canonical(
            expected, keep_ids=True
        )


def test_the_exit_status_of_an_error_is_kept(tmp_path: Path) -> None:
    assert ask(tmp_path, "exit 102").returncode == 102
