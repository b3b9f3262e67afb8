# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The estimate of the time to a promotion."""

from ansible_collections.pgha.cluster.plugins.module_utils.node.state.replay import ReplayRate

MB = 1 << 20


def test_the_backlog_is_divided_by_the_speed_under_load_and_a_pause_is_no_speed():
    rate = ReplayRate()
    rate.observe(0, 0, 500 * MB)
    assert rate.seconds is None
    for second in range(1, 41):
        rate.observe(second, 10 * second * MB, 1000 * MB)
    assert rate.seconds == 60
    rate.observe(41, 400 * MB, 1400 * MB)
    assert rate.seconds == 100
    rate.observe(100, 1400 * MB, 1400 * MB)
    assert rate.seconds == 0
