# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The order of a soak's events."""

from itertools import islice

from ansible_collections.pgha.cluster.tests.soak.events import EVENTS, sequence


def first(seed, rounds):
    return list(islice(sequence(seed), rounds * len(EVENTS)))


def test_a_seed_repeats_the_order_and_another_changes_it():
    assert first(7, 3) == first(7, 3) != first(8, 3)


def test_every_event_occurs_before_any_repeats():
    assert sorted(first(7, 1)) == sorted(EVENTS)
