# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A node reboots when two polls in a row show that the key it had is gone from a reserved disk."""

from pathlib import Path

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.daemons import scsi_watchdog
from ansible_collections.pgha.cluster.plugins.module_utils.daemons.scsi_watchdog import Registrations, Watch
from ansible_collections.pgha.cluster.tests.support.fakes.programs import FakePrograms

OWN, OTHER = "a676b8bb", "a0480a93"
# Built from the messages of sg_persist 1.46, which prints keys without leading zeros.
NO_KEYS = "  PR generation=0x0, there are NO registered reservation keys\n"
ONE_KEY = f"  PR generation=0x3, 1 registered reservation key follows:\n    0x{OTHER}\n"
TWO_KEYS = f"  PR generation=0x2, 2 registered reservation keys follow:\n    0x{OWN}\n    0x{OTHER}\n"
NO_RESERVATION = "  PR generation=0x0, there is NO reservation held\n"
TYPE = "scope: LU_SCOPE,  type: Write Exclusive, registrants only"
HELD = f"  PR generation=0x3, Reservation follows:\n    Key=0x{{}}\n    {TYPE}\n"
BOTH = Registrations(frozenset({OWN, OTHER}), OWN)
WITHOUT = Registrations(frozenset({OTHER}), OTHER)


@pytest.mark.parametrize(
    ("keys", "reservation", "said"),
    [
        (NO_KEYS, NO_RESERVATION, Registrations(frozenset(), "")),
        (ONE_KEY, HELD.format(OTHER), WITHOUT),
        (TWO_KEYS, HELD.format(OWN), BOTH),
    ],
)
def test_sg_persist_parsing(keys: str, reservation: str, said: Registrations) -> None:
    assert scsi_watchdog.registrations(keys, reservation) == said


@pytest.mark.parametrize(
    ("said", "out"),
    [
        (WITHOUT, True),
        (BOTH, False),
        # Storage that has lost its reservations fences no node, and no answer proves nothing.
        (Registrations(frozenset(), ""), False),
        (Registrations(frozenset({OTHER}), ""), False),
        (None, False),
    ],
)
def test_only_a_reservation_without_the_own_key_means_fenced(said: Registrations | None, out: bool) -> None:
    assert scsi_watchdog.is_fenced(said, OWN) is out


@pytest.mark.parametrize(
    ("history", "down"),
    [
        ([BOTH, WITHOUT, WITHOUT], True),
        ([BOTH, WITHOUT, None, WITHOUT], False),
        ([BOTH, WITHOUT, BOTH, WITHOUT], False),
        ([BOTH, None, None, None], False),
        # It has rebooted after it was fenced, and is waiting to be unfenced.
        ([WITHOUT, WITHOUT, WITHOUT], False),
    ],
)
def test_a_node_reboots_if_it_was_fenced_while_running(
    tmp_path: Path, history: list[Registrations | None], down: bool
) -> None:
    went: list[bool] = []
    answers = iter(history)
    watch = Watch(OWN, lambda: next(answers), lambda: went.append(True), tmp_path / "mark")
    for _look in history:
        watch.once()
    assert bool(went) is down


def test_a_restarted_watchdog_remembers_that_the_key_was_registered(tmp_path: Path) -> None:
    went: list[bool] = []
    Watch(OWN, lambda: BOTH, lambda: went.append(True), tmp_path / "mark").once()
    again = Watch(OWN, lambda: WITHOUT, lambda: went.append(True), tmp_path / "mark")
    again.once()
    again.once()
    assert went


def test_the_disk_is_opened_read_only_and_a_failed_query_is_no_answer(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    programs = FakePrograms(tmp_path / "bin", monkeypatch)
    keys, held = TWO_KEYS.replace("\n", "\\n"), HELD.format(OWN).replace("\n", "\\n")
    programs.add("sg_persist", f"case $* in *--readonly*--read-keys*) printf '{keys}';; *) printf '{held}';; esac")
    assert scsi_watchdog.query("/dev/disk") == BOTH
    programs.add("sg_persist", "exit 6")
    assert scsi_watchdog.query("/dev/disk") is None
    programs.add("sg_persist", "exec sleep 5")
    monkeypatch.setattr(scsi_watchdog, "ANSWER_SECONDS", 0.1)
    assert scsi_watchdog.query("/dev/disk") is None


def test_a_transport_error_does_not_count_as_a_missing_key(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    """The output of sg_persist 1.46 over iSCSI with the cable pulled; the path is back for the second query."""
    broken = (
        "echo 'Persistent reservation in: transport: Host_status=0x0e [DID_TRANSPORT_DISRUPTED]' >&2; "
        "echo '  PR generation=0x0, there are NO registered reservation keys'"
    )
    programs = FakePrograms(tmp_path / "bin", monkeypatch)
    programs.add("sg_persist", f"case $* in *--read-keys*) {broken};; *) echo '{HELD.format(OTHER)}';; esac")
    assert not scsi_watchdog.is_fenced(scsi_watchdog.query("/dev/disk"), OWN)


def test_the_reboot_does_not_wait_for_the_disk(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(scsi_watchdog, "SYSRQ", tmp_path / "sysrq-trigger")
    scsi_watchdog.restart()
    assert (tmp_path / "sysrq-trigger").read_text() == "b"


def test_wrong_arguments_are_refused() -> None:
    assert scsi_watchdog.main(["/dev/disk"]) == 2


def test_the_fence_agent_gets_its_files_and_keeps_those_that_it_wrote(tmp_path: Path) -> None:
    (tmp_path / "cluster.dev").write_text("/dev/disk\n/dev/other\n")
    scsi_watchdog.prepare_fence_agent("/dev/disk", OWN, tmp_path / "cluster")
    assert (tmp_path / "cluster.key").read_text() == f"{OWN}\n"
    assert (tmp_path / "cluster.dev").read_text() == "/dev/disk\n/dev/other\n"
