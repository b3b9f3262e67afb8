# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""``operations.deploy.plan_data``: its actions, and its refusals with the next step."""

from typing import Any

import pytest
from ansible_collections.pgha.cluster.tests.support.fakes.cluster_facts import reported
from ansible_collections.pgha.cluster.tests.support.local.module_process import run_call


def test_a_new_cluster_starts_on_the_named_primary() -> None:
    result = run_call(
        "operations.deploy.plan_data", {"primary": "n1", "servers": reported([{"name": "n1"}, {"name": "n2"}])}
    )
    assert result["actions"] == {"n1": "initialise", "n2": "clone"}
    assert result["first"] == "n1"
    assert result["changed"] is False


def test_a_stopped_cluster_is_not_initialised_again() -> None:
    """Pacemaker is stopped on one node and the other is new, or it is stopped on both."""
    runs = {"resources": ["disk", "filesystem"]}
    for other in ({}, runs):
        servers = [{"name": "n1", "stack": "drbd", **other}, {"name": "n2", "stack": "drbd", **runs}]
        result = run_call("operations.deploy.plan_data", {"primary": "n1", "servers": reported(servers)})
        assert (result["first"], result["actions"]["n2"]) == ("", "keep")
        assert result["resources"] == ["disk", "filesystem"]


def test_foreign_data_is_refused_with_both_identifiers() -> None:
    servers = [
        {"name": "n1", "postgres": {"system_identifier": "1"}},
        {"name": "n2", "postgres": {"system_identifier": "2"}},
    ]
    result = run_call("operations.deploy.plan_data", {"primary": "n1", "servers": reported(servers)})
    assert result["failed"] is True
    assert "n1: 1" in result["msg"]
    assert "n2: 2" in result["msg"]


def test_a_setting_below_what_the_data_was_written_with_is_accepted() -> None:
    def planned(wanted: object, role: str = "primary") -> dict[str, Any]:
        postgres = {"role": role, "system_identifier": "1", "control": {"settings": {"max_connections": 200}}}
        known = {"postgres": postgres, "attributes": {"pgha-data": "ready"}, "settings": {"max_connections": wanted}}
        servers = [{"name": "n1", **known}, {"name": "n2", **known, "postgres": postgres | {"role": "standby"}}]
        return run_call("operations.deploy.plan_data", {"primary": "n1", "servers": reported(servers)})

    assert planned("200")["actions"] == {"n1": "keep", "n2": "keep"}
    assert planned(150)["actions"] == planned(150, "stopped")["actions"] == {"n1": "keep", "n2": "keep"}


def test_a_node_with_another_version_of_postgresql_is_refused() -> None:
    """A replacement machine with a newer release of Debian."""
    known = {"postgres": {"system_identifier": "1"}, "attributes": {"pgha-data": "ready"}}

    def planned(*versions: str) -> dict[str, Any]:
        (first, *others) = [{"name": f"n{number}", "version": version} for number, version in enumerate(versions, 1)]
        return run_call(
            "operations.deploy.plan_data",
            {"primary": "n1", "servers": reported([first, *({**o, **known} for o in others)])},
        )

    assert planned("15", "15")["actions"] == {"n1": "clone", "n2": "keep"}
    assert planned("", "15")["actions"] == {"n1": "clone", "n2": "keep"}
    assert "15 of Debian 13 on n1, 15 of Debian 12 on n2" in planned("15 of Debian 13", "15 of Debian 12")["msg"]
    refused = planned("17", "15")
    assert "different versions of PostgreSQL: 17 on n1, 15 on n2" in refused["msg"]
    assert "version of Debian that the others have" in refused["msg"]


def test_binaries_that_cannot_read_the_data_are_refused() -> None:
    """With a custom data directory, a newer release's binaries would be pointed at the old data."""
    ready = {"attributes": {"pgha-data": "ready"}, "version": "17 of Debian 13"}
    servers = [{"name": name, "postgres": {"system_identifier": "1", "version": 15}, **ready} for name in ("n1", "n2")]
    result = run_call("operations.deploy.plan_data", {"primary": "n1", "servers": reported(servers)})
    assert "The data of n1 is from PostgreSQL 15, but the binaries would be version 17" in result["msg"]
    assert 'postgresql_version: "15"' in result["msg"]


@pytest.mark.parametrize(
    ("stack", "leaving", "refused"),
    [("pacemaker", "", True), ("pacemaker", "n3", False), ("vote", "", True), ("keepalived", "", False)],
)
def test_a_member_that_the_inventory_omits_is_refused(stack: str, leaving: str, refused: bool) -> None:
    servers = [{"name": "n1", "stack": stack, "member": "online", "beside": ["n3"]}]
    result = run_call(
        "operations.deploy.plan_data", {"primary": "n1", "servers": reported(servers), "leaving": leaving}
    )
    assert ("The cluster has n3, which the inventory does not list" in result.get("msg", "")) is refused


def test_a_node_that_cannot_use_the_disk_is_refused_before_anything_is_installed() -> None:
    disk = {"module": {"loaded": "", "available": ""}, "resource": None}
    servers = [{"name": name, "stack": "drbd", "disk": disk} for name in ("n1", "n2")]
    result = run_call("operations.deploy.plan_data", {"primary": "n1", "servers": reported(servers)}, check_mode=True)
    assert "The kernel of n1 and n2 has no drbd module" in result["msg"]


def test_the_service_user_gets_common_ids_or_the_deploy_is_refused() -> None:
    def planned(**users: int) -> dict[str, Any]:
        owner = {"user": "postgres", "group": "postgres", "groups": {}}
        owners = {"n1": {**owner, "users": {"postgres": 107}}, "n2": {**owner, "users": users}}
        servers = [{"name": name, "stack": "drbd", "disk": {"owner": one}} for name, one in owners.items()]
        return run_call("operations.deploy.plan_data", {"primary": "n1", "servers": reported(servers)})

    assert planned()["owner"] == {"uid": 107, "gid": 100}
    assert "on n2: usermod --uid 107 postgres && find" in planned(postgres=109)["msg"]
