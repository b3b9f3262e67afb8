# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Properties of a deployed cluster and its playbooks that hold on every stack."""

import os
import subprocess
from collections.abc import Iterable

import pytest
from ansible_collections.pgha.cluster.tests.support.operations.playbooks import PROJECT
from ansible_collections.pgha.cluster.tests.support.servers.cluster import Cluster
from ansible_collections.pgha.cluster.tests.support.servers.lab import Server

pytestmark = pytest.mark.on("vote_faults")


PLACE = "/etc/passwd"


def readable(server: Server, places: Iterable[str], words: Iterable[str]) -> list[str]:
    """Return the world-readable files under these paths that contain one of these words."""
    script = f"""umask 077; words=$(mktemp); cat >$words
        find {" ".join(places)} -xdev -type f -perm -o=r -exec grep -lFf $words {{}} +
        rm $words"""
    return server.ssh(script, stdin="".join(f"{word}\n" for word in words)).stdout.splitlines()


@pytest.mark.on("pacemaker_faults", "keepalived_faults", "vote_faults", "drbd_faults", "shared_disk")
def test_no_secret_appears_on_a_command_line_or_in_a_world_readable_file(clients: Cluster) -> None:
    secrets = [line.split(": ", 1)[1].strip("'\"") for line in secrets_of(clients).splitlines() if "password: " in line]
    assert secrets
    for server in clients.servers():
        shown = "".join(server.must(command) for command in clients.stack.secret_free_commands)
        assert not [secret for secret in secrets if secret in shown]
        # Include a string that is known to exist, to prove that the search works.
        found = readable(server, [PLACE, *clients.stack.places], ["root:x:0", *secrets])
        assert found == [PLACE], found


def secrets_of(cluster: Cluster) -> str:
    """Return the secrets of the cluster and of its lab as text."""
    directory = cluster.lab.directory
    power = (directory / "bmc_password").read_text(encoding="utf-8").strip()
    return cluster.secrets_file.read_text(encoding="utf-8") + f"\npassword: {power}\n"


@pytest.mark.on("pacemaker_faults", "vote_faults", "drbd_faults", "shared_disk")
def test_fence_check_reports_every_node_as_safe(clients: Cluster) -> None:
    result = clients.playbooks.must("fence_check")
    assert "unsafe" not in result.output
    assert "unknown" not in result.output.lower().replace("unknown_", "")


@pytest.mark.on("pacemaker_faults", "vote_faults", "drbd_faults")
def test_deploy_in_check_mode_has_nothing_to_change(clients: Cluster) -> None:
    # Earlier tests may have left their own settings.
    clients.playbooks.must("deploy")
    result = clients.playbooks.must("deploy", "--check", "--diff", pgha_thorough=True)
    assert not result.changed, result.changes


@pytest.mark.parametrize(
    ("wrong", "message"),
    [
        ({"pgha_virtual_addresses": {"write": "10.99.0.1"}}, "10.99.0.1"),
        ({"pgha_replication_mode": "perhaps"}, "perhaps"),
        ({"pgha_primary": "n9"}, "n9"),
    ],
)
def test_deploy_refuses_bad_input_before_it_touches_a_node(
    clients: Cluster, wrong: dict[str, object], message: str
) -> None:
    result = clients.playbooks.run("deploy", **wrong)
    assert result.rc != 0
    assert message in result.output
    assert "TASK [Gather" not in result.output
    assert not result.changed


def test_the_secrets_file_is_private_and_untracked(clients: Cluster) -> None:
    path = clients.secrets_file
    assert path.stat().st_mode & 0o777 == 0o600
    assert path.stat().st_uid == os.getuid()
    tracked = subprocess.run(
        ["git", "ls-files", "inventories"], cwd=PROJECT, capture_output=True, text=True, check=True
    ).stdout
    assert "secrets.yml" not in tracked
