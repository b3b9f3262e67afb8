---
# SPDX-License-Identifier: GPL-3.0-or-later
# [{name, server, agent, level, options: {...}, secrets: {password: ...}}], the same list on every node.
fencing_devices: []
# fencing_self, this node's name as the devices' server key has it, has no default and must be given.
fencing_directory: /etc/pgha/fencing
# The packages of fence agents that this role does not know: {agent: [package, ...]}.
fencing_packages: {}
