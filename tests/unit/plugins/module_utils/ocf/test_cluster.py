# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What pgha-guard reads from the tools of Pacemaker and Corosync."""

import base64
import json
import xml.etree.ElementTree as ET
from dataclasses import asdict

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.common.errors import PghaError
from ansible_collections.pgha.cluster.plugins.module_utils.common.runner import Completed
from ansible_collections.pgha.cluster.plugins.module_utils.common.unknown import Unknown
from ansible_collections.pgha.cluster.plugins.module_utils.ocf.cluster import Cluster
from ansible_collections.pgha.cluster.plugins.module_utils.quorum.model import Membership, Postgres, Record, Report
from ansible_collections.pgha.cluster.tests.support.operations.playbooks import PROJECT

FIXTURES = PROJECT / "tests/fixtures"
QUORUM = (FIXTURES / "corosync/3.1.7/quorum.txt").read_text()
WITHOUT_WITNESS = (FIXTURES / "corosync/3.1.7/quorum-two-servers.txt").read_text()


@pytest.fixture(params=["2.1", "3.0"])
def cib(request):
    return (FIXTURES / "pacemaker" / request.param / "cib-healthy.xml").read_text()


def view_of(cib, quorum):
    return Cluster(lambda argv, **_options: Completed(0, cib if argv[0] == "cibadmin" else quorum, "")).view()


def with_second_node(cib, **state):
    root = ET.fromstring(cib)
    second = root.findall("status/node_state")[1]
    second.attrib.update(state)
    return ET.tostring(root, encoding="unicode"), second.get("uname")


def test_a_healthy_cluster(cib):
    view = view_of(cib, QUORUM)
    assert (view.votes.quorate, view.votes.alone, view.votes.ring) == (True, False, "1.8a")
    assert view.membership == Membership(frozenset(view.attributes), needs_fencing=False)
    assert len(view.attributes) == 2


@pytest.mark.parametrize(("expected", "gone"), [("member", False), ("down", True)])
def test_a_lost_node_is_gone_only_after_its_fencing_or_shutdown(cib, expected, gone):
    text, name = with_second_node(cib, in_ccm="0", crmd="0", expected=expected)
    membership = view_of(text, QUORUM).membership
    assert (name in membership.members, name in membership.gone) == (False, gone)


def test_without_quorum_no_node_is_gone(cib):
    text, _name = with_second_node(cib, in_ccm="false", crmd="offline", expected="down")
    assert view_of(text, QUORUM.replace("Yes", "No")).membership == Membership()


def test_two_nodes_without_a_witness_need_fencing(cib):
    fenced = cib.replace("<resources>", '<resources><primitive id="fence" class="stonith"/>')
    assert view_of(fenced, WITHOUT_WITNESS).membership.needs_fencing


def test_a_published_report_is_read_back_and_other_values_are_ignored():
    values = ["", "not a report"]

    def attrd(argv, **_options):
        values.extend(word.removeprefix("--update=") for word in argv if word.startswith("--update="))
        return Completed(0, "".join(f'name="pgha-report" host="n1" value="{one}"\n' for one in values), "")

    report = Report("n1", Record(term=3), Postgres.STANDBY, "token")
    assert Cluster(attrd).publish(report)
    assert Cluster(attrd).reports() == {"n1": report}


def test_a_tool_that_hangs_tells_nothing():
    def hangs(*_given, **_options):
        raise PghaError("timed out")

    assert Cluster(hangs).reports() == {}
    assert isinstance(Cluster(hangs).view(), Unknown)
    assert isinstance(Cluster(hangs).votes(), Unknown)


def test_truncated_output_is_unknown(cib):
    """Without its flags, that of two nodes would pass for a quorum that needs no fencing."""
    for length in range(WITHOUT_WITNESS.index("WaitForAll")):
        assert isinstance(view_of(cib, WITHOUT_WITNESS[:length]), Unknown)
    assert isinstance(view_of(cib[:-50], QUORUM), Unknown)


def test_a_cib_without_status_names_no_node_as_gone(cib):
    root = ET.fromstring(cib)
    root.find("status").clear()
    membership = view_of(ET.tostring(root, encoding="unicode"), QUORUM).membership
    assert not membership.members | membership.gone


@pytest.mark.parametrize(("change", "names"), [({}, ["n1"]), ({"end": "9"}, []), ({"detached": "no"}, [])])
def test_a_report_of_release_0_3_0_is_read_unless_it_is_damaged(change, names):
    raw = asdict(Report("n1", Record(), Postgres.STANDBY)) | change
    del raw["system"]
    text = base64.urlsafe_b64encode(json.dumps(raw).encode()).decode()
    assert list(Cluster(lambda *_given, **_options: Completed(0, f'value="{text}"', "")).reports()) == names
