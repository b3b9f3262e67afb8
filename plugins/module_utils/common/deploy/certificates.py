# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Issues a service's certificate: its key stays on the host, and the authority's key on the controller.

``cryptography`` is imported late, because a host without a certificate need not have it.
"""

# ruff: noqa: PLC0415
from __future__ import annotations

import ipaddress
import re
from collections.abc import Iterable, Mapping
from dataclasses import replace
from datetime import UTC, datetime, timedelta
from pathlib import Path
from typing import Any

from ..errors import PghaError
from ..files import FileSpec, attributes_of, sync

PEM_CERTIFICATE = re.compile(r"-----BEGIN CERTIFICATE-----.+?-----END CERTIFICATE-----", re.DOTALL)


def pem_certificates(text: str) -> list[str]:
    """Return the certificates in a text, each in a form that can be compared."""
    return ["".join(f"{line.strip()}\n" for line in pem.splitlines()) for pem in PEM_CERTIFICATE.findall(text)]


def _general_names(names: Iterable[str]) -> list[Any]:
    from cryptography import x509

    kinds: dict[str, Any] = {"DNS": x509.DNSName, "email": x509.RFC822Name, "URI": x509.UniformResourceIdentifier}
    pairs = (name.split(":", 1) for name in names)
    return [x509.IPAddress(ipaddress.ip_address(text)) if kind == "IP" else kinds[kind](text) for kind, text in pairs]


def _public_pem(holder: Any) -> str:
    from cryptography.hazmat.primitives.serialization import Encoding, PublicFormat

    return str(holder.public_key().public_bytes(Encoding.PEM, PublicFormat.SubjectPublicKeyInfo).decode())


def _private_key(pem: bytes) -> Any:
    from cryptography.hazmat.primitives.serialization import load_pem_private_key

    return load_pem_private_key(pem, None)


def key_identifiers(authorities: str) -> list[str]:
    """Return the identifier of each authority, as a certificate that it has signed names it."""
    from cryptography import x509

    found = []
    for authority in x509.load_pem_x509_certificates(authorities.encode()) if authorities else ():
        stated = (one.value for one in authority.extensions if isinstance(one.value, x509.SubjectKeyIdentifier))
        found.append(next(stated, x509.SubjectKeyIdentifier.from_public_key(authority.public_key())).digest.hex())
    return found


def sign(public_key: str, wanted: Mapping[str, Any]) -> str:
    """Return a certificate from the first authority in ``ca_certificate``."""
    from cryptography import x509
    from cryptography.hazmat.primitives import hashes, serialization
    from cryptography.x509.oid import ExtendedKeyUsageOID

    authority = x509.load_pem_x509_certificates(wanted["ca_certificate"].encode())[0]
    signer = _private_key(wanted["ca_key"].encode())
    if _public_pem(signer) != _public_pem(authority):
        raise ValueError("the key is not that of the first authority")
    key: Any = serialization.load_pem_public_key(public_key.encode())
    issuer, now = bytes.fromhex(key_identifiers(wanted["ca_certificate"])[0]), datetime.now(UTC)
    builder = (
        x509.CertificateBuilder(issuer_name=authority.subject, serial_number=x509.random_serial_number())
        .subject_name(x509.Name([x509.NameAttribute(x509.NameOID.COMMON_NAME, wanted["common_name"])]))
        .public_key(key)
        # Backdated, so that a node whose clock is behind accepts it.
        .not_valid_before(now - timedelta(days=1))
        .not_valid_after(now + timedelta(days=wanted["days"]))
        .add_extension(x509.SubjectAlternativeName(_general_names(wanted["names"])), critical=False)
        .add_extension(x509.SubjectKeyIdentifier.from_public_key(key), critical=False)
        .add_extension(x509.AuthorityKeyIdentifier(issuer, None, None), critical=False)
    )
    if wanted.get("server_only"):
        # etcd, ZooKeeper, Patroni, pgBackRest and PostgreSQL take any other certificate of the authority for a login.
        builder = builder.add_extension(x509.ExtendedKeyUsage([ExtendedKeyUsageOID.SERVER_AUTH]), critical=False)
    # An Edwards key has a fixed size and its own hash.
    certificate = builder.sign(signer, hashes.SHA256() if hasattr(signer, "key_size") else None)
    return certificate.public_bytes(serialization.Encoding.PEM).decode()


class KeyPair:
    """The files ``<path>.key`` and ``<path>.crt``. A new pair is drafted beside them: a service needs both to start."""

    def __init__(self, spec: FileSpec) -> None:
        self.spec = spec
        self.key, self.certificate = Path(f"{spec.path}.key"), Path(f"{spec.path}.crt")
        self._new_key, self._new_certificate = Path(f"{self.key}.new"), Path(f"{self.certificate}.new")

    def is_due(self, wanted: Mapping[str, Any]) -> bool:
        """Return whether the certificate is missing, expires soon, or has the wrong names, purpose, issuer or key.

        A key with another owner or mode is replaced too: a service refuses it, and others may have read it.
        """
        if wanted["renew"] or not (self.key.exists() and self.certificate.exists()):
            return True
        readable = self.certificate.stat().st_mode & 0o004 or self.certificate.owner() == self.spec.owner
        if attributes_of(self.key.stat()) != self.spec.attributes() or not readable:
            return True
        from cryptography import x509

        try:
            found = x509.load_pem_x509_certificate(self.certificate.read_bytes())
            names = found.extensions.get_extension_for_class(x509.SubjectAlternativeName).value
            issuer = found.extensions.get_extension_for_class(x509.AuthorityKeyIdentifier).value.key_identifier
            key = _private_key(self.key.read_bytes())
        except (ValueError, TypeError, x509.ExtensionNotFound):
            return True
        # Debian 12 has only the naive time, which later versions deprecate.
        expires = getattr(found, "not_valid_after_utc", None) or found.not_valid_after.replace(tzinfo=UTC)
        server_only = any(isinstance(extension.value, x509.ExtendedKeyUsage) for extension in found.extensions)
        return (
            expires < datetime.now(UTC) + timedelta(days=min(wanted["renew_days"], wanted["days"] // 2))
            or set(names) != set(_general_names(wanted["names"]))
            or server_only != bool(wanted.get("server_only"))
            or (issuer or b"").hex() not in wanted["issuers"]
            or _public_pem(key) != _public_pem(found)
        )

    def draft(self) -> str:
        """Generate a key, and return its public part."""
        from cryptography.hazmat.primitives.asymmetric import ec
        from cryptography.hazmat.primitives.serialization import Encoding, NoEncryption, PrivateFormat

        key = ec.generate_private_key(ec.SECP256R1())
        pem = key.private_bytes(Encoding.PEM, PrivateFormat.TraditionalOpenSSL, NoEncryption())
        replace(self.spec, path=self._new_key, content=pem).apply()
        return _public_pem(key)

    def install(self, signed: str) -> None:
        """Put the drafted key and its certificate in place."""
        from cryptography import x509

        key = _private_key(self._new_key.read_bytes())
        if _public_pem(key) != _public_pem(x509.load_pem_x509_certificate(signed.encode())):
            raise PghaError(f"Another deploy is replacing {self.certificate}.", next_step="run this again after it")
        replace(self.spec, path=self._new_certificate, mode=0o644, content=signed.encode()).apply()
        self._new_key.replace(self.key)
        self._new_certificate.replace(self.certificate)
        sync(self.key.parent)
