---
# SPDX-License-Identifier: GPL-3.0-or-later
# A cluster of two real servers and a vote host. Copy this directory, then change every name and address.
#
#   .venv/bin/ansible-playbook -i inventories/mine playbooks/deploy.yml
#
# The servers: Debian 12 or 13, reached over SSH as root or as a user with sudo, PostgreSQL not installed. Is it installed, and nobody
# has ever used it, then on each: pg_dropcluster --stop 15 main (Debian 13: 17).
all:
  children:
    # The servers with the data. Exactly two.
    # Names are those of the servers themselves (`hostname`): the cluster calls them the same.
    pgha_database:
      # vars: {ansible_become: true} # where ansible_user is not root
      hosts:
        db1:
          # How Ansible reaches the server. Best over the management network, which stays when the others are cut.
          ansible_host: 192.0.2.11
          # The server's own address on each of the networks in group_vars/all.yml, without a prefix length. They have to
          # be configured on the server already; the cluster adds only the virtual addresses. The agents hear each other
          # on every network that both servers have.
          pgha_addresses:
            public: 198.51.100.11
            replication: 203.0.113.11
            management: 192.0.2.11
          # How the other server cuts this one's power: the proof without which nobody takes over from a silent server. One
          # device for every power supply path; several with different levels are tried one after the other. Without any
          # device on both servers: pgha_replication_mode strict.
          # An on-board BMC or a hypervisor dies with its host: add a second level (roles/fencing/README.md).
          # A virtual machine has its hypervisor:
          # pgha_fence_devices:
          #   - name: fence-db1
          #     agent: fence_vmware_rest # or fence_pve, with plug: its number and pve_node_auto: 1
          #     options: {ip: vcenter.example.com, ssl: 1, username: fencing, plug: db1} # plug: the machine's name there
          #     secrets: {password: "{{ vault_fence_db1_password }}"}
          pgha_fence_devices:
            - name: fence-db1
              agent: fence_ipmilan
              level: 1
              options:
                ip: 192.0.2.111 # of the management controller (iDRAC, iLO, XCC, …) of this very server
                ipport: 623
                username: fencing # an account of its own, with the right to power and no other
                lanplus: 1
                cipher: 17 # 3 where the controller knows no better
                privlvl: operator
              # What only root may read. It comes from a vault and never stands here in the clear.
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
    # Exactly one small third server that holds no data: a database server that no longer hears the other one asks for the
    # primary through it. It must not run on either of the two, nor lose power or its switch together with one of them. It
    # needs an address in the public network, where the primary's is. It is asked over management where it has an address
    # there, else over public: best a network that stays when the others are cut.
    pgha_vote:
      # vars: {ansible_become: true} # where ansible_user is not root
      hosts:
        vote1:
          ansible_host: 192.0.2.19
          pgha_addresses:
            public: 198.51.100.19
            management: 192.0.2.19
