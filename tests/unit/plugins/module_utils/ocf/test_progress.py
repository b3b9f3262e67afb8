# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What pgha-guard concludes from polls over time."""

from ansible_collections.pgha.cluster.plugins.module_utils.ocf.progress import FAR_BEHIND_BYTES, Standbys
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.local.poll import Row, WalSender
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.local.sync_proof import SettingProof
from ansible_collections.pgha.cluster.plugins.module_utils.quorum.model import Quorum

WAITS = Quorum(("b",), waits=True)


def row(position, setting="", **flushed):
    return Row(False, setting, True, position, senders={name: WalSender(1, one) for name, one in flushed.items()})


def test_commits_count_as_waiting_only_after_the_checkpointer_has_reloaded():
    proof = SettingProof()
    for position, reloaded in enumerate((False, False, True, False, True)):
        proof.observe(row(position, '"b"'), WAITS, lambda reloaded=reloaded: reloaded)
        assert proof.position is None
    proof.observe(row(5, '"b"'), WAITS, lambda: True)
    assert proof.position == 5
    proof.observe(row(6), WAITS, lambda: True)
    assert (proof.position, proof.waits) == (None, False)


def test_a_frozen_standby_stalls_although_it_is_connected_and_an_idle_one_does_not():
    standbys, tokens = Standbys(0), {"b": "1", "c": "1"}
    standbys.observe(row(10, b=10, c=10), tokens, 1)
    found = standbys.observe(row(20, b=10, c=20), tokens, 8)
    assert (found["b"].stalled_for, found["c"].stalled_for) == (7, 0)
    assert standbys.observe(row(20, c=20), tokens, 60)["c"].stalled_for == 0


def test_a_standby_that_fell_far_behind_stays_out_when_the_other_is_lost():
    standbys, tokens, end = Standbys(0), {"b": "1", "c": "1"}, 2 * FAR_BEHIND_BYTES
    standbys.observe(row(end, b=end, c=1), tokens, 1)
    assert standbys.observe(row(end, c=2), tokens, 9)["c"].stalled_for == 9
    assert standbys.observe(row(end, c=end - 1), tokens, 10)["c"].stalled_for == 0


def test_a_new_run_of_a_standby_has_to_catch_up_again():
    standbys = Standbys(0)
    assert standbys.observe(row(10, b=10), {"b": "1"}, 1)["b"].caught_up
    assert not standbys.observe(row(20, b=10), {"b": "2"}, 2)["b"].caught_up
    assert standbys.observe(row(30, b=20), {"b": "2"}, 3)["b"].caught_up


def test_a_suspended_wal_sender_keeps_the_synchronous_place_until_it_moves():
    standbys = Standbys(0)

    def keeps_place(now, setting, state, flushed=10):
        senders = {"b": WalSender(1, flushed, sync_state=state), "c": WalSender(2, 20)}
        found = standbys.observe(Row(False, setting, True, 20, senders=senders), {"b": "1", "c": "1"}, now)
        return found["b"].keeps_place

    assert not any(keeps_place(now, '"b"', "sync") for now in (1, 2))
    assert [keeps_place(now, '"c"', "sync") for now in (3, 4)] == [False, True]
    assert keeps_place(5, 'ANY 1 ("b", "c")', "quorum")
    assert not keeps_place(6, 'ANY 1 ("b", "c")', "quorum", flushed=20)
