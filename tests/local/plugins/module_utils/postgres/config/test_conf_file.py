# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""PostgreSQL and libpq read back from postgresql.conf and .pgpass exactly what the YAML specified."""

from collections.abc import Iterator
from contextlib import closing
from pathlib import Path
from typing import Any

import psycopg2
import pytest
import yaml
from ansible_collections.pgha.cluster.plugins.module_utils.common.errors import PghaError
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.config.conf_file import (
    render_pgpass,
    render_settings,
)
from ansible_collections.pgha.cluster.tests.support.local.postgres import LocalPostgres, local_postgres
from ansible_collections.pgha.cluster.tests.support.local.rendering import render
from ansible_collections.pgha.cluster.tests.support.operations.playbooks import PROJECT, play_here
from hypothesis import example, given, settings
from hypothesis import strategies as st

SPECIAL = st.sampled_from(" \t'\"\\#:,=*%$nrb0A")
CHARACTER = SPECIAL | st.characters(codec="utf-8", exclude_characters="\0\r\n")


@pytest.fixture(scope="module")
def server() -> Iterator[LocalPostgres]:
    with local_postgres("include_if_exists = 'tested.conf'") as one:
        one.sql("CREATE ROLE standby LOGIN", "CREATE ROLE rewind LOGIN")
        (one.data / "pg_hba.conf").write_text("local all postgres trust\nlocal all all scram-sha-256\n")
        one.stop()
        one.start()
        yield one


def query(server: LocalPostgres, sql: str, *values: Any) -> list[Any]:
    with closing(psycopg2.connect(**server.login)) as connection, connection.cursor() as cursor:
        connection.autocommit = True
        cursor.execute(sql, values or None)
        return list(cursor) if cursor.description else []


def read_back(server: LocalPostgres, text: str) -> dict[str, str]:
    (server.data / "tested.conf").write_text(text, encoding="utf-8")
    rows = query(server, "SELECT name, setting FROM pg_file_settings WHERE sourcefile LIKE '%/tested.conf'")
    return dict(rows)


@given(st.text(CHARACTER | st.sampled_from("\r\n")))
def test_a_string_is_read_back_without_its_final_line_breaks(server: LocalPostgres, value: str) -> None:
    assert read_back(server, render_settings({"a.b": value})) == {"a.b": value.rstrip("\r\n")}


@given(st.floats(allow_nan=False, allow_infinity=False) | st.integers())
@example(0.00001)
def test_a_number_is_read_back(server: LocalPostgres, value: float) -> None:
    assert type(value)(read_back(server, render_settings({"a.b": value}))["a.b"]) == value


SCHEMA = st.text(CHARACTER, min_size=1, max_size=10).filter(lambda name: name == name.strip() and name[0] != '"')


@given(st.lists(SCHEMA.filter(lambda name: not name.startswith("pg_")), min_size=1, max_size=3, unique=True))
def test_the_elements_of_a_search_path_are_schema_names(server: LocalPostgres, names: list[str]) -> None:
    path = read_back(server, render_settings({"search_path": names}))["search_path"]
    with closing(psycopg2.connect(**server.login)) as connection, connection.cursor() as cursor:
        for name in names:
            cursor.execute(f"CREATE SCHEMA IF NOT EXISTS {psycopg2.extensions.quote_ident(name, cursor)}")
        cursor.execute("SELECT set_config('search_path', %s, true)", [path])
        cursor.execute("SELECT current_schemas(false)::text[]")
        assert list(cursor) == [(names,)]


ORDINARY = """
postgresql_version: "15"
postgresql_settings:
  search_path: [$user, app, public]
  shared_preload_libraries: [pg_stat_statements, auto_explain]
  ssl_ciphers: [HIGH, "!aNULL"]
  DateStyle: [ISO, MDY]
  Max_Connections: "300"
  archive_command:
  archive_cleanup_command: >
    echo 'a\\b'
    %r
  cpu_operator_cost: 0.00001
  log_line_prefix: "%m "
  jit: no
"""


def test_postgresql_reads_ordinary_yaml_through_the_template(server: LocalPostgres, tmp_path: Path) -> None:
    conf = server.directory / "rendered.conf"
    conf.write_text(render(tmp_path, "postgresql", "settings.conf.j2", ORDINARY))
    wanted = {
        "search_path": '"$user", app, public',
        "shared_preload_libraries": "pg_stat_statements, auto_explain",
        "ssl_ciphers": "HIGH:!aNULL",
        "datestyle": "ISO, MDY",
        "max_connections": "300",
        "archive_cleanup_command": "echo 'a\\b' %r",
        "cpu_operator_cost": "1e-05",
        "jit": "off",
    }
    asked = ("-c", f"config_file={conf}", "-c", f"data_directory={server.data}", "-c", "ident_file=/dev/null")
    assert {name: server.must("postgres", "-C", name, *asked) for name in wanted} == wanted
    assert {"archive_command = ''", "log_line_prefix = '%m '", "port = 5432"} <= set(conf.read_text().splitlines())


@pytest.mark.parametrize(
    "written",
    [
        {"archive_command": ["cp", "%p"]},
        {"archive_command": True},
        {"auto_explain": {"log_analyze": True}},
        {"search_path": ["app", False]},
        {"random_page_cost": float("nan")},
        {"work_mem = 1\nfsync": False},
        {"a.b": "\0"},
    ],
)
def test_an_ambiguous_setting_is_refused_by_name(written: dict[str, Any]) -> None:
    with pytest.raises(PghaError, match=f"^postgresql_settings: {next(iter(written))}: "):
        render_settings(written)


def logs_in(server: LocalPostgres, role: str, password: str, passfile: Path) -> bool:
    query(server, f"ALTER ROLE {role} PASSWORD %s", password)
    with closing(
        psycopg2.connect(**{**server.login, "user": role}, dbname="postgres", passfile=passfile)
    ) as connection:
        return bool(connection.info.used_password)


@settings(max_examples=20)
@given(st.text(CHARACTER, min_size=1))
def test_any_password_logs_in(server: LocalPostgres, password: str) -> None:
    passfile = server.directory / "pgpass"
    passfile.touch(0o600)
    passfile.write_text(render_pgpass({"standby": password}), encoding="utf-8")
    assert logs_in(server, "standby", password, passfile)


def test_the_role_writes_working_passwords_and_keeps_other_entries(server: LocalPostgres, tmp_path: Path) -> None:
    others, passfile = "backup:*:*:archive:secret\n*:*:*:*:any\n", tmp_path / ".pgpass"
    passfile.write_text(others)
    entry = yaml.safe_load((PROJECT / "roles/postgresql/vars/main.yml").read_text("utf-8"))["__postgresql_passwords"]
    task = {"pgha.cluster.place": {"files": [entry]}}
    passwords = {"standby": "a:b", "rewind": "a\\b "}
    variables = {
        "postgresql_password_file": str(passfile),
        "postgresql_replication_user": "standby",
        "postgresql_replication_password": passwords["standby"],
        "postgresql_rewind_user": "rewind",
        "postgresql_rewind_password": passwords["rewind"],
    }
    done = play_here(tmp_path, {"hosts": "localhost", "gather_facts": False, "vars": variables, "tasks": [task, task]})
    assert "changed=1 " in done.stdout, done.stdout + done.stderr
    assert all(logs_in(server, role, password, passfile) for role, password in passwords.items())
    assert passfile.read_text().endswith(f"# END pgha.cluster\n{others}")


@pytest.mark.parametrize("password", ["hunter2\n", "md5" + "a" * 32, True, 1.5, None])
def test_a_password_that_could_not_log_in_is_refused_and_not_shown(password: Any) -> None:
    with pytest.raises(PghaError, match=r"^secrets\.yml: standby: ") as refused:
        render_pgpass({"standby": password}, "secrets.yml")
    assert str(password).strip() not in refused.value.message
