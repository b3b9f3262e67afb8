# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What pgha-guard makes of reports and CIB readings that arrive at their own time."""

from unittest.mock import Mock

from ansible_collections.pgha.cluster.plugins.module_utils.ocf.cib_worker import FRESH_SECONDS, CibWorker
from ansible_collections.pgha.cluster.plugins.module_utils.ocf.cluster import View, Votes
from ansible_collections.pgha.cluster.plugins.module_utils.ocf.lease import Absence
from ansible_collections.pgha.cluster.plugins.module_utils.ocf.reports import Reports
from ansible_collections.pgha.cluster.plugins.module_utils.quorum.model import Membership, Postgres, Record, Report
from ansible_collections.pgha.cluster.plugins.module_utils.quorum.serialization import report_text


def test_a_pushed_report_counts_only_while_pacemaker_lists_its_node():
    old, newer = (Report("n2", Record(term=term), Postgres.STANDBY) for term in (1, 2))
    cluster, group = Mock(), Mock(messages={(2, 1): report_text(newer), (3, 1): "damaged"})
    reports = Reports(cluster, group, ["n2"], lambda: 0)

    def read(**listed):
        cluster.reports.return_value = listed
        reports.read(settled=False, forced=False)
        return reports.others()

    assert read() == {}
    assert read(n2=old) == read(n2=old) == {"n2": newer}
    assert cluster.reports.call_count == 2
    group.messages = {}
    assert read() == {}


def test_a_stale_membership_is_empty():
    view, clock = View(Votes(True, "1", True, False), Membership(frozenset({"n1"}))), Mock(return_value=0)
    cib = CibWorker(Mock(view=lambda: view), Absence(5), clock, Mock())
    cib.worker.step()
    assert cib.membership == view.membership
    clock.return_value = FRESH_SECONDS
    assert cib.membership == Membership()
