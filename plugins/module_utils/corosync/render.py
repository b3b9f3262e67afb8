# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Serialises ``corosync_settings`` for corosync.conf.

Pure.
"""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping
from typing import Any

from ..common.errors import PghaError
from ..common.text import spellings

SECTIONS = ("totem", "logging", "quorum", "system")
"""Sections whose running values can be compared with the file. The nodelist comes from ``corosync_nodes``."""
_KEY = re.compile(r"[a-z_][a-z0-9_.]*")
# Corosync 3 ignores the old name without a message, and applies every such section to link 0.
_RENAMED = {"ringnumber": "linknumber"}
_LONGEST_LINE = 500
# Corosync has three spellings of a boolean. Each key takes one, and most read any other as false without a message.
_BOOLEANS = {
    **dict.fromkeys(
        (
            "blackbox", "debug", "fileline", "function_name", "keep_active_partition_tie_breaker", "mode", "secauth",
            "timestamp", "tls",
        ),
        ("off", "on"),
    ),
    **dict.fromkeys(
        (
            "allow_knet_handle_fallback", "block_unlisted_ips", "broadcast", "cancel_token_hold_on_retransmit",
            "clear_node_high_bit", "move_to_root_cgroup", "sched_rr", "to_logfile", "to_stderr", "to_syslog",
        ),
        ("no", "yes"),
    ),
    **dict.fromkeys(
        (
            "allow_downscale", "auto_tie_breaker", "expected_votes_tracking", "last_man_standing", "master_wins",
            "two_node", "wait_for_all",
        ),
        ("0", "1"),
    ),
}  # fmt: skip


def _value(path: str, value: Any) -> str:
    spelling, flag = _BOOLEANS.get(path.rpartition(".")[2]), spellings.boolean(value)
    if spelling and isinstance(flag, bool):
        return spelling[flag]
    if isinstance(value, list | tuple):
        if not path.endswith(".auto_tie_breaker_node") and len(value) != 1:
            raise PghaError(f"corosync_settings: {path}: takes one value, not a list")
        return " ".join(_value(path, one) for one in value)
    if isinstance(value, bool) or not isinstance(value, str | int | float):
        raise PghaError(f"corosync_settings: {path}: is not a known boolean, a string or a number; quote its value")
    text = str(spellings.integer(value) if isinstance(value, float) else value).strip()
    # Corosync has no quoting: a brace anywhere in a line opens a section.
    if re.search(r"[{\r\n\0]", text) or len(f"{path}: {text}".encode()) > _LONGEST_LINE:
        raise PghaError(f"corosync_settings: {path}: corosync.conf cannot hold a line break, a {{ or so long a value")
    return text


def _lines(path: str, written: Any) -> Iterator[str]:
    settings = spellings.mapping(written)
    if not isinstance(settings, Mapping):
        raise PghaError(f"corosync_settings: {path}: must be a mapping")
    for key in sorted(settings, key=str):
        if not _KEY.fullmatch(str(key)):
            raise PghaError(f"corosync_settings: {path}: {key!r} is not a valid key")
        value = settings[key]
        blocks = value if isinstance(value, list | tuple) else [value]
        if not all(isinstance(block, Mapping) for block in blocks):
            yield f"    {_RENAMED.get(key, key)}: {_value(f'{path}.{key}', value)}"
            continue
        for block in blocks:
            yield from (f"    {line}" for line in (f"{key} {{", *_lines(f"{path}.{key}", block), "}"))


def canonical_sections(settings: Any) -> Any:
    """Return the settings with lower-case sections and keys, as :func:`sections` reads them."""
    return spellings.mapping(settings, spellings.mapping)


def sections(settings: Any) -> dict[str, str]:
    """Return for each section the indented lines that the settings add to it.

    :raises PghaError: names the section or key that cannot be serialised.
    """
    found = canonical_sections(settings)
    if not isinstance(found, Mapping):
        raise PghaError("corosync_settings: must be a mapping of sections, such as {quorum: {wait_for_all: 1}}")
    for name in found:
        if name not in SECTIONS:
            raise PghaError(f"corosync_settings: the section {name} is not supported; these are: {', '.join(SECTIONS)}")
    return {name: "".join(f"{line}\n" for line in _lines(name, found.get(name))) for name in SECTIONS}
