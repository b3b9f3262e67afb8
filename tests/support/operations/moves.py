# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The steps of a logical move between two labs, under the application's load in two databases."""

import time
from typing import Any

from ..clients import legacy
from ..clients.application import Application
from ..clients.client import SHOP
from ..servers.cluster import Cluster
from ..servers.lab import wait_until
from .sites import OUTAGE_SECONDS, Sites, describe, entry_of

ACCEPT = "ddl_freeze,replica_identity_full,left_behind"
ARCHIVE = "archive"
"""The second database."""
LEGACY_OBSTACLES = (
    "the subscription rates",
    "the table public.tags has no replica identity",
    "the materialized view public.daily",
    "the pg_cron job daily",
    "the constraint not_due on public.vouchers does not hold",
    "the constraint positive on public.vouchers does not hold",
    "the constraint short on public.vouchers fails",
)
LEGACY_WRITES = """SET ROLE shop; INSERT INTO entries_2017 VALUES (21, 100, 0);
DELETE FROM tags WHERE ctid = (SELECT min(ctid) FROM tags WHERE tag = 'twin');
INSERT INTO "order" ("user", "when", net) VALUES (1, '2017-03-11 01:00Z', 5);
REFRESH MATERIALIZED VIEW CONCURRENTLY daily"""
"""Each is easy to replicate wrongly."""
SCHEDULE = "SELECT cron.schedule('daily', '0 3 31 2 *', 'REFRESH MATERIALIZED VIEW CONCURRENTLY daily')"


def prepare_legacy(office: legacy.HeadOffice, sql: legacy.Sql) -> None:
    """Do what the refusal of the untidy database says."""
    office.unsubscribe(sql)
    sql("""ALTER TABLE vouchers DROP CONSTRAINT not_due, DROP CONSTRAINT positive;
        ALTER FUNCTION is_code SET search_path = public""")


def complete_legacy(office: legacy.HeadOffice, sql: legacy.Sql) -> None:
    """After the end of the move, set up again what was dropped or left behind."""
    sql(f"""ALTER TABLE vouchers ADD CONSTRAINT not_due CHECK (due > now()) NOT VALID,
        ADD CONSTRAINT positive CHECK (amount > 0) NOT VALID; {SCHEDULE}""")
    office.subscribe(sql)


def declare(sites: Sites, source: dict[str, Any] | None = None) -> None:
    """Edit the inventories as the guide says. Without the keys of a foreign source, the source is ours."""
    old, new, variables = sites.primary, sites.standby, sites.application.variables
    variables["pgha_postgresql_settings"]["wal_level"] = "logical"
    variables["pgha_databases"].append({"name": ARCHIVE, "owner": SHOP})
    new.declare("site", {"pgha_standby_of": {"method": "logical", **(source or describe(old))}})
    if not source:
        old.declare("site", {"pgha_standby_cluster": {"method": "logical", **describe(new)}})
        new.playbooks.variables["pgha_secrets_file"] = str(old.inventory / "group_vars" / "secrets.yml")
    if sites.application.office:
        variables["pgha_postgresql_settings"]["max_logical_replication_workers"] = 5
    for cluster in (old, new):
        cluster.declare("application", variables)
        cluster.playbooks.variables["pgha_client_networks"] = [f"{one.prefix}.0.0/16" for one in (old, new)]


def must_start(sites: Sites) -> None:
    """Deploy the source, and start the application, whose clients know both clusters."""
    declare(sites)
    sites.primary.playbooks.must("deploy")
    sites.application.hosts = ",".join(map(entry_of, (sites.primary, sites.standby)))
    sites.application.start()
    sites.application.also_load(ARCHIVE)


def must_follow(sites: Sites, accept: str = ACCEPT) -> None:
    """Deploy the copy. Meanwhile no statement of the application fails."""
    log = sites.primary.work / "load.log"
    before = log.read_text(encoding="utf-8").count("ERROR") if log.exists() else 0
    sites.standby.playbooks.must("deploy", pgha_accept=accept)
    assert not log.exists() or log.read_text(encoding="utf-8").count("ERROR") == before, log
    must_be_copy(sites.standby)


def must_be_copy(cluster: Cluster) -> None:
    """Wait until the status shows a healthy and redundant logical copy."""
    seen = {}

    def follows() -> bool:
        seen.update(cluster.status())
        return (seen["state"], seen["redundant"]) == ("ok", True) and bool(seen["standby_cluster"])

    try:
        wait_until(follows, 120, f"{cluster.cluster_name} is a healthy copy")
    finally:
        print(f"{cluster.cluster_name}: {seen.get('standby_cluster')} {seen.get('findings')}", flush=True)


def must_promote(sites: Sites, name: str, killed_at: str = "", **variables: Any) -> float:
    """Promote the copy under load, and return the write outage. No commit is lost, and one side writes at a time."""
    application, playbooks = sites.application, sites.standby.playbooks
    variables["pgha_confirm"] = sites.standby.cluster_name
    with sites.traffic(name) as traffic:
        began = time.monotonic()
        assert not killed_at or playbooks.interrupted("promote_cluster", killed_at, **variables)
        playbooks.must("promote_cluster", **variables)
        sites.swap()
        traffic.wait_writes(time.monotonic(), OUTAGE_SECONDS, "clients commit on the promoted cluster")
        outage = traffic.outages(began)[0]
    traffic.check_guarantees(sites.primary.rows(traffic))
    application.wait_busy()
    application.faults.notes.append(f"{name}: write outage {outage:.1f} s")
    return outage


def must_end(application: Application, playing: Cluster, other: Cluster) -> None:
    """End the move. Neither primary keeps anything of it."""
    playing.playbooks.must("end_move", pgha_confirm=playing.cluster_name)
    left = """SELECT rolname FROM pg_roles WHERE rolname = 'pgha_move' UNION ALL SELECT subname FROM pg_subscription
        UNION ALL SELECT slot_name FROM pg_replication_slots WHERE slot_type = 'logical'"""
    for cluster in (playing, other):
        assert cluster.must_sql(cluster.primary(), left) == ""
    assert application.ask("SELECT nspname FROM pg_namespace WHERE nspname ~ 'move'") == ""
    if application.office:
        complete_legacy(application.office, application.ask_legacy)
    application.stop()
    application.hosts = ""
    application.resume()
