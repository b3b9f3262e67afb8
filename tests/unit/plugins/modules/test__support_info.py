# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""How a host's logs and files are read for a support bundle."""

import gzip
import json
import time

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.common.runner import Completed
from ansible_collections.pgha.cluster.plugins.module_utils.node import support

NOON = 1_700_049_600.0
"""2023-11-15 12:00 UTC."""


@pytest.mark.parametrize(
    ("stamp", "offset"), [("12:00:00.250 UTC", 0.25), ("12:00:00 GMT", 0), ("14:00:00.5 +02", 0.5)]
)
def test_a_continuation_line_stays_in_its_entry(stamp, offset):
    entries = list(support.entries_of(f"2023-11-15 {stamp} [7] ERROR: x\n\tSELECT\n", "pg", NOON))
    assert entries == [(NOON + offset, "pg", "[7] ERROR: x\n\tSELECT")]


def test_a_stamp_without_a_year_is_never_in_the_future():
    [(at, _source, _text)] = support.entries_of("Dec 31 12:00:00.000 n1 pacemakerd\n", "pacemaker", NOON)
    assert time.localtime(at)[:3] == (2022, 12, 31)


def test_rotated_logs_and_the_journal_are_read_without_the_arguments_of_modules(tmp_path, monkeypatch):
    monkeypatch.setattr(support, "LOGS", f"{tmp_path}/*.log*")
    now = time.strftime("%Y-%m-%d %H:%M:%S UTC", time.gmtime())
    (tmp_path / "pg.log.2.gz").write_bytes(gzip.compress(f"2001-01-01 00:00:00 UTC old\n{now} rotated\n".encode()))
    records = [("pgha-agent", list(b"bytes")), ("ansible-copy", "Invoked with")]
    journal = "\n".join(
        json.dumps({"__REALTIME_TIMESTAMP": int(time.time() * 1e6), "SYSLOG_IDENTIFIER": source, "MESSAGE": message})
        for source, message in records
    )
    found = support.logs(lambda *_argv, **_options: Completed(0, journal, ""), 1)
    assert [entry[1:] for entry in found] == [("pgha-agent", "bytes"), ("pg", "rotated")]


def test_json_is_masked_by_key_and_a_link_is_not_followed(tmp_path, monkeypatch):
    monkeypatch.setattr(support, "FILES", f"{tmp_path}/*.conf")
    (tmp_path / "a.conf").write_text('{"secret": "Hush", "hooks": {"failover": "Hush"}, "port": 1}')
    (tmp_path / "key").write_text("Hush")
    (tmp_path / "b.conf").symlink_to(tmp_path / "key")
    texts = list(support.files().values())
    assert len(texts) == 1
    text = texts[0]
    assert "Hush" not in text and '"port": 1' in text
