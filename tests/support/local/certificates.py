# SPDX-License-Identifier: GPL-3.0-or-later
"""A certificate authority with an intermediate one, as a user's company has."""

import datetime
import ipaddress
from dataclasses import dataclass

from cryptography import x509
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import ec


@dataclass(frozen=True)
class Issued:
    """A certificate and its key."""

    certificate: x509.Certificate
    key: ec.EllipticCurvePrivateKey

    @property
    def pem(self) -> str:
        """The certificate as text."""
        return self.certificate.public_bytes(serialization.Encoding.PEM).decode()

    def key_pem(self, passphrase: bytes = b"") -> str:
        """Return the key as text."""
        how = serialization.BestAvailableEncryption(passphrase) if passphrase else serialization.NoEncryption()
        return self.key.private_bytes(serialization.Encoding.PEM, serialization.PrivateFormat.PKCS8, how).decode()


def issue(
    name: str,
    issuer: Issued | None = None,
    addresses: tuple[str, ...] = (),
    days: int = 30,
    names: tuple[str, ...] = (),
) -> Issued:
    """Return a server's certificate if there are addresses, and else an authority's."""
    key, now = ec.generate_private_key(ec.SECP256R1()), datetime.datetime.now(datetime.UTC)
    subject = x509.Name([x509.NameAttribute(x509.NameOID.COMMON_NAME, name)])
    builder = x509.CertificateBuilder(
        issuer_name=issuer.certificate.subject if issuer else subject,
        subject_name=subject,
        public_key=key.public_key(),
        serial_number=x509.random_serial_number(),
    )
    builder = builder.not_valid_before(now - datetime.timedelta(10)).not_valid_after(now + datetime.timedelta(days))
    builder = builder.add_extension(x509.BasicConstraints(ca=not addresses, path_length=None), critical=True)
    if addresses:
        listed = [*(x509.IPAddress(ipaddress.ip_address(one)) for one in addresses), *map(x509.DNSName, names)]
        builder = builder.add_extension(x509.SubjectAlternativeName(listed), critical=False)
    return Issued(builder.sign(issuer.key if issuer else key, hashes.SHA256()), key)
