# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads the accepted spellings of ``pgha_standby_of`` and ``pgha_standby_cluster``. Pure.

This module util is private to the collection.
"""

from __future__ import annotations

import re
from typing import Any

from ...common.text import spellings
from .. import readers

_UNITS = {"s(ec(ond)?s?)?": 1, "m(in(ute)?s?)?": 60, "h((ou)?rs?)?": 3600, "d(ays?)?": 86400}


def _delay(value: Any) -> Any:
    """Return a time such as ``3600s``. A bare number has no unit that everyone would agree on, so it stays."""
    text = str(spellings.text(value)).lower()
    if re.fullmatch(r"0+|false|off|none|", text):
        return "0s"
    found = re.fullmatch(r"([0-9]{1,9}(?:\.[0-9]+)?) ?([a-z]+)", text)
    unit = found and next((size for name, size in _UNITS.items() if re.fullmatch(name, found[2])), None)
    return f"{round(float(found[1]) * unit)}s" if found and unit else text


def _hosts(value: Any) -> list[Any]:
    return [spellings.keyword(host) for host in readers.host_list(value)]


def copy_of(value: Any) -> Any:
    """Read the source of a copy; an empty mapping if there is none."""
    if spellings.boolean(value) is False:
        return {}
    texts = dict.fromkeys(("stanza", "restore_to", "restore_point"), lambda one: str(spellings.text(one)))
    return readers.fields(value, **texts, pgbackrest=readers.pgbackrest_options)


def peer(value: Any) -> Any:
    """Read the other site; an empty mapping if there is none."""
    if spellings.boolean(value) is False:
        return {}
    return readers.fields(
        value,
        **dict.fromkeys(("stanza", "user", "ca"), spellings.text),
        cluster=spellings.keyword,
        method=spellings.keyword,
        sslmode=lambda mode: str(spellings.keyword(mode)).replace("_", "-"),
        hosts=_hosts,
        port=spellings.integer,
        networks=readers.network_list,
        pgbackrest=readers.pgbackrest_options,
        apply_delay=_delay,
    )
