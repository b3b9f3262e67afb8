# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads ``pgha_backup`` with its systemd calendar events, and fills in its defaults. Pure."""

from __future__ import annotations

import re
import zoneinfo
from collections.abc import Mapping
from typing import Any

from ...common.text import sizes, spellings
from .. import readers

DEFAULTS: Mapping[str, Any] = {
    "port": 8432,
    "encrypt": False,
    "retention_days": 7,
    "full": "Sun 01:00",
    "incremental": "Mon..Sat 01:00",
    "verify": "Sun 05:00",
    "verify_directory": "",
    "archive_queue_max": "auto",
    "processes": 2,
    "max_age_hours": 30,
    "max_verified_days": 8,
}
SECOND_DEFAULTS = {"full": "Sat 03:00", "incremental": "Mon..Fri,Sun 03:00", "verify": "Sat 07:00"}
"""At other times than the first repository's jobs."""
INHERITED = ("encrypt", "processes", "verify_directory", "archive_queue_max")
PATHS = {"host": "/var/lib/pgbackrest", "s3": "/"}
NEVER, AUTO = "never", "auto"
DAYS = ("mon", "tue", "wed", "thu", "fri", "sat", "sun")
_DAY = "(?:mon(?:day)?|tue(?:sday)?|wed(?:nesday)?|thu(?:rsday)?|fri(?:day)?|sat(?:urday)?|sun(?:day)?)"
_EVENT = re.compile(
    rf"(?:(?:hour|dai|week|month|quarter|year)ly |(?:{_DAY}(?:(?:,|\.\.|-){_DAY})* )?"
    r"(?:(?P<date>[\d*,./]+(?:[-~][\d*,./]+){1,2}) )?(?:(?P<time>[\d*,./]+(?::[\d*,./]+){1,2}) )?)"
    r"(?<=. )(?:utc |(?P<zone>\w+/[\w/+-]+) )?",
    re.IGNORECASE | re.ASCII,
)


def _unwrapped(found: re.Match[str]) -> str:
    first, last = (DAYS.index(day[:3].lower()) for day in found.groups())
    return found[0] if first <= last else ",".join(day.title() for day in DAYS[first:] + DAYS[: last + 1])


def canonical_event(text: str) -> str:
    """Rewrite a range of days that passes Sunday, and cron's ``*/6``, as systemd needs them."""
    words = re.sub(rf"(?i)\b({_DAY})(?:\.\.|-)({_DAY})\b", _unwrapped, re.sub(r" *, *", ",", text)).split()
    return " ".join(word.replace("*/", "0/" if ":" in word else "1/") for word in words)


def _within(field: str, lowest: int, highest: int) -> bool:
    for part in field.split(",") if field != "*" else ():
        found = re.fullmatch(r"(\d+)(?:\.\.(\d+))?(?:/(\d+))?", part)
        if found is None:
            return False
        start, step = int(found[1]), int(found[3] or 0)
        if not lowest <= start <= int(found[2] or start + step) <= highest or (found[3] and not step):
            return False
    return True


def is_calendar_event(text: str) -> bool:
    """Return whether systemd reads it."""
    found = _EVENT.fullmatch(f"{text} ")
    if found is None or (found["zone"] and found["zone"] not in zoneinfo.available_timezones()):
        return False
    date = reversed(re.split("[-~]", found["date"] or "*"))
    fields = [
        *zip(date, ((1, 31), (1, 12), (0, 2199)), strict=False),
        *zip((found["time"] or "*").split(":"), ((0, 23), (0, 59), (0, 59)), strict=False),
    ]
    return all(_within(field, *limits) for field, limits in fields)


def _schedule(value: Any) -> Any:
    if spellings.boolean(value) is False or spellings.keyword(value) in (NEVER, "none", ""):
        return NEVER
    return canonical_event(value) if isinstance(value, str) else value


def _endpoint(value: Any) -> Any:
    value = spellings.keyword(value)
    return re.sub("^https://|/+$", "", value) if isinstance(value, str) else value


def _bucket(value: Any) -> Any:
    value = spellings.text(value)
    return re.sub("(?i)^s3://|/+$", "", value) if isinstance(value, str) else value


def _repository(value: Any, defaults: Mapping[str, Any]) -> Any:
    if isinstance(switched := spellings.boolean(value), bool):
        value = {"repository": "host"} if switched else {}
    numbers = ("port", "retention_days", "retention_full", "processes", "max_age_hours", "max_verified_days")
    found = readers.fields(
        value,
        **dict.fromkeys(("repository", "s3_uri_style", "s3_region"), spellings.keyword),
        **dict.fromkeys(("path", "verify_directory"), readers.directory),
        **dict.fromkeys(("s3_key", "s3_secret", "s3_ca_file"), spellings.text),
        **dict.fromkeys(("full", "incremental", "verify"), _schedule),
        **dict.fromkeys(numbers, spellings.integer),
        encrypt=spellings.boolean,
        archive_queue_max=lambda size: AUTO if spellings.keyword(size) == AUTO else sizes.size(size),
        s3_endpoint=_endpoint,
        s3_bucket=_bucket,
        pgbackrest=readers.pgbackrest_options,
    )
    if not found or not isinstance(found, Mapping):
        return found
    path = PATHS.get(str(found.get("repository")))
    if "retention_full" in found:
        defaults = {key: one for key, one in defaults.items() if key != "retention_days"}
    return {**defaults, **({"path": path} if path else {}), **found}


def backup(value: Any) -> Any:
    """Read the settings of the backups; an empty mapping if there are none."""
    found = _repository(value, DEFAULTS)
    if not isinstance(found, dict) or "second" not in found:
        return found
    port = {"port": found["port"] + 1} if isinstance(found["port"], int) else {}
    defaults = {**DEFAULTS, **SECOND_DEFAULTS, **{key: found[key] for key in INHERITED}, **port}
    second = _repository(found.pop("second"), defaults)
    return found if second == {} else {**found, "second": second}


def repositories(settings: Mapping[str, Any]) -> list[Mapping[str, Any]]:
    """Return the settings of each repository."""
    return [one for one in (settings, settings.get("second")) if one and isinstance(one, Mapping)]


def backup_type(value: Any) -> Any:
    """Read the type of a backup, also as pgBackRest abbreviates it."""
    word = spellings.keyword(value)
    return {"incr": "incremental", "diff": "differential"}.get(str(word), word)


def names(value: Any) -> list[str]:
    """Read names of tables or schemas, which are separated by commas. One in double quotes may contain a comma."""
    # The flow style of YAML would remove those quotes.
    items = [value.strip().strip("[]")] if isinstance(value, str) else spellings.sequence(value)
    found = (name.strip().strip("'") for item in items for name in re.findall(r'(?:"[^"]*"|[^,])+', str(item)))
    return [name for name in found if name]
