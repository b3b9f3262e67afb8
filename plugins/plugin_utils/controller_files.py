# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads a file on the controller that may be encrypted with ansible-vault."""

from __future__ import annotations

from pathlib import Path

from ansible.parsing.vault import VaultLib, VaultSecretsContext, is_encrypted


def vault() -> VaultLib:
    """Return the vault with the passwords of this run."""
    context = VaultSecretsContext.current(optional=True)
    return VaultLib(context.secrets if context else [])


def read_text(path: str) -> str:
    """Return the decrypted content of a file."""
    data = Path(path).expanduser().read_bytes()
    return bytes(vault().decrypt(data) if is_encrypted(data) else data).decode()
