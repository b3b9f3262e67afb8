# SPDX-License-Identifier: GPL-3.0-or-later
"""A power cut after each step of each operation. PGHA_CUTS="3 7" selects cuts by their numbers."""

import itertools
import os
import traceback

import psycopg
import pytest
from ansible_collections.pgha.cluster.tests.support.clients.application import create_ledgers
from ansible_collections.pgha.cluster.tests.support.operations import edits, power_cuts

pytestmark = pytest.mark.on("power_cuts")
MOST_FAILURES = 5
"""More probably have one cause, and a playbook that always fails never runs through."""


@pytest.fixture(scope="session")
def saved(cluster):
    """The deployed and saved cluster."""
    power_cuts.declare_application(cluster)
    edits.issue_certificates(cluster)
    cluster.playbooks.must("deploy")
    create_ledgers(cluster)
    cluster.save()
    return cluster


@pytest.mark.parametrize("operation", power_cuts.OPERATIONS)
def test_the_advice_or_a_second_run_ends_in_ok(saved, operation):
    failures = []
    for number in [int(word) for word in os.environ.get("PGHA_CUTS", "").split()] or itertools.count(1):
        try:
            if not power_cuts.must_survive(saved, operation, number):
                assert number > 1, "it has no step"
                break
        except AssertionError, psycopg.Error:
            failures.append(f"cut {number}: {traceback.format_exc(limit=-2)}")
            print(failures[-1])
            saved.restore()
            if len(failures) == MOST_FAILURES:
                break
    assert not failures, "\n".join(failures)
