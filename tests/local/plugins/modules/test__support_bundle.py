# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""No secret leaves in a support bundle, and its timeline can be searched line by line."""

import base64
import json
import tarfile
import zlib

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.common.text.redaction import redacted
from ansible_collections.pgha.cluster.plugins.module_utils.node.support import entries_of
from ansible_collections.pgha.cluster.tests.support.local.rendering import evaluate


@pytest.mark.parametrize(
    "text",
    [
        "STATEMENT: alter role a password 'it''s Hush'",
        "CREATE ROLE a PASSWORD $x$Hush$x$",
        "CREATE SUBSCRIPTION s CONNECTION 'host=h password=Hush'",
        "host all all 0.0.0.0/0 ldap ldapbindpasswd=Hush",
        'host all all all radius radiussecrets="Hush"',
        "repo1-s3-key-secret=Hush\nrepo1-cipher-pass = Hush",
        '    shared-secret "Hush";',
        "postgresql://app:Hush@db/shop",
        "SCRAM-SHA-256$4096:Hush==$Hush=:Hush=",
        "-----BEGIN EC " + "PRIVATE KEY-----\nHush\n",
    ],
)
def test_what_has_the_form_of_a_secret_is_masked_without_being_known(text):
    assert "Hush" not in redacted(text, [])


def test_a_setting_that_only_mentions_passwords_stays():
    text = "password_encryption = 'scram-sha-256'\nFATAL: password authentication failed for user shop"
    assert redacted(text, []) == text


HOST = {
    "mine": "Hush/1",
    "pgha_users": [{"name": "a", "password": "{{ mine }}"}, {"name": "b", "password": "{{ typo }}"}],
    "pgha_poolers": '[{"host": "p", "password": "Hush2"}]',
    "pgha_hooks": {"webhook": "https://example.com/Hush3"},
    "pgha_backup": {"s3_key": "Hush4", "repository": "s3"},
    "secrets_values": {"corosync_key": "Hush5"},
}
LOGS = [
    (2.0, "x", "Hush/1 Hush%2F1 Hush2 https://example.com/Hush3 Hush4 Hush5"),
    (1.0, "kernel", "one: a\ntwo\r\n\nthree\n"),
    # These secrets are on the line after their keyword.
    *entries_of("1970-01-01 00:00:03 UTC STATEMENT: ALTER ROLE a PASSWORD\n\t'Hush'\n", "postgresql", 9.0),
    (4.0, "patroni", "superuser:\n  password: Hush"),
    *((5.0, "x", line) for line in ("-----BEGIN EC " + "PRIVATE KEY-----", "Hush")),
]
QUOTE = "n2 does not stream: ERROR:  invalid input syntax for type integer: Hush6"


@pytest.fixture(scope="module")
def texts(tmp_path_factory):
    """The files of a bundle."""
    path = tmp_path_factory.mktemp("bundle") / "b.tar.gz"
    packed = base64.b64encode(zlib.compress(json.dumps({"files": {}, "outputs": "", "logs": LOGS}).encode())).decode()
    status = {"status.txt": QUOTE, "status.json": json.dumps({"findings": [QUOTE]})}
    task = {"pgha.cluster._support_bundle": {"path": str(path), "hosts": {"n1": packed}, "texts": status}}
    evaluate(path.parent, {"tasks": [task]}, hosts={"n1": HOST})
    assert path.stat().st_mode & 0o777 == 0o600
    with tarfile.open(path) as bundle:
        return {member.name: bundle.extractfile(member).read().decode() for member in bundle}


def test_the_secrets_of_the_inventory_are_masked_even_beside_a_mistake(texts):
    assert json.loads(texts["b/status.json"])["findings"] == [texts["b/status.txt"]]
    assert "ALTER ROLE" in texts["b/timeline.log"] and "Hush" not in "".join(texts.values())
    assert json.loads(texts["b/n1/inventory.json"])["pgha_backup"]["repository"] == "s3"


def test_each_line_of_a_long_message_has_its_time_host_and_source(texts):
    *lines, following = texts["b/timeline.log"].splitlines()[:4]
    assert lines == [f"1970-01-01T00:00:01.000000Z n1 kernel: {text}" for text in ("one: a", "two", "three")]
    assert following.startswith("1970-01-01T00:00:02.000000Z n1 x: ")
