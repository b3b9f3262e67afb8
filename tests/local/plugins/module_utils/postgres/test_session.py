# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The cluster's own sessions work under any server, database or role setting, and all use the pinned options."""

import contextlib
import os
import re
import signal
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
import yaml
from ansible_collections.pgha.cluster.plugins.filter.role_arguments import session_options
from ansible_collections.pgha.cluster.plugins.module_utils.postgres import gateway, info, session
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.rebuild import clone
from ansible_collections.pgha.cluster.tests.support.local.postgres import LocalPostgres, local_postgres
from ansible_collections.pgha.cluster.tests.support.operations.playbooks import PROJECT
from ansible_collections.pgha.cluster.tests.support.servers.lab import wait_until

HOSTILE = {
    "statement_timeout": "200ms",
    "lock_timeout": "1ms",
    "idle_in_transaction_session_timeout": "200ms",
    "idle_session_timeout": "200ms",
    "exit_on_error": "on",
    "default_transaction_isolation": "serializable",
    "default_transaction_read_only": "on",
    "role": "app",
    "search_path": "public",
    "standard_conforming_strings": "off",
    "array_nulls": "off",
    "transform_null_equals": "on",
    "local_preload_libraries": "absent",
    "client_encoding": "SJIS",
    "client_min_messages": "debug1",
    "datestyle": "German",
    "intervalstyle": "iso_8601",
    "bytea_output": "escape",
    "extra_float_digits": "-15",
    "quote_all_identifiers": "on",
    "jit": "on",
    "max_parallel_workers_per_gather": "4",
    "work_mem": "64kB",
    "default_tablespace": "pg_default",
    "session_preload_libraries": "absent",
}
HOSTILE_SINCE_17 = {"transaction_timeout": "200ms"}
SLOW = "SELECT current_user, pg_is_in_recovery() FROM pg_sleep(0.4)"


@pytest.fixture(name="standby", scope="module")
def _standby() -> Iterator[LocalPostgres]:
    """A standby on which the superuser has all of the settings above."""
    with local_postgres() as primary:
        settings = HOSTILE | (HOSTILE_SINCE_17 if primary.version >= 17 else {})
        if primary.version >= 19:
            del settings["standard_conforming_strings"]
        primary.sql("CREATE ROLE app", *(f"ALTER ROLE postgres SET {name} = '{to}'" for name, to in settings.items()))
        yield primary.standby()


def test_python_sessions_have_the_pinned_settings(standby: LocalPostgres) -> None:
    with contextlib.closing(gateway.Session(**standby.login)) as opened:
        assert opened.ask(SLOW) == [("postgres", True)]
        for name, value in session.pinned(standby.version, superuser=True).items():
            assert opened.ask("SELECT replace(current_setting(%s), ', ', ',')", (name,)) == [(value,)], name


def test_psql_works_only_with_the_session_options(standby: LocalPostgres) -> None:
    assert standby.must("psql", "-XAtc", SLOW, PGOPTIONS=session_options(standby.version)) == "postgres|t"
    with pytest.raises(AssertionError, match="absent"):
        standby.must("psql", "-XAtc", SLOW)


def test_the_options_for_passwords_are_accepted(standby: LocalPostgres) -> None:
    options = session.options(session.pinned(int(standby.version), superuser=True) | session.PASSWORD)
    assert standby.must("psql", "-XAtc", "SHOW log_min_error_statement", PGOPTIONS=options) == "panic"


def test_status_can_observe_such_a_server(standby: LocalPostgres) -> None:
    found = info.observe(standby.instance)
    assert found["role"] == "standby", found["problem"]


def test_a_clone_survives_a_stall_that_is_longer_than_wal_sender_timeout() -> None:
    with local_postgres("wal_sender_timeout = 1s", "wal_keep_size = 1GB") as primary:
        options = clone.CloneOptions(primary.login, "", "fast", 4096, {}, 60)
        ours = primary.spawn(*clone.argv(options, primary.bin, primary.directory / "ours"))
        primary.must("/bin/mkdir", "plain")
        plain = primary.spawn("pg_receivewal", "-D", "plain")
        streams = "SELECT string_agg(application_name, ' ') FROM pg_stat_replication WHERE state = 'streaming'"
        wait_until(lambda: len(primary.sql(streams).split()) == 2 or ours.poll(), 30, "both stream WAL")
        assert ours.poll() is None, ours.communicate()[1]

        def send(number: signal.Signals) -> None:
            plain.send_signal(number)
            # Its child receives the WAL.
            os.kill(int(Path(f"/proc/{ours.pid}/task/{ours.pid}/children").read_text()), number)

        send(signal.SIGSTOP)
        wait_until(lambda: "pg_receivewal" not in primary.sql(streams), 30, "the plain one has timed out")
        primary.sql("SELECT pg_sleep(1)")
        send(signal.SIGCONT)
        errors = ours.communicate(timeout=60)[1]
        assert ours.returncode == 0, errors


# Every session uses the pinned options

CLIENTS = r"psql|pg_basebackup|pg_receivewal|pg_rewind"
PYTHON = {
    r"(import|from) (psycopg|pg8000|asyncpg)": ("postgres/gateway.py",),
    rf'(/ ?"?|\[")({CLIENTS})"(?!\), "--version"|\])|"({CLIENTS})", f?"-': (
        "postgres/rebuild/clone.py",
        "postgres/rebuild/rewind.py",
        "postgres/contents/privileges.py",
        "postgres/contents/verification.py",
        "site/receiver.py",
        "move/schema.py",
        "backup/delivery.py",
        "backup/put_back_rows.py",
    ),
}
"""Patterns that open a session, and the files that may contain them."""


def product(*patterns: str) -> list[Path]:
    found = [path for pattern in patterns for path in PROJECT.glob(pattern) if path.is_file()]
    return [path for path in found if path.suffix != ".pyc"]


def test_python_connects_through_the_gateway_or_with_its_options() -> None:
    for path in product("plugins/**/*.py"):
        text = path.read_text("utf-8")
        for pattern, allowed in PYTHON.items():
            if re.search(pattern, text):
                assert str(path).endswith(allowed), f"{path} opens a session of its own"
                assert re.search(r"copy_options\(\)|PGOPTIONS|pinned\(", text), path


def tasks_of(tasks: Any) -> Iterator[dict[str, Any]]:
    for task in tasks if isinstance(tasks, list) else ():
        nested = [task[key] for key in ("block", "rescue", "always", "tasks", "pre_tasks", "post_tasks") if key in task]
        inherited = {"environment": task["environment"]} if isinstance(task.get("environment"), dict) else {}
        yield from (inherited | inner for listed in nested for inner in tasks_of(listed)) if nested else [task]


def test_no_task_connects_by_itself() -> None:
    """It would lack the session options, which ``gateway`` gives every connection."""
    connecting = [
        task
        for path in product("roles/*/tasks/*.yml", "roles/*/handlers/*.yml", "playbooks/**/*.yml")
        for task in tasks_of(yaml.safe_load(path.read_text("utf-8")))
        if any(key.startswith("community.postgresql.") for key in task)
        or re.search(rf"\b({CLIENTS})\b", str(task.get("ansible.builtin.command", "")))
    ]
    assert not connecting


def test_every_script_that_calls_a_client_has_the_session_options() -> None:
    call = re.compile(rf'(?<![-\w]psql=")(bin_directory }}}}/|/bin/|^\s*|-- |\$\()({CLIENTS})"? |"\$psql" ')
    calls = 0
    for path in product("roles/*/templates/*", "roles/*/files/*", "roles/*/vars/*"):
        text = path.read_text("utf-8").replace("\\\n", " ")
        exported = re.search(r"^export PGOPTIONS='{{ __postgresql_\w*session }}'$", text, re.MULTILINE)
        for line in text.splitlines():
            # The resource agent is only given the path of psql, which is files/pgsql or a wrapper.
            if call.search(line) and not line.lstrip().startswith(("#", "primitive ")):
                calls += 1
                assert exported or "PGOPTIONS=" in line, f"{path}: {line}"
    assert calls >= 3
