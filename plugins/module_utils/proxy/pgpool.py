# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Pgpool-II's password file.

Pure.
"""

from __future__ import annotations

import base64
import hashlib
from collections.abc import Mapping

MAX_PASSWORD_BYTES = 79
"""Pgpool-II reads 132 characters of an entry, and the next AES block would not fit."""
KEY_BYTES, BLOCK_BYTES = 32, 16


def _key_and_vector(secret: str) -> tuple[bytes, bytes]:
    """Derive them as ``pg_enc`` does: OpenSSL's EVP_BytesToKey with SHA-1, one round and no salt."""
    derived = block = b""
    while len(derived) < KEY_BYTES + BLOCK_BYTES:
        block = hashlib.sha1(block + secret.encode(), usedforsecurity=False).digest()
        derived += block
    return derived[:KEY_BYTES], derived[KEY_BYTES : KEY_BYTES + BLOCK_BYTES]


def pool_passwd(passwords: Mapping[str, str], secret: str) -> str:
    """Return ``pool_passwd`` in the format of ``pg_enc``, which would need the passwords in a file or as arguments.

    :param secret: the content of Pgpool-II's key file.
    """
    from cryptography.hazmat.primitives import ciphers, padding  # noqa: PLC0415

    key, vector = _key_and_vector(secret)
    lines = []
    for name, password in passwords.items():
        padder = padding.PKCS7(8 * BLOCK_BYTES).padder()
        encryptor = ciphers.Cipher(ciphers.algorithms.AES(key), ciphers.modes.CBC(vector)).encryptor()
        encrypted = encryptor.update(padder.update(password.encode()) + padder.finalize()) + encryptor.finalize()
        lines.append(f"{name}:AES{base64.b64encode(encrypted).decode()}\n")
    return "".join(lines)
