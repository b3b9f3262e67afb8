# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Checks a user's certificate, key and authority on the controller: PostgreSQL would not start with a wrong one."""

from __future__ import annotations

import datetime
import re
from collections.abc import Callable, Mapping
from typing import Any

from ...common.deploy.certificates import PEM_CERTIFICATE
from ...common.errors import PghaError
from ...common.text import spellings
from ..variables import canonical

KEYS = ("certificate", "key", "ca")


def _refused(what: str) -> PghaError:
    return PghaError(f"pgha_tls: {what}")


def _pem(key: str, value: Any, read: Callable[[str], str]) -> str:
    if not isinstance(value, str) or not value:
        raise _refused(f"{key} must be PEM text or the path of a file")
    try:
        text = value if "-----BEGIN" in value else read(value)
    except (OSError, ValueError):
        # The value is not quoted: it may be a key that has lost its header.
        raise _refused(f"{key} is neither PEM text nor a readable PEM file on the controller") from None
    return "".join(f"{line.strip()}\n" for line in text.lstrip("\ufeff").splitlines() if line.strip())


def _certificates(key: str, text: str) -> list[Any]:
    from cryptography import x509  # noqa: PLC0415

    try:
        return x509.load_pem_x509_certificates(text.encode())
    except ValueError:
        raise _refused(f"{key} holds no certificate in PEM format") from None


def _issued_by(certificate: Any, issuer: Any) -> bool:
    from cryptography.exceptions import InvalidSignature  # noqa: PLC0415

    try:
        certificate.verify_directly_issued_by(issuer)
    except (ValueError, TypeError, InvalidSignature):
        return False
    return True


def _check_chain(chain: list[Any], trusted: list[Any], now: datetime.datetime) -> None:
    """Follow the issuers to a root in ``ca``, as the standbys will."""
    current, candidates = chain[0], [*trusted, *chain[1:]]
    for _link in range(len(candidates) + 1):
        name = current.subject.rfc4514_string()
        if not current.not_valid_before_utc <= now <= current.not_valid_after_utc:
            period = f"{current.not_valid_before_utc:%Y-%m-%d} to {current.not_valid_after_utc:%Y-%m-%d}"
            raise _refused(f"{name} is valid only from {period}")
        if current in trusted and current.issuer == current.subject:
            return
        issuers = [one for one in candidates if one != current and _issued_by(current, one)]
        if not issuers:
            break
        current = max(issuers, key=lambda one: one.not_valid_after_utc)
    raise _refused(f"ca lacks the issuer of {name}; it must hold the root, and certificate any intermediate ones")


def _check_key(text: str, certificate: Any) -> None:
    from cryptography.hazmat.primitives.serialization import load_pem_private_key  # noqa: PLC0415

    try:
        key = load_pem_private_key(text.encode(), None)
    except TypeError:
        raise _refused("key has a passphrase, which no operator could enter during a failover") from None
    except ValueError:
        raise _refused("key holds no private key in PEM format") from None
    if key.public_key() != certificate.public_key():
        raise _refused("key does not belong to the first certificate in certificate")


def own_certificate(written: Any, read: Callable[[str], str]) -> dict[str, str]:
    """Return the PEM text of ``certificate``, ``key`` and ``ca``; nothing if the variable is not set.

    :param read: returns the content of a file.
    :raises PghaError: PostgreSQL or a standby would reject them.
    """
    given = canonical("tls", written)
    if given == {}:
        return {}
    if not isinstance(given, Mapping) or set(given) != set(KEYS):
        raise _refused("must be a mapping with exactly certificate, key and ca")
    found = {key: _pem(key, given[key], read) for key in KEYS}
    chain = _certificates("certificate", found["certificate"])
    _check_key(found["key"], chain[0])
    _check_chain(chain, _certificates("ca", found["ca"]), datetime.datetime.now(datetime.UTC))
    # These two become world-readable, and a combined PEM file also holds the key.
    public = {key: "\n".join(PEM_CERTIFICATE.findall(found[key])) + "\n" for key in ("certificate", "ca")}
    return found | public


def alternative_names(written: Any) -> list[str]:
    """Read ``postgresql_tls_names``.

    :raises PghaError: an entry is neither a host name nor an address.
    """
    names = []
    for entry in spellings.words(written):
        # In a list, YAML reads "DNS: name" as a mapping.
        text = ":".join(map(str, *entry.items())) if isinstance(entry, Mapping) and len(entry) == 1 else str(entry)
        bare = re.sub("(?i)^(dns|ip):", "", text)
        if spellings.interface(bare):
            names.append(f"IP:{spellings.address(bare)}")
        elif re.fullmatch(r"(\*\.)?[\w-]+(\.[\w-]+)*\.?", bare, re.ASCII):
            names.append(f"DNS:{bare.rstrip('.')}")
        elif bare:
            raise PghaError(f"postgresql_tls_names: {text!r} is neither a host name nor an address")
    return names


def authority(written: Any, read: Callable[[str], str]) -> str:
    """Return the PEM text of the key ``ca`` of the other site."""
    try:
        text = _pem("ca", written, read)
        _certificates("ca", text)
    except PghaError:
        raise PghaError(
            "The key ca of pgha_standby_of or pgha_standby_cluster is neither a certificate in PEM format nor a "
            "readable file with one on the controller.",
            next_step="correct the inventory and run this again. No host was changed.",
        ) from None
    return text


def is_key_of(key: str, certificates: str) -> bool:
    """Return whether both are valid PEM, and the key is that of the first certificate."""
    try:
        _check_key(key, _certificates("ca", certificates)[0])
    except PghaError:
        return False
    return True


def is_ours(certificate: str) -> bool:
    """Return whether it is named as the role secrets names an authority."""
    subject = _certificates("ca", certificate)[0].subject.rfc4514_string()
    return re.fullmatch(r"CN=[^,]+ certificate authority", subject) is not None
