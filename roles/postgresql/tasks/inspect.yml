---
# SPDX-License-Identifier: GPL-3.0-or-later
# Entry point: refuses a build or a configuration that a deploy could not use. Changes nothing.
- name: Check the variables
  ansible.builtin.import_tasks: preflight.yml

- name: Try the programs, and find the configuration
  pgha.cluster._node:
    call: postgres.provision.inspect
    with:
      instance: "{{ __postgresql_instance }}"
      is_own_build: "{{ __postgresql_prefix | length > 0 }}"
  register: __postgresql_inspected
