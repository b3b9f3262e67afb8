---
# SPDX-License-Identifier: GPL-3.0-or-later
__common_pacemaker_topology: "{{ pgha_topology }}"
__common_pacemaker_watch: /usr/local/sbin/pgha-watch

# Installed before the resource agent that sources it: a running cluster calls that every second, and treats an error as a crash.
__common_pacemaker_library_files:
  - {path: /usr/local/lib/pgha, state: directory, mode: "0755"}
  - path: /usr/local/lib/pgha/ocf-shellfuncs
    mode: "0644"
    content: "{{ lookup('ansible.builtin.file', 'ocf-shellfuncs', rstrip=false) }}"
__common_pacemaker_programs:
  /usr/local/sbin/pgha-watch: daemons.postmaster_watch
  # The path that pgha-pg-ctl calls in both Pacemaker stacks.
  /usr/local/lib/pgha/shutdown.py: postgres.shutdown
__common_pacemaker_watch_files:
  - path: /etc/systemd/system/pgha-watch.service
    mode: "0644"
    content: "{{ lookup('ansible.builtin.template', 'pgha-watch.service.j2') }}"

# Normalized user variables. Read them only here: a task cannot overwrite a value that -e has set.
__common_pacemaker_input_cluster_name: "{{ pgha_cluster_name | pgha.cluster.normalise('cluster_name') }}"
__common_pacemaker_input_fence_test: "{{ pgha_fence_test | pgha.cluster.normalise('fence_test') }}"
__common_pacemaker_input_fence_test_unproven: "{{ pgha_fence_test_unproven | pgha.cluster.normalise('fence_test_unproven') }}"
__common_pacemaker_input_ping_targets: "{{ pgha_ping_targets | pgha.cluster.normalise('ping_targets') }}"
