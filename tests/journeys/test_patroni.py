# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""example_patroni with backups and a busy application: faults, reboots, a restore and its removal."""

from ansible_collections.pgha.cluster.tests.support.clients.application import must_deploy_and_start
from ansible_collections.pgha.cluster.tests.support.operations import steps
from ansible_collections.pgha.cluster.tests.support.servers.examples import BACKUPS, COMPANY_NAMES, Example

EXAMPLE = Example("patroni", "jpatroni", "10.154", additions=(BACKUPS,), renamed=COMPANY_NAMES)


def test_deploy(application):
    must_deploy_and_start(application)


def test_switchover(application):
    steps.must_switch_over(application)


def test_switchover_from_a_node(application):
    steps.must_switch_over_from_a_node(application)


def test_crash(application):
    steps.must_survive_crash(application)


def test_power_cut(cluster, application):
    steps.must_archive_after_power_cut(application, cluster.lab["vote1"], replying=False)


def test_power_cut_during_a_reply(cluster, application):
    steps.must_archive_after_power_cut(application, cluster.lab["vote1"], replying=True)


def test_reboots(application):
    steps.must_reboot(application)


def test_nothing_is_lost_or_damaged(application):
    application.must_be_intact()


def test_restore(application):
    steps.must_restore(application)


def test_removal(application):
    steps.must_remove_cluster(application)
