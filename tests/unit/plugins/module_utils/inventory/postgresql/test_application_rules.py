# SPDX-License-Identifier: GPL-3.0-or-later
"""pgha_databases and pgha_users: spellings, and what is refused."""

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.inventory.postgresql import application_readers
from ansible_collections.pgha.cluster.plugins.module_utils.inventory.postgresql.application_rules import (
    application_problems,
)
from ansible_collections.pgha.cluster.plugins.module_utils.inventory.variables import canonical, with_defaults


def problems(**written):
    values = with_defaults({name: canonical(name, value) for name, value in written.items()})
    return "\n".join(map(str, application_problems(values)))


@pytest.mark.parametrize(
    "written", ["shop", ["shop"], {"Name": " shop ", "owner": None}, "[{name: shop, state: Present}]"]
)
def test_spellings_of_a_database(written):
    assert application_readers.databases(written) == [{"name": "shop", "extensions": [], "state": "present"}]


def test_a_grant_gets_its_defaults_and_a_password_stays_as_written():
    grant = {"database": "shop", "type": "Tables", "privileges": "select, all privileges"}
    (user,) = application_readers.users({"name": "app", "password": " a b ", "privileges": grant})
    assert user["password"] == " a b "
    assert user["privileges"] == [
        {
            **grant,
            "type": "table",
            "privileges": ["SELECT", "ALL"],
            "schema": "public",
            "objects": ["ALL_IN_SCHEMA"],
            "state": "present",
        }
    ]
    assert not problems(users=[user], databases="shop")


@pytest.mark.parametrize("name", ['a"b', "a'b", "a;b", "a b", "a%s", "a\nb", "a,b", "-a", "é" * 32, None, True])
def test_no_name_needs_escaping(name):
    for entry in ({"name": name}, {"name": "shop", "owner": name or 1.5}):
        assert "is not a valid name" in problems(databases=[entry])
    assert "is not a valid name" in problems(users=[{"name": name}])


@pytest.mark.parametrize(
    ("written", "message"),
    [
        ({"databases": [{"name": "postgres", "state": "absent"}]}, "belongs to PostgreSQL or to the cluster"),
        ({"users": [{"name": "pgha_replication", "state": "absent"}]}, "belongs to PostgreSQL or to the cluster"),
        ({"databases": ["shop", "shop"]}, "is listed twice"),
        ({"databases": [{"name": "shop", "state": "gone"}]}, "'gone' is unknown"),
        ({"databases": [{"name": "shop", "ownr": "app"}]}, "ownr: is unknown"),
        (
            {"databases": [{"name": "shop", "owner": "app"}], "users": [{"name": "app", "state": "absent"}]},
            "app is absent",
        ),
        ({"users": [{"name": "app", "password": 83}]}, "put it in quotes"),
        ({"users": [{"name": "app", "password": "secret\n"}]}, "ends with a line break"),
        ({"users": [{"name": "app", "password": "md5" + "0" * 32}]}, "MD5"),
        ({"users": [{"name": "app", "attributes": "admin"}]}, "'ADMIN' is unknown"),
        ({"users": [{"name": "app", "connection_limit": "many"}]}, "neither a number"),
        ({"users": [{"name": "app", "privileges": "SELECT"}]}, "each grant needs"),
        (
            {"users": [{"name": "app", "privileges": {"database": "shop", "privileges": "select"}}]},
            "'SELECT' is unknown",
        ),
        ({"memory": "8"}, "at least 256MB"),
        ({"sizing": "yes"}, "'yes' is unknown"),
    ],
)
def test_refusals(written, message):
    found = problems(**written)
    assert message in found
    assert "secret" not in found


@pytest.mark.parametrize("written", ["name=shop password=Hush", [{"name": "shop", "password:Hush": "x"}]])
def test_a_mistyped_entry_does_not_show_its_password(written):
    assert "password" in problems(users=written)
    assert "Hush" not in problems(users=written)


def test_an_encoding_needs_a_locale_that_goes_with_it():
    assert "does not match the locale C.UTF-8" in problems(databases=[{"name": "shop", "encoding": "LATIN1"}])
    assert not problems(databases=[{"name": "shop", "encoding": "LATIN1", "locale": "de-de.ISO-8859-1"}])
    assert not problems(databases=[{"name": "shop", "encoding": "LATIN1"}], locale="C")


def test_reading_the_roles_again_does_not_make_an_omitted_list_complete():
    users = application_readers.users([{"name": "a"}, {"name": "b", "attributes": "createdb"}])
    assert application_readers.users(users) == users
    assert users[0]["attributes"] == []
    assert {"CREATEDB", "NOSUPERUSER", "LOGIN"} < set(users[1]["attributes"])


def test_public_can_only_have_privileges_in_the_databases_of_the_application():
    assert "can only have privileges" in problems(users=[{"name": "Public", "password": "x"}])
    revoke = {"database": "postgres", "privileges": "CONNECT", "state": "absent"}
    assert "the cluster itself uses" in problems(users=[{"name": "PUBLIC", "privileges": revoke}])


GONE = {"name": "gone", "state": "absent"}
READ = {"database": "shop", "type": "table", "privileges": "SELECT"}


@pytest.mark.parametrize(
    ("database", "user", "message"),
    [
        ({"schemas": ['a"b']}, {}, "is not a valid name"),
        ({"schemas": "pg_own"}, {}, "schemas[pg_own]: belongs to PostgreSQL"),
        ({"schemas": "s, s"}, {}, "is listed twice"),
        ({"schemas": {"name": "s", "ownr": "app"}}, {}, "ownr: is unknown"),
        ({"schemas": {"name": "s", "owner": "gone"}}, {}, "gone is absent"),
        ({"schemas": {**GONE, "extensions": "cube"}}, {}, "a schema that is absent"),
        ({"schemas": [{"name": name, "extensions": "cube"} for name in "st"]}, {}, "also listed in another schema"),
        ({"settings": ["work_mem"]}, {}, "must be a mapping"),
        ({"keep_unlisted": "schemas"}, {}, "'schemas' is unknown"),
        ({}, {"settings": {"work_mem; DROP": 1}}, "not a valid setting name"),
        ({}, {"settings": {"work_mem": [1, 2]}}, "takes one value"),
        ({}, {"settings": {"app": {"key": "Hush"}}}, "as app.<setting>"),
        ({}, {"settings": {"Port": 1}}, "managed by the cluster"),
        ({}, {"name": "PUBLIC", "settings": {"jit": False}}, "can only have privileges"),
        ({}, {"database_settings": "shop"}, "a mapping of databases"),
        ({}, {"database_settings": {"work_mem": "Hush"}}, "a mapping of setting names"),
        ({}, {"database_settings": {"gone": {"jit": False}}}, "gone is absent"),
        ({}, {"privileges": {**READ, "default_for": "a;b"}}, "is not a valid name"),
        ({}, {"privileges": {**READ, "default_for": "gone"}}, "gone is absent"),
        ({}, {"privileges": {**READ, "default_for": "public"}}, "name the roles that create"),
        ({}, {"privileges": {**READ, "default_for": "app", "objects": "orders"}}, "a whole schema"),
        ({}, {"privileges": {"database": "shop", "privileges": "ALL", "default_for": "app"}}, "needs the type table"),
    ],
)
def test_refusals_of_schemas_settings_and_default_privileges(database, user, message):
    found = problems(databases=[{"name": "shop", **database}, GONE], users=[{"name": "app", **user}, GONE])
    assert message in found
    assert "Hush" not in found


def test_schemas_and_settings_can_be_read_again():
    settings = {"Search_Path": ["$user", "Sales"], "jit": False, "work_mem": None}
    databases = application_readers.databases({"name": "Shop", "schemas": "Sales", "settings": settings})
    users = application_readers.users({"name": "app", "database_settings": {"Shop": settings}})
    assert users[0]["database_settings"] == {"Shop": {"search_path": '"$user", "Sales"', "jit": False}}
    assert (application_readers.databases(databases), application_readers.users(users)) == (databases, users)
    assert not problems(databases=databases, users=users)
