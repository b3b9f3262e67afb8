# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""When a service's certificate is issued again."""

import grp
import os
import pwd
from datetime import UTC, datetime

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.common.deploy.certificates import (
    KeyPair,
    key_identifiers,
    sign,
)
from ansible_collections.pgha.cluster.plugins.module_utils.common.errors import PghaError
from ansible_collections.pgha.cluster.plugins.module_utils.common.files import FileSpec
from cryptography import x509
from cryptography.hazmat.primitives import hashes
from cryptography.hazmat.primitives.asymmetric import ec
from cryptography.hazmat.primitives.serialization import Encoding, NoEncryption, PrivateFormat

OWNER = pwd.getpwuid(os.getuid()).pw_name, grp.getgrgid(os.getgid()).gr_name


def authority():
    key, name, now = ec.generate_private_key(ec.SECP256R1()), x509.Name.from_rfc4514_string("CN=ca"), datetime.now(UTC)
    certificate = x509.CertificateBuilder(name, name, key.public_key(), 1, now, now).sign(key, hashes.SHA256())
    pem = certificate.public_bytes(Encoding.PEM).decode()
    secret = key.private_bytes(Encoding.PEM, PrivateFormat.PKCS8, NoEncryption()).decode()
    return {"ca_certificate": pem, "ca_key": secret, "issuers": key_identifiers(pem)}


WANTED = {
    "common_name": "a",
    "names": ["DNS:a", "IP:::1"],
    "days": 100,
    "renew_days": 200,
    "renew": False,
} | authority()
OTHER = authority()


@pytest.fixture
def pair(tmp_path):
    issued = KeyPair(FileSpec(tmp_path / "server", *OWNER, 0o600, None))
    issued.install(sign(issued.draft(), WANTED))
    return issued


@pytest.mark.parametrize(
    ("changed", "due"),
    [
        ({"names": ["IP:0::1", "DNS:a"]}, False),
        ({"issuers": key_identifiers(OTHER["ca_certificate"] + WANTED["ca_certificate"])}, False),
        (OTHER, True),
        ({"names": ["DNS:a"]}, True),
        ({"days": 300}, True),
        ({"renew": True}, True),
        ({"server_only": True}, True),
    ],
)
def test_what_makes_it_due(pair, changed, due):
    assert pair.is_due(WANTED | changed) is due


def test_an_interruption_leaves_a_usable_pair_or_one_that_is_due(pair):
    pair.draft()
    assert not pair.is_due(WANTED)
    pair.key.with_suffix(".key.new").replace(pair.key)
    assert pair.is_due(WANTED)


def test_a_certificate_for_another_draft_is_refused(pair):
    signed = sign(pair.draft(), WANTED)
    pair.draft()
    with pytest.raises(PghaError, match="Another deploy"):
        pair.install(signed)
    assert not pair.is_due(WANTED)
