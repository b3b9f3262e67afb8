# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Replaces passwords in the secrets file. It runs on the controller, because only there are the vault's passwords."""

from __future__ import annotations

import re
import secrets
import string
from collections.abc import Iterable
from pathlib import Path
from typing import Any

from ansible.parsing.vault import is_encrypted
from ansible.plugins.action import ActionBase

from ..module_utils.common.files import write_atomically
from ..module_utils.operations.identity import PASSWORDS, REPLACES, lineage
from ..plugin_utils.controller_files import vault
from ..plugin_utils.secrets_file import as_text, as_written, hide_from_git, previous_of, with_lineage

LENGTH = 40


def rotated(text: str, replaced: Iterable[str] = ()) -> str:
    """Return the file with new passwords, and the fingerprints of the old ones. Everything else stays as written.

    :param replaced: further fingerprints, such as of a password that is written as a template.
    :raises ValueError: a password is not one plain line.
    """
    before = text
    for name in PASSWORDS:
        password = "".join(secrets.choice(string.ascii_letters + string.digits) for _position in range(LENGTH))
        text, count = re.subn(rf"(?m)^( +){name}: +[^!|>&*{{\s].*$(?!\n\1 )", rf'\1{name}: "{password}"', text)
        if count != 1:
            raise ValueError(f"{name} is not on one line of its own, or is encrypted by itself")
    fingerprints = " ".join(sorted({*replaced, *lineage(as_written(before))}))
    text = re.sub(rf"(?m)^( +){REPLACES}:.*(\n\1 .*)*\n?", "", text)
    return re.sub(rf"(?m)^( +)(?={PASSWORDS[0]}:)", rf'\1{REPLACES}: "{fingerprints}"\n\1', text)


def rotate(path: Path, replaced: Iterable[str] = (), *, check_mode: bool) -> Path:
    """Rewrite the file, encrypted as it was, and return where its previous content is."""
    before = path.read_bytes()
    if is_encrypted(before):
        plain, vault_id, secret = vault().decrypt_and_get_vault_id(before)
        after = vault().encrypt(rotated(plain.decode(), replaced), secret, vault_id)
    else:
        after = rotated(before.decode(), replaced).encode()
    previous = previous_of(path)
    if not check_mode:
        hide_from_git(path)
        write_atomically(previous, before, 0o600)
        write_atomically(path, after, 0o600)
    return previous


class ActionModule(ActionBase):  # type: ignore[misc]
    """Runs on the controller."""

    def run(self, tmp: None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        """Rotate the passwords."""
        super().run(tmp, task_vars)
        _validation, arguments = self.validate_argument_spec(argument_spec={"path": {"type": "path", "required": True}})
        path, loaded = Path(arguments["path"]), as_text((task_vars or {}).get("secrets_values", {}))
        try:
            previous = rotate(path, lineage(with_lineage(loaded, path)), check_mode=self._task.check_mode)
        except (ValueError, OSError) as error:
            return {"failed": True, "msg": f"Cannot rotate the passwords in {arguments['path']}: {error}."}
        return {"changed": True, "previous": str(previous)}
