# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The settings that the cluster's own sessions depend on, and pin when they connect.

A startup option outranks postgresql.conf, ALTER SYSTEM, ALTER DATABASE and ALTER ROLE. Python connects through
``gateway``; shell scripts and tasks get the same options from the filter ``pgha.cluster.session_options``.
"""

from __future__ import annotations

from collections.abc import Mapping

from ..model.versions import Since

PINNED = {
    # Each caller has its own deadline, and a CHECKPOINT or a clone can take any time.
    "statement_timeout": "0",
    "lock_timeout": "0",
    "idle_in_transaction_session_timeout": "0",
    "idle_session_timeout": "0",
    "exit_on_error": "off",
    # A standby rejects every serializable query.
    "default_transaction_isolation": "read committed",
    "default_transaction_read_only": "off",
    # The meaning of a statement, and the privileges it runs with.
    "role": "none",
    "search_path": "pg_catalog,pg_temp",
    "standard_conforming_strings": "on",
    "array_nulls": "on",
    "transform_null_equals": "off",
    "local_preload_libraries": "",
    # The format of results.
    "client_encoding": "UTF8",
    "client_min_messages": "warning",
    "datestyle": "ISO,MDY",
    "intervalstyle": "postgres",
    "bytea_output": "hex",
    "extra_float_digits": "1",
    "quote_all_identifiers": "off",
    # A health check compiles nothing, starts no worker and writes no temporary file.
    "jit": "off",
    "max_parallel_workers_per_gather": "0",
    "work_mem": "4MB",
    # Where the heartbeat's tables go.
    "default_tablespace": "",
    "default_table_access_method": "heap",
}
"""What every role may set, in every supported version."""
SUPERUSER = {"session_preload_libraries": ""}
COPY = {
    "wal_sender_timeout": "1h",
    "tcp_user_timeout": "0",
    "tcp_keepalives_idle": "10",
    "tcp_keepalives_interval": "10",
    "tcp_keepalives_count": "60",
}
"""For a clone or rewind. The server's values detect a lost standby within seconds, but no commit waits for a copy."""
PASSWORD = {
    "password_encryption": "scram-sha-256",
    "log_statement": "none",
    "log_min_duration_statement": "-1",
    "log_min_duration_sample": "-1",
    "log_transaction_sample_rate": "0",
    "log_min_error_statement": "panic",
    "debug_print_parse": "off",
    "debug_print_rewritten": "off",
    "debug_print_plan": "off",
    "pg_stat_statements.track_utility": "off",
}
"""For a superuser's statement that contains a password: it must reach neither the server log nor the statistics."""


def without_transaction_timeout(version: int) -> dict[str, str]:
    """Return that setting, if the version has it. An older server refuses a connection that names it."""
    return {"transaction_timeout": "0"} if version >= Since.TRANSACTION_TIMEOUT else {}


def without_event_triggers(version: int) -> dict[str, str]:
    """Return that setting, if the version has it. A login trigger can reject a session, or make it wait."""
    return {"event_triggers": "off"} if version >= Since.EVENT_TRIGGERS_SETTING else {}


def pinned(version: int = 0, *, superuser: bool = False) -> dict[str, str]:
    """Return the settings of a session.

    :param version: the server's major version; 0 for only what every supported version accepts.
    """
    settings = PINNED | without_transaction_timeout(version)
    if version >= Since.RAW_PARSE_LOG:
        # It would log the password in a statement.
        settings["debug_print_raw_parse"] = "off"
    if superuser:
        settings |= SUPERUSER | without_event_triggers(version)
    return settings


def options(settings: Mapping[str, str]) -> str:
    """Return settings as libpq's ``options`` and ``PGOPTIONS`` take them."""
    words = (f"{name}={value}".replace("\\", "\\\\").replace(" ", "\\ ") for name, value in settings.items())
    return " ".join(f"-c {word}" for word in words)


def copy_options() -> str:
    """Return the options of pg_basebackup, pg_receivewal and pg_rewind; pg_rewind clears transaction_timeout itself."""
    return options(pinned() | COPY)
