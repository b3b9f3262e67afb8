# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Converts the secrets file of an earlier release, as it is read. Only the controller imports this."""

from __future__ import annotations

from ..operations.identity import REPLACES, lineage


def completed_secrets(secrets: dict[str, str], previous: dict[str, str]) -> dict[str, str]:
    """Up to 0.3.0 a rotation noted nothing in the file, so only the copy beside it shows what it has replaced."""
    # If only the copy has the key, it is the newer of the two.
    if REPLACES in secrets or REPLACES in previous:
        return secrets
    return {**secrets, REPLACES: " ".join(lineage(previous))}
