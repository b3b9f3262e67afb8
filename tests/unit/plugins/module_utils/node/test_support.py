# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""How a host's logs and files are read for a support bundle."""

import base64
import functools
import gzip
import json
import time
import zlib

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.common.runner import Completed
from ansible_collections.pgha.cluster.plugins.module_utils.node import support
from ansible_collections.pgha.cluster.plugins.module_utils.operations import support_bundle
from ansible_collections.pgha.cluster.plugins.module_utils.postgres import harmless_log
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.instance import Instance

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


def test_rotated_logs_are_read(tmp_path, monkeypatch):
    monkeypatch.setattr(support, "CLUSTER_LOGS", "")
    now = time.strftime("%Y-%m-%d %H:%M:%S UTC", time.gmtime())
    text = f"2001-01-01 00:00:00 UTC LOG:  old\n{now} LOG:  shutting down\n"
    (tmp_path / "pg.log.2.gz").write_bytes(gzip.compress(text.encode()))
    found = support.logs(lambda *_argv, **_options: Completed(0, "", ""), 1, Instance(log_file=f"{tmp_path}/pg.log"))
    assert [entry[1:] for entry in found] == [("pg", "LOG:  shutting down")]


STAMP = "2023-11-15 12:00:00.250 UTC [7]"


@pytest.mark.parametrize(
    ("unit", "message", "kept"),
    [
        ("pgha-agent", list(b"bytes"), "bytes"),
        ("pacemaker", "notice: Fencing node n1", "notice: Fencing node n1"),
        ("shop", "order of Hush", None),
        ("session-4", "ansible-copy Invoked with Hush", None),
        ("pacemaker", "[5-2] #011VALUES ('Hush')", None),
        ("pgha-site", "it failed: ERROR:  no Hush\nDETAIL:  Hush", "it failed: ERROR:  (withheld)"),
        ("patroni", "2023-11-15 12:00:00,250 INFO: promoted", "2023-11-15 12:00:00,250 INFO: promoted"),
        ("patroni", f"{STAMP} a@b STATEMENT:  SELECT 'LOG:  checkpoint starting: Hush'", None),
        ("patroni", "ERROR: Hush')", None),
        (
            "pgha-pgbouncer",
            f"{STAMP} WARNING C-0x55: shop/app@10.0.0.1:4 pooler error: unsupported startup parameter: a=Hush",
            "[7] WARNING:  pooler error (withheld)",
        ),
        ("pgha-pgbouncer", f"{STAMP} LOG PAUSE command issued", "[7] LOG:  PAUSE command issued"),
        ("pgha-pgpool", "2023-11-15 12:00:00.250: child pid 7: LOG:  statement: Hush", "pid 7 LOG:  (withheld)"),
    ],
)
def test_the_journal_has_only_our_units_and_nothing_of_a_client(unit, message, kept):
    record = {"__REALTIME_TIMESTAMP": 1, "_SYSTEMD_UNIT": f"{unit}.service", "MESSAGE": message}
    assert [entry[2] for entry in support.journal_entries(json.dumps(record))] == [kept] * bool(kept)


def test_the_journal_has_the_kernel_and_what_systemd_says_of_our_units():
    records = [
        {"_TRANSPORT": "kernel", "MESSAGE": "Out of memory"},
        {"_PID": "1", "UNIT": "postgresql@15-main.service", "MESSAGE": "Started"},
        {"_PID": "1", "UNIT": "shop.service", "MESSAGE": "Hush"},
    ]
    text = "\n".join(json.dumps({"__REALTIME_TIMESTAMP": 1, **record}) for record in records)
    assert [entry[2] for entry in support.journal_entries(text)] == ["Out of memory", "Started"]


def test_json_is_masked_by_key_and_a_link_is_not_followed(tmp_path, monkeypatch):
    monkeypatch.setattr(support, "FILES", "")
    (tmp_path / "a.conf").write_text('{"secret": "Hush", "hooks": {"failover": "Hush"}, "port": 1}')
    (tmp_path / "key").write_text("Hush")
    (tmp_path / "b.conf").symlink_to(tmp_path / "key")
    texts = list(support.files(Instance(config_directory=str(tmp_path))).values())
    assert len(texts) == 1
    text = texts[0]
    assert "Hush" not in text and '"port": 1' in text


@pytest.mark.parametrize("described", ["instance", "no file", "damaged"])
def test_the_instance_names_the_files_and_without_one_the_packages_do(described, tmp_path, monkeypatch):
    own, packaged, node = tmp_path / "own[1]", tmp_path / "packaged", tmp_path / "node.json"
    for directory in (own, packaged):
        (directory / "conf.d").mkdir(parents=True)
        (directory / "conf.d/50-pgha.conf").write_text("port = 5432")
        now = time.strftime("%Y-%m-%d %H:%M:%S UTC", time.gmtime())
        (directory / f"{directory.name}.log").write_text(f"{now} LOG:  shutting down\n")
    instance = {"config_directory": str(own), "log_file": f"{own}/{own.name}.log"}
    settings = {"cluster": "c", "name": "n1", "stack": "vote", "instance": instance}
    if described != "no file":
        node.write_text(json.dumps(settings) if described == "instance" else "{")
    monkeypatch.setattr(support_bundle.config, "load", functools.partial(support_bundle.config.load, node))
    monkeypatch.setattr(support_bundle, "run", lambda *_argv, **_options: Completed(0, "", ""))
    for name in ("FILES", "CLUSTER_LOGS"):
        monkeypatch.setattr(support, name, "")
    for name in ("PACKAGE_CONFIG", "PACKAGE_LOGS"):
        monkeypatch.setattr(support, name, str(packaged))
    found = json.loads(zlib.decompress(base64.b64decode(support_bundle.collect()["packed"])))
    read = own if described == "instance" else packaged
    assert list(found["files"]) == [f"{read}/conf.d/50-pgha.conf"]
    assert [source for _at, source, _text in found["logs"]] == [read.name]


def test_what_the_status_may_quote_of_a_log_is_withheld_from_the_bundle():
    log = f"{STAMP} ANWEISUNG:  SELECT 'Hush\n\tHush'\n{STAMP} FATAL:  Hush\npostgres: cannot start\n"
    quoted = harmless_log.quotable(log)
    assert quoted == f"{STAMP} FATAL:  Hush\npostgres: cannot start"
    assert "Hush" not in support.without_quotes(quoted)
