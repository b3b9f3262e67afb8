---
# SPDX-License-Identifier: GPL-3.0-or-later
# Who is primary, where the addresses are, how far the standby is, whether fencing is proven, what is wrong, what to do.
# Changes nothing.
#
#   ansible-playbook -i <inventory> playbooks/status.yml [-e pgha_status_file=status.json]
- name: (1/2) Ask the servers
  hosts: pgha_database
  gather_facts: false
  ignore_unreachable: true
  # The answer of one server must not wait for another one that hangs.
  strategy: ansible.builtin.free
  vars_files: [vars/cluster.yml]
  environment: "{{ pgha_module_environment }}"
  tasks:
    - name: See all of them
      ansible.builtin.import_tasks: tasks/all_servers.yml

    - name: Leave out a server that is being removed
      ansible.builtin.meta: end_host
      when: inventory_hostname == pgha_leaving | default('')

    - name: Know the platform
      ansible.builtin.setup:
        gather_subset: ["!all", "!min", distribution]
      # A playbook that ends with this has asked already.
      when: ansible_facts['distribution'] is not defined

    - name: Observe
      ansible.builtin.include_role:
        name: "pgha.cluster.stack_{{ __pgha_stack }}"
        tasks_from: observe
      when: ansible_facts['distribution'] is defined

- name: (2/2) Join what they said
  hosts: localhost
  become: false
  gather_facts: false
  vars_files: [vars/cluster.yml]
  tasks:
    - name: Judge
      pgha.cluster.cluster_status:
        servers: "{{ hostvars | pgha.cluster.observed(pgha_topology.database, __pgha_stack) }}"
        expected: "{{ pgha_expected }}"
        # As seen from where this was called: a module would look from the playbook's own directory.
        path: "{{ __pgha_status_file | expanduser | realpath if __pgha_status_file else '' }}"
      register: pgha_status

    - name: Status
      ansible.builtin.debug:
        msg: "{{ pgha_status.lines | join('\n') }}"
