---
# SPDX-License-Identifier: GPL-3.0-or-later
# Applies only who may connect, to a PgBouncer that is deployed.
- name: Look for PgBouncer
  pgha.cluster._node:
    call: proxy.installed.read_deployed
  register: __pgbouncer_deployed

- name: Apply who may connect to PgBouncer
  when: __pgbouncer_deployed.proxies.pgbouncer.configured
  block:
    - name: Write the HBA file of PgBouncer
      pgha.cluster.place:
        files:
          - {path: "{{ __pgbouncer_directory }}/hba.conf", mode: "0644", content: "{{ lookup('ansible.builtin.template', 'hba.conf.j2') }}"}

    - name: Reload PgBouncer
      pgha.cluster.place:
        services:
          - name: "{{ __pgbouncer_unit | basename }}"
            files: ["{{ __pgbouncer_directory }}/hba.conf"]
            on_change: reloaded
