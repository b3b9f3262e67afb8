# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""DRBD's fence-peer handler requests fencing itself only if Pacemaker has scheduled it and cannot start it."""

import shlex
import subprocess
from pathlib import Path

import pytest
from ansible_collections.pgha.cluster.tests.support.fakes.programs import FakePrograms
from ansible_collections.pgha.cluster.tests.support.operations.playbooks import PROJECT
from jinja2 import Environment

TEMPLATE = PROJECT / "roles/drbd/templates/pgha-fence-peer.j2"
SERVERS = [{"name": "n1"}, {"name": "n2"}]


def run_until_the_handler(*, watchdog: bool) -> None:
    environment = Environment()
    environment.filters |= {"quote": shlex.quote, "bool": bool}
    template = environment.from_string(TEMPLATE.read_text("utf-8"))
    script = template.render(drbd_servers=SERVERS, __drbd_mine=SERVERS[:1], __drbd_generation=8, drbd_watchdog=watchdog)
    subprocess.run(["/bin/sh", "-c", script.partition("\nPATH=")[0] + "\nwait"], check=True, timeout=60)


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
    run_until_the_handler(watchdog=False)
    assert programs.calls("stonith_admin") == asked


def test_with_a_watchdog_the_handler_waits_until_a_stale_member_is_gone(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    programs = FakePrograms(tmp_path / "bin", monkeypatch)
    programs.add("sleep", f'[ "$1" = 1 ] && touch {tmp_path}/waited')
    online = f"$([ -e {tmp_path}/waited ] && echo false || echo true)"
    programs.add("crm_mon", f'echo "<node name=\\"n2\\" id=\\"2\\" online=\\"{online}\\"/>"')
    programs.add("crmadmin", "exit 124")
    run_until_the_handler(watchdog=True)
    assert programs.calls("crmadmin") == ["--status=n2 --timeout=2s"]
