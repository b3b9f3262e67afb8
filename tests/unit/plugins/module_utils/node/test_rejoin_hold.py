# SPDX-License-Identifier: GPL-3.0-or-later
"""An operation takes a node over from its automatic rejoin."""

from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from ansible_collections.pgha.cluster.plugins.module_utils.node.rejoin.ledger import LedgerFile
from ansible_collections.pgha.cluster.tests.support.servers.lab import wait_until


def test_it_waits_for_a_running_rejoin_and_then_holds_the_next(tmp_path):
    ledger = LedgerFile(tmp_path)
    with ThreadPoolExecutor() as pool:
        with ledger.locked():
            holding = pool.submit(LedgerFile(tmp_path).hold)
            inode = f":{(tmp_path / 'rejoin.lock').stat().st_ino} "
            wait_until(lambda: holding.done() or Path("/proc/locks").read_text().count(inode) > 1, 30, "it waits")
            ledger.write(1, "done")
        holding.result()
    assert ledger.read().outcome == "held"


def test_a_node_without_the_services_is_not_written_to(tmp_path):
    LedgerFile(tmp_path / "no").hold()
    assert not list(tmp_path.iterdir())
