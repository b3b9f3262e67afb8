# SPDX-License-Identifier: GPL-3.0-or-later
"""The module rejoin_hold."""

from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from ansible_collections.pgha.cluster.plugins.module_utils.node.rejoin.ledger import LedgerFile
from ansible_collections.pgha.cluster.plugins.modules.rejoin_hold import work
from ansible_collections.pgha.cluster.tests.support.servers.lab import wait_until


def test_it_waits_for_a_running_rejoin_and_then_holds_the_next(tmp_path):
    ledger = LedgerFile(tmp_path)
    with ThreadPoolExecutor() as pool:
        with ledger.locked():
            holding = pool.submit(work, tmp_path, check_mode=False)
            inode = f":{(tmp_path / 'rejoin.lock').stat().st_ino} "
            wait_until(lambda: holding.done() or Path("/proc/locks").read_text().count(inode) > 1, 30, "it waits")
            ledger.write(1, "done")
        assert holding.result()["changed"]
    assert (ledger.read().outcome, work(tmp_path, check_mode=False)["changed"]) == ("held", False)


def test_check_mode_and_a_node_of_an_earlier_release_are_not_written_to(tmp_path):
    assert (work(tmp_path, check_mode=True), work(tmp_path / "no", check_mode=False)["changed"]) == (
        {"changed": True},
        False,
    )
    assert not list(tmp_path.iterdir())
