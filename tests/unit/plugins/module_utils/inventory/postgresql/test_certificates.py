# SPDX-License-Identifier: GPL-3.0-or-later
"""The check of a user's own certificate."""

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.common.errors import PghaError
from ansible_collections.pgha.cluster.plugins.module_utils.inventory.postgresql.certificates import (
    alternative_names,
    own_certificate,
)
from ansible_collections.pgha.cluster.plugins.plugin_utils.controller_files import read_text
from ansible_collections.pgha.cluster.tests.support.local.certificates import issue

ROOT = issue("Root")
MIDDLE = issue("Middle", ROOT)
SERVER = issue("db", MIDDLE, ("192.0.2.1",))
EXPIRED = issue("old", ROOT, ("192.0.2.1",), days=-1)
GOOD = {"certificate": SERVER.pem + MIDDLE.pem, "key": SERVER.key_pem(), "ca": ROOT.pem}


def test_a_combined_file_from_windows_gives_the_same_and_keeps_its_key_private(tmp_path):
    combined = tmp_path / "all.pem"
    combined.write_bytes(("\ufeff" + SERVER.key_pem() + GOOD["certificate"]).replace("\n", "\r\n").encode())
    assert own_certificate({**GOOD, "certificate": str(combined)}, read_text) == GOOD


@pytest.mark.parametrize(
    ("change", "message"),
    [
        ({"key": ROOT.key_pem()}, "does not belong"),
        ({"key": SERVER.key_pem(b"word")}, "has a passphrase"),
        ({"key": "MIGHAgEAMBMGByqGSM49"}, "neither PEM text nor a readable"),
        ({"certificate": SERVER.pem}, "lacks the issuer of CN=db"),
        ({"ca": MIDDLE.pem}, "lacks the issuer of CN=Middle"),
        ({"ca": issue("Root").pem}, "lacks the issuer of CN=Middle"),
        ({"ca": ROOT.key_pem()}, "holds no certificate"),
        ({"ca": None}, "exactly certificate, key and ca"),
        ({"certificate": EXPIRED.pem, "key": EXPIRED.key_pem()}, "is valid only from"),
    ],
    ids=lambda one: one if isinstance(one, str) else "-".join(one),
)
def test_refusals_quote_no_key(change, message):
    with pytest.raises(PghaError, match=message) as refused:
        own_certificate({**GOOD, **change}, read_text)
    assert "MIG" not in refused.value.message


def test_further_names_are_read_with_or_without_their_type():
    written = ["DNS:db.example.com", {"dns": "b.example.com"}, "c.example.com, 10.0.0.5", "ip:2001:DB8::1"]
    assert alternative_names(written) == [
        "DNS:db.example.com", "DNS:b.example.com", "DNS:c.example.com", "IP:10.0.0.5", "IP:2001:db8::1",
    ]  # fmt: skip
    with pytest.raises(PghaError, match="neither a host name nor an address"):
        alternative_names("https://db.example.com")
