---
# SPDX-License-Identifier: GPL-3.0-or-later
# postgresql.service starts every cluster on the host, including unrelated ones. A host that has just got PostgreSQL has none.
- name: Keep the other clusters starting at boot
  pgha.cluster._node:
    call: postgres.provision.enable_other_instances
    with:
      own: "{{ postgresql_version }}-{{ postgresql_cluster }}"
  when: postgresql_managed and __postgresql_deployed and __postgresql_common_packages is not subset(host_added | default([]))

- name: Keep the shared memory when postgres logs out
  pgha.cluster._node:
    call: postgres.provision.keep_shared_memory
  when: postgresql_managed and __postgresql_inspected.removes_ipc | default(true)

# S2: an old primary that starts at boot would accept writes that no other node has.
- name: Install pgha-start-permit, and keep PostgreSQL from starting at boot
  pgha.cluster.place:
    files:
      - path: /usr/local/sbin/pgha-start-permit
        mode: "0755"
        content: "{{ lookup('ansible.builtin.template', 'pgha-start-permit.j2') }}"
      - {path: "{{ postgresql_config_directory }}/pgha-start-guard.conf", state: absent, only_if: "{{ not postgresql_managed }}"}
      - {path: "{{ __postgresql_commands }}", state: absent, only_if: "{{ __postgresql_is_packaged }}"}
    services:
      - {name: "{{ __postgresql_units | first }}", start: false, only_if: "{{ postgresql_managed and __postgresql_deployed }}"}
      - {name: "{{ __postgresql_units | last }}", start: false, only_if: "{{ postgresql_managed and __postgresql_deployed }}"}
