# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""example_pacemaker with a third node, on Debian 13, with a busy application."""

from ansible_collections.pgha.cluster.tests.support.clients.application import must_deploy_and_start
from ansible_collections.pgha.cluster.tests.support.failures import faults
from ansible_collections.pgha.cluster.tests.support.operations import steps, subscriber
from ansible_collections.pgha.cluster.tests.support.servers.examples import THIRD_NODE, Example

EXAMPLE = Example("pacemaker", "jthree", "10.155", "trixie", (THIRD_NODE,))


def test_deploy(application):
    must_deploy_and_start(application)


def test_switchover(application):
    steps.must_switch_over(application)


def test_crash(application):
    steps.must_survive_crash(application)


def test_a_subscription_skips_no_row(application):
    subscriber.must_skip_no_row(application)


def test_power_cut(application):
    steps.must_survive_power_cut(application)


def test_power_cut_of_a_standby(application):
    steps.must_survive_standby_loss(application, "power cut of a standby", faults.power_cut)


def test_nothing_is_lost_or_damaged(application):
    application.must_be_intact()
