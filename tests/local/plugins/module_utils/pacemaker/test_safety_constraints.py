# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the deploy loads, converted by the real crmsh, is what status expects."""

import os
import shutil
import subprocess
import xml.etree.ElementTree as ET

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.pacemaker.gateway import offline
from ansible_collections.pgha.cluster.plugins.module_utils.pacemaker.safety_constraints import for_drbd, for_streaming

RESOURCES = [
    *(f"primitive {name} ocf:pacemaker:Dummy" for name in ("write-address", "replication-address", "service")),
    *(f"primitive {name} ocf:pacemaker:Stateful" for name in ("postgresql", "disk")),
    *(f"clone {name}-clone {name} meta promotable=true" for name in ("postgresql", "disk")),
]


@pytest.mark.skipif(not shutil.which("crm"), reason="needs crmsh")
def test_every_loaded_constraint_is_intact(tmp_path):
    constraints = [*for_streaming(["write", "replication"]), *for_drbd()]
    cib, text = tmp_path / "cib.xml", tmp_path / "cluster.crm"
    cib.write_bytes(subprocess.run(["cibadmin", "--empty"], capture_output=True, check=True).stdout)
    text.write_text("\n".join([*RESOURCES, *map(str, constraints), "property stonith-enabled=false"]))
    load = ["crm", "--force", "configure", "load", "update", str(text)]
    subprocess.run(load, env={**os.environ, **offline(cib), "HOME": str(tmp_path)}, check=True)
    loaded = {element.get("id"): element for element in ET.parse(cib).find("configuration/constraints")}
    assert {constraint.name: constraint.is_intact(loaded[constraint.name]) for constraint in constraints} == (
        dict.fromkeys(loaded, True)
    )


def test_only_a_vip_that_moves_with_the_primary_has_constraints():
    names = [constraint.name for constraint in for_streaming(["read", "write"])]
    assert names[-2:] == ["write-with-primary", "promote-before-write"]
    assert not [name for name in names if "read" in name or "replication" in name]
