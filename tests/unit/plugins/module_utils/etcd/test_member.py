# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which member is kept, replaced or newly formed. The journeys with etcd run the steps on real members."""

import json

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.common.errors import PghaError
from ansible_collections.pgha.cluster.plugins.module_utils.common.runner import Completed
from ansible_collections.pgha.cluster.plugins.module_utils.etcd import membership
from ansible_collections.pgha.cluster.plugins.module_utils.etcd.gateway import Gateway
from ansible_collections.pgha.cluster.plugins.module_utils.etcd.member import Member
from ansible_collections.pgha.cluster.tests.support.local.module_process import run_call

MEMBERS = {"n1": "192.0.2.11", "n2": "192.0.2.12", "v1": "2001:db8::19"}


def found(*tokens, size=3, listed=()):
    rest = {"size": size, "listed": listed}
    return {name: {"token": token, "nonce": name, **rest} for name, token in zip(MEMBERS, tokens, strict=True)}


def step(tmp_path, name, tokens=("", "", ""), **changes):
    member = {"name": "v1", "members": MEMBERS, "port": "2479", "peer_port": 2480, "unit": "u", "tls": "", **changes}
    member |= {"directory": str(tmp_path), "bootstrap": str(tmp_path / "bootstrap")}
    others = {} if name == "inspect" else {"found": found(*tokens)}
    return run_call(f"etcd.member.{name}", {"member": member, **others}, check_mode=True)


@pytest.mark.parametrize(
    ("tokens", "done"),
    [
        (("a", "a", "a"), []),
        (("", "a", "a"), []),
        (("a", "a", ""), ["join the cluster"]),
        (("a", "a", "b"), ["join the cluster"]),
        (("", "", "a"), ["form a new cluster"]),
        (("b", "", "a"), ["form a new cluster"]),
    ],
)
def test_the_cluster_of_the_majority_is_kept(tmp_path, tokens, done):
    assert step(tmp_path, "join", tokens)["done"] == done
    assert (membership.plan(found(*tokens)).token == "a") == (done != ["form a new cluster"])


@pytest.mark.parametrize("evidence", [{"size": 1}, {"listed": ["n1"]}])
def test_a_growing_cluster_is_not_taken_for_a_lost_one(evidence):
    assert membership.plan(found("a", "", "", **evidence)) == membership.Plan("a", ("n1",))


def test_a_member_that_was_removed_holds_nothing():
    assert membership.plan(found("a", "a", "a", listed=["n1", "n2"])).holders == ("n1", "n2")


def test_two_working_clusters_are_refused():
    with pytest.raises(PghaError, match="n1 versus n2"):
        membership.plan(found("a", "b", "", size=1))


def test_data_counts_only_with_its_wal_and_at_its_address(tmp_path):
    (tmp_path / "member.json").write_text(
        json.dumps({"name": "v1", "url": "https://[2001:db8::19]:2480", "token": "a"})
    )
    assert step(tmp_path, "inspect")["token"] == ""
    (tmp_path / "data/member/wal").mkdir(parents=True)
    assert (step(tmp_path, "inspect")["token"], step(tmp_path, "inspect", peer_port=2481)["token"]) == ("a", "")


def test_a_joining_host_removes_only_what_belongs_to_no_other_host():
    listed = [{"ID": number, "peerURLs": [url]} for number, url in enumerate(["n1", "n2", "old"])]
    assert membership.stale(listed, ["n1", "n2"]) == ["2"]


def test_a_new_member_starts_without_its_previous_data(tmp_path):
    (tmp_path / "data/member/wal").mkdir(parents=True)
    (tmp_path / "data.previous/earlier").mkdir(parents=True)
    steps = []

    def systemctl(argv, **_options):
        steps.append((argv[1], (tmp_path / "data").exists(), (tmp_path / "bootstrap").exists()))
        if argv[1] == "start":
            raise KeyboardInterrupt
        return Completed(0, "", "")

    member = Member("n1", Gateway(MEMBERS, 2479, "", "", ""), 2480, "u", tmp_path, tmp_path / "bootstrap", systemctl)
    with pytest.raises(KeyboardInterrupt):
        member.join(membership.Plan("token", ()))
    assert (steps[1], steps[-1]) == (("stop", True, False), ("start", False, True))
    assert (tmp_path / "data.previous/member/wal").is_dir()
    assert len(list(tmp_path.glob("data.previous-*/earlier"))) == 1
    # Interrupted before etcd has run, it is still no holder.
    assert member.stored() == ("", 0)


def test_a_member_with_damaged_data_is_replaced_on_request():
    assert membership.plan(found("a", "a", "a"), "v1") == membership.Plan("a", ("n1", "n2"))
    with pytest.raises(PghaError, match="v2 is not a member"):
        membership.plan(found("a", "a", "a"), "v2")
