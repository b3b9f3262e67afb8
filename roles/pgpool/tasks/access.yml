---
# SPDX-License-Identifier: GPL-3.0-or-later
# Applies only who may connect, to a Pgpool-II that is deployed.
- name: Look for Pgpool-II
  pgha.cluster._node:
    call: proxy.installed.read_deployed
  register: __pgpool_deployed

- name: Apply who may connect to Pgpool-II
  when: __pgpool_deployed.proxies.pgpool.configured
  block:
    - name: Write the HBA file of Pgpool-II
      pgha.cluster.place:
        files:
          - {path: "{{ __pgpool_directory }}/pool_hba.conf", mode: "0644", content: "{{ lookup('ansible.builtin.template', 'pool_hba.conf.j2') }}"}

    - name: Reload Pgpool-II
      pgha.cluster.place:
        services:
          - name: "{{ __pgpool_unit | basename }}"
            files: ["{{ __pgpool_directory }}/pool_hba.conf"]
            on_change: reloaded
