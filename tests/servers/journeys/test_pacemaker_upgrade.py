# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Busy pacemaker nodes that a release has deployed take this tree without a restart."""

import pytest
from ansible_collections.pgha.cluster.tests.support.operations import steps, upgrades

RUNNING = "systemctl list-units --plain --no-legend --type=service --state=running 'pgha-*' | cut -d. -f1"


pytestmark = pytest.mark.on("pacemaker_from_0_3_0", "pacemaker_from_0_4_0")


def test_the_release_deploys(cluster, application):
    upgrades.must_deploy_the_release(cluster, application, "status")


def test_the_upgrade_restarts_nothing_and_leaves_three_services(application, example):
    upgrades.must_upgrade(application, example)
    for server in application.cluster.servers():
        assert server.must(RUNNING).split() == ["pgha-guard", "pgha-health", "pgha-observer"]


def test_switchover(application):
    steps.must_switch_over_from_a_node(application)


def test_rebuild(application):
    steps.must_rebuild_from_a_node(application)


def test_crash(application):
    steps.must_survive_crash(application)


def test_power_cut(application):
    steps.must_survive_power_cut(application)


def test_nothing_is_lost_or_damaged(application):
    application.must_be_intact()
