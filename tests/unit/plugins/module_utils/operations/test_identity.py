# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which inventory and which secrets file the hosts accept, and what is recovered from them."""

import pytest
from ansible_collections.pgha.cluster.plugins.action.secrets_rotation import rotate
from ansible_collections.pgha.cluster.plugins.module_utils.common.errors import PghaError
from ansible_collections.pgha.cluster.plugins.module_utils.common.unknown import Unknown
from ansible_collections.pgha.cluster.plugins.module_utils.operations import identity
from ansible_collections.pgha.cluster.plugins.plugin_utils.secrets_file import as_written, previous_of, with_lineage
from ansible_collections.pgha.cluster.tests.support.fakes.installed import (
    KEYS,
    PASSWORDS,
    host_with,
    new_secrets,
    node_files,
    repository_files,
    secrets_file,
)

OURS, OTHER = new_secrets(), new_secrets()
CA = "tls_ca_certificate"


@pytest.fixture
def hosts(tmp_path_factory):
    def read(**files):
        return {name: host_with(tmp_path_factory.mktemp(name), own).read() for name, own in files.items()}

    return read


def refusal(hosts, secrets, *accept):
    try:
        identity.refuse_other_secrets(hosts, "secrets.yml", secrets, accept)
    except PghaError as error:
        return error.as_result()["msg"]
    return ""


def rotated(path):
    rotate(path, check_mode=False)
    return as_written(path.read_text())


@pytest.mark.parametrize("files", [node_files, repository_files])
def test_one_host_is_enough_to_refuse_the_file_of_another_cluster_or_a_new_one(hosts, files):
    found = hosts(blank={}, survivor=files(OURS))
    assert not refusal(found, OURS)
    said = refusal(found, OTHER, "new_passwords")
    assert "another cluster" in said
    assert "backup_key differs from survivor:/etc/pgbackrest/conf.d/pgha-orders.conf" in said
    assert not [value for value in (*OURS.values(), *OTHER.values()) if value in said]
    assert not refusal(found, OTHER, "new_passwords", "new_keys")
    with pytest.raises(PghaError, match="in use on survivor"):
        identity.refuse_to_generate(found, "secrets.yml", ())
    identity.refuse_to_generate(hosts(blank={}), "secrets.yml", ())


@pytest.mark.parametrize("names", [*([name] for name in OURS), [CA, "tls_ca_key"]], ids=" ".join)
def test_any_edited_or_emptied_value_is_refused(hosts, names):
    found = hosts(db1=node_files(OURS))
    assert names[0] in refusal(found, OURS | {name: OTHER[name] for name in names})
    assert names[0] in refusal(found, OURS | dict.fromkeys(names, ""))


def test_a_secret_that_no_host_uses_yet_may_be_anything(hosts):
    assert not refusal(hosts(b1=repository_files(OURS)), OURS | {"pgpool_key": "new"})


def test_passwords_only_move_forward(hosts, tmp_path):
    """An interrupted rotation leaves a mixture, and a standby cluster may have missed several."""
    path = secrets_file(tmp_path / "secrets.yml", OURS)
    second, third = rotated(path), rotated(path)
    found = hosts(db1=node_files(OURS), db2=node_files(second), db3=node_files(third))
    assert not refusal(found, third)
    elsewhere = rotated(secrets_file(tmp_path / "copy.yml", second))
    for outdated in (OURS, second, elsewhere):
        assert "before a rotation" in refusal(found, outdated)
        assert not refusal(found, outdated, "new_passwords")


def test_a_rotation_by_an_earlier_release_is_completed(hosts, tmp_path):
    path, newer = tmp_path / "secrets.yml", OURS | {name: OTHER[name] for name in PASSWORDS}
    found = hosts(db1=node_files(OURS))
    assert refusal(found, with_lineage(newer, path))
    secrets_file(previous_of(path), OURS)
    assert not refusal(found, with_lineage(newer, path))


def test_an_unread_host_blocks_unless_a_member_was_read(hosts):
    unread = {"db2": Unknown("it is unreachable")}
    assert list(identity.known(hosts(db1=node_files(OURS)) | unread)) == ["db1"]
    with pytest.raises(PghaError, match="db2: it is unreachable"):
        identity.known(hosts(db1={}) | unread)


def test_the_identity_cannot_change(hosts):
    found, wanted = hosts(db2={}, db1=node_files(OURS)), {"pgha_stack": "vote", "pgha_cluster_name": "orders"}
    identity.refuse_another_identity(found, wanted)
    for variable, value in wanted.items():
        with pytest.raises(PghaError, match=f"{variable} is keepalived, but db1 was deployed with {value}"):
            identity.refuse_another_identity(found, wanted | {variable: "keepalived"})
    with pytest.raises(PghaError, match="db2 was deployed as the node db1"):
        identity.refuse_another_identity({"db2": found["db1"]}, wanted)


@pytest.mark.parametrize("key", ["", "key"])
def test_encryption_changes_only_with_the_repository(hosts, key):
    found = hosts(b1=repository_files(OURS | {"backup_key": key}))
    identity.refuse_another_encryption(found, "/backups", encrypt=bool(key))
    identity.refuse_another_encryption(found, "/new", encrypt=not key)
    with pytest.raises(PghaError, match="unreadable"):
        identity.refuse_another_encryption(found, "/backups", encrypt=not key)


@pytest.mark.parametrize(("files", "names"), [(node_files, (*PASSWORDS, *KEYS)), (repository_files, ["backup_key"])])
def test_a_recovered_file_fits_and_trusts_only_the_clusters_authorities(hosts, files, names):
    found = hosts(blank={}, survivor=files(OURS))
    secrets, taken = identity.recovered(found, OTHER, backup_keys=["backup_key"])
    assert {name: secrets[name] for name in taken} == {name: OURS[name] for name in names}
    assert not refusal(found, secrets)
    third = new_secrets()
    again, _taken = identity.recovered(found | hosts(deployed=files(secrets)), third, backup_keys=["backup_key"])
    assert again[CA] == third[CA] + OTHER[CA] + OURS[CA]


def test_recovery_during_a_rotation_takes_neither_password(hosts):
    found = hosts(db1=node_files(OURS), db2=node_files(OURS | {"rewind_password": "newer"}))
    secrets, _taken = identity.recovered(found, OTHER, backup_keys=["backup_key"])
    assert secrets["rewind_password"] == OTHER["rewind_password"]
    assert not refusal(found, secrets)


@pytest.mark.parametrize("name", [*KEYS, CA])
def test_recovery_does_not_choose_between_keys(hosts, name):
    found = hosts(db1=node_files(OURS), db2=node_files(OURS | {name: OTHER[name]}))
    with pytest.raises(PghaError, match=f"disagree about {name}: db1:.* versus db2:"):
        identity.recovered(found, new_secrets(), backup_keys=["backup_key"])


@pytest.mark.parametrize("files", [{}, node_files(OURS | {"backup_key": ""})])
def test_recovery_invents_no_backup_key(hosts, files):
    with pytest.raises(PghaError, match="No host has"):
        identity.recovered(hosts(db1=files), OTHER, backup_keys=["backup_key"])


def test_one_file_is_recovered_from_two_sites_with_different_stacks(hosts):
    primary = hosts(a1=node_files(OURS | {"corosync_key": ""}))
    standby = hosts(b1=node_files(OURS | {"agent_key": "", "rewind_password": "older"}))
    first, _taken = identity.recovered(primary, OTHER, backup_keys=["backup_key"])
    assert "corosync_key" in refusal(standby, first)
    both, _taken = identity.recovered(standby, first, backup_keys=["backup_key"], shared=True)
    assert not refusal(primary | standby, both)
    with pytest.raises(PghaError, match="neither site"):
        identity.recovered(standby, OTHER, backup_keys=["backup_key"], shared=True)
