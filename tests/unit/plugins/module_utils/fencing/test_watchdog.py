# SPDX-License-Identifier: GPL-3.0-or-later
"""When Pacemaker may rely on a watchdog, and the verdict on one."""

from dataclasses import replace

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.fencing import watchdog
from ansible_collections.pgha.cluster.plugins.module_utils.fencing.watchdog import Watchdog

ARMED = Watchdog("/dev/watchdog0", 18, current=True, enabled=True)
WAITS = {"stonith-watchdog-timeout": "36s"}


@pytest.mark.parametrize(
    ("other", "present", "wait"),
    [
        (ARMED, 0, 36),
        (ARMED, 100, 36),
        (replace(ARMED, device=""), 0, 0),
        (replace(ARMED, current=False), 0, 0),
        (replace(ARMED, current=False), 100, 100),
        (replace(ARMED, current=False, timeout=60), 36, 120),
    ],
)
def test_the_wait_is_never_shorter_than_a_running_watchdog_needs(other, present, wait):
    assert watchdog.safe_wait([ARMED, other], present) == wait


@pytest.mark.parametrize(
    ("node", "properties", "value", "code"),
    [
        (ARMED, WAITS, "safe", "watchdog_armed"),
        (ARMED, None, "unknown", "watchdog_unknown"),
        (ARMED, {}, "unknown", "watchdog_pending"),
        (replace(ARMED, current=False), WAITS, "unknown", "watchdog_outdated"),
        (replace(ARMED, device=""), WAITS, "unsafe", "watchdog_missing"),
        (replace(ARMED, enabled=False), WAITS, "unsafe", "watchdog_missing"),
        (replace(ARMED, timeout=19), WAITS, "unsafe", "watchdog_too_slow"),
    ],
)
def test_the_verdict(node, properties, value, code):
    [reason] = watchdog.verdict("n1", node, properties).reasons
    assert (reason.value.value, reason.code) == (value, code)


def test_only_an_open_device_counts(tmp_path):
    (tmp_path / "pid").write_text("   42\n")
    (tmp_path / "42/fd").mkdir(parents=True)
    (tmp_path / "42/fd/0").symlink_to("/dev/null")
    assert watchdog.open_device(tmp_path / "pid", tmp_path) == ""
    (tmp_path / "42/fd/5").symlink_to("/dev/watchdog1")
    assert watchdog.open_device(tmp_path / "pid", tmp_path) == "/dev/watchdog1"
