# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A busy cluster with a sick node: what must cause a failover, and what must not."""

import pytest
from ansible_collections.pgha.cluster.tests.support.clients.application import must_deploy_and_start
from ansible_collections.pgha.cluster.tests.support.failures import sickness
from ansible_collections.pgha.cluster.tests.support.operations import sick_steps

pytestmark = pytest.mark.on("sick_pacemaker", "sick_cloud")


def test_deploy(application):
    must_deploy_and_start(application)


@pytest.mark.parametrize("role", sickness.ROLES)
@pytest.mark.parametrize("fault", sick_steps.FAULTS)
def test_fault(application, fault, role):
    sickness.must_survive(application, fault, role)


@pytest.mark.parametrize("must_hold", sick_steps.STEPS)
def test_step(application, must_hold):
    must_hold(application)


def test_nothing_is_lost_or_damaged(application):
    application.must_be_intact()
