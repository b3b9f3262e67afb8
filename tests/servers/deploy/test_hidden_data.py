# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A database under the future mount point would be hidden by the disk."""

import pytest
from ansible_collections.pgha.cluster.tests.support.failures.fault_cases import data_directory
from ansible_collections.pgha.cluster.tests.support.servers.cluster import Cluster

pytestmark = [pytest.mark.on("drbd_changes"), pytest.mark.before_deploy(order=1)]

INSTALL = """
export DEBIAN_FRONTEND=noninteractive
apt-get -qq update && apt-get -qq install --yes --no-install-recommends postgresql >/dev/null 2>&1
# Use the package's defaults, which the image lacks: they include conf.d, where later tests put settings.
defaults=/usr/share/postgresql-common/createcluster.conf
[ -n "$(pg_lsclusters --no-header)" ] || pg_createcluster --createclusterconf=$defaults "$(ls /usr/lib/postgresql)" main
systemctl restart postgresql && pg_lsclusters --no-header | grep online
"""


def test_data_under_the_mount_point_is_refused(cluster: Cluster) -> None:
    first = cluster.servers()[0]
    first.must(INSTALL, timeout=900)
    refused = cluster.playbooks.run("deploy")
    assert refused.rc != 0
    assert f"{first.name} holds PostgreSQL data on a local disk" in refused.output, refused.output[-3000:]
    # Follow the advice in the refusal, so that later deploys find no data there.
    first.must(f"systemctl stop postgresql && mv {data_directory(first)} /root/moved-aside", timeout=120)
