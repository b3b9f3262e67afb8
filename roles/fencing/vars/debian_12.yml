---
# SPDX-License-Identifier: GPL-3.0-or-later
# One package contains all fence agents, and does not depend on the tools that they run.
__fencing_agent_packages:
  fence_ipmilan: [fence-agents, ipmitool]
  fence_idrac: [fence-agents, ipmitool]
  fence_ilo3: [fence-agents, ipmitool]
  fence_ilo4: [fence-agents, ipmitool]
  fence_ilo5: [fence-agents, ipmitool]
  fence_imm: [fence-agents, ipmitool]
  fence_redfish: [fence-agents]
  fence_vmware_rest: [fence-agents]
  fence_virsh: [fence-agents, openssh-client]
  fence_pve: [fence-agents]
  fence_apc_snmp: [fence-agents, snmp]
  fence_scsi: [fence-agents, sg3-utils]
