# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The operator's crmsh text: which objects it names, on which line, and which of its values are secret.

crmsh converts the text to XML. This parser reads only enough to track ownership and to give line numbers in errors.
"""

from __future__ import annotations

import contextlib
import re
import shlex
from collections.abc import Iterable
from dataclasses import dataclass

from ..common.errors import ParseError

OBJECTS = frozenset(
    [
        "primitive",
        "clone",
        "ms",
        "group",
        "bundle",
        "rsc_template",
        "location",
        "colocation",
        "order",
        "rsc_ticket",
        "tag",
        "alert",
    ]
)
SETS = {"property": "crm_config", "rsc_defaults": "rsc_defaults", "op_defaults": "op_defaults"}
TOPOLOGY = "fencing_topology"
_ALIASES = {"master": "ms", "collocation": "colocation", "fencing-topology": TOPOLOGY}

# Pacemaker writes these itself, so managing them would never converge.
READ_ONLY_PROPERTIES = frozenset({"dc-version", "cluster-infrastructure", "have-watchdog", "last-lrm-refresh"})

SECRET_NAME = re.compile(r"passw|secret|community|credential|api[_-]?key|(^|[_-])token$", re.IGNORECASE)
# The path of a file or script that holds a secret is not secret, and the operator needs to see it.
SECRET_PATH = re.compile(r"(script|file|path)$", re.IGNORECASE)
_PAIR = re.compile(r"""(?<!\S)(?P<name>[\w.:#-]+)=(?P<value>"(?:[^"\\]|\\.)*"|'[^']*'|\S+)""")
_WORD_PAIR = re.compile(r"(\$[^:=]+:)?(?P<name>[\w.:#-]+)=(?P<value>.*)")
_ANSI = re.compile(r"\x1b\[[0-9;]*m")
# crmsh checks the text in a file without online nodes or quorum; Pacemaker's warnings about that are noise.
_NOISE = re.compile(r"\(cluster_status\)|\(unpack_config\)|Blind faith|got no meta-data|Cluster is not running")


@dataclass(frozen=True)
class Statement:
    """One logical line of the text.

    :ivar line: number of its first line in the text, from 1.
    :ivar kind: its first word, such as ``primitive``.
    :ivar name: id of the object, or of the set for properties and defaults ("" where the text gives none).
    :ivar pairs: names of its ``name=value`` words.
    """

    line: int
    kind: str
    name: str
    pairs: frozenset[str]
    text: str


def is_secret(name: str) -> bool:
    """Return whether a parameter of this name holds a secret."""
    return bool(SECRET_NAME.search(name)) and not SECRET_PATH.search(name)


def _logical_lines(text: str) -> Iterable[tuple[int, str]]:
    """Join lines as crmsh does: without adding a blank, and also after a comment that ends in a backslash."""
    start = 0
    parts: list[str] = []
    for number, raw in enumerate(text.removesuffix("\n").split("\n"), 1):
        line = raw.strip()
        start = start if parts else number
        parts.append(line.rstrip("\\"))
        if line.endswith("\\"):
            continue
        logical, parts = "".join(parts).strip(), []
        if logical and not logical.startswith("#"):
            yield start, logical
    if parts and not parts[0].startswith("#"):
        raise ParseError("The text ends after a line continuation (backslash)", where=f"line {start}")


def _words(logical: str, where: str) -> list[str]:
    try:
        return shlex.split(logical)
    except ValueError:
        raise ParseError("A quotation mark is not closed", where=where) from None


def _pairs(words: Iterable[str]) -> Iterable[tuple[str, str]]:
    return [(found["name"], found["value"]) for found in map(_WORD_PAIR.fullmatch, words) if found]


def portable(text: str) -> str:
    """Write ``primitive id=a`` as ``primitive a``: crmsh 4.4 refuses the former in a file. Line numbers stay."""
    return re.sub(rf"(?im)^([ \t]*(?:{'|'.join([*OBJECTS, *_ALIASES])})[\s\\]+)id=", r"\1", text)


def _set_name(words: list[str]) -> str:
    first = words[1] if len(words) > 1 else ""
    if first.lower().startswith("$id="):
        return first[4:]
    return first[:-1] if first.endswith(":") and "=" not in first else ""


def parse_text(text: str) -> tuple[Statement, ...]:
    """Parse the statements; refuse unsupported commands and properties that Pacemaker sets itself."""
    statements: list[Statement] = []
    seen: dict[str, int] = {}
    for line, logical in _logical_lines(portable(text)):
        where = f"line {line}"
        words = _words(logical, where)
        kind = _ALIASES.get(words[0].lower(), words[0].lower())
        pairs = frozenset(name for name, _value in _pairs(words))
        if kind in OBJECTS:
            if len(words) < 2:
                raise ParseError(f"{kind} needs a name", where=where)
            name = words[1].removesuffix(":") if kind == "tag" else words[1]
            if name in seen:
                raise ParseError(f"{name} is defined twice, first in line {seen[name]}", where=where)
            seen[name] = line
        elif kind in SETS:
            name = _set_name(words)
            forbidden = sorted(pairs & READ_ONLY_PROPERTIES) if kind == "property" else []
            if forbidden:
                raise ParseError(f"{forbidden[0]} is written by the cluster itself and can't be set", where=where)
        elif kind == TOPOLOGY:
            name = ""
        else:
            known = ", ".join(sorted(OBJECTS | set(SETS) | {TOPOLOGY}))
            raise ParseError(f"{kind!r} is not a kind of object that this module manages ({known})", where=where)
        statements.append(Statement(line, kind, name, pairs, logical))
    return tuple(statements)


def secret_values(text: str) -> frozenset[str]:
    """Return the values that must not be shown, both as written and without their quotes."""
    values = set()
    for match in _PAIR.finditer(text):
        if is_secret(match["name"]):
            values.update({match["value"], match["value"].strip("\"'")})
    # Also as crmsh parses them, which differs for quotes inside a word. parse_text reports syntax errors.
    with contextlib.suppress(ParseError):
        for _line, logical in _logical_lines(text):
            values.update(value for name, value in _pairs(_words(logical, "")) if is_secret(name))
    return frozenset(value for value in values if value)


def without_secrets(text: str, secrets: Iterable[str]) -> str:
    """Mask secrets, longest first so that no part of one remains."""
    for secret in sorted(secrets, key=len, reverse=True):
        text = text.replace(secret, "(hidden)")
    return text


def _match_rank(message: str, statement: Statement) -> tuple[int, int] | None:
    """Rank how well a message matches a statement (lowest is best); None if it does not match."""
    if statement.text in message:
        return 0, 0
    named = statement.name and re.search(rf"(?<![\w.-]){re.escape(statement.name)}(?![\w.-])", message)
    if named:
        return 1, named.start()
    # An error about a missing resource agent names the agent, not the resource.
    agent = next((word for word in statement.text.split()[2:3] if statement.kind == "primitive" and ":" in word), None)
    return (2, 0) if agent and f"{agent}:" in message else None


def with_line(message: str, statements: Iterable[Statement]) -> str:
    """Prefix a message with the line number of the statement that it names or quotes."""
    ranked = [(rank, s) for s in statements if (rank := _match_rank(message, s)) is not None]
    if not ranked:
        return message
    statement = min(ranked, key=lambda pair: pair[0])[1]
    title = f"{statement.kind} {statement.name}".strip()
    return f"line {statement.line} ({title}): {message.removeprefix(statement.name + ': ')}"


def error_messages(output: str, statements: Iterable[Statement]) -> tuple[str, ...]:
    """Return a tool's error messages with line numbers, without colours, noise and duplicates."""
    found: dict[str, None] = {}
    traceback = False
    for raw in output.splitlines():
        # Some errors crash crmsh; its traceback is of no use to the operator.
        traceback = raw.startswith("Traceback") or (traceback and raw.startswith(" "))
        if traceback:
            continue
        line = _ANSI.sub("", raw).strip()
        if not line or _NOISE.search(line):
            continue
        line = re.sub(r"^(ERROR|WARNING|error|warning): (\d+: )?", "", line)
        found[with_line(line, statements)] = None
    return tuple(found)
