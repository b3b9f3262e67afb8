# SPDX-License-Identifier: GPL-3.0-or-later
"""The status as a page, in a real browser."""

import json

from ansible_collections.pgha.cluster.plugins.module_utils.common.text import html
from ansible_collections.pgha.cluster.plugins.module_utils.stacks.registry import config_of, read_cluster
from ansible_collections.pgha.cluster.plugins.module_utils.status.html import as_html
from ansible_collections.pgha.cluster.plugins.module_utils.status.report import assess
from ansible_collections.pgha.cluster.tests.support.local import browser
from ansible_collections.pgha.cluster.tests.support.operations.playbooks import PROJECT


def test_a_degraded_cluster_on_a_narrow_screen(tmp_path):
    given = json.loads((PROJECT / "tests/fixtures/status/pacemaker.json").read_text())
    given["servers"][0]["postgres"]["restart_pending"] = ["<script>alert(1)</script>"]
    given["servers"][1]["reached"] = False
    page = as_html(assess(read_cluster(given["servers"], config_of(given["expected"]))), "noon")
    (tmp_path / "status.html").write_text(page, encoding="utf-8")
    text = browser.shown(tmp_path / "status.html", 500)["text"]
    assert all(one in text for one in ("DEGRADED", "What to do", "<script>alert(1)</script>")), text


def test_text_between_elements_and_in_attributes_is_escaped():
    page = html.page("t", html.tag("p", "a<", html.tag("b", "&"), "<c", title='">'))
    assert '<p title="&quot;&gt;">a&lt;<b>&amp;</b>&lt;c</p>' in page
