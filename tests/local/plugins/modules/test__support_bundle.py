# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""No secret leaves in a support bundle."""

import base64
import json
import tarfile
import zlib

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.common.text.redaction import redacted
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


def test_the_secrets_of_the_inventory_are_masked_even_beside_a_mistake(tmp_path):
    host = {
        "mine": "Hush/1",
        "pgha_users": [{"name": "a", "password": "{{ mine }}"}, {"name": "b", "password": "{{ typo }}"}],
        "pgha_poolers": '[{"host": "p", "password": "Hush2"}]',
        "pgha_hooks": {"webhook": "https://example.com/Hush3"},
        "pgha_backup": {"s3_key": "Hush4", "repository": "s3"},
        "secrets_values": {"corosync_key": "Hush5"},
    }
    logs = [[2.0, "x", "Hush/1 Hush%2F1 Hush2 https://example.com/Hush3 Hush4 Hush5"], [1.0, "x", "first"]]
    packed = base64.b64encode(zlib.compress(json.dumps({"files": {}, "outputs": "", "logs": logs}).encode())).decode()
    task = {"pgha.cluster._support_bundle": {"path": str(tmp_path / "b.tar.gz"), "hosts": {"n1": packed}}}
    evaluate(tmp_path, {"tasks": [task]}, hosts={"n1": host})
    with tarfile.open(tmp_path / "b.tar.gz") as bundle:
        texts = {member.name: bundle.extractfile(member).read().decode() for member in bundle}
    assert "Hush" not in "".join(texts.values())
    assert texts["b/timeline.log"].startswith("1970-01-01T00:00:01.000000Z n1 x: first\n")
    assert json.loads(texts["b/n1/inventory.json"])["pgha_backup"]["repository"] == "s3"
    assert (tmp_path / "b.tar.gz").stat().st_mode & 0o777 == 0o600
