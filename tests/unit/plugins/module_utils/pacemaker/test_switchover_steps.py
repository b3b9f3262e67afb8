# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the cluster is told during a switchover."""

from __future__ import annotations

import contextlib
import datetime
import xml.etree.ElementTree as ET
from collections.abc import Mapping, Sequence

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.common.errors import PghaError
from ansible_collections.pgha.cluster.plugins.module_utils.common.runner import Completed
from ansible_collections.pgha.cluster.plugins.module_utils.pacemaker.gateway import Gateway
from ansible_collections.pgha.cluster.plugins.module_utils.pacemaker.switchover_steps import (
    WINDOW,
    Address,
    Records,
    Window,
    give_up,
    in_background,
    interfaces,
    take_on,
    window_end,
    window_xml,
)
from ansible_collections.pgha.cluster.tests.support.fake_pacemaker import VERSIONS, RestingPacemaker, fixture

NOON = datetime.datetime(2026, 11, 21, 12, 0, tzinfo=datetime.UTC)


def with_window(text: str, until: datetime.datetime) -> str:
    root = ET.fromstring(text)
    options = root.find("configuration/crm_config")
    assert options is not None
    options.append(ET.fromstring(window_xml(until)))
    return ET.tostring(root, encoding="unicode")


@pytest.mark.parametrize("version", VERSIONS)
def test_the_end_of_the_window_is_reported_until_it_has_passed(version: str) -> None:
    quiet = fixture(version, "cib-healthy.xml")
    assert window_end(ET.fromstring(quiet), NOON) == ""
    resting = ET.fromstring(with_window(quiet, NOON))
    # The DC's clock may be behind this node's.
    for seconds, end in ((-60, "2026-11-21 12:00:00Z"), (5, "2026-11-21 12:00:00Z"), (60, ""), (-(10**9), "")):
        assert window_end(resting, NOON + datetime.timedelta(seconds=seconds)) == end


def test_the_window_ends_in_utc_whatever_the_local_time_zone() -> None:
    here = NOON.astimezone(datetime.timezone(datetime.timedelta(hours=5)))
    assert 'end="2026-11-21 12:00:00Z"' in window_xml(here)


def cluster(version: str = "3.0") -> RestingPacemaker:
    return RestingPacemaker(fixture(version, "cib-healthy.xml"), fixture(version, "crm_mon-healthy.xml"))


@pytest.mark.parametrize("version", VERSIONS)
def test_resources_are_refreshed_before_maintenance_mode_ends(version: str) -> None:
    fake = cluster(version)
    window = Window(Gateway(fake, pause=lambda _seconds: None), fake, ["postgresql", "write-address"])
    window.open(60)
    assert window.is_open()
    window.close()
    assert not window.is_open()
    refreshed = [
        ["crm_resource", "--refresh", "--resource=postgresql"],
        ["crm_resource", "--refresh", "--resource=write-address"],
    ]
    assert fake.ran("crm_resource") == refreshed
    deleted = next(number for number, argv in enumerate(fake.calls) if "--delete" in argv)
    assert deleted > max(fake.calls.index(argv) for argv in refreshed)


@pytest.mark.parametrize(("ago", "refused"), [(600, False), (-60, True)], ids=["expired", "in progress"])
def test_only_an_expired_window_is_replaced(ago: int, refused: bool) -> None:
    """The node that opened it may have lost power, so that it expired but is still in the CIB."""
    fake = cluster()
    before = datetime.datetime.now(datetime.UTC) - datetime.timedelta(seconds=ago)
    fake.cib = with_window(fake.cib, before)
    window = Window(Gateway(fake, pause=lambda _seconds: None), fake, [])
    with (
        pytest.raises(PghaError, match="Could not put Pacemaker into maintenance")
        if refused
        else contextlib.nullcontext()
    ):
        window.open(90)
    assert (window_xml(before) in fake.cib.replace(" />", "/>")) is refused
    assert window.is_open()


def test_it_is_an_error_if_maintenance_mode_does_not_take_effect() -> None:
    """With clock skew greater than the window, the rule has expired before it begins."""
    fake = cluster()
    fake.obeys = False
    with pytest.raises(PghaError, match="did not enter maintenance mode"):
        Window(Gateway(fake, pause=lambda _seconds: None), fake, []).open(60)
    assert WINDOW not in fake.cib, "the rule could still take effect later"


@pytest.fixture
def resting() -> Window:
    """A switchover's maintenance window, as seen from a node whose clock is an hour ahead."""
    fake = cluster()
    fake.cib = with_window(fake.cib, datetime.datetime.now(datetime.UTC) - datetime.timedelta(hours=1))
    return Window(Gateway(fake), fake, [])


def test_attributes_have_the_names_and_values_of_the_resource_agent(resting: Window) -> None:
    fake = cluster()
    records = Records(Gateway(fake), "postgresql")
    records.behind("pm-t1", resting, "2026-11-21 12:00:00Z")
    records.stopped("pm-t1")
    records.latest("pm-t2")
    records.primary("pm-t2")
    assert [" ".join(argv[1:]) for argv in fake.ran("crm_attribute")] == [
        "--node=pm-t1 --name=postgresql-data-status --update=DISCONNECT --lifetime=forever",
        "--node=pm-t1 --name=master-postgresql --update=-INFINITY --lifetime=reboot",
        "--node=pm-t1 --name=postgresql-status --update=STOP --lifetime=reboot",
        "--node=pm-t1 --name=postgresql-master-baseline --delete --lifetime=reboot",
        "--node=pm-t2 --name=postgresql-data-status --update=LATEST --lifetime=forever",
        "--node=pm-t2 --name=master-postgresql --update=1000 --lifetime=reboot",
        "--node=pm-t2 --name=postgresql-status --update=PRI --lifetime=reboot",
    ]


def test_attributes_are_read_back_per_node(resting: Window) -> None:
    records = Records(Gateway(cluster()), "postgresql")
    records.behind("pm-t1", resting, "2026-11-21 12:00:00Z")
    records.stopped("pm-t1")
    records.latest("pm-t2")
    records.primary("pm-t2")
    assert [(records.is_latest(node), records.is_primary(node)) for node in ("pm-t1", "pm-t2", "pm-t9")] == [
        (False, False),
        (True, True),
        (False, False),
    ]


def test_an_earlier_window_does_not_count_for_this_switchover(resting: Window) -> None:
    """It may be left over from an interrupted switchover."""
    fake = cluster()
    with pytest.raises(PghaError, match="before its shutdown had started"):
        Records(Gateway(fake), "postgresql").behind("pm-t1", resting, resting.written())
    assert not fake.ran("crm_attribute")


class Network:
    """A fake IPaddr2 and ``ip``."""

    def __init__(self, rc: int = 0) -> None:
        self.rc = rc
        self.seen: list[str] = []
        self.preferred: set[str | None] = set()

    def __call__(
        self, argv: Sequence[str], *, timeout: float, stdin: str | None = None, env: Mapping[str, str] | None = None
    ) -> Completed:
        self.preferred |= {env.get("OCF_RESKEY_preferred_lft")} if env else set()
        given = f" {env['OCF_RESKEY_ip']}/{env['OCF_RESKEY_cidr_netmask']}" if env else ""
        words = argv[3:] if argv[0] == "sh" else argv
        self.seen.append(" ".join([words[0].rpartition("/")[2], *words[1:]]) + given)
        shown = "2: eth1    inet 10.0.0.100/24 scope global eth1" if argv[-1] == "10.0.0.100" else ""
        return Completed(self.rc, shown, "no such network")


ADDRESSES = [Address("write-address", "10.0.0.100", 24), Address("replication-address", "10.0.1.100", 25)]


def test_vips_are_added_through_ipaddr2() -> None:
    network = Network()
    take_on(network, ADDRESSES)
    assert sorted(network.seen) == ["IPaddr2 start 10.0.0.100/24", "IPaddr2 start 10.0.1.100/25"]
    # Otherwise the new primary would use an IPv6 VIP as its source address.
    assert network.preferred == {"0"}


def test_a_vip_that_cannot_be_added_is_named() -> None:
    with pytest.raises(PghaError, match=r"10\.0\.0\.100 could not be added"):
        take_on(Network(1), ADDRESSES)


def test_only_held_vips_are_removed() -> None:
    network = Network()
    held = interfaces(network, ADDRESSES)
    assert held == {"10.0.0.100": "eth1"}
    network.seen.clear()
    give_up(network, ADDRESSES, held)
    assert network.seen == ["ip address delete 10.0.0.100/24 dev eth1"]


def test_an_error_in_the_background_is_not_lost() -> None:
    def fail() -> None:
        raise PghaError("no quorum")

    with pytest.raises(PghaError, match="no quorum"):
        in_background(fail)()
