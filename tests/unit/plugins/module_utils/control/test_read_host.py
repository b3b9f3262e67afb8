# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a host reports before a rolling reboot."""

import time

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.common.errors import PghaError
from ansible_collections.pgha.cluster.plugins.module_utils.common.runner import Completed
from ansible_collections.pgha.cluster.plugins.module_utils.common.system import os_updates
from ansible_collections.pgha.cluster.tests.support.local.module_process import run_call

LIBC = "Inst libc6 [2.36-9+deb12u1] ({} Debian:12.9/stable [amd64])\n"


def test_updates_and_new_packages_count():
    simulated = LIBC.format("2.36-9+deb12u9") + "Inst linux-image-6.1.0-30 (6.1.124-1 Debian [amd64])\nConf libc6 (x)\n"
    assert os_updates.pending(simulated) == ["libc6", "linux-image-6.1.0-30"]


def test_sources_of_another_release_are_refused():
    with pytest.raises(PghaError, match="collations"):
        os_updates.pending(LIBC.format("2.41-12"))


@pytest.mark.parametrize(("job", "busy"), [("server", False), ("check", False), ("full", True), ("job", True)])
def test_only_a_job_makes_a_host_busy(job, busy):
    listed = Completed(0, f"pgha-backup-shop-{job}.service loaded active running\n", "")
    assert os_updates.backup_is_running(lambda *_argv, **_options: listed) is busy


def test_a_package_that_was_installed_after_the_boot_is_noticed(tmp_path, monkeypatch):
    monkeypatch.setattr(os_updates, "PACKAGE_DATABASE", tmp_path)
    monkeypatch.setattr(os_updates, "backup_is_running", lambda _runner: False)
    assert run_call("control.tasks.read_host", {})["host"] == {
        "updates": 0,
        "changed": True,
        "busy": False,
        "holds_vip": False,
    }
    monkeypatch.setattr(os_updates, "started_at", lambda: time.time() + 1)
    assert run_call("control.tasks.read_host", {})["host"]["changed"] is False
