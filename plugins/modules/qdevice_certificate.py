#!/usr/bin/python
# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Manage the client certificate that a node presents to the witness."""

from __future__ import annotations

DOCUMENTATION = r"""
module: qdevice_certificate
short_description: Create a node's certificate request for the witness, and import the signed certificate
version_added: 0.1.0
description:
  - Without O(certificate), checks that this node has a valid certificate for the cluster, signed by the given CA. If
    not, generates a new key and returns a request for the witness to sign.
  - With O(certificate), imports the signed certificate and replaces the current NSS database with the new one.
  - The key is generated on the node and never leaves it.
  - A changed CA, for example after the witness was reinstalled, causes a new request.
extends_documentation_fragment:
  - pgha.cluster.attributes
  - pgha.cluster.attributes.internal
options:
  ca:
    description: The witness's CA certificate, as PEM.
    type: str
    required: true
  cluster_name:
    description: Name of the cluster, as in corosync's C(totem.cluster_name).
    type: str
    required: true
  certificate:
    description: The signed certificate, as M(pgha.cluster.qnetd_certificate) returned it.
    type: str
  database:
    description: Directory of the NSS database that C(corosync-qdevice) reads.
    type: path
    default: /etc/corosync/qdevice/net/nssdb
"""

EXAMPLES = r"""
- name: Create a request if this node needs a certificate
  pgha.cluster.qdevice_certificate:
    ca: "{{ vote_host.ca }}"
    cluster_name: demo
  register: server

- name: Import the signed certificate
  pgha.cluster.qdevice_certificate:
    ca: "{{ vote_host.ca }}"
    cluster_name: demo
    certificate: "{{ signed.certificate }}"
  when: server.request | length > 0
"""

RETURN = r"""
request:
  description: The certificate request, base64 of DER. Empty when none is needed, and in check mode.
  returned: success
  type: str
reason:
  description: Why a new certificate is needed; empty when none is.
  returned: success
  type: str
  sample: it has no certificates yet
"""

from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.common.boundary import run_module
from ..module_utils.common.errors import PghaError
from ..module_utils.common.runner import run
from ..module_utils.corosync.certificates import NssDatabase, pem_body, renewal_reason


def _join(module: AnsibleModule) -> dict[str, Any]:
    ca, cluster = module.params["ca"], module.params["cluster_name"]
    if not pem_body(ca) and not module.check_mode:
        raise PghaError("The witness returned no CA certificate.", next_step="deploy the witness first")
    database = NssDatabase(run, module.params["database"])
    reason = renewal_reason(database.membership(), ca, cluster)
    result: dict[str, Any] = {"changed": bool(reason), "reason": reason, "request": ""}
    result["diff"] = {
        "before": f"{reason}\n" if reason else "",
        "after": f"a certificate for the cluster {cluster}, signed by the witness\n" if reason else "",
    }
    if not reason or module.check_mode:
        return result
    if not module.params["certificate"]:
        result["request"] = database.request(ca, cluster)
        return result
    database.accept(module.params["certificate"])
    still = renewal_reason(database.membership(), ca, cluster)
    if still:
        raise PghaError(
            f"The node imported a certificate from the witness, but {still}.",
            next_step="inspect both databases with `certutil -L -d`, then run again",
        )
    return result


def main() -> None:
    """Entry point."""
    arguments = {
        "ca": {"type": "str", "required": True},
        "cluster_name": {"type": "str", "required": True},
        "certificate": {"type": "str"},
        "database": {"type": "path", "default": "/etc/corosync/qdevice/net/nssdb"},
    }
    run_module(arguments, _join)


if __name__ == "__main__":
    main()
