# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""pgha-guard: whose CIB is current, when a primary may drop its synchronous standby, and when admin_epoch rises."""

from __future__ import annotations

import re
import threading
from collections.abc import Iterator, Sequence
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.daemons import promotion_guard
from ansible_collections.pgha.cluster.plugins.module_utils.daemons.promotion_guard import (
    Guard,
    Node,
    View,
    ask,
    denial_reason,
    has_no_synchronous_standby,
    is_current,
    is_quorate,
    listen,
    main,
    must_clear_current,
    view_of,
)
from hypothesis import given
from hypothesis import strategies as st

FIXTURES = Path(__file__).parents[4] / "fixtures"
NO_STANDBY = "synchronous_standby_names = ''\n"


def server(name: str, **changed: bool) -> Node:
    usual: dict[str, Any] = {"member": True, "gone": False, "latest": False, "primary": False, "current": False}
    return Node(name, **{**usual, **changed})


LOST = server("n2", member=False)
OFF = server("n2", member=False, gone=True)
LAST = server("n1", latest=True)


def view(*servers: Node, quorate: bool = True, synchronous: bool = True, needs_fencing: bool = False) -> View:
    return View(quorate, servers, synchronous, needs_fencing)


@pytest.mark.parametrize(
    ("seen", "alone", "current"),
    [
        pytest.param(view(server("n1"), server("n2")), False, True, id="both are members"),
        pytest.param(view(server("n1"), LOST), False, False, id="back alone"),
        pytest.param(view(server("n1"), OFF), True, False, id="back alone, and it was not the last primary"),
        pytest.param(view(LAST, OFF), True, True, id="the last primary, which ran without a standby"),
        pytest.param(view(LAST, OFF), False, False, id="the last primary, whose standby may have been promoted"),
        pytest.param(
            view(LAST, OFF, synchronous=False), True, False, id="the last primary, with asynchronous replication"
        ),
        pytest.param(view(LAST, OFF, quorate=False), True, False, id="no quorum"),
        pytest.param(view(server("n1"), server("n2"), quorate=False), False, False, id="both, and no quorum"),
        pytest.param(view(server("n1"), server("n2"), server("n3", member=False)), False, True, id="two of three"),
        pytest.param(view(server("n1"), LOST, server("n3", member=False)), False, False, id="one of three"),
        pytest.param(view(server("n1"), server("n2"), LOST, LOST), False, False, id="two of four"),
        pytest.param(view(server("n1", member=False), server("n2")), False, False, id="it has not joined"),
        pytest.param(view(server("n2")), True, False, id="it is not known"),
        pytest.param(view(server("n1")), False, True, id="a single node"),
    ],
)
def test_whose_cib_is_current(seen: View, alone: bool, current: bool) -> None:
    assert is_current(seen, "n1", alone=alone) is current


@pytest.mark.parametrize(
    ("mine", "quorate", "void"),
    [
        (server("n1", current=True), False, True),
        (server("n1", current=True), True, False),
        (server("n1"), False, False),
        (server("n1", current=True, primary=True), False, False),
    ],
    ids=["a standby that is cut off", "a standby with quorum", "attribute not set", "a primary"],
)
def test_which_node_clears_pgha_current(mine: Node, quorate: bool, void: bool) -> None:
    assert must_clear_current(view(mine, LOST, quorate=quorate), "n1") is void


@pytest.mark.parametrize(
    ("seen", "why"),
    [
        pytest.param(view(LAST, LOST), "", id="the witness is in this partition"),
        pytest.param(view(LAST, LOST, quorate=False), "no quorum", id="the witness is in the other partition"),
        pytest.param(view(LAST, LOST, needs_fencing=True), "n2 has not been fenced", id="no witness, not fenced"),
        pytest.param(view(LAST, OFF, needs_fencing=True), "", id="no witness, fenced"),
        pytest.param(view(LAST, server("n2"), needs_fencing=True), "", id="the standby is a member"),
        pytest.param(view(LOST), "not in the resource's node_list", id="it is not known"),
    ],
)
def test_which_primary_may_drop_its_synchronous_standby(seen: View, why: str) -> None:
    found = denial_reason(seen, "n1")
    assert (why in found) if why else not found


SIDES = st.sampled_from(["n1", "n2"])


@given(cut=st.booleans(), holder=SIDES, primary=SIDES, remembers=st.booleans())
def test_a_primary_never_drops_a_standby_that_may_be_promoted(
    cut: bool, holder: str, primary: str, remembers: bool
) -> None:
    """Two nodes and a witness: compares the primary's permission with the standby's ``pgha-current``."""
    other = "n2" if primary == "n1" else "n1"
    seen = {}
    for me in ("n1", "n2"):
        servers = [
            server(
                name,
                member=name == me or not cut,
                latest=name == primary,
                primary=name == primary,
                current=name == me and remembers,
            )
            for name in ("n1", "n2")
        ]
        seen[me] = view(*servers, quorate=not cut or me == holder)
    alone = cut and not denial_reason(seen[primary], primary)
    keeps = remembers and not must_clear_current(seen[other], other)
    assert not (alone and (keeps or is_current(seen[other], other, alone=False)))


@pytest.mark.parametrize(("release", "names"), [("2.1", ("pm-b1", "pm-b2")), ("3.0", ("pm-t1", "pm-t2"))])
def test_a_healthy_cib_is_parsed(release: str, names: tuple[str, str]) -> None:
    text = (FIXTURES / f"pacemaker/{release}/cib-healthy.xml").read_text("utf-8")
    assert 'name="node_list"' not in text, "give the names then as the file has them"
    listed = f'<instance_attributes id="x"><nvpair id="y" name="node_list" value="{" ".join(names)}"/>'
    primitive = text.index('<primitive id="postgresql"')
    inside = text.index(">", primitive) + 1
    found = view_of(f"{text[:inside]}{listed}</instance_attributes>{text[inside:]}", "postgresql", "")
    assert found.servers == (server(names[0]), server(names[1]))


def cib(states: str, status: str = "DISCONNECT", mode: str = "sync") -> str:
    return f"""<cib admin_epoch="0" epoch="7">
        <configuration><resources><clone id="c"><primitive id="postgresql"><instance_attributes id="i">
        <nvpair id="l" name="node_list" value="n1 n2"/><nvpair id="m" name="rep_mode" value="{mode}"/>
        </instance_attributes></primitive></clone></resources>
        <nodes><node id="1" uname="n1"><instance_attributes id="a"><nvpair id="d" name="postgresql-data-status"
        value="{status}"/></instance_attributes></node><node id="2" uname="n2"/></nodes></configuration>
        <status>{states}</status></cib>"""


ONLINE = '<node_state id="{}" in_ccm="{}" crmd="{}" join="member" expected="member">{}</node_state>'
GONE = '<node_state id="1" in_ccm="0" crmd="0" join="down" expected="down"/>'
CARRIES = (
    '<transient_attributes><instance_attributes><nvpair name="{}" value="{}"/></instance_attributes>'
    "</transient_attributes>"
)


@pytest.mark.parametrize(
    ("states", "expected"),
    [
        (ONLINE.format(1, "true", "online", ""), server("n1")),
        (ONLINE.format(1, "1795249639", "1795249643", ""), server("n1")),
        (ONLINE.format(1, "true", "offline", ""), server("n1", member=False)),
        (ONLINE.format(1, "1795249639", "0", ""), server("n1", member=False)),
        (ONLINE.format(1, "false", "online", ""), server("n1", member=False)),
        (GONE, server("n1", member=False, gone=True)),
        (ONLINE.format(1, "true", "online", "").replace('join="member"', 'join="pending"'), server("n1", member=False)),
        (ONLINE.format(2, "true", "online", ""), server("n1", member=False)),
        (ONLINE.format(1, "true", "online", CARRIES.format("pgha-current", "yes")), server("n1", current=True)),
        (ONLINE.format(1, "true", "online", CARRIES.format("postgresql-status", "PRI")), server("n1", primary=True)),
        (ONLINE.format(1, "true", "online", CARRIES.format("postgresql-status", "HS:sync")), server("n1")),
    ],
)  # fmt: skip
def test_node_state_parsing(states: str, expected: Node) -> None:
    assert view_of(cib(states), "postgresql", "").servers[0] == expected


def test_the_last_primary_is_recognized() -> None:
    states = ONLINE.format(1, "true", "online", "")
    assert view_of(cib(states, "LATEST"), "postgresql", "").servers[0] == server("n1", latest=True)


@pytest.mark.parametrize("version", ["3.1.7", "3.1.9"])
def test_quorum_parsing(version: str) -> None:
    text = (FIXTURES / f"corosync/{version}/quorum.txt").read_text("utf-8")
    assert is_quorate(text)
    assert not is_quorate(text.replace("Quorate:          Yes", "Quorate:          No"))
    assert not is_quorate("")


@pytest.mark.parametrize(
    ("text", "empty"),
    [(NO_STANDBY, True), (NO_STANDBY.replace("''", "'\"n2\"'"), False), ("", False), (f"# {NO_STANDBY}", False)],
)
def test_an_empty_synchronous_standby_names_is_recognized(tmp_path: Path, text: str, empty: bool) -> None:
    (tmp_path / "mode").write_text(text)
    assert has_no_synchronous_standby(tmp_path / "mode") is empty
    assert has_no_synchronous_standby(tmp_path / "none") is False


class Cluster:
    """Fake cluster tools that record their calls."""

    told: list[list[str]]

    def __init__(self, states: str, *, quorate: bool = True, status: str = "DISCONNECT", mode: str = "sync") -> None:
        self.cib, self.quorate, self.told = cib(states, status, mode), quorate, []

    def __call__(self, argv: Sequence[str]) -> str:
        if argv[0] == "attrd_updater":
            self.told.append(list(argv[1:]))
        return {
            "cibadmin": self.cib,
            "corosync-quorumtool": f"Quorate:          {'Yes' if self.quorate else 'No'}\n",
        }.get(argv[0], "")


BOTH = ONLINE.format(1, "true", "online", "") + ONLINE.format(2, "true", "online", "")
ALONE = ONLINE.format(1, "true", "online", "")
CURRENT = CARRIES.format("pgha-current", "yes")


@pytest.mark.parametrize(
    ("cluster", "mode", "told"),
    [
        (Cluster(BOTH), None, [["--name", "pgha-current", "--update", "yes"]]),
        (Cluster(ALONE), None, []),
        (Cluster(ALONE, status="LATEST"), NO_STANDBY, [["--name", "pgha-current", "--update", "yes"]]),
        (Cluster(ALONE, status="LATEST"), "synchronous_standby_names = '\"n2\"'\n", []),
        (Cluster(ALONE, status="LATEST", mode="async"), NO_STANDBY, []),
        (Cluster(BOTH.replace("></node_state", f">{CURRENT}</node_state", 1)), None, []),
        (
            Cluster(ALONE.replace("></node_state", f">{CURRENT}</node_state"), quorate=False),
            None,
            [["--name", "pgha-current", "--delete"]],
        ),
    ],
    ids=["both", "back alone", "was alone", "was not alone", "async", "known already", "cut off"],
)
def test_updates_of_pgha_current(tmp_path: Path, cluster: Cluster, mode: str | None, told: list[list[str]]) -> None:
    file = tmp_path / "mode"
    if mode is not None:
        file.write_text(mode)
    Guard("postgresql", "n1", file, command=cluster).step()
    assert cluster.told == told


@pytest.mark.parametrize("text", ["", "<cib>", "<cib/>"])
def test_nothing_is_updated_while_the_cluster_does_not_answer(tmp_path: Path, text: str) -> None:
    told: list[str] = []

    def command(argv: Sequence[str]) -> str:
        told.append(argv[0])
        return text

    guard = Guard("postgresql", "n1", tmp_path / "mode", command=command)
    guard.step()
    assert "attrd_updater" not in told
    assert guard.answer() != "yes"


def test_no_answer_from_corosync_is_not_a_loss_of_quorum(tmp_path: Path) -> None:
    cluster = Cluster(ALONE.replace("></node_state", f">{CURRENT}</node_state"))

    def command(argv: Sequence[str]) -> str:
        return "" if argv[0] == "corosync-quorumtool" else cluster(argv)

    guard = Guard("postgresql", "n1", tmp_path / "mode", command=command)
    guard.step()
    assert cluster.told == []
    assert guard.answer() != "yes"


@pytest.fixture
def place(tmp_path: Path) -> Iterator[Path]:
    """The socket of a guard whose primary may drop its synchronous standby."""
    path = tmp_path / "ask"
    cluster, done = Cluster(ALONE), threading.Event()

    def command(argv: Sequence[str]) -> str:
        """End the guard after the test: by itself it serves until it is killed."""
        if done.is_set():
            raise SystemExit
        return cluster(argv)

    guard = Guard("postgresql", "n1", tmp_path / "mode", command=command)
    guard.copy = tmp_path / "cib.xml"
    guard.copy.write_text(cluster.cib)
    with listen(path) as listener, ThreadPoolExecutor() as pool:
        served = pool.submit(guard.serve, listener)
        yield path
        done.set()
    assert isinstance(served.exception(), SystemExit)


def test_a_request_is_answered(place: Path) -> None:
    assert main(["ask", str(place)]) == 0
    assert ask(place) == "yes"


def test_no_answer_is_a_denial(tmp_path: Path) -> None:
    listener = listen(tmp_path / "deaf")
    assert main(["ask", str(tmp_path / "absent")]) == 1
    listener.close()
    assert "no answer" in ask(tmp_path / "deaf")


def test_invalid_arguments() -> None:
    assert main(["serve"]) == 2


TWO_NODE_CIB = """<cib epoch="7" admin_epoch="0">
    <configuration><resources><clone id="c"><primitive id="postgresql"><instance_attributes id="i">
    <nvpair id="l" name="node_list" value="n1 n2"/></instance_attributes></primitive></clone>{}</resources>
    <nodes><node id="1" uname="n1"/><node id="2" uname="n2"/></nodes></configuration>
    <status><node_state id="1" in_ccm="true" crmd="online" join="member"/></status></cib>"""
TWO = (FIXTURES / "corosync/3.1.7/quorum-two-servers.txt").read_text("utf-8")
DEVICE = '<primitive id="fence-n2" class="stonith" type="fence_ipmilan"/>'


@pytest.mark.parametrize(
    ("quorum", "device", "answer"),
    [
        (TWO, DEVICE, "n2 has not been fenced or shut down cleanly"),
        (TWO, "", "yes"),
        (TWO.replace("2Node ", ""), DEVICE, "yes"),
    ],
    ids=["two nodes that fence each other", "no fence devices", "a witness"],
)
def test_fencing_is_required_when_both_partitions_have_quorum(
    tmp_path: Path, quorum: str, device: str, answer: str
) -> None:
    """A witness can be added or removed while the guard runs; Corosync is reconfigured before the guard is."""
    assert request_permission(tmp_path, quorum, device) == answer


def request_permission(
    place: Path, quorum: str, device: str = "", kept: str = '<cib admin_epoch="0" epoch="7" num_updates="0">'
) -> str:
    """Ask whether the primary may drop its synchronous standby."""
    said = {"corosync-quorumtool": quorum, "cibadmin": TWO_NODE_CIB.format(device)}
    asks = Guard("postgresql", "n1", place / "mode", command=lambda argv: said.get(argv[0], ""))
    asks.copy = place / "cib.xml"
    asks.copy.write_text(f'<?xml version="1.0"?>\n{kept}\n')
    return asks.answer()


def test_permission_requires_that_the_cib_is_written_to_disk(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    """After a full disk Pacemaker stops writing the CIB; after a power loss the lost standby would look current."""
    monkeypatch.setattr(promotion_guard, "CIB_WRITE_SECONDS", 0.1)
    quorum = TWO.replace("2Node ", "")
    assert "no longer writes" in request_permission(tmp_path, quorum, kept='<cib admin_epoch="0" epoch="6">')
    assert request_permission(tmp_path, quorum) == "yes"


PRIMARY_CIB = """<cib epoch="7" admin_epoch="0">
    <configuration><resources><primitive id="postgresql"><instance_attributes id="i">
    <nvpair id="l" name="node_list" value="n1 n2"/></instance_attributes></primitive></resources>
    <nodes><node id="1" uname="n1"><instance_attributes id="a"><nvpair id="r" name="pgha-rank" value=""/>
    </instance_attributes></node><node id="2" uname="n2"/></nodes></configuration>
    <status><node_state id="2" in_ccm="true" crmd="online" join="member"/>
    <node_state id="1" in_ccm="true" crmd="online" join="member"><transient_attributes id="1">
    <instance_attributes id="s"><nvpair id="p" name="postgresql-status" value="PRI"/></instance_attributes>
    </transient_attributes></node_state></status></cib>"""


class PersistentCluster:
    """A CIB that is written to disk at every change except one of admin_epoch alone."""

    def __init__(self, place: Path) -> None:
        self.cib, self.quorum, self.disk, self.ranks = PRIMARY_CIB, "Quorate: Yes\n", place / "cib.xml", list[str]()
        self.guard = Guard("postgresql", "n1", place / "mode", command=self)
        self.guard.copy = self.disk

    def __call__(self, argv: Sequence[str]) -> str:
        if argv[0] == "corosync-quorumtool":
            return self.quorum
        if "--modify" in argv:
            self.ranks.append(argv[-1].split('"')[1])
            self.cib = re.sub(r'admin_epoch="\d+"', f'admin_epoch="{self.ranks[-1]}"', self.cib)
        elif argv[0] == "crm_attribute":
            assert argv[1:7] == ["--type", "nodes", "--node", "n1", "--name", "pgha-rank"]
            self.cib = re.sub(r'(name="pgha-rank" value=)"\d*"', rf'\1"{argv[-1]}"', self.cib)
            self.disk.write_text(self.cib)
        return self.cib


def test_a_primary_raises_admin_epoch(tmp_path: Path) -> None:
    """Once at its promotion, even if the guard restarts, and at each permission; the CIB is on disk by then."""
    cluster = PersistentCluster(tmp_path)
    cluster.cib = PRIMARY_CIB.replace("PRI", "HS:sync")
    cluster.guard.step()
    assert cluster.ranks == [], "a standby does not raise admin_epoch"
    cluster.cib = PRIMARY_CIB
    for guard in (cluster.guard, cluster.guard, Guard("postgresql", "n1", tmp_path / "mode", command=cluster)):
        guard.step()
    assert cluster.ranks == ["1"]
    assert cluster.guard.answer() == "yes"
    assert cluster.ranks == ["1", "2"]
    assert 'admin_epoch="2"' in cluster.disk.read_text()
    cluster.guard.step()
    assert len(cluster.ranks) == 2


def test_a_lost_node_raises_admin_epoch_with_asynchronous_replication(tmp_path: Path) -> None:
    """The primary asks for no permission in that mode."""
    cluster = PersistentCluster(tmp_path)
    cluster.guard.step()
    cluster.cib = cluster.cib.replace('<node_state id="2" in_ccm="true"', '<node_state id="2" in_ccm="false"')
    cluster.guard.step()
    cluster.guard.step()
    assert cluster.ranks == ["1", "2"]


def test_a_denied_primary_does_not_raise_admin_epoch(tmp_path: Path) -> None:
    cluster = PersistentCluster(tmp_path)
    cluster.quorum = "Quorate: No\n"
    cluster.guard.step()
    assert cluster.guard.answer() != "yes"
    assert cluster.ranks == []


@pytest.mark.parametrize(("peer", "answer"), [("S_NOT_DC", "yes"), ("S_ELECTION", "n2 is"), ("", "n2 is")])
def test_with_a_watchdog_a_stale_membership_is_no_permission(tmp_path: Path, peer: str, answer: str) -> None:
    """After a freeze, the CIB and the quorum still show the peer that has taken over."""
    watchdog = '<primitive id="watchdog" class="stonith" type="fence_watchdog"/></resources>'
    text = cib(BOTH, "LATEST").replace("</resources>", watchdog)
    said = {"corosync-quorumtool": "Quorate:          Yes\n", "cibadmin": text, "crmadmin": peer}
    guard = Guard("postgresql", "n1", tmp_path / "mode", command=lambda argv: said.get(argv[0], ""))
    guard.copy = tmp_path / "cib.xml"
    guard.copy.write_text('<cib admin_epoch="0" epoch="7" num_updates="0">')
    assert guard.answer().startswith(answer)
