# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which node holds which VIP, and how the VIPs are changed."""

import json
from dataclasses import dataclass, replace
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.agent.actions.vips import (
    TrackFiles,
    VipManager,
    track_values,
    vips_to_hold,
    vips_to_keep,
)
from ansible_collections.pgha.cluster.plugins.module_utils.agent.core.model import (
    Observation,
    PeerState,
    Postgres,
    Role,
    StateRecord,
)
from ansible_collections.pgha.cluster.plugins.module_utils.common.errors import PghaError
from ansible_collections.pgha.cluster.plugins.module_utils.common.runner import Completed
from ansible_collections.pgha.cluster.plugins.module_utils.common.system.vips import (
    InterfaceVips,
    advertisement,
    gratuitous_arp,
    interface_of,
)

from tests.support.fakes.server import FakeRunner, observed

STANDBY = PeerState(3, Role.STANDBY, Postgres.STANDBY)
PRIMARY = PeerState(4, Role.PRIMARY, Postgres.PRIMARY)
LISTING = [
    {"ifname": "lo", "addr_info": [{"family": "inet", "local": "127.0.0.1", "prefixlen": 8}]},
    {"ifname": "eth0", "addr_info": [{"family": "inet", "local": "10.0.0.11", "prefixlen": 24}, {"family": "inet6"}]},
]


@dataclass(frozen=True)
class Address:
    ip: str
    prefix: int
    kind: str


WRITE, READ = Address("10.0.0.20", 24, "write"), Address("10.0.0.21", 24, "read")


def former(**changes: Any) -> Observation:
    """Return the observation of a stopped old primary."""
    return observed(Postgres.STOPPED, record=StateRecord(3, Role.PRIMARY, "b", offered=True), **changes)


YIELDED = StateRecord(4, Role.STANDBY, "b", yielded=True)


@pytest.mark.parametrize(
    ("o", "write", "read"),
    [
        (observed(), 0, 50),
        (observed(record=StateRecord(3, Role.PRIMARY, "b", offered=True)), 1, -100),
        (observed(record=StateRecord(3, Role.PRIMARY, "b", yielded=True)), 1, -100),
        # It accepts writes without being the primary.
        (observed(role=Role.OUT), 1, -100),
        (observed(role=Role.STANDBY), 1, -100),
        (observed(Postgres.STARTING), 1, -100),
        (observed(Postgres.UNKNOWN), 1, -100),
        # It has won the term and is not promoted yet.
        (observed(Postgres.STANDBY), 1, -100),
        (observed(Postgres.STANDBY, Role.STANDBY, streaming=True), 1, 100),
        (observed(Postgres.STANDBY, Role.STANDBY), 1, -100),
    ],
)
def test_track_file_values(o: Observation, write: int, read: int) -> None:
    assert track_values(o) == {"write": write, "read": read}


@pytest.mark.parametrize(
    ("o", "kinds"),
    [
        (observed(), {"write", "read"}),
        (observed(streaming=True, peer_state=STANDBY), {"write"}),
        (observed(streaming=True, peer_state=STANDBY, silent_for=9.0), {"write"}),
        (observed(streaming=True, peer_state=None), {"write"}),
        (observed(streaming=False, peer_state=STANDBY), {"write", "read"}),
        (observed(Postgres.STANDBY, Role.STANDBY, streaming=True, peer_state=PRIMARY), {"read"}),
        (observed(Postgres.STANDBY, Role.STANDBY), set()),
        (former(peer_state=STANDBY), set()),
        (observed(Postgres.STARTING, record=YIELDED, peer_state=STANDBY), set()),
        (observed(Postgres.PRIMARY, Role.OUT, peer_state=STANDBY), set()),
    ],
)
def test_which_vips_a_node_holds(o: Observation, kinds: set[str]) -> None:
    assert vips_to_hold(o) == kinds


@pytest.mark.parametrize(
    ("o", "kinds"),
    [
        # The old primary refuses connections until the new one is up, but only while it receives heartbeats.
        (former(peer_state=STANDBY), {"write"}),
        (former(peer_state=PRIMARY), set()),
        (former(peer_state=STANDBY, silent_for=9.0), set()),
        (former(), set()),
        (observed(Postgres.STOPPED, record=YIELDED, peer_state=STANDBY), {"write"}),
        (observed(Postgres.STOPPED, record=YIELDED, peer_state=PRIMARY), set()),
        # It already serves reads, which must not arrive through the write VIP.
        (observed(Postgres.STANDBY, record=YIELDED, peer_state=STANDBY), set()),
        (observed(Postgres.STOPPED, Role.STANDBY, peer_state=STANDBY), set()),
        (observed(Postgres.STOPPED, Role.OUT, peer_state=STANDBY), set()),
    ],
)
def test_which_vips_a_node_may_keep(o: Observation, kinds: set[str]) -> None:
    assert vips_to_keep(o) == kinds


LATE = {"late": True, "healthy": False, "slow": True}
SLOW_PRIMARY = observed(Postgres.UNKNOWN, **LATE)
ADMITTED = StateRecord(3, Role.STANDBY, "b", eligible=True)
SLOW_STANDBY = observed(Postgres.UNKNOWN, record=ADMITTED, was_standby=True, **LATE)
READER = replace(STANDBY, serves_reads=True)


@pytest.mark.parametrize(
    ("o", "kinds"),
    [
        pytest.param(SLOW_PRIMARY, {"write", "read"}, id="no heartbeat"),
        pytest.param(replace(SLOW_PRIMARY, peer_state=READER, silent_for=9.0), {"write", "read"}, id="an old one"),
        pytest.param(replace(SLOW_PRIMARY, unhealthy_for=14.0), {"write", "read"}, id="not sick yet"),
        pytest.param(replace(SLOW_PRIMARY, unhealthy_for=16.0), set(), id="sick"),
        pytest.param(replace(SLOW_PRIMARY, late=False), set(), id="crashed"),
        pytest.param(replace(SLOW_PRIMARY, boot="the next one"), set(), id="rebooted"),
        pytest.param(replace(SLOW_PRIMARY, peer_state=PRIMARY), set(), id="superseded"),
        pytest.param(replace(SLOW_PRIMARY, was_standby=True), set(), id="not promoted yet"),
        pytest.param(replace(SLOW_PRIMARY, record=former().record), set(), id="offered"),
        pytest.param(SLOW_STANDBY, {"read"}, id="standby"),
        pytest.param(replace(SLOW_STANDBY, unhealthy_for=16.0), set(), id="sick standby"),
        pytest.param(replace(SLOW_STANDBY, record=replace(ADMITTED, eligible=False)), set(), id="dropped standby"),
    ],
)
def test_a_late_poll_neither_removes_nor_adds_a_vip(o: Observation, kinds: set[str]) -> None:
    assert (vips_to_keep(o), vips_to_hold(o)) == (kinds, set())
    assert track_values(o) == {kind: no for kind, no in (("write", 1), ("read", -100)) if kind not in kinds}


def test_the_read_vip_stays_with_an_admitted_standby_that_is_slow_or_gets_no_wal() -> None:
    idle = observed(Postgres.STANDBY, record=ADMITTED, peer_state=replace(PRIMARY, term=3))
    assert (vips_to_hold(idle), vips_to_hold(replace(idle, silent_for=9.0))) == ({"read"}, set())
    assert vips_to_hold(observed(streaming=True, peer_state=replace(READER, postgres=Postgres.UNKNOWN))) == {"write"}
    assert vips_to_hold(observed(peer_state=READER)) == {"write"}
    assert vips_to_hold(observed(peer_state=READER, silent_for=9.0)) == {"write", "read"}
    assert vips_to_keep(replace(SLOW_PRIMARY, peer_state=READER)) == {"write"}


WAITING = replace(PRIMARY, term=3, sync_required=True)
IDLE = observed(Postgres.STANDBY, record=ADMITTED, peer_state=WAITING, connected=True, not_streaming_for=60.0)
REVOKED = replace(IDLE, record=replace(ADMITTED, eligible=False))


@pytest.mark.parametrize(
    ("o", "has"),
    [
        pytest.param(replace(IDLE, silent_for=5.0), "keeps", id="no heartbeat, within the tolerance"),
        pytest.param(replace(IDLE, silent_for=5.6), "", id="no sign of the primary"),
        pytest.param(replace(IDLE, silent_for=60.0, answers=True), "keeps", id="only its agent is down"),
        pytest.param(replace(IDLE, silent_for=60.0, answers=True, connected=False), "", id="and the stream"),
        pytest.param(replace(REVOKED, not_streaming_for=5.0), "holds", id="a stalled stream"),
        pytest.param(REVOKED, "", id="a stopped stream"),
        pytest.param(replace(REVOKED, not_streaming_for=1.0, peer_state=replace(PRIMARY, term=3)), "", id="dropped"),
        pytest.param(replace(REVOKED, peer_state=replace(WAITING, postgres=Postgres.UNKNOWN)), "holds", id="no poll"),
        pytest.param(replace(REVOKED, postgres=Postgres.UNKNOWN, **LATE), "keeps", id="no poll here"),
    ],
)
def test_a_standby_that_gets_no_wal_loses_the_read_vip_only_with_evidence(o: Observation, has: str) -> None:
    assert ("read" in vips_to_hold(o), "read" in vips_to_keep(o)) == (has == "holds", has == "keeps")
    assert track_values(o).get("read") == {"holds": 100, "keeps": None, "": -100}[has]


def test_the_primary_takes_the_read_vip_of_a_silent_standby_after_the_tolerance_or_once_it_is_dropped() -> None:
    o = observed(record=StateRecord(3, Role.PRIMARY, "b", sync_required=True), peer_state=READER, silent_for=6.0)
    assert vips_to_hold(o) == {"write"}
    for lost in (replace(o, silent_for=7.0), replace(o, record=replace(o.record, sync_required=False))):
        assert vips_to_hold(lost) == {"write", "read"}


def test_the_primary_does_not_take_the_read_vip_when_only_the_agent_of_its_standby_restarts() -> None:
    """Until its first poll, that agent reports PostgreSQL as starting."""
    synchronous = StateRecord(3, Role.PRIMARY, "b", sync_required=True)
    o = observed(record=synchronous, streaming=True, peer_state=replace(STANDBY, postgres=Postgres.STARTING))
    assert (vips_to_hold(o), vips_to_keep(o)) == ({"write"}, {"read"})
    for really_starting in (replace(o, streaming=False), replace(o, record=replace(synchronous, sync_required=False))):
        assert vips_to_hold(really_starting) == {"write", "read"}


def test_a_vip_that_may_be_kept_is_neither_removed_nor_added() -> None:
    some, runner = addresses("10.0.0.20")
    assert some.set(frozenset(), frozenset({"write"})) == []
    some, runner = addresses()
    assert some.set(frozenset(), frozenset({"write"})) == []
    assert changes(runner) == []


def test_a_stale_vip_is_removed_after_a_restart(tmp_path: Path) -> None:
    some, runner = addresses("10.0.0.20")
    vip_manager = VipManager(TrackFiles(str(tmp_path)), None, lambda _said: None)
    vip_manager.execute(some)
    assert changes(runner) == []
    vip_manager.update(observed(Postgres.STANDBY, Role.STANDBY))
    vip_manager.execute(some)
    assert changes(runner) == ["ip addr del 10.0.0.20/24 dev eth0"]


def test_a_vip_is_removed_with_its_actual_prefix() -> None:
    """It was added manually or before a reconfiguration, and would otherwise stay on both nodes."""
    listing = json.loads(json.dumps(LISTING))
    listing[1]["addr_info"].append({"family": "inet", "local": "10.0.0.20", "prefixlen": 32})
    runner = FakeRunner({"ip -j addr show": Completed(0, json.dumps(listing), "")})
    InterfaceVips([Address("10.0.0.20", 24, "write")], "10.0.0.11", runner).set(frozenset())
    assert changes(runner) == ["ip addr del 10.0.0.20/32 dev eth0"]


def test_track_files_are_written_when_something_changes(tmp_path: Path) -> None:
    files = TrackFiles(str(tmp_path))
    files.write({"write": 0, "read": 50})
    before = (tmp_path / "write").stat().st_ino
    files.write({"write": 0, "read": -100})
    assert (tmp_path / "write").stat().st_ino == before
    assert [(tmp_path / name).read_text() for name in ("write", "read")] == ["0\n", "-100\n"]
    assert sorted(path.name for path in tmp_path.iterdir()) == ["read", "write"]


def test_captured_ip_output_is_parsed() -> None:
    listing = (Path(__file__).parents[6] / "tests/fixtures/iproute2/6.1/address_show.json").read_text()
    some = [
        (link["ifname"], one["local"]) for link in json.loads(listing) for one in link["addr_info"] if "local" in one
    ]
    assert some
    assert all(interface_of(listing, local) == name for name, local in some)


def addresses(*present: str) -> tuple[InterfaceVips, FakeRunner]:
    listing = json.loads(json.dumps(LISTING))
    listing[1]["addr_info"] += [{"family": "inet", "local": ip, "prefixlen": 24} for ip in present]
    runner = FakeRunner({"ip -j addr show": Completed(0, json.dumps(listing), "")})
    return InterfaceVips([WRITE, READ], "10.0.0.11", runner), runner


def changes(runner: FakeRunner) -> list[str]:
    return [command for command in runner.ran if command.startswith("ip addr")]


def test_only_differences_are_applied_and_removals_come_first() -> None:
    some, runner = addresses("10.0.0.21")
    assert some.set(frozenset({"write"})) == ["removed VIP 10.0.0.21", "added VIP 10.0.0.20"]
    assert changes(runner) == ["ip addr del 10.0.0.21/24 dev eth0", "ip addr add 10.0.0.20/24 dev eth0"]


def test_a_correct_vip_is_not_touched() -> None:
    some, runner = addresses("10.0.0.20")
    assert some.set(frozenset({"write"})) == []
    assert changes(runner) == []


def test_no_vip_is_added_without_the_node_address() -> None:
    runner = FakeRunner({"ip -j addr show": Completed(0, "[]", "")})
    with pytest.raises(PghaError, match="No interface"):
        InterfaceVips([WRITE], "10.0.0.11", runner).set(frozenset({"write"}))
    assert changes(runner) == []


def test_an_ipv6_vip_is_not_used_as_a_source_address() -> None:
    runner = FakeRunner({"ip -j addr show": Completed(0, json.dumps(LISTING), "")})
    InterfaceVips([Address("2001:db8::20", 64, "write")], "10.0.0.11", runner).set(frozenset({"write"}))
    assert changes(runner) == ["ip addr add 2001:db8::20/64 dev eth0 nodad preferred_lft 0"]


def test_a_vip_is_removed_even_without_the_node_address() -> None:
    """For example its DHCP lease has expired, and the peer has the VIP by now."""
    listing = [{"ifname": "eth1", "addr_info": [{"local": "10.0.0.20", "prefixlen": 24}]}]
    runner = FakeRunner({"ip -j addr show": Completed(0, json.dumps(listing), "")})
    assert InterfaceVips([WRITE], "10.0.0.11", runner).set(frozenset()) == ["removed VIP 10.0.0.20"]
    assert changes(runner) == ["ip addr del 10.0.0.20/24 dev eth1"]


def test_a_failed_fork_is_reported_and_not_raised(tmp_path: Path) -> None:
    """Otherwise the thread would end, and no VIP would move again on this node."""
    logged: list[str] = []
    vip_manager = VipManager(TrackFiles(str(tmp_path)), None, logged.append)
    vip_manager.update(observed())

    def busy(*_argv: object, **_more: object) -> Completed:
        raise BlockingIOError("Resource temporarily unavailable")

    vip_manager.execute(InterfaceVips([WRITE], "10.0.0.11", busy))
    assert "temporarily unavailable" in logged[0]


def test_the_ipv6_neighbour_advertisement() -> None:
    message = advertisement("2001:db8::20", "02:00:00:00:00:0a")
    assert message.hex(" ", 4) == "88000000 20000000 20010db8 00000000 00000000 00000020 02010200 0000000a"


def test_a_failed_change_is_logged_once(tmp_path: Path) -> None:
    some, runner = addresses()
    runner.answers["dev eth0"] = Completed(2, "", "RTNETLINK answers: Operation not permitted")
    logged: list[str] = []
    vip_manager = VipManager(TrackFiles(str(tmp_path)), None, logged.append)
    vip_manager.update(observed())
    vip_manager.execute(some)
    vip_manager.execute(some)
    assert len(logged) == 1
    assert "not permitted" in logged[0]
    runner.answers.pop("dev eth0")
    vip_manager.execute(some)
    assert logged[1] == "added VIP 10.0.0.20, added VIP 10.0.0.21"


def test_track_files_are_written_immediately_and_vips_are_added_in_a_thread(tmp_path: Path) -> None:
    some, runner = addresses()
    logged: list[str] = []
    vip_manager = VipManager(TrackFiles(str(tmp_path)), some, logged.append)
    assert runner.ran == []
    vip_manager.update(observed())
    assert (tmp_path / "write").read_text() == "0\n"
    vip_manager.stop()
    vip_manager.worker.thread.join(10)
    assert not vip_manager.worker.thread.is_alive()
    assert logged in ([], ["added VIP 10.0.0.20, added VIP 10.0.0.21"])


def test_the_gratuitous_arp() -> None:
    request, reply = (packet.hex() for packet in gratuitous_arp("10.0.0.20", "02:00:00:00:00:0a"))
    assert request == "000108000604000102000000000a0a000014ffffffffffff0a000014"
    assert reply == "000108000604000202000000000a0a00001402000000000a0a000014"


def test_with_etcd_the_vips_are_announced_again_once_the_former_primary_has_given_them_up(tmp_path, monkeypatch):
    listing = [{"ifname": "eth0", "addr_info": [{"local": ip, "prefixlen": 24} for ip in ("10.0.0.11", WRITE.ip)]}]
    some = InterfaceVips([WRITE], "10.0.0.11", FakeRunner({"ip -j addr show": Completed(0, json.dumps(listing), "")}))
    announced, counts = [], []
    monkeypatch.setattr(some, "_start_announcing", lambda ip, _interface: announced.append(ip))
    vip_manager, out = VipManager(TrackFiles(str(tmp_path)), None, print), PeerState(3, Role.OUT, Postgres.STOPPED)
    for peer_state in (None, PeerState(2, Role.PRIMARY, Postgres.PRIMARY), out, out):
        vip_manager.update(observed(record=StateRecord(3, Role.PRIMARY, "b", store="store"), peer_state=peer_state))
        vip_manager.execute(some)
        counts.append(len(announced))
    assert counts == [0, 0, 1, 1]
