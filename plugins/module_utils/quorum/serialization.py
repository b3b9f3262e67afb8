# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Records and reports as text. Unknown keys are ignored, so that releases can be mixed during a deploy."""

from __future__ import annotations

import base64
import json
import zlib
from collections.abc import Mapping
from dataclasses import asdict
from typing import Any

from ..common.unknown import Unknown
from .model import Configuration, Data, Ledger, Postgres, Quorum, Record, Report

CHECKSUM = "checksum"
_INVALID = (ValueError, KeyError, TypeError)


def _checked(value: Any, kind: Any, items: type | None = None) -> Any:
    if not isinstance(value, kind):
        raise TypeError(f"unexpected value {value!r}")
    for item in (value.values() if isinstance(value, dict) else value) if items else ():
        _checked(item, items)
    return value


def _fields(raw: Mapping[str, Any], **kinds: Any) -> dict[str, Any]:
    """A missing key is damage. Its default would mean, for example, that the node has never voted."""
    return {name: _checked(raw[name], kind) for name, kind in kinds.items()}


def _quorum(raw: Mapping[str, Any]) -> Quorum:
    return Quorum(tuple(_checked(raw["voters"], list, str)), **_fields(raw, waits=bool))


def _configuration(raw: Mapping[str, Any]) -> Configuration:
    if not raw["quorums"]:
        raise ValueError("no quorum")
    return Configuration(
        quorums=tuple(map(_quorum, raw["quorums"])),
        admitted=_checked(raw["admitted"], dict, str),
        **_fields(raw, term=int, serial=int, primary=str, start=int, parent=int, lossy_term=int),
    )


def _record(raw: Mapping[str, Any]) -> Record:
    return Record(
        config=_configuration(raw["config"]),
        promises=_checked(raw["promises"], dict, int),
        data=Data(raw["data"]),
        enforced=_quorum(raw["enforced"]),
        electors=tuple(_checked(raw["electors"], list, str)),
        **_fields(raw, term=int, vote=str, follows=int, follows_from=int, wal_term=int),
        **_fields(raw, last_standby=str | None, stray=bool),
    )


def _checksum(raw: Mapping[str, Any], node: str) -> int:
    return zlib.crc32(json.dumps([node, raw], sort_keys=True).encode())


def record_text(record: Record, node: str = "") -> str:
    """Return the content of the record's file.

    :param node: goes into the checksum, so that the file is valid on no other node.
    """
    raw = asdict(record)
    return json.dumps(raw | {CHECKSUM: _checksum(raw, node)}, indent=1) + "\n"


def read_record(text: str, node: str = "") -> Record | Unknown:
    """Undo :func:`record_text`. A file of release 0.3.0 has no checksum."""
    try:
        raw = _checked(json.loads(text), dict)
        if CHECKSUM in raw and raw.pop(CHECKSUM) != _checksum(raw, node):
            return Unknown("it is damaged, or from another node")
        return _record(raw)
    except _INVALID:
        return Unknown("it is damaged")


def report_text(report: Report) -> str:
    """Return the value of the node attribute, which needs no quoting."""
    return base64.urlsafe_b64encode(json.dumps(asdict(report), separators=(",", ":")).encode()).decode()


def report_of(raw: Mapping[str, Any]) -> Report:
    """Build a report from its fields. Invalid ones raise ValueError, KeyError or TypeError."""
    return Report(
        record=_record(raw["record"]),
        postgres=Postgres(raw["postgres"]),
        system=_checked(raw.get("system", ""), str),
        **_fields(raw, name=str, token=str, candidate=bool, end=int | None, detached=bool),
    )


def ledger_of(raw: Mapping[str, Any]) -> Ledger:
    """Build a ledger likewise."""
    return Ledger(config=_configuration(raw["config"]), **_fields(raw, term=int, candidate=str))


def read_report(text: str) -> Report | Unknown:
    """Undo :func:`report_text`."""
    try:
        return report_of(json.loads(base64.urlsafe_b64decode(text)))
    except _INVALID:
        return Unknown("it is not a report")
