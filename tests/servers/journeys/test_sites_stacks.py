# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Two sites of one stack, 30 ms apart, under load: there and back."""

import pytest
from ansible_collections.pgha.cluster.tests.support.operations import steps
from ansible_collections.pgha.cluster.tests.support.operations.sites import must_be_standby_cluster, must_follow

pytestmark = pytest.mark.on("sites_pacemaker", "sites_patroni", "sites_three")


def test_deploy(sites):
    sites.must_deploy()
    must_follow(sites.standby, sites.primary)
    must_be_standby_cluster(sites.standby)


def test_it_follows_through_a_switchover_of_the_source(sites):
    steps.must_switch_over(sites.application)
    must_follow(sites.standby, sites.primary)


def test_there(sites):
    sites.must_move("there")


def test_the_old_site_stays_a_standby_cluster_across_a_power_cut_and_a_deploy(sites):
    sites.must_stay_standby_cluster(pgha_thorough=True)


def test_and_back(sites):
    sites.must_move("back")


def test_the_cluster_manager_is_in_charge_again(sites):
    steps.must_switch_over(sites.application)
    must_follow(sites.standby, sites.primary)


def test_the_standby_cluster_is_given_up(sites):
    sites.must_give_up()


def test_nothing_is_lost_or_damaged(sites):
    sites.application.must_be_intact()
