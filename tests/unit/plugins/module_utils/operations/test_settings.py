# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which settings are refused for being too low for the data."""

from typing import Any

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.common.errors import PghaError
from ansible_collections.pgha.cluster.plugins.module_utils.migrations.lower_limits import refuse_lowered
from ansible_collections.pgha.cluster.plugins.module_utils.operations.deploy import plan
from ansible_collections.pgha.cluster.plugins.module_utils.operations.settings import refuse_without_logical
from ansible_collections.pgha.cluster.plugins.module_utils.stacks.registry import DEFAULT
from ansible_collections.pgha.cluster.tests.support.fakes.cluster_facts import discover

WRITTEN = {
    "max_connections": 200,
    "max_worker_processes": 8,
    "max_wal_senders": 10,
    "max_prepared_transactions": 0,
    "max_locks_per_transaction": 64,
}
ROLE = {"max_connections": 200, "max_wal_senders": 10, "wal_level": "replica"}


def server(name: str, wanted: dict[str, Any], **written: int) -> dict[str, Any]:
    """Return a node with data; keyword arguments override the values in its WAL."""
    return {"name": name, "settings": wanted, "postgres": {"control": {"settings": WRITTEN | written}}}


def pair(wanted: dict[str, Any], **written: int) -> list[dict[str, Any]]:
    return [server(name, ROLE | wanted, **written) for name in ("n1", "n2")]


@pytest.mark.parametrize("wanted", [{"max_connections": 150}, {"max_connections": "0x64"}, {"max_wal_senders": 5}])
def test_only_a_standby_of_an_earlier_release_forbids_a_lower_limit(wanted: dict[str, Any]) -> None:
    with pytest.raises(PghaError, match="earlier release"):
        refuse_lowered(discover(pair(wanted)))
    refuse_lowered(discover(pair({"max_connections": "300"})))
    refuse_lowered(discover(pair(wanted), stack="drbd"))
    refuse_lowered(discover([one | {"postgres": one["postgres"] | {"can_lower": True}} for one in pair(wanted)]))


def test_a_database_with_logical_replication_keeps_it() -> None:
    found = [server(name, ROLE) for name in ("n1", "n2")]
    refuse_without_logical(discover(found).nodes[0])
    found[0]["postgres"]["control"]["wal_level"] = "logical"
    with pytest.raises(PghaError, match="logical replication slot") as refused:
        refuse_without_logical(discover(found).nodes[0])
    assert "set wal_level: logical in pgha_postgresql_settings" in str(refused.value.as_result())
    # In a deployed cluster the check of the existing slots applies instead.
    deployed = [{**one, "postgres": {**one["postgres"], "system_identifier": "7"}} for one in found]
    assert not plan(DEFAULT, discover(deployed, attributes={"pgha-data": "ready"}), "n1").first
    found[0]["settings"] = {"WAL_LEVEL": "logical"}
    refuse_without_logical(discover(found).nodes[0])
