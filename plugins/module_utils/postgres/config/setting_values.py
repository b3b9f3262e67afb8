# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads the value of a setting as PostgreSQL does, in every spelling that it accepts."""

from __future__ import annotations

import re

_TRUE = re.compile(r"on|t(r(ue?)?)?|y(es?)?|1")
_FALSE = re.compile(r"off?|f(a(l(se?)?)?)?|no?|0")
_NUMBER = re.compile(r"\s*([+-]?)(0x[0-9a-f]+|0[0-7]+(?![\d.e])|(?:\d+\.?\d*|\.\d+)(?:e[+-]?\d+)?)\s*([a-z]*)\s*")
_UNITS = {"us": 0.001, "ms": 1, "s": 1000, "min": 60_000, "h": 3_600_000, "d": 86_400_000}
_UNITS |= {"b": 1, "kb": 2**10, "mb": 2**20, "gb": 2**30, "tb": 2**40}


def word(value: object) -> str:
    """Return a boolean or enum value in lower case, with all synonyms mapped to ``on`` and ``off``."""
    text = str(value).lower()
    return "on" if _TRUE.fullmatch(text) else "off" if _FALSE.fullmatch(text) else text


def integer(value: object, unit: str = "") -> int | None:
    """Return an integer setting's value, rounded to its own unit; None for what PostgreSQL would reject.

    :param unit: the setting's unit, as in pg_settings. ``100ms`` is 0 for a setting in seconds.
    """
    found = _NUMBER.fullmatch(str(value).lower())
    if found is None or (found[3] and not (unit and found[3] in _UNITS)):
        return None
    sign, digits, given = found.groups()
    base = 16 if digits.startswith("0x") else 8 if re.fullmatch("0[0-7]+", digits) else 0
    number = int(digits, base) if base else float(digits)
    try:
        return round((-number if sign == "-" else number) * (_UNITS[given] / _UNITS[unit.lower()] if given else 1))
    except OverflowError:
        return None
