# SPDX-License-Identifier: GPL-3.0-or-later
"""No default stands in for what a state file lacks."""

from dataclasses import dataclass

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.common.unknown import Unknown
from ansible_collections.pgha.cluster.plugins.module_utils.runtime.records import read_object, typed_like


@dataclass
class Record:
    term: int = 0


def read(path, content):
    if content is not None:
        path.write_bytes(content)
    return typed_like(Record(), read_object(path), path)


@pytest.mark.parametrize("content", [None, b"", b"\xff", b"[]", b"{}", b'{"term": true}', b'{"term": "1"}'])
def test_a_missing_or_damaged_file_is_unknown(tmp_path, content):
    assert isinstance(read(tmp_path / "state", content), Unknown)


def test_a_key_of_a_later_release_is_ignored(tmp_path):
    assert read(tmp_path / "state", b'{"term": 3, "later": 1}') == Record(3)
