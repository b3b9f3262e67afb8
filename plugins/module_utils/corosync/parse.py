# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Parsers for corosync.conf and for the running configuration as corosync-cmapctl prints it.

Both produce the same flat mapping, such as ``totem.token`` to ``1000``. Nodes are keyed by name and links by number,
because indexes shift when a node is removed.
"""

from __future__ import annotations

import ipaddress
import re
from collections.abc import Mapping

from ..common.errors import ParseError

Settings = Mapping[str, str]

# cmap also holds runtime data, and keys that the daemon adds to the configuration itself.
_CONFIGURATION = ("totem.", "logging.", "quorum.", "nodelist.", "system.")
_ADDED_BY_DAEMON = re.compile(
    r"nodelist\.local_node_pos|totem\.interface\.(\d+\.bindnetaddr|ringnumber)|quorum\.cancel_wait_for_all"
)
_CMAP_LINE = re.compile(r"^(?P<key>\S+) \(\w+\) = ?(?P<value>.*)$")
_NODE_KEY = re.compile(r"^nodelist\.node\.(?P<index>\d+)\.(?P<name>\S+)$")


def _link(values: dict[str, str]) -> str:
    """Remove and return the link number of an interface section. Corosync 2 calls it ``ringnumber``."""
    numbers = [values.pop(key) for key in list(values) if key in ("linknumber", "ringnumber")]
    return (numbers[-1].lstrip("0") or "0") if numbers else "0"


def parse_config(text: str) -> dict[str, str]:
    """Parse corosync.conf. Raises :class:`ParseError` with the number of the invalid line."""
    settings: dict[str, str] = {}
    path: list[str] = []
    opened: list[dict[str, str]] = []
    nodes = 0
    for number, raw in enumerate(text.splitlines(), start=1):
        line = raw.strip()
        if not line or line.startswith("#"):
            continue
        if line.endswith("{"):
            path.append(line[:-1].rstrip(": \t"))
            opened.append({})
        elif line == "}":
            if not path:
                raise ParseError("A section is closed that was never opened", where=f"line {number}")
            section, values = ".".join(path), opened.pop()
            if section == "nodelist.node":
                section, nodes = f"{section}.{nodes}", nodes + 1
            elif section == "totem.interface":
                section = f"{section}.{_link(values)}"
            elif section == "logging.logger_subsys":
                section = f"{section}.{values.get('subsys', '')}"
            settings.update({f"{section}.{key}": value for key, value in values.items()})
            path.pop()
        elif ":" in line and opened:
            key, value = line.split(":", 1)
            opened[-1][key.strip()] = value.strip()
        else:
            raise ParseError("Neither a section nor a setting", where=f"line {number}", said=line)
    if path:
        raise ParseError(f"The section {'.'.join(path)} is never closed", where="the end of the text")
    return _by_node_name({key: value for key, value in settings.items() if _comparable(key)})


def _comparable(key: str) -> bool:
    """Return whether a key appears in cmap exactly when it appears in the file."""
    return key.startswith(_CONFIGURATION) and not _ADDED_BY_DAEMON.fullmatch(key)


def ignored_ringnumbers(text: str) -> list[str]:
    """Return a warning for each ``ringnumber`` that Corosync 3 ignores."""
    return [
        f"Corosync 3 ignores 'ringnumber: {number}' and applies that interface section to link 0. Write linknumber."
        for number in re.findall(r"^\s*ringnumber\s*:\s*0*([1-9][0-9]*)", text, re.MULTILINE)
    ]


def parse_cmap(text: str) -> dict[str, str]:
    """Parse the output of ``corosync-cmapctl``, keeping only keys that come from the configuration file."""
    settings: dict[str, str] = {}
    for number, line in enumerate(text.splitlines(), start=1):
        if not line.startswith(_CONFIGURATION):
            continue
        match = _CMAP_LINE.match(line)
        if match is None:
            raise ParseError("Not a line of corosync-cmapctl", where=f"line {number}", said=line)
        if _comparable(match["key"]):
            settings[match["key"]] = match["value"].strip()
    return _by_node_name(settings)


def _by_node_name(settings: Settings) -> dict[str, str]:
    """Replace each node's index with its name, or with its ID if it has no name."""
    labels: dict[str, str] = {}
    for wanted in ("nodeid", "name"):
        for key, value in settings.items():
            match = _NODE_KEY.match(key)
            if match is not None and match["name"] == wanted:
                labels[match["index"]] = value
    renamed: dict[str, str] = {}
    for key, value in settings.items():
        match = _NODE_KEY.match(key)
        if match is None:
            renamed[key] = value
        else:
            label = labels.get(match["index"], match["index"])
            renamed[f"nodelist.node.{label}.{match['name']}"] = _address(value) if key.endswith("_addr") else value
    return renamed


def _address(text: str) -> str:
    """Normalize an address, so that another notation of an IPv6 address does not count as a changed link."""
    try:
        return str(ipaddress.ip_address(text))
    except ValueError:
        return text


def node_ids(text: str) -> dict[str, int]:
    """Return the node IDs in a corosync.conf by node name; empty if the file cannot be parsed."""
    try:
        settings = parse_config(text)
    except ParseError:
        return {}  # Corosync reports errors in its file itself
    start, end = "nodelist.node.", ".nodeid"
    return {
        key.removeprefix(start).removesuffix(end): int(value)
        for key, value in settings.items()
        if key.startswith(start) and key.endswith(end) and value.isdigit()
    }


def parse_quorum(text: str) -> dict[str, str]:
    """Read ``corosync-quorumtool -s``: its ``Name: value`` lines."""
    answer: dict[str, str] = {}
    for line in text.splitlines():
        name, separator, value = line.partition(":")
        if separator and not line.startswith(" "):
            answer[name.strip()] = value.strip()
    return answer


def has_majority_alone(quorum: Settings) -> bool:
    """Return whether the nodes, with one vote each, are quorate without the witness (see :func:`parse_quorum`)."""
    words = quorum.get("Quorum", "").split()
    members = quorum.get("Nodes", "")
    return bool(words) and words[0].isdigit() and members.isdigit() and int(members) >= int(words[0])
