# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Every setting of every supported PostgreSQL has a decision, and the manual's table shows it."""

import re
from pathlib import Path

import pytest
import yaml
from ansible_collections.pgha.cluster.plugins.module_utils.inventory.validation import setting_problems
from ansible_collections.pgha.cluster.plugins.module_utils.model.settings import HOT_STANDBY_LIMITS
from ansible_collections.pgha.cluster.plugins.module_utils.model.versions import PRERELEASE, RELEASED
from ansible_collections.pgha.cluster.plugins.module_utils.postgres import session
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.config import setting_rules
from ansible_collections.pgha.cluster.plugins.module_utils.status import settings
from ansible_collections.pgha.cluster.tests.support.operations.playbooks import PROJECT

VERSIONS = {
    int(path.stem): {
        name.lower(): context for name, context, _type in (line.split("\t") for line in path.read_text().splitlines())
    }
    for path in PROJECT.glob("tests/fixtures/postgres/settings/*.tsv")
}
DECIDED = {
    "Overridden": {*session.pinned(max(VERSIONS), superuser=True), *session.COPY, *session.PASSWORD},
    "Refused": {*setting_rules.OWNED, *setting_rules.OWNED_BY_AGENT, *HOT_STANDBY_LIMITS, "max_replication_slots"},
    "Reported": {
        *settings.COSTLY,
        *settings.COSTLY_WHEN_STREAMING,
        *settings.COSTLY_FOR_AGENT,
        *(name for name, _value in settings.NOT_DURABLE),
    },
}
OTHERS = set(" ".join(yaml.safe_load(Path(__file__).with_name("other_settings.yml").read_text()).values()).split())
UNLISTED = {"role", "pg_stat_statements.track_utility"}
"""Not shown by pg_settings."""


@pytest.mark.parametrize("version", [*RELEASED, PRERELEASE])
def test_every_setting_has_a_decision(version: int) -> None:
    settable = {name for name, context in VERSIONS[version].items() if context != "internal"}
    assert not settable.difference(OTHERS, *DECIDED.values())


def test_every_decision_is_about_a_setting_that_exists() -> None:
    assert OTHERS.union(*DECIDED.values()).difference(*VERSIONS.values()) == UNLISTED
    assert not OTHERS & set().union(*DECIDED.values())


@pytest.mark.parametrize("version", [*RELEASED, PRERELEASE])
def test_a_session_names_only_what_its_server_and_its_role_can_set(version: int) -> None:
    """PostgreSQL refuses the connection otherwise."""
    contexts = VERSIONS[version]
    assert {contexts[name] for name in {*session.pinned(version), *session.COPY} - UNLISTED} == {"user"}
    privileged = {*session.pinned(version, superuser=True), *session.PASSWORD} - UNLISTED
    assert {contexts[name] for name in privileged} == {"user", "superuser"}


@pytest.mark.parametrize("heading", DECIDED)
def test_the_manual_names_each_under_its_decision(heading: str) -> None:
    page = (PROJECT / "docs" / "postgresql-settings.md").read_text("utf-8")
    section = page.partition(f"\n## {heading}")[2].partition("\n## ")[0]
    assert not DECIDED[heading] - set(re.findall(r"`([a-z_.0-9]+)", section.lower()))


@pytest.mark.parametrize(
    ("name", "value", "refused"),
    [
        ("ssl", "t", False),
        ("hot_standby", "Y", False),
        ("hot_standby", "of", True),
        ("wal_level", "HOT_STANDBY", False),
        ("unix_socket_directories", '/tmp, "/var/run/postgresql/"', False),
        ("unix_socket_directories", "/var/run/postgresql2", True),
        ("wal_receiver_status_interval", "1s", False),
        ("wal_receiver_status_interval", "1000ms", False),
        ("wal_receiver_status_interval", "100ms", True),
        ("wal_receiver_status_interval", 0, True),
        ("promote_trigger_file", "/tmp/promote", True),
        ("pre_auth_delay", "0s", False),
        ("pre_auth_delay", "1min", True),
        ("post_auth_delay", 5, True),
        ("unix_socket_permissions", "0777", False),
        ("unix_socket_permissions", "0770", True),
        ("unix_socket_permissions", 0o770, True),
        ("default_transaction_isolation", "serializable", False),
        ("allow_alter_system", False, False),
    ],
)
def test_the_inventory_is_judged_by_what_a_value_means(name: str, value: object, *, refused: bool) -> None:
    problems = list(setting_problems([{"role": "database", "settings": {name: value}}], agent=True))
    assert bool(problems) is refused
