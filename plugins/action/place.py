# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs ``common.deploy.placement`` on a host, and signs the certificates that it requests."""

from __future__ import annotations

from typing import Any

from ansible.errors import AnsibleActionFail
from ansible.module_utils.parsing.convert_bool import boolean
from ansible.module_utils.secrets import register_secrets

from ..module_utils.common.deploy.certificates import key_identifiers, sign
from . import _node

CALL = "common.deploy.placement.place"


class ActionModule(_node.ActionModule):
    """Runs on the controller."""

    _VALID_ARGS = frozenset({"account", "programs", "files", "services"})

    def run(self, tmp: None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        """Call the function, and again from each certificate that it requests."""
        super(_node.ActionModule, self).run(tmp, task_vars)
        given, variables = self._task.args, task_vars or {}
        host = variables["inventory_hostname"]
        entries = [part for entry in _that_apply(given.get("files", [])) for part in _expand(entry, host)]
        register_secrets(one["content"] for one in entries if boolean(one.get("secret", False)) and one.get("content"))
        files, services = list(map(_for_the_host, entries)), _that_apply(given.get("services", []))
        results = [self.call(CALL, {**given, "files": files, "services": services}, variables)]
        while request := results[-1].pop("request", None):
            index = [entry["path"] for entry in entries].index(request["path"])
            files[index]["certificate"]["signed"] = _signed(request, entries[index]["certificate"])
            results.append(self.call(CALL, {"files": files[index:], "services": services}, variables))
        return {
            **results[-1],
            "changed": any(result.get("changed") for result in results),
            "placed": [path for result in results for path in result.get("placed", ())],
            "diff": [part for result in results for part in result.get("diff", ()) if self._task.diff],
        }


def _that_apply(entries: list[dict[str, Any]]) -> list[dict[str, Any]]:
    return [
        {key: value for key, value in entry.items() if key != "only_if"}
        for entry in entries
        if boolean(entry.get("only_if", True))
    ]


def _expand(entry: dict[str, Any], host: str) -> list[dict[str, Any]]:
    """Return an entry, with the defaults of a certificate. The user's own certificate is two plain files."""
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
