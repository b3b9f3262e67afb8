# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The agent reads and writes the datagrams, state files and JSON of release 0.1.0, and only adds keys."""

import json
import re

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.agent.state_files import load_record, store_record
from ansible_collections.pgha.cluster.tests.support.fakes.agent_formats import FIXTURE, KINDS, record_formats

RELEASED = json.loads(FIXTURE.read_text(encoding="utf-8"))
LATER = "forced|switchover|was_primary|may_rejoin|switched_over|etcd|store|admission|owner|disk_trouble|sickness"
LATER += "|serves_reads"
ADDED = rf'"(?:{LATER})": ?(?:true|false|""|0)'


def as_format_1(text):
    """Remove the keys of later formats, and the signature that covers them."""
    return re.sub(rf"^[0-9a-f]{{64}}|, ?{ADDED}|{ADDED},", "", text)


@pytest.mark.parametrize("kind", KINDS)
def test_the_output_equals_that_of_the_release(tmp_path, kind):
    """Each agent receives the released datagrams instead of its peer's, so equal output shows that it accepts them."""
    output = record_formats(tmp_path, RELEASED["datagrams"])[kind]
    assert list(map(as_format_1, output)) == list(map(as_format_1, RELEASED[kind]))


def test_a_released_state_file_is_read_and_written_back_with_the_same_values(tmp_path):
    path = tmp_path / "record.json"
    for content in RELEASED["state_files"]:
        path.write_text(content, encoding="utf-8")
        store_record(path, load_record(path).record, "")
        assert as_format_1(path.read_text(encoding="utf-8")) == content
        assert not load_record(path).record.may_rejoin
