# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Records and reports as text. Unknown keys are ignored, so that releases can be mixed during a deploy.

This module util is private to the collection.
"""

from __future__ import annotations

import base64
import json
from collections.abc import Mapping
from dataclasses import asdict, fields
from typing import Any

from .model import Configuration, Data, Postgres, Quorum, Record, Report


def _known(kind: Any, raw: Mapping[str, Any]) -> dict[str, Any]:
    return {one.name: raw[one.name] for one in fields(kind) if one.name in raw}


def _quorum(raw: Mapping[str, Any]) -> Quorum:
    return Quorum(tuple(raw["voters"]), bool(raw["waits"]))


def _record(raw: Mapping[str, Any]) -> Record:
    config = _known(Configuration, raw["config"]) | {"quorums": tuple(map(_quorum, raw["config"]["quorums"]))}
    converted = {
        "config": Configuration(**config),
        "data": Data(raw["data"]),
        "enforced": _quorum(raw["enforced"]),
        "electors": tuple(raw["electors"]),
    }
    return Record(**_known(Record, raw) | converted)


def record_text(record: Record) -> str:
    """Return the content of the record's file."""
    return json.dumps(asdict(record), indent=1) + "\n"


def read_record(text: str) -> Record:
    """Read the record's file. A damaged one is that of a new node, which has no vote."""
    try:
        return _record(json.loads(text))
    except (ValueError, KeyError, TypeError):
        return Record()


def report_text(report: Report) -> str:
    """Return the value of the node attribute, which needs no quoting."""
    return base64.urlsafe_b64encode(json.dumps(asdict(report), separators=(",", ":")).encode()).decode()


def read_report(text: str) -> Report | None:
    """Undo :func:`report_text`; None for anything else."""
    try:
        raw = json.loads(base64.urlsafe_b64decode(text))
        return Report(**_known(Report, raw) | {"record": _record(raw["record"]), "postgres": Postgres(raw["postgres"])})
    except (ValueError, KeyError, TypeError):
        return None
