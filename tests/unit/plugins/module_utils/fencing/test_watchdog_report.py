# SPDX-License-Identifier: GPL-3.0-or-later
"""The state of sbd, as a task reads it."""

from ansible_collections.pgha.cluster.plugins.module_utils.common.runner import Completed
from ansible_collections.pgha.cluster.plugins.module_utils.common.system.systemd import PROPERTIES
from ansible_collections.pgha.cluster.plugins.module_utils.fencing import watchdog


def test_a_configured_sbd_that_does_not_run_is_not_current(tmp_path, monkeypatch):
    shown = "".join(f"{name}={'inactive' if name.endswith('State') else 0}\n" for name in PROPERTIES)

    def read():
        return watchdog.report()["watchdog"]

    monkeypatch.setattr(watchdog, "run", lambda _argv, **_options: Completed(0, shown, ""))
    monkeypatch.setattr(watchdog, "CONFIG", tmp_path / "sbd")
    assert read()["timeout"] == 0
    (tmp_path / "sbd").write_text("# comment\nSBD_WATCHDOG_TIMEOUT=18\n")
    assert (read()["timeout"], read()["current"]) == (18, False)
