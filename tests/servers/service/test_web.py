# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A web server moves with its content in a switchover and after a power cut, and only the cluster starts it."""

import secrets
import urllib.error
import urllib.request

import pytest
from ansible_collections.pgha.cluster.tests.support.failures import faults
from ansible_collections.pgha.cluster.tests.support.servers.cluster import Cluster
from ansible_collections.pgha.cluster.tests.support.servers.lab import Server, wait_until

pytestmark = [pytest.mark.on("web"), pytest.mark.usefixtures("healed")]
UNIT, DIRECTORY = "nginx", "/var/www/html"


@pytest.fixture(name="web")
def _web(deployed: Cluster) -> Cluster:
    """The healthy cluster, with nginx in place of PostgreSQL."""
    wait_until(lambda: deployed.status()["state"] == "ok", 300, "the status is OK")
    return deployed


def holder(web: Cluster) -> Server:
    """Return the one node on which the unit runs with the disk mounted."""
    runs = f"systemctl is-active --quiet {UNIT} && mountpoint --quiet {DIRECTORY}"
    found = [server for server in web.servers() if server.is_on() and server.ssh(runs, timeout=15).rc == 0]
    assert len(found) == 1, f"it runs on {[server.name for server in found]}"
    return found[0]


def served(web: Cluster, name: str) -> str:
    """Return the page that a client gets from the write VIP, or an empty string without a response."""
    try:
        with urllib.request.urlopen(f"http://{web.write}/{name}", timeout=2) as answer:
            return str(answer.read().decode())
    except urllib.error.URLError, OSError:
        return ""


def written(server: Server) -> tuple[str, str]:
    """Write a page to the disk with fsync; return its name and content."""
    name, content = f"{secrets.token_hex(4)}.txt", secrets.token_hex(16)
    server.must(f"printf %s {content} | dd of={DIRECTORY}/{name} conv=fsync status=none")
    return name, content


def test_the_pages_from_before_the_deploy_are_on_the_disk(web: Cluster) -> None:
    """test_existing_pages.py created them on one node; either node may have the disk now."""
    server = holder(web)
    assert served(web, "old/page.txt") == "from before"
    seen = server.must(f"cd {DIRECTORY} && stat --format '%U:%G %a %n' . old old/page.txt").splitlines()
    assert seen == ["www-data:www-data 2775 .", "www-data:www-data 750 old", "www-data:www-data 640 old/page.txt"]
    # The service's user can write, which it could not if root owned the file system.
    server.must(f"runuser -u www-data -- touch {DIRECTORY}/written")


def test_what_was_written_is_served_after_a_power_cut(web: Cluster) -> None:
    old = holder(web)
    new = web.other(old)
    name, content = written(old)
    assert served(web, name) == content
    with faults.power_cut(old):
        wait_until(lambda: served(web, name) == content, 240, "the page is served again")
        assert holder(web).name == new.name
        assert web.status()["primary"] == new.name
    wait_until(lambda: web.status()["state"] == "ok", 300, "the old server is a standby")
    assert holder(web).name == new.name
    assert served(web, name) == content


def test_a_switchover_moves_the_service_with_its_content(web: Cluster) -> None:
    old = holder(web)
    name, content = written(old)
    result = web.playbooks.must("switchover")
    assert ": OK: healthy" in result.output, result.output[-3000:]
    assert holder(web).name == web.other(old).name
    assert served(web, name) == content


def test_only_the_cluster_starts_the_unit(web: Cluster) -> None:
    for server in web.servers():
        assert server.ssh(f"systemctl is-enabled {UNIT}").stdout.strip() == "disabled"
    assert holder(web).name == web.status()["primary"]


def test_the_unit_does_not_start_without_its_disk(web: Cluster) -> None:
    """It would write under the mount point, and keep doing so after the disk is mounted."""
    refused = web.other(holder(web)).ssh(f"systemctl start {UNIT}")
    assert refused.rc != 0
    assert "ssertion failed" in refused.stderr, refused.stderr
    assert holder(web).name == web.status()["primary"]


@pytest.mark.parametrize("playbook", ["reload", "rolling_restart"])
def test_playbooks_that_need_postgresql_are_refused(web: Cluster, playbook: str) -> None:
    refused = web.playbooks.run(playbook)
    assert refused.rc != 0
    assert f"runs {UNIT} and not PostgreSQL" in refused.output, refused.output[-3000:]
