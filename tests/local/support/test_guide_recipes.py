# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The SQL, commands and sample output of the guides that need no cluster, as their pages have them."""

import re
import shlex
import subprocess

import pytest
import yaml
from ansible_collections.pgha.cluster.plugins.module_utils.drill.traffic import NAME as DRILL
from ansible_collections.pgha.cluster.plugins.module_utils.inventory.proxy.layout import connection_strings
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.config.private_instance import PORT
from ansible_collections.pgha.cluster.plugins.module_utils.site.takeover import Takeover
from ansible_collections.pgha.cluster.tests.support import guides
from ansible_collections.pgha.cluster.tests.support.local.postgres import local_postgres
from ansible_collections.pgha.cluster.tests.support.local.publisher import NAME, publisher_of
from ansible_collections.pgha.cluster.tests.support.operations.playbooks import PROJECT
from ansible_collections.pgha.cluster.tests.support.servers.examples import hosts_in, variables_in
from ansible_collections.pgha.cluster.tests.support.servers.lab import ROOT, wait_until


@pytest.fixture
def server():
    with local_postgres() as server:
        yield server


def variables_of(file):
    return yaml.safe_load((PROJECT / file).read_text())


def test_what_a_drill_has_left_is_dropped(server):
    server.sql(f"CREATE ROLE {DRILL} LOGIN", f"CREATE DATABASE {DRILL} OWNER {DRILL}")
    with server.spawn("psql", "-U", DRILL, DRILL, "-c", "SELECT pg_sleep(600)"):
        wait_until(lambda: server.sql(f"SELECT 1 FROM pg_stat_activity WHERE usename = '{DRILL}'"), 30, "it is in use")
        server.sql(*guides.example("guides/drill.md", "DROP").splitlines())
    assert server.sql(f"SELECT to_regrole('{DRILL}')") == ""


def test_a_plain_source_is_prepared(server):
    recipes = (
        guides.example("guides/standby-cluster.md", "CREATE ROLE"),
        guides.example("guides/logical-move.md", "CREATE ROLE"),
    )
    server.sql(*"".join(recipes).splitlines())
    with (server.data / "pg_hba.conf").open("a") as rules:
        rules.writelines(re.findall(r"-- pg_hba.conf: (.*\n)", "".join(recipes)))
    admitted = (
        "SELECT database, rolreplication, rolsuper FROM pg_hba_file_rules JOIN pg_roles ON rolname = user_name[1]"
    )
    admitted += " WHERE rolcanlogin AND rolname = user_name[1] ORDER BY 1"
    assert server.sql(admitted).split() == ["{all}|f|t", "{replication,all}|t|f"]
    assert server.sql("SET ROLE mover", "SHOW data_directory") == str(server.data)


def test_a_subscription_is_relaxed_and_resynchronised(server):
    with publisher_of(server) as publisher:
        server.sql(f"ALTER SUBSCRIPTION {NAME} RENAME TO feed", "DELETE FROM feed WHERE id = 5")
        server.sql(guides.example("guides/logical-replication.md", "synchronous_commit"))
        assert server.sql("SELECT subsynccommit FROM pg_subscription") == "local"
        names = {"orders, customers": "feed", "...": f"host={publisher.server.directory}"}
        server.sql(*guides.example("guides/logical-replication.md", "TRUNCATE", names).splitlines())
        wait_until(lambda: server.sql("SELECT count(*) FROM feed") == "10", 60, "the gap is closed")


def test_a_dump_brings_the_application_and_leaves_what_belongs_to_the_new_cluster(server):
    own = "SELECT rolpassword, shobj_description(oid, 'pg_authid') FROM pg_authid WHERE rolname = 'pgha_probe'"
    with local_postgres() as old:
        for one in (old, server):
            its = f"'{one.directory}'"
            one.sql(f"CREATE ROLE pgha_probe PASSWORD {its}", f"COMMENT ON ROLE pgha_probe IS {its}")
            one.sql("CREATE ROLE pgha_agent", "CREATE DATABASE pgha")
            one.sql((PROJECT / "roles/failover_agent/files/pgha.sql").read_text(), database="pgha")
        old.sql("CREATE ROLE shop", "CREATE DATABASE shop OWNER shop")
        old.sql("SELECT lo_from_bytea(7000, 'photo')", database="shop")
        before, log = server.sql(own), server.directory / "copy.log"
        names = {"<old write VIP>": old.directory, "runuser -u postgres -- ": "", "/tmp/copy.log": log}
        server.must(
            "/bin/sh", "-c", guides.example("guides/upgrade.md", "pg_dumpall", names), PATH=f"{server.bin}:/bin"
        )
    assert server.sql("SELECT encode(lo_get(7000), 'escape')", database="shop") == "photo"
    assert server.sql(own) == before
    assert not re.findall(r'ERROR: +(?!role "\w+" already exists)\S.*', log.read_text())


def test_the_connection_strings_are_those_of_a_deploy():
    found = {"pgpool": None, "pgbouncer": None, "haproxy": None, "nodes": {"db1": "192.0.2.11"}, "port": 5432}
    found |= {"replicas": {}, "delayed": {}}
    values = {
        "databases": [{"name": "shop", "owner": "shop", "state": "present"}],
        "users": [],
        "client_networks": ["192.0.2.0/24"],
        "virtual_addresses": {"write": "192.0.2.100"},
    }
    printed = "\n".join(connection_strings(found, values, "/etc/shop-ca.crt"))
    assert guides.example("guides/drivers.md", "writes, VIP") in printed


def test_the_tunnel_is_that_of_a_held_drill():
    tunnel, client = guides.example("guides/standby-cluster.md", "ssh -N").splitlines()
    [port] = re.findall(r"-p (\d+)", client)
    held = Takeover("db1", socket=f"/var/run/postgresql/.s.PGSQL.{PORT}")
    assert f"Connect through localhost:{port}: {tunnel.removesuffix(' &')}" in held.lines()


def test_the_firewall_rule_has_the_ports_of_corosync():
    ports = guides.example("guides/networks.md", "ufw").split()[-1].replace(":", "-")
    assert f"| UDP {ports} (Corosync) |" in (guides.DOCS / "reference/ports-and-files.md").read_text()


def test_the_disk_is_labelled_under_its_default_names():
    recipe, defaults = guides.example("guides/storage.md", "e2label"), variables_of("roles/drbd/defaults/main.yml")
    assert set(re.findall(r"drbdadm \w+ (\w+)", recipe)) == {defaults["drbd_resource"]}
    assert f"e2label /dev/drbd{defaults['drbd_minor']} " in recipe


def test_systemd_reads_the_dependencies_of_the_disk(tmp_path):
    for unit in ("iscsi.service", "multipathd.service"):
        (tmp_path / unit).write_text("[Service]\nExecStart=/bin/true\n")
    (target := tmp_path / "disk.target").write_text(guides.example("guides/storage.md", "[Unit]"))
    done = subprocess.run(["systemd-analyze", "verify", target], capture_output=True, text=True, check=False)
    assert (done.returncode, str(tmp_path) in done.stderr) == (0, False), done.stderr


def test_the_server_of_the_demo_exists():
    inventory = PROJECT / "inventories/lab_pacemaker"
    lines = guides.example("guides/lab.md", "make demo").splitlines()
    for program, host, _power in (shlex.split(line, comments=True) for line in lines if line.startswith("/")):
        assert program == str(ROOT / variables_in(inventory)["lab_name"] / "server")
        assert (host, "pgha_database") in hosts_in(inventory)
