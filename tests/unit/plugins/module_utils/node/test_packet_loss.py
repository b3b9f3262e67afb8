# SPDX-License-Identifier: GPL-3.0-or-later
"""A lossy replication link is told from a sound one by TCP's counters."""

import itertools
from pathlib import Path

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.common.runner import Completed
from ansible_collections.pgha.cluster.plugins.module_utils.node.config import NodeConfig
from ansible_collections.pgha.cluster.plugins.module_utils.node.state.packet_loss import PacketLoss, counters

CAPTURED = (Path(__file__).resolve().parents[4] / "fixtures/iproute2/6.1/ss_lossy.txt").read_text()


def test_the_counters_of_each_connection():
    assert counters(CAPTURED) == {"127.0.0.1:5432 127.0.0.1:34090": (49, 5), "127.0.0.1:34090 127.0.0.1:5432": (48, 8)}


def shares(*polls):
    """Return the share after each poll, given what was sent, repeated and repeated needlessly since the last."""
    totals = itertools.accumulate(polls, lambda old, new: tuple(map(sum, zip(old, new, strict=True))))
    ends = CAPTURED.splitlines()[0]
    outputs = (f"{ends}\n\t data_segs_out:{sent} retrans:0/{again} dsack_dups:{dups}\n" for sent, again, dups in totals)
    config = NodeConfig("demo", "n1", "vote", peers={"n1": "10.0.1.11", "n2": "10.0.1.12"})
    loss = PacketLoss(config, lambda *_, **__: Completed(0, next(outputs), ""), itertools.count(0, 4).__next__)
    return [loss.poll() and loss.share for _poll in polls]


def test_a_lasting_loss_is_named_after_three_polls_and_until_it_has_ended():
    found = shares((9000, 0, 0), *[(100, 20, 0)] * 3, *[(100, 0, 0)] * 11)
    assert found[:4] == [0, 0, 0, 0.2] and found[-1] == 0


@pytest.mark.parametrize(
    "polls",
    [[(1000, 10, 0)] * 9, [(100, 20, 20)] * 9, [(100, 0, 0), (100, 50, 0), (100, 50, 0), (100, 0, 0)], [(4, 1, 0)] * 5],
    ids=["one percent", "a busy peer", "one interruption", "too few packets"],
)
def test_what_is_no_lossy_link(polls):
    assert not any(shares(*polls))
