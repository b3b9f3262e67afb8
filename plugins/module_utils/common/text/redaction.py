# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Removes secrets from text that leaves the cluster: the known values, and whatever has the form of one. Pure."""

from __future__ import annotations

import json
import re
from collections.abc import Iterable
from typing import Any
from urllib.parse import quote

MASK = "********"
SECRET_NAME = re.compile(r"(?i)pass(word|wd|phrase)?$|password|secret|token|(?<![a-z])key$|hooks?(?![_a-z])|^vault_")
"""A variable or key whose value is masked at any depth."""
_FORMS = (
    (re.compile(r"-----BEGIN [A-Z ]*PRIVATE KEY-----.*?(-----END [A-Z ]*KEY-----|\Z)", re.DOTALL), MASK),
    (re.compile(r"SCRAM-SHA-256\$\d+:[\w+/=]+\$[\w+/=]+:[\w+/=]+|\bmd5[0-9a-f]{32}\b"), MASK),
    # SQL, to the end of the line: a statement that failed may have failed because of its quotes.
    (re.compile(r"(?i)(\bpassword\s+)(?:E?'|U&'|\$\w*\$).*"), rf"\1{MASK}"),
    (
        re.compile(r"(?i)((?:password|passwd|bindpasswd|secrets?|cipher-pass|s3-key|token)\s*=[ \t]*)[^\s].*"),
        rf"\1{MASK}",
    ),
    (re.compile(r"(?im)^(\s*(?:shared-secret|auth_pass|password:)[ \t]+).*"), rf"\1{MASK}"),
    (re.compile(r"(\b[a-z]+://[^\s:/@]+:)[^\s@]+@"), rf"\1{MASK}@"),
)


def masked(value: Any, name: str = "") -> Any:
    """Return plain data without the values whose key names a secret."""
    if SECRET_NAME.search(name):
        return MASK
    if isinstance(value, dict):
        return {key: masked(inner, str(key)) for key, inner in value.items()}
    return [masked(inner) for inner in value] if isinstance(value, list) else value


def _spellings(secret: str) -> set[str]:
    """Return a secret as it is written plainly, in JSON, in a URL and in SQL."""
    lines = [line.strip() for line in secret.splitlines() if line.strip()]
    return {
        text for line in lines for text in (line, json.dumps(line)[1:-1], quote(line, safe=""), line.replace("'", "''"))
    }


def without(text: str, secrets: Iterable[str]) -> str:
    """Return the text without these secrets."""
    for spelling in sorted({text for secret in secrets for text in _spellings(secret)}, key=len, reverse=True):
        text = text.replace(spelling, MASK)
    return text


def redacted(text: str, secrets: Iterable[str]) -> str:
    """Return the text without these secrets, and without whatever has the form of one."""
    for form, replacement in _FORMS:
        text = form.sub(replacement, text)
    return without(text, secrets)
