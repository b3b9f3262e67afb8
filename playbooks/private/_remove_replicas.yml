---
# SPDX-License-Identifier: GPL-3.0-or-later
# Stops the replicas in `__pgha_removed` for good.
- name: Stop the replicas
  hosts: "{{ __pgha_removed | default([]) or ['!all'] }}"
  gather_facts: false
  ignore_unreachable: true
  vars_files: [../vars/cluster.yml]
  environment: "{{ pgha_module_environment }}"
  tasks:
    - name: Stop the services, and delete the passwords and keys
      pgha.cluster._node:
        call: replica.calls.remove
        with:
          cluster: "{{ hostvars['localhost'].pgha_config.cluster_name }}"
      register: __pgha_stopped

    - name: Name a replica that was not reached
      pgha.cluster.warn:
        msg: "{{ inventory_hostname }} is unreachable, and still has the cluster's data and passwords. Erase its disks."
      when: __pgha_stopped is unreachable
