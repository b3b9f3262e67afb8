---
# SPDX-License-Identifier: GPL-3.0-or-later
# The lab. Its name and addresses differ from those of the other inventories, so that all can run at the same time.
lab_name: demoproxy
lab_prefix: "10.69"
lab_directory: "/var/lib/pgha-lab/{{ lab_name }}"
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
pgha_stack: pacemaker
pgha_cluster_name: "{{ lab_name }}"
pgha_primary: n1
pgha_replication_mode: sync
# One network and one VIP are enough. The lab's second network is for SSH and the BMCs.
pgha_networks:
  public: "{{ lab_prefix }}.0.0/24"
pgha_virtual_addresses:
  write: "{{ lab_prefix }}.0.100"
pgha_client_networks:
  - "{{ lab_prefix }}.0.0/24"
lab_subnets:
  public: "{{ lab_prefix }}.0.0/24"
  management: "{{ lab_prefix }}.2.0/24"

# Stored with the lab's other secrets, so that they are removed with the lab.
pgha_secrets_file: "{{ lab_directory }}/secrets.yml"
# The commands that the status suggests also select the lab, unless it is the default one.
pgha_playbook_options: >-
  {{ '' if (lab_name, lab_prefix) == ('demoproxy', '10.69') else '-e lab_name=' ~ lab_name ~ ' -e lab_prefix=' ~ lab_prefix }}
# The cluster's own ports are closed to other hosts.
pgha_firewall: true

# The lab's servers share this machine's memory.
pgha_memory: 1GB

pgha_users:
  - name: pgha_test
    password: "{{ lookup('ansible.builtin.password', lab_directory ~ '/app_password', chars=['ascii_letters', 'digits']) }}"
pgha_databases:
  - {name: pgha_test, owner: pgha_test}

pgha_haproxy: true
# Transaction mode on every version, because only that is paused in a switchover.
pgha_pgbouncer: {settings: {pool_mode: transaction}}
pgha_pgpool: {settings: {database_redirect_preference_list: ".*:standby"}}
pgha_proxy_vip: "{{ lab_prefix }}.0.102"
