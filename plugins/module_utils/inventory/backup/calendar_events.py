# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads and checks systemd calendar events. A timer with an invalid one would never run. Pure."""

from __future__ import annotations

import re
import zoneinfo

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


def canonical(text: str) -> str:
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


def is_valid(text: str) -> bool:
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
