# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A disconnected UpToDate disk bans its peer, once; until it is UpToDate, it is banned itself."""

from collections.abc import Mapping, Sequence
from pathlib import Path

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.common.errors import PghaError
from ansible_collections.pgha.cluster.plugins.module_utils.common.runner import Completed
from ansible_collections.pgha.cluster.plugins.module_utils.pacemaker.cib import read
from ansible_collections.pgha.cluster.plugins.module_utils.pacemaker.gateway import Gateway
from ansible_collections.pgha.cluster.plugins.module_utils.storage.drbd import apply
from ansible_collections.pgha.cluster.plugins.module_utils.storage.drbd.forced_promotion import allowed_node
from ansible_collections.pgha.cluster.tests.support.servers.drbd import Server

NODES = '<nodes><node id="1" uname="n1"/><node id="2" uname="n2"/></nodes>'
CIB = f'<cib admin_epoch="4"><configuration>{NODES}<constraints/></configuration></cib>'
ALONE = "0: cs:WFConnection ro:Secondary/Unknown ds:{disk}/Outdated C r-----\n    ns:0 nr:0 dw:0 dr:0 oos:0\n"


class Cluster:
    """A fake cibadmin that accepts any change."""

    def __init__(self) -> None:
        self.cib = CIB
        self.changes: list[str] = []

    def __call__(
        self, argv: Sequence[str], *, timeout: float, stdin: str | None = None, env: Mapping[str, str] | None = None
    ) -> Completed:
        if "--query" in argv:
            return Completed(0, self.cib, "")
        assert {"cibadmin", "--modify", "--allow-create", "--xml-pipe"} <= set(argv)
        self.cib = stdin or ""
        self.changes.append(self.cib)
        return Completed(0, "", "")


@pytest.fixture(name="server")
def _server(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Server:
    return Server(tmp_path, monkeypatch)


def alone(server: Server, disk: str) -> None:
    """Disconnect the peer."""
    server.proc.write_text("version: 8.4.11 (api:1/proto:86-101)\n " + ALONE.format(disk=disk))


def claim(server, cluster):
    """Return the only node that may then be promoted."""
    apply.claim(server.gateway, Gateway(cluster), "disk-clone", "n2")
    return allowed_node(read(cluster.cib), "pgha", "disk-clone")


def test_a_disconnected_disk_bans_its_peer_once(server: Server) -> None:
    alone(server, "UpToDate")
    cluster = Cluster()
    assert [claim(server, cluster), claim(server, cluster)] == ["n2", "n2"]
    assert 'admin_epoch="1004"' in cluster.cib
    assert len(cluster.changes) == 1


def test_no_disk_is_banned_while_both_are_connected(server: Server) -> None:
    server.shows("primary-n1")
    cluster = Cluster()
    assert (claim(server, cluster), cluster.changes) == ("", [])


@pytest.mark.parametrize("disk", ["Consistent", "Outdated"])
def test_the_local_disk_is_banned_until_it_is_forced_to_up_to_date(server: Server, disk: str) -> None:
    """Pacemaker promotes a disk as soon as it is forced; a returning node must find the constraint in its favour."""
    alone(server, disk)
    cluster = Cluster()
    assert claim(server, cluster) == "n1"
    assert 'admin_epoch="1004"' in cluster.cib
    alone(server, "UpToDate")
    assert claim(server, cluster) == "n2"


def test_a_peer_that_is_not_in_the_cib_is_not_preferred(server: Server) -> None:
    alone(server, "Consistent")
    cluster = Cluster()
    cluster.cib = CIB.replace('<node id="1" uname="n1"/>', "")
    assert claim(server, cluster) == "n2"


@pytest.mark.parametrize("state", ["inconsistent-n2", "diskless-n2", "syncing-n2"])
def test_an_inconsistent_disk_cannot_be_promoted(server: Server, state: str) -> None:
    server.shows(state)
    with pytest.raises(PghaError, match="cannot be promoted"):
        claim(server, Cluster())
