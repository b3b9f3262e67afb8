# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a deployed cluster and its playbooks have in common, whichever stack it is."""

from __future__ import annotations

import os
import subprocess
from collections.abc import Iterable

import pytest
from ansible_collections.pgha.cluster.tests.support.cluster import Cluster
from ansible_collections.pgha.cluster.tests.support.lab import Server
from ansible_collections.pgha.cluster.tests.support.playbooks import PROJECT
from ansible_collections.pgha.cluster.tests.support.stacks import chosen_stack
from ansible_collections.pgha.cluster.tests.support.strikes import full_only

pytestmark = pytest.mark.scenarios("pacemaker", "keepalived", "vote", "drbd", "shared_disk")

VIRTUAL = chosen_stack().virtual
STRANGE = {"write": "10.99.0.1", "read": "10.99.0.2", "replication": "10.99.1.1"}
"""Addresses in none of the cluster's networks."""


PLACE = "/etc/passwd"


def readable(server: Server, places: Iterable[str], words: Iterable[str]) -> list[str]:
    """Return the files in these places that everybody may read and that hold one of these words."""
    script = f"""umask 077; words=$(mktemp); cat >$words
        find {" ".join(places)} -xdev -type f -perm -o=r -exec grep -lFf $words {{}} +
        rm $words"""
    return server.ssh(script, stdin="".join(f"{word}\n" for word in words)).stdout.splitlines()


@pytest.mark.core("pacemaker", "keepalived", "vote-trixie", "drbd")
def test_no_secret_stands_on_a_command_line_or_in_a_readable_file(clients: Cluster) -> None:
    secrets = [line.split(": ", 1)[1].strip("'\"") for line in secrets_of(clients).splitlines() if "password: " in line]
    assert secrets
    for server in clients.servers():
        shown = "".join(server.must(command) for command in clients.stack.shown)
        assert not [secret for secret in secrets if secret in shown]
        # One that is known to be there: a search that finds nothing proves nothing.
        found = readable(server, [PLACE, *clients.stack.places], ["root:x:0", *secrets])
        assert found == [PLACE], found


def secrets_of(cluster: Cluster) -> str:
    """Return the secrets of the cluster and of its lab as text."""
    directory = cluster.lab.directory
    power = (directory / "bmc_password").read_text(encoding="utf-8").strip()
    return (directory / "secrets.yml").read_text(encoding="utf-8") + f"\npassword: {power}\n"


@pytest.mark.core("pacemaker", "keepalived", "vote-trixie", "drbd")
def test_fence_check_finds_every_server_safe(clients: Cluster) -> None:
    played = clients.playbooks.must("fence_check")
    assert "unsafe" not in played.output
    assert "unknown" not in played.output.lower().replace("unknown_", "")


@pytest.mark.core("pacemaker", "keepalived", "vote-trixie", "drbd")
def test_status_tells_what_the_servers_say(clients: Cluster) -> None:
    told = clients.status()
    assert told["primary"] == clients.primary().name
    assert told["redundant"] is True


@full_only
def test_deploy_in_check_mode_has_nothing_to_change(clients: Cluster) -> None:
    # Tests before this one may have left settings of their own.
    clients.playbooks.must("deploy")
    played = clients.playbooks.must("deploy", "--check", "--diff", pgha_thorough=True)
    assert not played.changed, played.changes


@pytest.mark.parametrize(
    ("wrong", "said"),
    [
        (
            {"pgha_virtual_addresses": {kind: address for kind, address in STRANGE.items() if kind in VIRTUAL}},
            "10.99.0.1",
        ),
        ({"pgha_replication_mode": "perhaps"}, "perhaps"),
        ({"pgha_primary": "n9"}, "n9"),
    ],
)
def test_deploy_refuses_bad_input_before_it_touches_a_server(
    clients: Cluster, wrong: dict[str, object], said: str
) -> None:
    played = clients.playbooks.run("deploy", **wrong)
    assert played.rc != 0
    assert said in played.output
    assert "hosts: n1" not in played.output
    assert not played.changed


@pytest.mark.core("pacemaker", "keepalived", "vote-trixie", "drbd")
def test_the_secrets_are_for_their_owner_alone(clients: Cluster) -> None:
    path = clients.lab.directory / "secrets.yml"
    assert path.stat().st_mode & 0o777 == 0o600
    assert path.stat().st_uid == os.getuid()
    tracked = subprocess.run(
        ["git", "ls-files", "inventories"], cwd=PROJECT, capture_output=True, text=True, check=True
    ).stdout
    assert "secrets.yml" not in tracked
