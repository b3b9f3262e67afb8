# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The role of a systemd unit, and the operations that do not apply to one."""

from typing import Any

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.common.errors import ParseError
from ansible_collections.pgha.cluster.plugins.module_utils.common.verdict import Value
from ansible_collections.pgha.cluster.plugins.module_utils.model.service import Role
from ansible_collections.pgha.cluster.plugins.module_utils.operations.reasons import no_postgresql
from ansible_collections.pgha.cluster.plugins.module_utils.operations.reload import reload_verdict
from ansible_collections.pgha.cluster.plugins.module_utils.operations.rolling_restart import Scope, restart_order
from ansible_collections.pgha.cluster.plugins.module_utils.operations.switchover import choose
from ansible_collections.pgha.cluster.plugins.module_utils.stacks.disk_replication import with_disk_roles
from ansible_collections.pgha.cluster.plugins.module_utils.stacks.gather import service_of
from ansible_collections.pgha.cluster.plugins.module_utils.storage.shared_disk.model import DiskView, FileSystem
from ansible_collections.pgha.cluster.tests.support.fakes.cluster_facts import Answer, Expected, discover, status
from ansible_collections.pgha.cluster.tests.support.servers.drbd import MEMBER


@pytest.mark.parametrize(
    ("load", "active", "mounted", "role"),
    [
        ("loaded", "active", True, "primary"),
        ("loaded", "reloading", True, "primary"),
        ("loaded", "active", False, Role.UNMANAGED),
        ("loaded", "inactive", True, "stopped"),
        ("loaded", "failed", False, "stopped"),
        ("loaded", "activating", True, "stopped"),
        ("loaded", "deactivating", True, "stopped"),
        ("not-found", "inactive", False, "none"),
        ("masked", "inactive", False, "none"),
    ],
)
def test_the_role_follows_from_systemd_and_the_mount(load: str, active: str, mounted: bool, role: str) -> None:
    shown = f"LoadState={load}\nActiveState={active}\nUser=web\nGroup=\n"
    said = service_of("nginx", shown, mounted=mounted)
    assert (said["user"], said["group"]) == ("web", "")
    assert (said["unit"], said["role"], said["state"]) == ("nginx", role, active)
    assert said["running"] == (active in ("active", "reloading"))


def test_incomplete_output_is_an_error() -> None:
    with pytest.raises(ParseError, match="nginx"):
        service_of("nginx", "LoadState=loaded\n", mounted=True)


FILES = FileSystem("b244f42f", "pgha-1", protected=True, holder="n1")


def pair(passive: str = "stopped") -> list[dict[str, Any]]:
    common = MEMBER | {"member": "online"}
    roles = {"n1": "primary", "n2": passive}
    return [
        {
            "name": name,
            "postgres": {"unit": "nginx", "role": role},
            "disk": DiskView("/dev/mapper/a", name, seen=True, size=1, filesystem=FILES).as_result(),
            **common,
        }
        for name, role in roles.items()
    ]


def test_the_node_that_sees_the_disk_may_take_the_unit_over() -> None:
    assert choose(discover(pair(), "sync")) == "n2"


def test_a_node_with_an_unmanaged_unit_may_not_take_over() -> None:
    told = with_disk_roles(pair(Role.UNMANAGED))
    assert told[1]["postgres"]["role"] == Role.UNMANAGED
    assert choose(discover(told, "sync")) == ""
    servers = [Answer(one["name"], True, one["postgres"], {}, {}, ()) for one in told]
    report = status(servers, Expected("demo", "drbd", "sync", {}, "", frozenset(), False, "play "))
    found = [(one["message"], one["action"]) for one in report["findings"] if one["code"] == "service_unmanaged"]
    assert found == [("nginx is running on n2 without its disk", "on n2: systemctl stop nginx")]


def test_postgresql_operations_are_refused() -> None:
    reload, restart = reload_verdict(discover(pair())), restart_order(discover(pair()), Scope.ALL, ())
    assert reload.value is restart.verdict.value is Value.UNSAFE
    assert not restart.needed
    assert reload.reasons == restart.verdict.reasons == (no_postgresql(discover(pair())),)
    assert "runs nginx and not PostgreSQL" in reload.reasons[0].message
