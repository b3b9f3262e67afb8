# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""DRBD's fence-peer handler requests fencing itself only if Pacemaker has scheduled it and cannot start it."""

from __future__ import annotations

import shlex
import subprocess
from pathlib import Path

import pytest
from ansible_collections.pgha.cluster.tests.support.playbooks import PROJECT
from ansible_collections.pgha.cluster.tests.support.programs import FakePrograms
from jinja2 import Environment

TEMPLATE = PROJECT / "roles/drbd/templates/pgha-fence-peer.j2"
SERVERS = [{"name": "n1"}, {"name": "n2"}]


@pytest.mark.parametrize(
    ("role", "decided", "asked"),
    [
        ("Starting", "Fencing n2 (reboot)", ["--tag pgha-fence-peer --reboot n2"]),
        ("Stopping", "Fencing n2 (off)", ["--tag pgha-fence-peer --fence n2"]),
        ("Started", "Fencing n2 (reboot)", []),
        ("Starting", "Fencing n1 (reboot)", []),
        ("Starting", "Fencing n2 (on)", []),
        ("Starting", "Resource action: postgresql start on n1", []),
    ],
)
def test_the_requested_fencing(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, role: str, decided: str, asked: list[str]
) -> None:
    programs = FakePrograms(tmp_path / "bin", monkeypatch)
    # Allow one poll only.
    programs.add("sleep", f"mkdir {tmp_path}/looked")
    programs.add("crm_mon", f"""echo '<resource id="postgresql" role="{role}" active="true"/>'""")
    programs.add("crm_simulate", f"echo '  * {decided}'")
    programs.add("stonith_admin", "true")
    environment = Environment()
    environment.filters["quote"] = shlex.quote
    template = environment.from_string(TEMPLATE.read_text("utf-8"))
    script = template.render(drbd_servers=SERVERS, __drbd_mine=SERVERS[:1], __drbd_generation=8)
    subprocess.run(["/bin/sh", "-c", script.partition("\nPATH=")[0] + "\nwait"], check=True)
    assert programs.calls("stonith_admin") == asked
