# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Compares the inventory and the secrets file with what ``identity.read`` has read, or writes the file."""

from __future__ import annotations

import json
import os
from collections.abc import Mapping
from pathlib import Path
from typing import Any

from ansible.plugins.action import ActionBase
from ansible.template import trust_as_template

from ..module_utils.common.errors import PghaError, system_refused
from ..module_utils.common.unknown import Unknown
from ..module_utils.inventory.backup.layout import by_stanza
from ..module_utils.inventory.readers import as_in_inventory
from ..module_utils.operations import identity
from ..module_utils.stacks.installed import BACKUP_KEYS, Installed
from ..plugin_utils import secrets_file

ARGUMENTS = {
    "state": {"type": "str", "choices": ["checked", "recovered", "stored"], "default": "checked"},
    "path": {"type": "str", "required": True},
    "hosts": {"type": "list", "elements": "str", "default": []},
}


def _installed(hostvars: Any, name: str) -> Installed | Unknown:
    if name not in hostvars:
        return Unknown("it is not in the inventory")
    result = hostvars.raw_get(name).get("__pgha_installed", {})
    if "installed" not in result:
        return Unknown(result.get("unknown", "it is unreachable"))
    return Installed(**json.loads(result["installed"]))


class ActionModule(ActionBase):  # type: ignore[misc]
    """Runs on the controller."""

    _requires_connection = False

    def run(self, tmp: None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        """Check, recover or store."""
        super().run(tmp, task_vars)
        _validation, arguments = self.validate_argument_spec(ARGUMENTS)
        hostvars = (task_vars or {})["hostvars"]
        names = [as_in_inventory(name.lower(), hostvars) for name in arguments["hosts"]]
        work = self._recover if arguments["state"] == "recovered" else self._check
        try:
            if arguments["state"] == "stored":
                return self._store(Path(arguments["path"]).expanduser())
            return work({name: _installed(hostvars, name) for name in names}, Path(arguments["path"]))
        except PghaError as error:
            return {"failed": True, **error.as_result()}
        except OSError as refused:
            return {"failed": True, **system_refused(refused).as_result()}

    def _value(self, expression: str) -> Any:
        return self._templar.evaluate_expression(trust_as_template(expression))

    def _store(self, path: Path) -> dict[str, Any]:
        if path.is_file():
            # A read-only checkout or a mounted secret must not block an operation.
            may_write = os.access(path.parent, os.W_OK)
            return {"changed": may_write and secrets_file.hide_from_git(path, check_mode=self._task.check_mode)}
        if not self._task.check_mode:
            secrets_file.create(path, secrets_file.as_text(self._value("__secrets_generated")))
        return {"changed": True}

    def _members(self, found: Mapping[str, Installed | Unknown]) -> identity.Hosts:
        hosts = identity.known(found)
        wanted = {f"pgha_{key}": str(self._value(f"pgha_config.{key}")) for key in ("cluster_name", "stack", "storage")}
        identity.refuse_another_identity(hosts, wanted)
        return hosts

    def _repositories(self) -> list[tuple[str, Mapping[str, Any]]]:
        return list(by_stanza(self._value("pgha_config.backup"), "").items())

    def _check(self, found: Mapping[str, Installed | Unknown], path: Path) -> dict[str, Any]:
        hosts, accept = self._members(found), self._value("pgha_config.accept")
        # Only a playbook that has validated the inventory applies pgha_backup. It must not block a promotion.
        validated = self._value("'summary' in pgha_config")
        for suffix, backup in self._repositories() if validated and "new_keys" not in accept else ():
            identity.refuse_another_encryption(hosts, backup["path"], encrypt=backup["encrypt"], suffix=suffix)
        if validated:
            identity.refuse_exposed_drbd(hosts, self._value("pgha_config.drbd_exposed_on"))
        if path.is_file():
            secrets = secrets_file.with_lineage(secrets_file.as_text(self._value("pgha_secrets")), path)
            identity.refuse_other_secrets(hosts, str(path), secrets, accept)
        else:
            identity.refuse_to_generate(hosts, str(path), accept)
        return {"changed": False}

    def _recover(self, found: Mapping[str, Installed | Unknown], path: Path) -> dict[str, Any]:
        if path.exists():
            raise PghaError(
                f"{path} exists, and is never overwritten.",
                next_step="rename it, or name a new file with -e pgha_secrets_file=<path>. Nothing was changed.",
            )
        for name, host in found.items():
            if isinstance(host, Unknown):
                raise PghaError(
                    f"The secrets of {name} are unknown: {host.reason}.",
                    next_step="repair it, or name the other hosts with -e pgha_recover_from=<hosts>.",
                )
        shared = bool(self._value("pgha_config.recover_with"))
        fresh = secrets_file.as_text(self._value("__secrets_stored.pgha_secrets" if shared else "__secrets_generated"))
        keys = [BACKUP_KEYS[suffix] for suffix, backup in self._repositories() if backup["encrypt"]]
        secrets, taken = identity.recovered(self._members(found), fresh, backup_keys=keys, shared=shared)
        if not self._task.check_mode:
            secrets_file.create(path, secrets)
        others = sorted(secrets.keys() - {*taken, identity.REPLACES})
        lines = [
            f"From the hosts: {', '.join([*taken, 'the certificate of the former authority'])}.",
            f"{'From the other site' if shared else 'Newly generated'}: {', '.join(others)}.",
            f"{path} {'would be' if self._task.check_mode else 'is'} written. Back it up, and run deploy.yml before "
            "any other change. If the nodes are lost, run restore.yml instead.",
        ]
        return {"changed": True, "lines": lines}
