# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the stack drbd relies on in the resource agent ocf:heartbeat:pgsql, for its pgha-psql and pgha-pg-ctl.

A package update replaces that agent. Where a hook is gone, our programs lose their effect without any error.
"""

from __future__ import annotations

import re
from dataclasses import dataclass
from pathlib import Path

AGENT = Path("/usr/lib/ocf/resource.d/heartbeat/pgsql")
FUNCTION = re.compile(r"^(\w+) ?\(\)\s*\{$(.*?)^\}", re.MULTILINE | re.DOTALL)


@dataclass(frozen=True)
class Hook:
    """One behaviour that the resource agent must have.

    :ivar what: completes "it no longer ...".
    :ivar needed_by: our program that relies on it, and for what.
    :ivar pattern: a regular expression for its code, in which one space stands for any white space.
    :ivar function: where the pattern has to be; empty for anywhere.
    """

    what: str
    needed_by: str
    pattern: str
    function: str = ""


def _param(name: str) -> str:
    return rf'"?\$\{{?OCF_RESKEY_{name}\b\}}?"?'


PGCTL, PSQL = _param("pgctl"), _param("psql")
# fmt: off
HOOKS = (
    Hook("loads its library from OCF_FUNCTIONS_DIR", "our ocf-shellfuncs",
         r'\$\{OCF_FUNCTIONS_DIR:?=[^\n]*\n\. "?\$\{?OCF_FUNCTIONS_DIR\}?"?/ocf-shellfuncs'),
    Hook("calls runuser by its bare name", "our ocf-shellfuncs, for a postgres without a login shell",
         r'\bSU="?runuser\b'),
    Hook("starts PostgreSQL through pgctl", "pgha-pg-ctl, which reports a failed start at once",
         rf"{PGCTL} [^\n]*\bstart\b", "pgsql_real_start"),
    Hook("stops PostgreSQL through pgctl with -m fast", "pgha-pg-ctl, which disconnects clients that hold up a stop",
         rf"{PGCTL} [^\n]*-m fast\b", "pgsql_real_stop"),
    Hook("runs its monitor query through psql", "pgha-psql, which pins the settings of that session",
         PSQL, "pgsql_real_monitor"),
)
# fmt: on


def _code(text: str) -> str:
    """Return a script without comment lines, line continuations and insignificant white space."""
    lines = (" ".join(line.split()) for line in text.replace("\\\n", " ").splitlines())
    return "\n".join(line for line in lines if line and not line.startswith("#"))


def missing(text: str) -> list[Hook]:
    """Return the hooks that the text of a resource agent lacks."""
    # Functions end at a brace in the first column, so find them before indentation is stripped.
    code = {name: _code(body) for name, body in FUNCTION.findall(text)} | {"": _code(text)}
    return [hook for hook in HOOKS if not re.search(hook.pattern, code.get(hook.function, ""))]


def problems(agent: Path = AGENT) -> list[str]:
    """Return a message for each hook that the installed resource agent lacks."""
    try:
        text = agent.read_text(encoding="utf-8", errors="replace")
    except OSError as unreadable:
        return [f"the resource agent {agent} cannot be read ({unreadable.strerror})"]
    return [
        f"the resource agent ocf:heartbeat:pgsql no longer {hook.what}; that is needed by {hook.needed_by}"
        for hook in missing(text)
    ]
