# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Where Pacemaker's real scheduler puts the proxies' VIP, given the verdicts of pgha-vip-check."""

import re
import shutil
import xml.etree.ElementTree as ET

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.common.runner import output_of, run
from ansible_collections.pgha.cluster.plugins.module_utils.pacemaker import cib, configure
from ansible_collections.pgha.cluster.plugins.module_utils.pacemaker.gateway import Gateway
from ansible_collections.pgha.cluster.plugins.module_utils.proxy.vip_check import ATTRIBUTE
from ansible_collections.pgha.cluster.tests.support.operations.playbooks import PROJECT

RESOURCES = """property stonith-enabled=false
primitive haproxy ocf:pacemaker:Dummy
primitive proxy-address ocf:pacemaker:Dummy
"""
"""They stand for the real ones, whose agents need systemd."""


@pytest.mark.skipif(not shutil.which("crm"), reason="NOT RUN: needs the package crmsh (tools/prerequisites)")
def test_the_vip_leaves_a_failing_proxy_only_for_a_better_one_and_does_not_return(tmp_path, monkeypatch):
    path = tmp_path / "cib.xml"
    path.write_text(output_of(["cibadmin", "--empty"], "", timeout=60))
    monkeypatch.setenv("CIB_file", str(path))
    template = (PROJECT / "roles/stack_pacemaker/templates/cluster.crm.j2").read_text()
    lines = re.findall(r"(?m)^(?:rsc_defaults \S+ \S+|clone haproxy.*|(?:co)?location proxy-.*)", template)
    root = configure.read_and_plan(Gateway(run), configure.Wanted(RESOURCES + "\n".join(lines), "test")).desired
    for name in ("n1", "n2"):
        ET.SubElement(root.find("configuration/nodes"), "node", id=name, uname=name)
    path.write_text(cib.write(root))

    def holder(**verdicts):
        for node, leave in verdicts.items():
            words = [
                "--node",
                node,
                "--name",
                ATTRIBUTE,
                "--lifetime=reboot",
                "--update=leave" if leave else "--delete",
            ]
            output_of(["crm_attribute", *words], "", timeout=60)
        words = ["--quorum=true", "--node-up=n1", "--node-up=n2", "--simulate", f"--save-output={path}"]
        shown = output_of(["crm_simulate", f"--xml-file={path}", *words], "", timeout=60)
        return re.findall(r"proxy-address\s+\(.*\):\s+(.*)", shown)[-1]

    assert holder() == "Started n1"
    assert holder(n1=True, n2=True) == "Started n1"
    assert holder(n2=False) == "Started n2"
    assert holder(n1=False) == "Started n2"
