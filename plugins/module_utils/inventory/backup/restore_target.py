# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads the target of a restore, such as a point in time as people type it or copy it from a log. Pure."""

from __future__ import annotations

import contextlib
import datetime
import re
import zoneinfo
from typing import Any

from ...backup.target import LATEST, LSN, NAME, TIME, XID, Target
from ...common.errors import PghaError
from ...postgres.model import Lsn

EXAMPLE = "a date, a time and a zone, such as 2026-01-31T11:59:00+01:00 or 2026-01-31 11:59 Europe/Berlin"
QUOTING = """with spaces, quote it twice: -e "{}='2026-01-31 11:59 UTC'". Nothing was changed."""
ABBREVIATIONS = {
    **dict.fromkeys(("z", "utc", "gmt", "wet"), 0),
    **{"west": 1, "cet": 1, "cest": 2, "eet": 2, "eest": 3, "msk": 3, "jst": 9, "aest": 10, "aedt": 11},
    **{"est": -5, "edt": -4, "mdt": -6, "pst": -8, "pdt": -7},
}
"""Hours east of UTC. Those with several common meanings, such as CST, IST and BST, are left out."""
DATES = ("%Y-%m-%d", "%Y/%m/%d", "%Y.%m.%d", "%d.%m.%Y", "%d %b %Y", "%d %B %Y", "%d-%b-%Y", "%b %d %Y", "%B %d %Y")
_CLOCK = re.compile(
    r"(?<![\d:+-])(?P<hour>\d{1,2}):(?P<minute>\d\d)(?::(?P<second>\d\d)(?:[.,](?P<fraction>\d+))?)?"
    r"(?: ?(?P<half>[ap])\.?m\b\.?)?",
    re.IGNORECASE | re.ASCII,
)
_OFFSET = re.compile(r"(?:utc|gmt)? ?([+-])(\d{1,2})(?::?([0-5]\d))?", re.IGNORECASE | re.ASCII)
_WEEKDAY = re.compile(r"^(mon|tue|wed|thu|fri|sat|sun)[a-z]* ", re.IGNORECASE)


def _zone(text: str) -> datetime.tzinfo | None:
    if text.lower() in ABBREVIATIONS:
        return datetime.timezone(datetime.timedelta(hours=ABBREVIATIONS[text.lower()]))
    if (found := _OFFSET.fullmatch(text)) and int(found[2]) < 15:
        offset = datetime.timedelta(hours=int(found[2]), minutes=int(found[3] or 0))
        return datetime.timezone(-offset if found[1] == "-" else offset)
    name = next((one for one in zoneinfo.available_timezones() if "/" in one and one.lower() == text.lower()), None)
    return zoneinfo.ZoneInfo(name) if name else None


def _local(date: str, clock: re.Match[str]) -> datetime.datetime | None:
    hour = int(clock["hour"])
    if clock["half"]:
        if not 1 <= hour <= 12:
            return None
        hour = hour % 12 + (12 if clock["half"].lower() == "p" else 0)
    microseconds = int((clock["fraction"] or "").ljust(6, "0")[:6])
    for form in DATES:
        with contextlib.suppress(ValueError):
            time = datetime.time(hour, int(clock["minute"]), int(clock["second"] or 0), microseconds)
            return datetime.datetime.combine(datetime.datetime.strptime(date, form), time)
    return None


def moment(value: Any, option: str = "pgha_restore_to") -> datetime.datetime:
    """Return a point in time in UTC.

    :raises PghaError: it is not one, or is ambiguous.
    """

    def refused(why: str) -> PghaError:
        return PghaError(f"{str(value)!r} {why}.", expected=EXAMPLE, next_step=QUOTING.format(option))

    text = " ".join(str(value).replace("\N{MINUS SIGN}", "-").strip().strip("'\"").split())
    clock = _CLOCK.search(text)
    if clock is None:
        raise refused("has no time of day")
    date, zone = re.sub(r"(?i)(?<=\d)[t_]$| at $", "", text[: clock.start()]), text[clock.end() :].strip(" ,()")
    # As `date` prints it: the year comes last.
    if year := re.fullmatch(r"(?:(.*) )?(\d{4})", zone):
        date, zone = f"{date} {year[2]}", year[1] or ""
    local = _local(_WEEKDAY.sub("", " ".join(date.replace(",", " ").split())), clock)
    if local is None:
        raise refused("is not a date and time that can be read in only one way")
    if not zone:
        raise refused("has no time zone")
    if (known := _zone(zone)) is None:
        raise refused(f"has the time zone {zone}, which is unknown or ambiguous")
    if local.replace(tzinfo=known).utcoffset() != local.replace(tzinfo=known, fold=1).utcoffset():
        raise refused("falls into a change of daylight saving time; give the offset instead")
    return local.replace(tzinfo=known).astimezone(datetime.UTC)


MAX_NAME_BYTES = 63


def restore_target(to: Any, point: Any, timeline: Any, before: Any = "") -> Target:
    """Return the target.

    :raises PghaError: there is none, there are two, or it cannot be read.
    """
    if isinstance(timeline, bool) or not isinstance(timeline, int) or timeline < 0:
        raise PghaError(f"pgha_restore_timeline must be the number of a timeline, not {timeline!r}.")
    text, name = str(to).strip(), str(point)
    if [bool(text), bool(name), before != ""].count(True) != 1:
        raise PghaError(
            "A restore needs exactly one target. Nothing was changed.",
            next_step="add -e pgha_restore_to=<time, LSN or latest>, or -e pgha_restore_point=<name>",
        )
    if before != "":
        if not re.fullmatch("[0-9]+", str(before)):
            raise PghaError(f"pgha_restore_before must be the ID of a transaction, not {before!r}.")
        # pg_current_xact_id() includes the number of wraparounds.
        return Target(XID, str(int(before) % 2**32), timeline)
    if name:
        if len(name.encode()) > MAX_NAME_BYTES or not name.isprintable():
            raise PghaError(f"pgha_restore_point must be one line of at most {MAX_NAME_BYTES} bytes.")
        return Target(NAME, name, timeline)
    if text.lower() == LATEST:
        return Target(LATEST, "", timeline)
    if re.fullmatch("[0-9A-Fa-f]{1,8}/[0-9A-Fa-f]{1,8}", text):
        return Target(LSN, str(Lsn.parse(text)), timeline)
    return Target(TIME, moment(text).isoformat(" "), timeline)
