# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Schedules as people type them, judged by systemd itself."""

import shutil
import subprocess

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.inventory.backup import readers

UNDERSTOOD = {
    "Sun..Fri 01:00": "Sun,Mon,Tue,Wed,Thu,Fri 01:00",
    "saturday-monday 1:30": "Sat,Sun,Mon 1:30",
    "Mon, Wed  01:00": "Mon,Wed 01:00",
    "*/6:00": "0/6:00",
    "*:*/15": "*:0/15",
    "*-*-*/2 03:00 Europe/Berlin": "*-*-1/2 03:00 Europe/Berlin",
}
VALID = ("daily", "Mon..Sat 01:00", "Sun *-*-1..7 01:00:30 UTC", "8..18/2:00,30", "*-02~01", "Fri")
INVALID = (
    "25:00",
    "22..2:00",
    "0/0:00",
    "0/24:00",
    "*-13-01",
    "*-*-32",
    "01:00 Europe/Berln",
    "0 1 * * *",
    "*,5:00",
    "",
)


def test_other_spellings_are_understood():
    assert {written: readers.canonical_event(written) for written in UNDERSTOOD} == UNDERSTOOD


@pytest.mark.skipif(not shutil.which("systemd-analyze"), reason="NOT RUN: needs the package systemd")
@pytest.mark.parametrize("text", [*UNDERSTOOD.values(), *VALID, *INVALID])
def test_an_event_is_valid_exactly_if_systemd_reads_it(text):
    done = subprocess.run(["systemd-analyze", "calendar", text], capture_output=True, check=False)
    assert readers.is_calendar_event(text) == (done.returncode == 0) == (text not in INVALID)
