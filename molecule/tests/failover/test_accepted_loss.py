# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The server with the last commits is lost for good: a person decides, by name, to go on without them."""

from __future__ import annotations

import pytest
from ansible_collections.pgha.cluster.tests.support.cluster import Cluster
from ansible_collections.pgha.cluster.tests.support.pacemaker import must_accept_a_loss_by_name
from ansible_collections.pgha.cluster.tests.support.strikes import full_only

pytestmark = [pytest.mark.scenarios("pacemaker"), pytest.mark.usefixtures("healed"), full_only]


def test_a_loss_that_a_person_accepts_by_name(clients: Cluster) -> None:
    must_accept_a_loss_by_name(clients)
