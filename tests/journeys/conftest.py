# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The fixtures of the journeys. A journey is a module with an EXAMPLE, and its tests are its steps, in order."""

from __future__ import annotations

import signal
from collections.abc import Iterator

import pytest
from ansible_collections.pgha.cluster.tests.support.clients.application import Application, application_on
from ansible_collections.pgha.cluster.tests.support.operations.sites import Sites, second_site
from ansible_collections.pgha.cluster.tests.support.servers.examples import Example, ExampleCluster, on_a_lab
from ansible_collections.pgha.cluster.tests.support.servers.wan import ROUND_TRIP_SECONDS

APPLICATIONS: list[Application] = []


def pytest_configure(config: pytest.Config) -> None:
    """A step continues from the one before, so the first failure ends the run. SIGTERM removes the lab too."""
    config.option.maxfail = 1
    signal.signal(signal.SIGTERM, signal.default_int_handler)


@pytest.fixture(scope="module")
def example(request: pytest.FixtureRequest) -> Example:
    """What the journey starts from."""
    return request.module.EXAMPLE


@pytest.fixture(scope="module")
def cluster(example: Example) -> Iterator[ExampleCluster]:
    """Empty servers, and the example inventory with their addresses."""
    with on_a_lab(example) as cluster:
        yield cluster


@pytest.fixture(scope="module")
def application(request: pytest.FixtureRequest, cluster: ExampleCluster) -> Iterator[Application]:
    """The application, which the journey starts after its deploy. With UNTIDY, it has its untidy database."""
    with application_on(cluster, untidy=getattr(request.module, "UNTIDY", False)) as application:
        APPLICATIONS.append(application)
        yield application


@pytest.fixture(scope="module")
def sites(request: pytest.FixtureRequest, application: Application) -> Iterator[Sites]:
    """That cluster, and the empty servers of the journey's SECOND at another site."""
    round_trip = getattr(request.module, "ROUND_TRIP_SECONDS", ROUND_TRIP_SECONDS)
    with second_site(application.cluster, request.module.SECOND, round_trip) as second:
        yield Sites(application, second)


def pytest_terminal_summary(terminalreporter: pytest.TerminalReporter) -> None:
    """Print the outages, and where the logs are."""
    for application in APPLICATIONS:
        terminalreporter.section("steps: longest write outage, longest read outage, time until redundant")
        for line in (
            *application.faults.table(),
            *application.notes,
            f"The inventory and the logs are in {application.cluster.work}",
        ):
            terminalreporter.write_line(line)
