# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The common setup in which Ansible logs in as a user with sudo and not as root."""

from __future__ import annotations

import pytest
from ansible_collections.pgha.cluster.tests.support.servers.cluster import Cluster
from ansible_collections.pgha.cluster.tests.support.servers.users import SUDO_USER, add_sudo_user

pytestmark = [pytest.mark.prepares_deploy, pytest.mark.scenarios("vote"), pytest.mark.before_deploy(order=7)]


def test_the_login_user_can_become_root(cluster: Cluster) -> None:
    """The scenario's deploy logs in as this user."""
    for server in cluster.lab:
        add_sudo_user(server)
        assert server.must(f"runuser -u {SUDO_USER} -- sudo -n id -u") == "0"
