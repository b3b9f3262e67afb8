---
# SPDX-License-Identifier: GPL-3.0-or-later
# A cluster of two nodes and a witness. Copy this directory, then change every name and address.
#
#   .venv/bin/ansible-playbook -i inventories/mine playbooks/deploy.yml
#
# The hosts need Debian 12 or 13, SSH access as root or as a user with sudo, and no PostgreSQL. If PostgreSQL is installed but has
# never been used, run this on each node first: pg_dropcluster --stop 15 main (17 on Debian 13).
all:
  children:
    # The nodes that hold the data. Use their real host names (`hostname`), which become the node names in the cluster.
    pgha_database:
      # vars: {ansible_become: true} # if ansible_user is not root
      hosts:
        db1:
          # The SSH address. Prefer the management network, which stays up when the others fail.
          ansible_host: 192.0.2.11
          # The host's own address in each network of group_vars/all.yml, without a prefix length. They must already be configured
          # on the host; the cluster adds only the VIPs.
          pgha_addresses:
            public: 198.51.100.11
            replication: 203.0.113.11
            management: 192.0.2.11
          # How the other node powers this one off. Without that proof there is no failover. List one device per power supply
          # path; different levels are tried in order (fencing topology).
          # An on-board BMC or a hypervisor fails with its host: add a second level (docs/guides/fencing.md).
          # For a virtual machine, use its hypervisor:
          # pgha_fence_devices:
          #   - name: fence-db1
          #     agent: fence_vmware_rest # or fence_pve, with plug: the VM ID and pve_node_auto: 1
          #     options: {ip: vcenter.example.com, ssl: 1, username: fencing, plug: db1} # plug: the VM's name
          #     secrets: {password: "{{ vault_fence_db1_password }}"}
          pgha_fence_devices:
            - name: fence-db1
              agent: fence_ipmilan
              level: 1
              options:
                ip: 192.0.2.111 # the BMC (iDRAC, iLO, XCC, …) of this node
                ipport: 623
                username: fencing # a dedicated account that may only control power
                lanplus: 1
                cipher: 17 # 3 if the BMC does not support 17
                privlvl: operator
              # Only root can read these on the nodes. Take them from a vault; never write them here in plain text.
              secrets:
                password: "{{ vault_fence_db1_password }}"
        db2:
          ansible_host: 192.0.2.12
          pgha_addresses:
            public: 198.51.100.12
            replication: 203.0.113.12
            management: 192.0.2.12
          pgha_fence_devices:
            - name: fence-db2
              agent: fence_ipmilan
              level: 1
              options:
                ip: 192.0.2.112
                ipport: 623
                username: fencing
                lanplus: 1
                cipher: 17
                privlvl: operator
              secrets:
                password: "{{ vault_fence_db2_password }}"
    # The witness: a small third host that holds no data and breaks ties. Without it, the node that fences first wins, and after
    # both nodes lose power, neither starts without the other. It must not run on either node or share a power supply with one.
    pgha_vote:
      # vars: {ansible_become: true} # if ansible_user is not root
      hosts:
        vote1:
          ansible_host: 192.0.2.19
          pgha_addresses:
            public: 198.51.100.19
            management: 192.0.2.19
