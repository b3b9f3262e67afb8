# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What our wrapper, pgha-psql, pgha-pg-ctl and ocf-shellfuncs rely on in the resource agent ocf:heartbeat:pgsql.

A package update replaces that agent. Where a hook is gone, our programs lose their effect without any error.

This module util is private to the collection.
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
    :ivar outline: the pattern is matched against the function's whole :func:`outline` instead.
    :ivar always: it is also required without replication.
    """

    what: str
    needed_by: str
    pattern: str
    function: str = ""
    outline: bool = False
    always: bool = False


def _param(name: str) -> str:
    return rf'"?\$\{{?OCF_RESKEY_{name}\b\}}?"?'


PGCTL, PSQL, TMPDIR = _param("pgctl"), _param("psql"), _param("tmpdir")
SKIPS = "the wrapper ocf:pgha:pgsql, which skips notifications that did nothing"
SYNC_GATE = "pgha-pg-ctl, which keeps an isolated primary from dropping its synchronous standby"
COMPLETE = "pgha-psql, which keeps a standby from counting as synchronous before it has every commit"
LOCK = "the wrapper ocf:pgha:pgsql, which keeps a former primary from starting"
DATA_STATUS = "pgha-guard and the constraints, which promote only a node with every commit"
# fmt: off
HOOKS = (
    Hook("loads its library from OCF_FUNCTIONS_DIR", "our ocf-shellfuncs",
         r'\$\{OCF_FUNCTIONS_DIR:?=[^\n]*\n\. "?\$\{?OCF_FUNCTIONS_DIR\}?"?/ocf-shellfuncs', always=True),
    Hook("calls runuser by its bare name", "our ocf-shellfuncs, for a postgres without a login shell",
         r'\bSU="?runuser\b', always=True),
    Hook("starts PostgreSQL through pgctl", "pgha-pg-ctl, which reports a failed start at once",
         rf"{PGCTL} [^\n]*\bstart\b", "pgsql_real_start", always=True),
    Hook("stops PostgreSQL through pgctl with -m fast", "pgha-pg-ctl, which disconnects clients that hold up a stop",
         rf"{PGCTL} [^\n]*-m fast\b", "pgsql_real_stop", always=True),
    Hook("runs its monitor query through psql", "pgha-psql, which pins the settings of that session",
         PSQL, "pgsql_real_monitor", always=True),
    Hook("keeps the standby's settings in recovery.conf", "pgha-pg-ctl, which applies your restore_command",
         rf"RECOVERY_CONF={TMPDIR}/recovery\.conf\b"),
    Hook("gets its node name from ocf_local_nodename", "our ocf-shellfuncs, for a fast promotion",
         r"NODENAME=[^\n]*\bocf_local_nodename\b"),
    Hook("compares versions with ocf_version_cmp", "our ocf-shellfuncs, for a fast promotion", r"\bocf_version_cmp "),
    Hook("keeps its background job in func_pid", "our ocf-shellfuncs, for a fast promotion",
         r"\bfunc_pid=\$!", "exec_with_timeout"),
    Hook("runs SQL through psql -Atc", COMPLETE, rf"{PSQL} [^\n]*-Atc", "exec_sql"),
    Hook("reads name, STATE and SYNC_STATE from pg_stat_replication", COMPLETE,
         r"(?i)select application_name, ?upper\(state\), ?upper\(sync_state\) from (?-i:pg_stat_replication)\""),
    Hook("creates slots with SELECT pg_create_physical_replication_slot('...');",
         "pgha-psql, which makes a slot reserve WAL at once",
         r"\"SELECT pg_create_physical_replication_slot\('\$\{?\w+\}?'\);\""),
    Hook("promotes through pgctl", "pgha-pg-ctl, which waits for the promotion and records it",
         rf"{PGCTL} [^\n]*\bpromote\b", "pgsql_promote"),
    Hook("reloads through pgctl", SYNC_GATE, rf"{PGCTL} [^\n]*\breload\b", "reload_conf"),
    Hook("drops the synchronous standby through reload_conf alone", SYNC_GATE,
         r"runasowner exec_with_retry reload_conf", "set_async_mode", outline=True),
    Hook("names the synchronous standby through reload_conf alone", SYNC_GATE,
         r"runasowner exec_with_retry reload_conf", "set_sync_mode", outline=True),
    Hook("keeps synchronous_standby_names in rep_mode.conf", SYNC_GATE, rf"REP_MODE_CONF={TMPDIR}/rep_mode\.conf\b"),
    Hook("puts the synchronous standby's name in double quotes", SYNC_GATE,
         r"synchronous_standby_names = '\\+\"\$1\\+\"'", "set_sync_mode"),
    Hook("calls its lock file PGSQL.lock", LOCK, rf"PGSQL_LOCK={TMPDIR}/PGSQL\.lock\b"),
    Hook("creates PGSQL.lock at a promotion", LOCK, r'touch "?\$\{?PGSQL_LOCK\b', "pgsql_promote"),
    Hook("refuses to start with PGSQL.lock, saying 'My data may be inconsistent'", LOCK,
         r'-[ef] "?\$\{?PGSQL_LOCK\b[^\n]*\n[^\n]*My data may be inconsistent[^\n]*\nreturn',
         "pgsql_replication_start"),
    Hook("starts every node with standby.signal", LOCK, r"touch [^\n]*/standby\.signal", "make_recovery_conf"),
    Hook("records data status in <resource>-data-status", DATA_STATUS, r'_ATTR="\$\{?RESOURCE_NAME\}?-data-status"'),
    Hook("records node status in <resource>-status", DATA_STATUS, r'_ATTR="\$\{?RESOURCE_NAME\}?-status"'),
    Hook("records the other nodes as DISCONNECT, then itself as LATEST, at a promotion", DATA_STATUS,
         r'(?s)change_data_status \S+ "DISCONNECT".*change_data_status \S+ "LATEST"', "pgsql_promote"),
    Hook("records a synchronous standby as STREAMING|SYNC", DATA_STATUS,
         r'"STREAMING\|SYNC"\)\nchange_data_status ', "control_slave_status"),
    Hook("takes its stop timeout from stop_escalate", "the wrapper ocf:pgha:pgsql, which lets a primary send its WAL",
         _param("stop_escalate"), "pgsql_real_stop"),
    Hook("appends primary_conninfo_opt to primary_conninfo", "the TLS and timeout options of the standbys",
         rf"primary_conninfo = [^\n]*{_param('primary_conninfo_opt')}", "make_recovery_conf"),
    Hook("writes its parameter restore_command to recovery.conf",
         "pgha-pg-ctl, which applies your restore_command",
         rf"restore_command = '{_param('restore_command')}'", "make_recovery_conf"),
    Hook("ignores pre-start, pre-stop and pre-demote, and post-start and post-stop on a standby", SKIPS,
         r"is_replication pre\) promote\) pgsql_pre_promote post\) promote\) [\w $]*demote\) pgsql_post_demote "
         r"start\|stop\) control_slave_status", "pgsql_notify", outline=True),
    Hook("ignores pre-promote with fewer than three nodes", SKIPS,
         r"\A(?:(?:local|\w+=)[^\n]*\n)*if \[ \S*number_of_nodes\S* -ge 3 ", "pgsql_pre_promote"),
    Hook("only publishes a standby's position and status at post-demote", SKIPS,
         r"show_master_baseline change_pgsql_status", "pgsql_post_demote", outline=True),
)
# fmt: on


def _code(text: str) -> str:
    """Return a script without comment lines, line continuations and insignificant white space."""
    lines = (" ".join(line.split()) for line in text.replace("\\\n", " ").splitlines())
    return "\n".join(line for line in lines if line and not line.startswith("#"))


def outline(body: str, functions: frozenset[str]) -> str:
    """Return a function's case labels, and its calls of the agent's own functions and of the cluster's tools."""
    words = re.findall(r"^[\w|*\"-]+\)|\$?\w+", re.sub(r"^ocf_log .*$", "", body, flags=re.MULTILINE), re.MULTILINE)
    tools = ("$CRM_", "crm_", "attrd_", "runasowner", "$OCF_RESKEY_psql", "$OCF_RESKEY_pgctl", "touch", "kill")
    return " ".join(word for word in words if word.endswith(")") or word in functions or word.startswith(tools))


def missing(text: str, *, replication: bool = True) -> list[Hook]:
    """Return the hooks that the text of a resource agent lacks."""
    # Functions end at a brace in the first column, so find them before indentation is stripped.
    bodies = {name: _code(body) for name, body in FUNCTION.findall(text)}
    script = _code(text)

    def has(hook: Hook) -> bool:
        code = bodies.get(hook.function, "") if hook.function else script
        if hook.outline:
            return re.fullmatch(hook.pattern, outline(code, frozenset(bodies))) is not None
        return re.search(hook.pattern, code) is not None

    return [hook for hook in HOOKS if (replication or hook.always) and not has(hook)]


def problems(agent: Path = AGENT, *, replication: bool = True) -> list[str]:
    """Return a message for each hook that the installed resource agent lacks."""
    try:
        text = agent.read_text(encoding="utf-8", errors="replace")
    except OSError as unreadable:
        return [f"the resource agent {agent} cannot be read ({unreadable.strerror})"]
    return [
        f"the resource agent ocf:heartbeat:pgsql no longer {hook.what}; that is needed by {hook.needed_by}"
        for hook in missing(text, replication=replication)
    ]
