# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Twenty edits of the inventory of a busy cluster, with clients on every port that tolerate no error."""

import contextlib

import pytest
from ansible_collections.pgha.cluster.tests.support.clients import intolerant
from ansible_collections.pgha.cluster.tests.support.clients.application import must_deploy_and_start
from ansible_collections.pgha.cluster.tests.support.failures import faults
from ansible_collections.pgha.cluster.tests.support.operations import edits, steps
from ansible_collections.pgha.cluster.tests.support.servers.lab import wait_until

pytestmark = pytest.mark.on("twenty_edits")


def test_deploy(cluster, application):
    must_deploy_and_start(application)
    application.ask(f"SET ROLE shop; {intolerant.TABLE}")
    edits.issue_certificates(cluster)


@pytest.mark.parametrize("name", edits.EDITS)
def test_edit(application, name):
    edits.must_apply(application, edits.EDITS[name])


def test_the_advice_completes_a_rotation_that_a_power_cut_has_ended(cluster, application):
    """The roles have their new passwords, and the old primary comes back without them."""
    with application.step("power cut in a rotation") as run:
        with contextlib.ExitStack() as stack:
            result = cluster.playbooks.disturbed(
                "rotate_secrets",
                "Change them in the password files",
                lambda: stack.enter_context(faults.power_cut(run.primary)),
            )
            assert result.rc != 0 and "NO NODE IS REACHABLE" not in result.output, result.output[-4000:]
            run.writes_return(steps.OUTAGE_SECONDS)
        wait_until(lambda: "rejoin_waiting" in cluster.finding_codes(), 120, "the rejoin has been tried")
        advice = cluster.status()["next"]
        assert advice[0].endswith("deploy.yml") and "rebuild" not in str(advice), advice
        cluster.playbooks.must("deploy")
    application.must_have_status_ok()
    with intolerant.on_every_port(cluster):
        application.wait_busy()


def test_nothing_is_lost_or_damaged(application):
    application.must_be_intact()
