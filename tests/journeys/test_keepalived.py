# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""example_keepalived with a busy application: a switchover, a crash and a power cut."""

from ansible_collections.pgha.cluster.tests.support import steps
from ansible_collections.pgha.cluster.tests.support.application import deploy_and_start
from ansible_collections.pgha.cluster.tests.support.examples import Example

EXAMPLE = Example("keepalived", "jkeepalived", "10.152")


def test_deploy(application):
    deploy_and_start(application)


def test_switchover(application):
    steps.switchover(application)


def test_crash(application):
    steps.crash(application)


def test_power_cut(application):
    steps.power_cut(application)


def test_nothing_is_lost_or_damaged(application):
    application.verify()
