---
# SPDX-License-Identifier: GPL-3.0-or-later
# Whether each server can be powered off by another one: asked, not assumed. Switches no power.
#
#   ansible-playbook -i <inventory> playbooks/fence_check.yml
#
# With -e pgha_fence_test=n2 the standby n2 is really powered off and has to come back. A device that cannot tell whose it
# is needs -e pgha_fence_test_unproven=true too: if it is another server's, that one is powered off, the primary perhaps.
- name: (1/4) Refuse
  ansible.builtin.import_playbook: refuse.yml

- name: (2/4) Ask the servers
  hosts: pgha_database
  gather_facts: false
  ignore_unreachable: true
  vars_files: [vars/cluster.yml]
  environment: "{{ pgha_module_environment }}"
  tasks:
    - name: See all of them
      ansible.builtin.import_tasks: tasks/all_servers.yml

    - name: Know the platform
      ansible.builtin.setup:
        gather_subset: ["!all", "!min", distribution]

    - name: Observe
      ansible.builtin.include_role:
        name: "pgha.cluster.stack_{{ __pgha_stack }}"
        tasks_from: observe
      when: ansible_facts['distribution'] is defined

- name: (3/4) Judge
  hosts: localhost
  become: false
  gather_facts: false
  vars_files: [vars/cluster.yml]
  tasks:
    - name: Join what they said
      pgha.cluster.cluster_status:
        servers: "{{ hostvars | pgha.cluster.observed(groups['pgha_database'], __pgha_stack) }}"
        expected: "{{ pgha_expected }}"
      register: pgha_status

    - name: Refuse to call it good
      ansible.builtin.assert:
        that: item.value.verdict == 'safe'
        success_msg: "The device of {{ item.key }} answers another server, and is its own. That it may switch the power shows -e pgha_fence_test={{ item.key }}"
        fail_msg: "{{ item.key }}: {{ item.value.verdict }}: {{ item.value.reasons | map(attribute='message') | join('; ') }}"
      loop: "{{ pgha_status.report.fencing | dict2items }}"
      loop_control:
        label: "{{ item.key }}"
      # What a test proves is judged before it and after it; that nobody has proven the other devices yet is no reason against it.
      when: __pgha_fence_test == ''

- name: (4/4) Test one device for real, if that is wanted
  hosts: pgha_database
  gather_facts: false
  any_errors_fatal: true
  vars_files: [vars/cluster.yml]
  environment: "{{ pgha_module_environment }}"
  tasks:
    - name: Leave out all servers but the one that powers off
      ansible.builtin.meta: end_host
      when: __pgha_fence_test == '' or inventory_hostname != groups['pgha_database'] | difference([__pgha_fence_test]) | first

    - name: Refuse the name of no database server
      ansible.builtin.assert:
        that: __pgha_fence_test in groups['pgha_database']
        fail_msg: "{{ __pgha_fence_test }} is no database server. They are: {{ groups['pgha_database'] | join(', ') }}."

    - name: Power off and see it come back
      ansible.builtin.include_role:
        name: "pgha.cluster.stack_{{ __pgha_stack }}"
        tasks_from: fence_test
