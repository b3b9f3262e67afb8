# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Writes the support bundle on the controller, where the secrets are known."""

from __future__ import annotations

import base64
import contextlib
import datetime
import io
import json
import re
import tarfile
import time
import zlib
from collections.abc import Iterator, Mapping
from pathlib import Path
from typing import Any

from ansible.errors import AnsibleError
from ansible.plugins.action import ActionBase
from ansible.release import __version__

from ..module_utils.common.files import write_atomically
from ..module_utils.common.text.redaction import MASK, SECRET_NAME, redacted
from ..module_utils.common.text.spellings import structured
from ..module_utils.node.support import without_quotes
from ..plugin_utils.variable_references import is_ours

ARGUMENTS = {
    "path": {"type": "path", "required": True},
    "hosts": {"type": "dict", "required": True},
    "texts": {"type": "dict", "default": {}},
}
MIN_SECRET = 3
"""Masking anything shorter would only destroy the logs."""
ORIGIN = re.compile(r"\d{4}-\S+Z \S+ .*?: ")
"""The time, the host and the source at the start of an entry of the timeline."""


def timeline(logs: Mapping[str, list[Any]]) -> str:
    """Merge the log entries of all hosts. Those with the same time keep their order."""
    merged = [(at, source, text, host) for host, entries in logs.items() for at, source, text in entries]
    merged.sort(key=lambda row: row[0])
    return "".join(
        f"{datetime.datetime.fromtimestamp(at, datetime.UTC):%Y-%m-%dT%H:%M:%S.%f}Z {host} {source}: {text}\n"
        for at, source, text, host in merged
    )


def with_origins(entries: str) -> str:
    """Repeat an entry's origin on its further lines. Mask first: an origin would split a secret that spans lines."""
    origin, lines = "", []
    for line in filter(None, entries.splitlines()):
        found = ORIGIN.match(line)
        origin = found[0] if found else origin
        lines.append(f"{line}\n" if found else f"{origin}{line}\n")
    return "".join(lines)


def archive(top: str, texts: Mapping[str, str]) -> bytes:
    """Return a compressed tar file."""
    buffer = io.BytesIO()
    with tarfile.open(fileobj=buffer, mode="w:gz", compresslevel=6) as tar:
        for name, text in sorted(texts.items()):
            member, content = tarfile.TarInfo(f"{top}/{name}"), text.encode(errors="replace")
            member.size, member.mode, member.mtime = len(content), 0o600, int(time.time())
            tar.addfile(member, io.BytesIO(content))
    return buffer.getvalue()


class Inventory:
    """The variables of one host, evaluated one value at a time so that a mistake in one hides no other's secret."""

    def __init__(self, templar: Any) -> None:
        self._templar = templar
        self.secrets: set[str] = set()

    def shown(self, value: Any, name: str, *, secret: bool = False, evaluated: bool = False) -> Any:
        """Return a value with its secrets masked, and remember them."""
        secret = secret or bool(SECRET_NAME.search(name))
        if isinstance(value, Mapping):
            return {str(k): self.shown(v, str(k), secret=secret, evaluated=evaluated) for k, v in value.items()}
        if isinstance(value, list | tuple):
            return [self.shown(inner, "", secret=secret, evaluated=evaluated) for inner in value]
        if not evaluated:
            with contextlib.suppress(AnsibleError):
                return self.shown(structured(self._templar.template(value)), "", secret=secret, evaluated=True)
            return "(cannot be evaluated)"
        if secret and len(str(value)) >= MIN_SECRET and value is not None and not isinstance(value, bool):
            self.secrets.add(str(value))
        return MASK if secret else value


class ActionModule(ActionBase):  # type: ignore[misc]
    """Runs on the controller."""

    _requires_connection = False

    def run(self, tmp: None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        """Write the archive."""
        super().run(tmp, task_vars)
        _validation, arguments = self.validate_argument_spec(ARGUMENTS)
        variables, path = task_vars or {}, Path(arguments["path"])
        generated = variables.get("secrets_values", {})
        secrets = {str(value) for name, value in generated.items() if name not in ("tls_ca_certificate", "replaces")}
        given = {name: without_quotes(text) for name, text in arguments["texts"].items()}
        texts, logs = {**given, "ansible.txt": f"ansible-core {__version__}\n"}, {}
        for host, packed in arguments["hosts"].items():
            own = variables["hostvars"].raw_get(host)
            inventory = Inventory(self._templar.copy_with_new_env(available_variables=own))
            texts[f"{host}/inventory.json"] = json.dumps(dict(self._variables(inventory, own)), indent=2, default=str)
            secrets |= inventory.secrets
            if packed:
                found = json.loads(zlib.decompress(base64.b64decode(packed)))
                texts |= {f"{host}{name}": text for name, text in found["files"].items()}
                texts[f"{host}/commands.txt"], logs[host] = found["outputs"], found["logs"]
        if not self._task.check_mode:
            clean = {name: redacted(text, secrets) for name, text in texts.items()}
            clean["timeline.log"] = with_origins(redacted(timeline(logs), secrets))
            path.parent.mkdir(parents=True, exist_ok=True)
            write_atomically(path, archive(path.name.removesuffix(".tar.gz"), clean), 0o600)
        lines = [f"The bundle is {path}. It names your hosts, roles and databases, but has no statement or row."]
        lines += [f"It lacks the files and logs of {host}." for host in arguments["hosts"] if host not in logs]
        return {"changed": True, "lines": lines}

    @staticmethod
    def _variables(inventory: Inventory, own: Mapping[str, Any]) -> Iterator[tuple[str, Any]]:
        for name, value in own.items():
            if is_ours(name):
                yield name, inventory.shown(value, name)
            elif name.startswith(("vault_", "ansible_")) and SECRET_NAME.search(name):
                inventory.shown(value, name)
