# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""From example_patroni on Debian 12 to example_minimal on Debian 13 by logical replication, under load."""

import pytest
from ansible_collections.pgha.cluster.tests.support.operations import moves
from ansible_collections.pgha.cluster.tests.support.servers.users import add_sudo_user

pytestmark = pytest.mark.on("move_patroni")


def test_it_follows(sites):
    for node in sites.standby.servers():
        add_sudo_user(node)
    moves.must_start(sites)
    moves.must_follow(sites)


def test_it_takes_over(sites):
    moves.must_promote(sites, "from Patroni", pgha_accept="unprotected")
    moves.must_be_copy(sites.standby)
    moves.must_end(sites.application, sites.primary, sites.standby)
    sites.application.must_be_intact()
