# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""From a plain PostgreSQL on Debian 12 to example_minimal on Debian 13 by logical replication, in a hurry."""

import pytest
from ansible_collections.pgha.cluster.tests.support.clients.client import SHOP
from ansible_collections.pgha.cluster.tests.support.operations import moves
from ansible_collections.pgha.cluster.tests.support.operations.sites import entry_of
from ansible_collections.pgha.cluster.tests.support.servers import plain_source
from ansible_collections.pgha.cluster.tests.support.servers.users import add_sudo_user

pytestmark = pytest.mark.on("move_plain")


def _errors(result):
    return " ".join(result.output.split())


def test_an_unprepared_source_is_refused(sites):
    old, new, application = sites.primary, sites.standby, sites.application
    for node in new.servers():
        add_sudo_user(node)
    server = plain_source.create(application, (old.prefix, new.prefix))
    old.must_sql(server, f"CREATE DATABASE {moves.ARCHIVE} OWNER {SHOP}")
    application.hosts = f"{server.address},{entry_of(new)}"
    application.also_load(moves.ARCHIVE)
    login = {"password": plain_source.PASSWORD, "ca": server.must("cat /etc/ssl/certs/ssl-cert-snakeoil.pem")}
    moves.declare(sites, {"hosts": server.address, "networks": f"{old.prefix}.0.0/16", **login})
    assert "cannot be reached as the superuser pgha_move" in _errors(new.playbooks.run("deploy"))
    old.must_sql(server, f"CREATE ROLE pgha_move SUPERUSER LOGIN PASSWORD $${plain_source.PASSWORD}$$")
    said = _errors(new.playbooks.run("deploy", "--check"))
    assert "wal_level is replica" in said and "max_slot_wal_keep_size is unlimited" in said, said[-3000:]


def test_it_follows_and_takes_over(sites):
    [server] = sites.primary.servers()
    server.must("pg_conftool set wal_level logical && pg_conftool set max_slot_wal_keep_size 4GB")
    server.must("systemctl restart postgresql@15-main")
    moves.must_follow(sites)
    server.must("systemctl restart postgresql@15-main")
    new, confirmed = sites.standby, {"pgha_confirm": sites.standby.cluster_name}
    assert "will refuse connections" in new.playbooks.must("end_move", "--check", **confirmed).output
    moves.must_promote(sites, "from a plain server", pgha_accept="unprotected")
    back = new.playbooks.must("promote_cluster", "--check", pgha_target=server.address, **confirmed)
    assert f"{server.address} takes over the writes" in back.output
    assert "end_move.yml first" in _errors(new.playbooks.run("remove_cluster", **confirmed))
    server.must("systemctl restart postgresql@15-main")
    write = "BEGIN READ WRITE; DELETE FROM orders; COMMIT"
    assert "read-only copy" in server.ssh(f"cd / && runuser -u postgres -- psql {SHOP} -c '{write}'").stderr


def test_it_ends(sites):
    new = sites.primary
    moves.must_end(sites.application, new, sites.standby)
    assert "remove pgha_standby_of" in _errors(new.playbooks.run("deploy", pgha_accept="copy_again"))
    new.declare("site", {})
    new.playbooks.must("deploy")
    sites.application.must_be_intact()
