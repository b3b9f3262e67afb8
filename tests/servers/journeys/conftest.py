# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The fixtures of the journeys. The tests of a journey are its steps, in order, and the first one deploys."""

import pytest
from ansible_collections.pgha.cluster.tests.support.clients.application import application_on
from ansible_collections.pgha.cluster.tests.support.operations.sites import Sites, second_site


@pytest.hookimpl(wrapper=True)
def pytest_runtest_makereport(item):
    """A step continues from the one before, so the first failure ends the run."""
    report = yield
    if report.failed:
        item.session.shouldfail = "a step of the journey has failed"
    return report


@pytest.fixture(scope="session")
def application(cluster, setup, fault_log):
    """The application, which the journey starts after its deploy."""
    with application_on(cluster, untidy=setup.untidy) as application:
        application.faults = fault_log
        yield application


@pytest.fixture(scope="session")
def sites(application, setup):
    """That cluster, and the empty servers of the second site."""
    with second_site(application.cluster, setup.second, setup.round_trip) as second:
        yield Sites(application, second)
