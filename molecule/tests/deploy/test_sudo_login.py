# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The common setup in which Ansible logs in as a user with sudo and not as root."""

from __future__ import annotations

import pytest
from ansible_collections.pgha.cluster.tests.support.cluster import Cluster

pytestmark = [pytest.mark.prepares_deploy, pytest.mark.scenarios("vote"), pytest.mark.before_deploy(order=7)]

MAKE = """set -e
export DEBIAN_FRONTEND=noninteractive
command -v sudo || { apt-get -qq update; apt-get -qq install --no-install-recommends sudo; }
useradd --create-home --shell /bin/bash dba
install -d -m 700 -o dba ~dba/.ssh
install -m 600 -o dba /root/.ssh/authorized_keys ~dba/.ssh/
echo 'dba ALL=(ALL) NOPASSWD: ALL' >/etc/sudoers.d/dba"""


def test_the_login_user_can_become_root(cluster: Cluster) -> None:
    """The scenario's deploy logs in as this user."""
    for server in cluster.lab:
        server.must(MAKE, timeout=120)
        assert server.must("runuser -u dba -- sudo -n id -u") == "0"
