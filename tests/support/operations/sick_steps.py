# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Steps with a sick node that are more than one fault of the matrix. The nodes need a disk of their own for /var."""

import contextlib
import json

from ..clients.application import Application
from ..failures import faults
from ..servers.lab import wait_until
from . import steps

HUNG = ("disk", "hung", "/var")
HOGS = (
    "for n in 1 2 3; do sha256sum /dev/zero & done; "
    "while dd if=/dev/zero of=/var/hog bs=1M count=500 conv=fsync,notrunc status=none; do :; done"
)


def must_name_a_hung_disk_while_paused(application: Application) -> None:
    """In maintenance mode nothing acts, so the status must tell the truth about a primary that still answers."""
    cluster = application.cluster
    with application.step("hung disk in maintenance mode") as run, contextlib.ExitStack() as undo:
        for server in cluster.servers():
            server.must("pgha pause")
            undo.callback(server.must, "pgha resume")
        with faults.sick(run.primary, *HUNG):
            run.watch(12)
            status, why = cluster.status(), json.loads(run.standby.must("pgha why --json"))
            run.watch(5)
        assert (status["state"], status["redundant"]) == ("down", False), status
        for report in (status, why):
            assert f"writes to /var on {run.primary.name} have hung" in str(report["findings"]), report
        run.must_stay(3)


def must_ride_out_a_stall_of_both_disks(application: Application) -> None:
    """The standby's disk returns first."""
    with application.step("stall of both disks") as run:
        with faults.sick(run.primary, *HUNG):
            with faults.sick(run.standby, *HUNG):
                run.watch(25)
            run.watch(2)
        run.must_stay()


def must_ride_out_overload(application: Application, seconds: float = 600) -> None:
    """Saturate the CPU and the disk of the primary."""
    with application.step("overload") as run, contextlib.ExitStack() as undo:
        undo.callback(run.primary.ssh, "systemctl stop hogs; rm -f /var/hog")
        run.primary.must(f"systemd-run --collect --unit=hogs sh -c '{HOGS}'")
        run.must_stay(seconds)
        run.primary.must("systemctl is-active hogs")


def must_survive_deleted_data(application: Application) -> None:
    """Delete the files of the running primary, apart from base."""
    with application.step("deleted data") as run:
        run.primary.ssh("cd /var/lib/postgresql/*/main && rm -rf $(ls | grep -vx base)")
        run.primary_is(run.standby, steps.OUTAGE_SECONDS)
        run.cluster.playbooks.must("rebuild_standby", pgha_target=run.primary.name)
        assert run.primary.must("ls -d /var/lib/postgresql/*/main.pgha-old-*/base")


def must_fail_over_to_a_full_disk(application: Application) -> None:
    """Cut the primary's power while the standby has no free space. Without load, which would take the reserve."""
    with application.step("full standby, power cut") as run:
        application.stop()
        run.cluster.wait_replayed(run.primary, run.standby)
        # The ledger still grows, and PostgreSQL exits if replay cannot extend a file. The promotion resumes replay.
        application.ask("SELECT pg_wal_replay_pause()", run.standby)
        with faults.sick(run.standby, "disk", "full", "/var"):
            wait_until(lambda: "No space" in run.standby.ssh("pgha status").stdout, 30, "it is reported")
            with faults.power_cut(run.primary):
                run.writes_return(steps.OUTAGE_SECONDS)
        application.resume()


FAULTS = ("disk hung", "postmaster stopped", "postmaster terminated")
STEPS = (
    must_name_a_hung_disk_while_paused,
    must_ride_out_a_stall_of_both_disks,
    must_fail_over_to_a_full_disk,
    must_survive_deleted_data,
    must_ride_out_overload,
)
