# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Replaces passwords in the secrets file. It runs on the controller, because only there are the vault's passwords."""

from __future__ import annotations

import os
import re
import secrets
import string
from pathlib import Path
from typing import Any

from ansible.parsing.vault import is_encrypted
from ansible.plugins.action import ActionBase

from ..plugin_utils.controller_files import vault

PASSWORDS = ("replication_password", "rewind_password", "monitor_password")
LENGTH = 40


def rotated(text: str) -> str:
    """Return the file with new passwords. Everything else stays as written.

    :raises ValueError: a password is not one plain line.
    """
    for name in PASSWORDS:
        password = "".join(secrets.choice(string.ascii_letters + string.digits) for _position in range(LENGTH))
        text, count = re.subn(rf"(?m)^( +){name}: +[^!|>&*{{\s].*$(?!\n\1 )", rf'\1{name}: "{password}"', text)
        if count != 1:
            raise ValueError(f"{name} is not on one line of its own, or is encrypted by itself")
    return text


def _write(path: Path, data: bytes) -> None:
    draft = path.with_name(f".{path.name}.new")
    draft.unlink(missing_ok=True)
    with os.fdopen(os.open(draft, os.O_WRONLY | os.O_CREAT | os.O_EXCL, 0o600), "wb") as file:
        file.write(data)
        file.flush()
        os.fsync(file.fileno())
    draft.replace(path)


def rotate(path: Path, *, check_mode: bool) -> Path:
    """Rewrite the file, encrypted as it was, and return where its previous content is."""
    before = path.read_bytes()
    if is_encrypted(before):
        plain, vault_id, secret = vault().decrypt_and_get_vault_id(before)
        after = vault().encrypt(rotated(plain.decode()), secret, vault_id)
    else:
        after = rotated(before.decode()).encode()
    # Ansible loads no hidden file from group_vars.
    previous = path.with_name(f".{path.name}.previous")
    if not check_mode:
        _write(previous, before)
        _write(path, after)
    return previous


class ActionModule(ActionBase):  # type: ignore[misc]
    """Runs on the controller."""

    def run(self, tmp: None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        """Rotate the passwords."""
        super().run(tmp, task_vars)
        _validation, arguments = self.validate_argument_spec(argument_spec={"path": {"type": "path", "required": True}})
        try:
            previous = rotate(Path(arguments["path"]), check_mode=self._task.check_mode)
        except (ValueError, OSError) as error:
            return {"failed": True, "msg": f"Cannot rotate the passwords in {arguments['path']}: {error}."}
        return {"changed": True, "previous": str(previous)}
