# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A busy cluster, as administrators and auditors change it."""

import pytest
from ansible_collections.pgha.cluster.tests.support.clients.application import must_deploy_and_start
from ansible_collections.pgha.cluster.tests.support.operations import changed_steps

pytestmark = pytest.mark.on("changed_pacemaker", "changed_cloud")


def test_deploy(application):
    must_deploy_and_start(application)


@pytest.mark.parametrize("batch", changed_steps.BATCHES)
def test_the_status_names_changes_and_its_advice_undoes_them(application, batch):
    changed_steps.must_name_and_repair(application, batch)


@pytest.mark.parametrize("must_hold", changed_steps.STEPS)
def test_step(application, must_hold):
    must_hold(application)


def test_nothing_is_lost_or_damaged(application):
    application.must_be_intact()
