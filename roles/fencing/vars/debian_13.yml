---
# SPDX-License-Identifier: GPL-3.0-or-later
__fencing_agent_packages:
  fence_ipmilan: [fence-agents-ipmilan]
  fence_idrac: [fence-agents-ipmilan]
  fence_ilo3: [fence-agents-ipmilan]
  fence_ilo4: [fence-agents-ipmilan]
  fence_ilo5: [fence-agents-ipmilan]
  fence_imm: [fence-agents-ipmilan]
  fence_redfish: [fence-agents-redfish]
  fence_vmware_rest: [fence-agents-vmware-rest]
  fence_virsh: [fence-agents-virsh]
  fence_pve: [fence-agents-pve]
  fence_apc_snmp: [fence-agents-apc-snmp]
  fence_scsi: [fence-agents-scsi]
