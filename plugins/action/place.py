# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs the module of the same name: gives it the code, and signs its certificates."""

from __future__ import annotations

from pathlib import Path
from typing import Any

from ansible.errors import AnsibleActionFail
from ansible.module_utils.parsing.convert_bool import boolean
from ansible.plugins.action import ActionBase

from ..module_utils.common.deploy.certificates import key_identifiers, sign
from ..module_utils.common.deploy.releases import pack, read_sources


class ActionModule(ActionBase):  # type: ignore[misc]
    """Runs on the controller."""

    _VALID_ARGS = frozenset({"account", "programs", "files", "services"})

    def run(self, tmp: None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        """Run the module, and again from each certificate that it requests."""
        super().run(tmp, task_vars)
        # Otherwise the module would write its arguments to the host's system log.
        variables: dict[str, Any] = {**(task_vars or {}), "ansible_no_target_syslog": True}
        given = self._task.args
        entries = [part for entry in given.get("files", ()) for part in _expand(entry, variables["inventory_hostname"])]
        files = list(map(_for_the_host, entries))
        arguments = {**given, "files": files}
        if "programs" in given:
            arguments["sources"] = pack(read_sources(Path(__file__).resolve().parents[1] / "module_utils"))
        results = [self._execute_module(module_args=arguments, task_vars=variables)]
        while request := results[-1].pop("request", None):
            index = [entry["path"] for entry in entries].index(request["path"])
            files[index]["certificate"]["signed"] = _signed(request, entries[index]["certificate"])
            arguments = {"files": files[index:], "services": given.get("services", [])}
            results.append(self._execute_module(module_args=arguments, task_vars=variables))
        merged = {key: [one for result in results for one in result.get(key, ())] for key in ("placed", "diff")}
        changed = any(result.get("changed") for result in results)
        return {**results[-1], **merged, "changed": changed}


def _expand(entry: dict[str, Any], host: str) -> list[dict[str, Any]]:
    """Return an entry, with the defaults of a certificate. The user's own certificate is two plain files."""
    if not boolean(entry.get("only_if", True)):
        return []
    if entry.get("state") != "certificate":
        return [entry]
    wanted = {"common_name": host, "days": 3650, "renew_days": 1825, "renew": False, **entry["certificate"]}
    if own := wanted.get("own"):
        file = {**entry, "state": "file", "certificate": {}, "secret": True}
        return [
            {**file, "path": f"{entry['path']}.key", "content": own["key"]},
            {**file, "path": f"{entry['path']}.crt", "content": own["certificate"], "mode": "0644"},
        ]
    wanted |= {"days": int(wanted["days"]), "renew_days": int(wanted["renew_days"]), "renew": boolean(wanted["renew"])}
    wanted["server_only"] = boolean(wanted.get("server_only", False))
    return [{**entry, "certificate": {**wanted, "names": wanted["names"] or [f"DNS:{wanted['common_name']}"]}}]


def _for_the_host(entry: dict[str, Any]) -> dict[str, Any]:
    """Return an entry without the authority's key, which never leaves the controller."""
    if not (wanted := entry.get("certificate")):
        return entry
    public = {key: wanted[key] for key in ("names", "days", "renew_days", "renew", "server_only")}
    return {**entry, "certificate": {**public, "issuers": key_identifiers(wanted["ca_certificate"])}}


def _signed(request: dict[str, str], wanted: dict[str, Any]) -> str:
    try:
        return sign(request["public_key"], wanted)
    except (ValueError, TypeError, KeyError) as error:
        raise AnsibleActionFail(
            f"Cannot issue {request['path']}.crt for {', '.join(wanted['names'])}. Set the role's *_tls_ca_certificate "
            "and *_tls_ca_key to the certificate authority that signs it. The role pgha.cluster.secrets creates one."
        ) from error
