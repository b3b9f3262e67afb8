# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The agent reads and writes the datagrams, state files and JSON of release 0.1.0, byte for byte."""

from __future__ import annotations

import json

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.agent.state_files import load_record, store_record
from ansible_collections.pgha.cluster.tests.support.agent_formats import FIXTURE, KINDS, record_formats

RELEASED = json.loads(FIXTURE.read_text(encoding="utf-8"))


@pytest.mark.parametrize("kind", KINDS)
def test_the_output_equals_that_of_the_release(tmp_path, kind):
    """Each agent also receives the other's datagrams, so equal output shows that the released ones are understood."""
    assert record_formats(tmp_path)[kind] == RELEASED[kind]


def test_a_released_state_file_is_read_and_written_back_unchanged(tmp_path):
    path = tmp_path / "record.json"
    for content in RELEASED["state_files"]:
        path.write_text(content, encoding="utf-8")
        store_record(path, load_record(path))
        assert path.read_text(encoding="utf-8") == content
