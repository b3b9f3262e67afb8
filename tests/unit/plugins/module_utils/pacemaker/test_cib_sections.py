# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The sections of the CIB that the deploy record compares."""

from __future__ import annotations

from ansible_collections.pgha.cluster.plugins.module_utils.pacemaker.cib_sections import stable_sections


def test_the_nodes_and_the_status_are_omitted() -> None:
    cib = "<cib><configuration><nodes/><resources/><constraints/></configuration><status/></cib>"
    assert set(stable_sections(cib)) == {"resources", "constraints"}


def test_no_cib_has_no_sections_and_invalid_xml_is_one() -> None:
    assert stable_sections("") == {}
    assert stable_sections("<cib") == {"configuration": b"<cib"}
