---
# SPDX-License-Identifier: GPL-3.0-or-later
# The lab. Its name and addresses differ from those of the other inventories, so that all can run at the same time.
lab_name: demothree
lab_prefix: "10.62"
lab_directory: "/var/lib/pgha-lab/{{ lab_name }}"

# SSH access. A connection to a host that lost power fails within seconds instead of hanging.
ansible_user: root
ansible_python_interpreter: /usr/bin/python3
ansible_ssh_common_args: >-
  -o IdentityFile={{ lab_directory }}/ssh/id_ed25519 -o IdentitiesOnly=yes
  -o UserKnownHostsFile={{ lab_directory }}/known_hosts -o StrictHostKeyChecking=yes
  -o ConnectTimeout=5 -o ServerAliveInterval=2 -o ServerAliveCountMax=3

# The cluster.
pgha_stack: vote
pgha_cluster_name: "{{ lab_name }}"
pgha_primary: n1
pgha_replication_mode: sync
pgha_etcd: true
pgha_networks:
  public: "{{ lab_prefix }}.0.0/24"
pgha_client_networks:
  - "{{ lab_prefix }}.0.0/24"

# Stored with the lab's other secrets, so that they are removed with the lab.
pgha_secrets_file: "{{ lab_directory }}/secrets.yml"
# The commands that the status suggests also select the lab, unless it is the default one.
pgha_playbook_options: >-
  {{ '' if (lab_name, lab_prefix) == ('demothree', '10.62') else '-e lab_name=' ~ lab_name ~ ' -e lab_prefix=' ~ lab_prefix }}
# The cluster's own ports are closed to other hosts.
pgha_firewall: true

# The lab's servers share this machine's memory.
pgha_memory: 1GB
