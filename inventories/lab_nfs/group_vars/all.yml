---
# SPDX-License-Identifier: GPL-3.0-or-later
# The lab. Its name and addresses differ from those of the other inventories, so that all can run at the same time.
lab_name: demonfs
lab_prefix: "10.66"
lab_directory: "/var/lib/pgha-lab/{{ lab_name }}"
# The size of each node's disk. A new disk is read completely once, which is slow on the lab's kernels.
lab_disk_megabytes: 256
lab_fence_options:
  ipport: 623
  username: admin
  lanplus: 1
  cipher: 3
  privlvl: administrator
# Created with the lab. Until then it is empty, which validation refuses.
lab_fence_password: >-
  {{ lookup('ansible.builtin.file', lab_directory ~ '/bmc_password') if (lab_directory ~ '/bmc_password') is file else '' }}

# SSH access. A connection to a host that lost power fails within seconds instead of hanging.
ansible_user: root
ansible_python_interpreter: /usr/bin/python3
ansible_ssh_common_args: >-
  -o IdentityFile={{ lab_directory }}/ssh/id_ed25519 -o IdentitiesOnly=yes
  -o UserKnownHostsFile={{ lab_directory }}/known_hosts -o StrictHostKeyChecking=yes
  -o ConnectTimeout=5 -o ServerAliveInterval=2 -o ServerAliveCountMax=3

# The cluster.
pgha_stack: drbd
pgha_cluster_name: "{{ lab_name }}"
pgha_primary: n1
pgha_replication_mode: sync
pgha_networks:
  public: "{{ lab_prefix }}.0.0/24"
  replication: "{{ lab_prefix }}.1.0/24"
  management: "{{ lab_prefix }}.2.0/24"
pgha_virtual_addresses:
  write: "{{ lab_prefix }}.0.100"
pgha_ping_targets:
  - "{{ lab_prefix }}.0.1"
pgha_accept_split_brain: false
pgha_service:
  directory: /srv/nfs
  exports:
    - {path: /srv/nfs/data, clients: "{{ lab_prefix }}.0.0/24", owner: nobody}
    - {path: /srv/nfs/other, clients: [192.0.2.7, "2001:db8::/64"], options: ro}
# Stored with the lab's other secrets, so that they are removed with the lab.
pgha_secrets_file: "{{ lab_directory }}/secrets.yml"
# The commands that the status suggests also select the lab, unless it is the default one.
pgha_playbook_options: >-
  {{ '' if (lab_name, lab_prefix) == ('demonfs', '10.66') else '-e lab_name=' ~ lab_name ~ ' -e lab_prefix=' ~ lab_prefix }}
# The machines' kernel does not support nftables tables of the family inet.
pgha_firewall: false
