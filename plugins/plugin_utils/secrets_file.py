# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads and writes the secrets file on the controller."""

from __future__ import annotations

import json
import os
import re
import textwrap
from collections.abc import Mapping
from pathlib import Path
from typing import Any

import yaml
from ansible import constants
from ansible.errors import AnsibleError
from ansible.parsing.vault import is_encrypted, match_encrypt_secret

from ..module_utils.common.files import sync, write_atomically
from ..module_utils.migrations.secrets_file import completed_secrets
from .controller_files import read_text, vault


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
    """Return the values of the file at ``path``, with the fingerprints of the passwords that they have replaced."""
    try:
        previous = as_written(read_text(str(previous_of(path))))
    except (OSError, ValueError, AnsibleError):
        return secrets
    return completed_secrets(secrets, previous)


def _scalar(value: str) -> str:
    if value.startswith("-----BEGIN"):
        return "|\n" + textwrap.indent(value.rstrip(), "    ")
    return ("!unsafe " if re.search("{[{%#]", value) else "") + json.dumps(value, ensure_ascii=False)


def _is_plain(path: Path) -> bool:
    return path.is_file() and not is_encrypted(path.read_bytes())


def hide_from_git(path: Path, *, plain: bool = False, check_mode: bool = False) -> bool:
    """List the plain copies in a ``.gitignore`` beside the file, and return whether that has changed.

    The hidden copies are the previous content, drafts, and an editor's swap file. An encrypted file may be committed.

    :param plain: the file is about to be written without encryption.
    """
    if not (plain or _is_plain(path) or _is_plain(previous_of(path))):
        return False
    name, ignore = re.sub(r"[\\*?\[ ]", r"\\\g<0>", path.name), path.with_name(".gitignore")
    wanted = [f"/{name}", f"/.{name}.*"] if plain or _is_plain(path) else [f"/.{name}.*"]
    text = ignore.read_text(encoding="utf-8", errors="replace") if ignore.exists() else ""
    missing = [line for line in wanted if line not in text.splitlines()]
    if missing and not check_mode:
        with ignore.open("a", encoding="utf-8") as file:
            file.write("\n".join([*([""] if text else []), "# pgha.cluster: secrets in plain text", *missing, ""]))
    return bool(missing)


def create(path: Path, secrets: Mapping[str, str]) -> None:
    """Write a whole file or none, encrypted if the run has a vault password.

    :raises FileExistsError: it never replaces one.
    """
    lines = ["---", "# The secrets of a cluster. Keep this file: no node can be added without it."]
    lines += ["pgha_secrets:", *(f"  {name}: {_scalar(value)}" for name, value in sorted(secrets.items()))]
    content, keys = ("\n".join(lines) + "\n").encode(), vault()
    path.parent.mkdir(parents=True, exist_ok=True)
    if keys.secrets:
        # The choice of `ansible-vault encrypt`, except that the first of several passwords will do.
        vault_id, secret = match_encrypt_secret(keys.secrets, constants.DEFAULT_VAULT_ENCRYPT_IDENTITY or None)
        content = keys.encrypt(content, secret, vault_id)
    hide_from_git(path, plain=not keys.secrets)
    draft = path.with_name(f".{path.name}.{os.getpid()}")
    write_atomically(draft, content, 0o600)
    try:
        path.hardlink_to(draft)
    finally:
        draft.unlink()
    sync(path.parent)
