# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A web server that already runs, with pages owned by its own user; test_web.py expects them after the deploy."""

import pytest
from ansible_collections.pgha.cluster.tests.support.servers.cluster import Cluster

pytestmark = [pytest.mark.on("web"), pytest.mark.before_deploy(order=1)]

PAGES = """
set -e
cd /var/www/html && mkdir --parents old && printf 'from before' > old/page.txt
chown --recursive www-data:www-data . && chmod 2775 . && chmod 750 old && chmod 640 old/page.txt
systemctl restart nginx
"""


def test_a_web_server_serves_pages_before_the_deploy(cluster: Cluster) -> None:
    first = cluster.servers()[0]
    first.must(PAGES, timeout=120)
    assert first.must("systemctl is-active nginx") == "active"
