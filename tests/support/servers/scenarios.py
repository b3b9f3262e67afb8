# SPDX-License-Identifier: GPL-3.0-or-later
"""What each Molecule scenario deploys in addition to its inventory. Its converge.yml has the same values."""

from __future__ import annotations

from typing import Any

WEBHOOK_PORT = 8099
WITH_BACKUPS = ("backup", "major_upgrade")
HOOK_LOG = "/var/tmp/pgha-events"


def scenario_variables(scenario: str, stack: str, prefix: str) -> dict[str, Any]:
    """Return the variables with which a test must run the playbooks."""
    if scenario in ("pacemaker", "keepalived", "vote"):
        return {"pgha_rejoin": "manual"}
    if scenario == "unattended":
        webhook = f"http://{prefix}.2.1:{WEBHOOK_PORT}/pgha"
        return {"pgha_hooks": {"command": f"tee -a {HOOK_LOG}", "webhook": webhook, "mail": "root@localhost"}}
    if scenario == "watchdog" and stack == "drbd":
        # The watchdog alone; the inventory lab_watchdog has it behind the BMCs.
        return {"pgha_watchdog": {"module": "softdog", "device": "/dev/watchdog1"}, "pgha_fence_devices": []}
    backups = {"postgresql_archive_directory": "", "lab_disk_megabytes": 1024}
    if scenario == "major_upgrade":
        wal = {"postgresql_wal_directory": "/var/lib/postgresql/wal"} if stack == "vote" else {}
        data = {"postgresql_data_directory": "/var/lib/postgresql/15/main"} if stack == "drbd" else {}
        return {**backups, **wal, **data, "postgresql_version": 15}
    return backups if scenario == "backup" else {}
