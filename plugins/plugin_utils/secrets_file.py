# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads and writes the secrets file on the controller.

This plugin util is private to the collection."""

from __future__ import annotations

import contextlib
import json
import os
import re
import textwrap
from collections.abc import Mapping
from pathlib import Path
from typing import Any

import yaml
from ansible.errors import AnsibleError

from ..module_utils.common.files import sync, write_atomically
from ..module_utils.operations.identity import REPLACES, lineage
from .controller_files import read_text


def previous_of(path: Path) -> Path:
    """Return where a rotation keeps the former content. Ansible loads no hidden file from group_vars."""
    return path.with_name(f".{path.name}.previous")


def as_text(secrets: Mapping[str, Any]) -> dict[str, str]:
    """Return the values as the hosts get them."""
    return {name: str(value) for name, value in secrets.items() if value is not None}


def as_written(text: str) -> dict[str, str]:
    """Return the values of a file without evaluating a tag or a template.

    :raises ValueError: it is not a secrets file. Unlike YAML's error, this one quotes no line.
    """
    try:
        return as_text(yaml.load(text, yaml.BaseLoader)["pgha_secrets"])
    except (yaml.YAMLError, KeyError, TypeError, AttributeError):
        raise ValueError("it is not a YAML file with the mapping pgha_secrets") from None


def with_lineage(secrets: dict[str, str], path: Path) -> dict[str, str]:
    """Up to 0.3.0 a rotation noted nothing in the file, so only the copy beside it shows what it has replaced."""
    if REPLACES not in secrets:
        with contextlib.suppress(OSError, ValueError, AnsibleError):
            previous = as_written(read_text(str(previous_of(path))))
            # Otherwise the copy is the newer of the two.
            if REPLACES not in previous:
                return {**secrets, REPLACES: " ".join(lineage(previous))}
    return secrets


def _scalar(value: str) -> str:
    if value.startswith("-----BEGIN"):
        return "|\n" + textwrap.indent(value.rstrip(), "    ")
    return ("!unsafe " if re.search("{[{%#]", value) else "") + json.dumps(value, ensure_ascii=False)


def create(path: Path, secrets: Mapping[str, str]) -> None:
    """Write a whole file or none.

    :raises FileExistsError: it never replaces one.
    """
    lines = ["---", "# Recovered from the cluster's hosts. Keep this file; it may be encrypted with ansible-vault."]
    lines += ["pgha_secrets:", *(f"  {name}: {_scalar(value)}" for name, value in sorted(secrets.items()))]
    path.parent.mkdir(parents=True, exist_ok=True)
    draft = path.with_name(f".{path.name}.{os.getpid()}")
    write_atomically(draft, "\n".join(lines) + "\n", 0o600)
    try:
        path.hardlink_to(draft)
    finally:
        draft.unlink()
    sync(path.parent)
