# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The node attributes that a switchover sets in place of the resource agent."""

from __future__ import annotations

import datetime

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.common.errors import PghaError
from ansible_collections.pgha.cluster.plugins.module_utils.pacemaker.gateway import Gateway
from ansible_collections.pgha.cluster.plugins.module_utils.pacemaker.maintenance import (
    MaintenanceWindow,
)
from ansible_collections.pgha.cluster.plugins.module_utils.pacemaker.pgsql_state import NodeAttributes
from ansible_collections.pgha.cluster.tests.support.fake_pacemaker import (
    MaintenancePacemaker,
    fixture,
    with_window,
)

NOON = datetime.datetime(2026, 11, 21, 12, 0, tzinfo=datetime.UTC)


def cluster(version: str = "3.0") -> MaintenancePacemaker:
    return MaintenancePacemaker(fixture(version, "cib-healthy.xml"), fixture(version, "crm_mon-healthy.xml"))


@pytest.fixture
def open_window() -> MaintenanceWindow:
    """A switchover's maintenance window, as seen from a node whose clock is an hour ahead."""
    fake = cluster()
    fake.cib = with_window(fake.cib, datetime.datetime.now(datetime.UTC) - datetime.timedelta(hours=1))
    return MaintenanceWindow(Gateway(fake), fake, [])


def test_attributes_have_the_names_and_values_of_the_resource_agent(open_window: MaintenanceWindow) -> None:
    fake = cluster()
    attributes = NodeAttributes(Gateway(fake), "postgresql")
    attributes.mark_disconnected("pm-t1", open_window, "2026-11-21 12:00:00Z")
    attributes.mark_stopped("pm-t1")
    attributes.mark_latest("pm-t2")
    attributes.mark_primary("pm-t2")
    assert [" ".join(argv[1:]) for argv in fake.ran("crm_attribute")] == [
        "--node=pm-t1 --name=postgresql-data-status --update=DISCONNECT --lifetime=forever",
        "--node=pm-t1 --name=master-postgresql --update=-INFINITY --lifetime=reboot",
        "--node=pm-t1 --name=postgresql-status --update=STOP --lifetime=reboot",
        "--node=pm-t1 --name=postgresql-master-baseline --delete --lifetime=reboot",
        "--node=pm-t2 --name=postgresql-data-status --update=LATEST --lifetime=forever",
        "--node=pm-t2 --name=master-postgresql --update=1000 --lifetime=reboot",
        "--node=pm-t2 --name=postgresql-status --update=PRI --lifetime=reboot",
    ]


def test_attributes_are_read_back_per_node(open_window: MaintenanceWindow) -> None:
    attributes = NodeAttributes(Gateway(cluster()), "postgresql")
    attributes.mark_disconnected("pm-t1", open_window, "2026-11-21 12:00:00Z")
    attributes.mark_stopped("pm-t1")
    attributes.mark_latest("pm-t2")
    attributes.mark_primary("pm-t2")
    assert [(attributes.is_latest(node), attributes.is_primary(node)) for node in ("pm-t1", "pm-t2", "pm-t9")] == [
        (False, False),
        (True, True),
        (False, False),
    ]


def test_an_earlier_window_does_not_count_for_this_switchover(open_window: MaintenanceWindow) -> None:
    """It may be left over from an interrupted switchover."""
    fake = cluster()
    with pytest.raises(PghaError, match="before its shutdown had started"):
        NodeAttributes(Gateway(fake), "postgresql").mark_disconnected("pm-t1", open_window, open_window.stored_end())
    assert not fake.ran("crm_attribute")
