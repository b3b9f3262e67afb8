---
# SPDX-License-Identifier: GPL-3.0-or-later
DOCUMENTATION:
  name: export_primitives
  short_description: Return the Pacemaker resources for NFS exports
  version_added: 0.2.0
  author:
    - pgha.cluster contributors (@pgha)
  description:
    - Returns one C(ocf:heartbeat:exportfs) resource for each export and client network.
  options:
    _input:
      description: The validated C(exports) of C(pgha_service).
      type: list
      elements: dict
      required: true

EXAMPLES: |
  resources: "{{ [{'path': '/srv/nfs/data', 'clients': ['192.0.2.0/24']}] | pgha.cluster.export_primitives }}"

RETURN:
  _value:
    description: The C(id), C(directory), C(clientspec), C(options) and C(fsid) of each.
    type: list
    elements: dict
