---
# SPDX-License-Identifier: GPL-3.0-or-later
# Proves failover on your own cluster. It writes to a scratch database through the write VIP, injects each fault, waits until the
# cluster is redundant again, and checks every acknowledged commit. It writes a JSON and an HTML report, and fails if a commit
# was lost or two nodes accepted writes. Your clients are interrupted as in a real failover. With --check it only shows the plan.
# On a standby cluster it runs the site drill instead, which tests a takeover on one node and interrupts no client of the source.
#
#   ansible-playbook -i <inventory> playbooks/drill.yml [-e pgha_confirm=<cluster>] [-e pgha_drill_faults=switchover,kill]
#   ansible-playbook -i <standby cluster> playbooks/drill.yml [-e pgha_drill_hold=true] [-e pgha_target=n2]
- name: Validate the inventory
  ansible.builtin.import_playbook: validate.yml

- name: Show the status
  ansible.builtin.import_playbook: private/_status.yml

- name: Plan the drill
  hosts: localhost
  become: false
  any_errors_fatal: true
  gather_facts: false
  vars_files: [vars/cluster.yml]
  tasks:
    - name: Check the preconditions
      pgha.cluster._check:
        call: operations.drill.check
        with:
          expected: "{{ pgha_config.expected }}"
          faults: "{{ pgha_config.drill_faults }}"
          accept: "{{ pgha_config.accept }}"
          client: "{{ pgha_config.drill_client }}"
          target: "{{ pgha_config.target }}"
          hold: "{{ pgha_config.drill_hold }}"
      register: pgha_drill

    - name: Check that the client is known
      ansible.builtin.assert:
        that: pgha_config.drill_client == 'localhost' or pgha_config.drill_client in groups['all']
        fail_msg: "pgha_drill_client is {{ pgha_config.drill_client }}, which is not a host of the inventory."
        quiet: true

    - name: Show the plan
      ansible.builtin.debug:
        msg: "{{ pgha_drill.lines }}"

- name: Confirm the drill
  hosts: localhost
  become: false
  any_errors_fatal: true
  gather_facts: false
  vars_files: [vars/cluster.yml]
  vars_prompt:
    - name: pgha_confirm
      prompt: Type the name of the cluster to start the drill
      private: false
  tasks:
    - name: Stop in check mode
      ansible.builtin.meta: end_play
      when: ansible_check_mode

    - name: Check the confirmation
      ansible.builtin.assert:
        that: pgha_config.confirm == pgha_config.cluster_name
        fail_msg: >-
          The drill was not confirmed, and nothing was changed. Type {{ pgha_config.cluster_name }}, or add
          -e pgha_confirm={{ pgha_config.cluster_name }}.
        quiet: true

    # Now, so that a drill does not end without a place for its report.
    - name: Create the directory for the report
      ansible.builtin.file:  # noqa: risky-file-permissions - an existing directory keeps its mode
        path: "{{ pgha_config.output_path }}"
        state: directory

    - name: Check that it is writable
      ansible.builtin.command:
        argv: [test, -w, "{{ pgha_config.output_path }}"]
      changed_when: false

    - name: Generate the password of the drill's role
      ansible.builtin.set_fact:
        __pgha_drill_password: "{{ lookup('ansible.builtin.password', '/dev/null', length=32, chars=['ascii_letters', 'digits']) }}"
      no_log: true

- name: Run the site drill on a standby cluster
  hosts: pgha_database
  any_errors_fatal: true
  max_fail_percentage: 99
  gather_facts: false
  vars_files: [vars/cluster.yml]
  environment: "{{ pgha_module_environment }}"
  tasks:
    - name: Skip the other nodes
      ansible.builtin.meta: end_host
      when: inventory_hostname != hostvars['localhost']['pgha_drill']['node'] | default('')

    - name: Take over in private
      pgha.cluster._node:
        call: site.calls.rehearse
        with:
          hold: "{{ pgha_config.drill_hold }}"
          force: "{{ pgha_config.rebuild != 'cheapest' }}"
          accept: "{{ pgha_config.accept }}"
      register: __pgha_drill_site

    - name: Load the PostgreSQL paths of this platform
      ansible.builtin.include_role:
        name: pgha.cluster.postgresql
        tasks_from: platform
        public: true

    - name: Guard the copy against a start by hand
      ansible.builtin.include_role:
        name: pgha.cluster.common_site
        tasks_from: guard

- name: Run the drill
  hosts: pgha_database
  any_errors_fatal: true
  gather_facts: false
  vars_files: [vars/cluster.yml]
  environment: "{{ pgha_module_environment }}"
  tasks:
    - name: Stop in check mode, and on a standby cluster
      ansible.builtin.meta: end_play
      when: ansible_check_mode or 'node' in hostvars['localhost']['pgha_drill']

    - name: Run the faults
      block:
        - name: Wait until the cluster is steady
          pgha.cluster._node:
            call: drill.recovery.wait_for_redundancy
            with:
              steady: 0
              timeout: 30
          register: __pgha_drill_roles

        - name: Create the scratch database
          pgha.cluster._node:
            call: drill.database.create
            with:
              password: "{{ hostvars['localhost']['__pgha_drill_password'] }}"

        - name: Start the client
          ansible.builtin.import_tasks: tasks/drill_traffic.yml
          vars:
            __pgha_drill_state: started

        - name: Run one fault after the other
          ansible.builtin.include_tasks: tasks/drill_fault.yml
          loop: "{{ hostvars['localhost']['pgha_drill']['faults'] }}"
          loop_control:
            loop_var: __pgha_drill_fault
      rescue:
        # The report contains it, and the playbook fails after writing that.
        - name: Note why the drill was aborted
          ansible.builtin.set_fact:
            __pgha_drill_error: "{{ ansible_failed_task.name }}: {{ ansible_failed_result.msg | default('failed') }}"
          when: ansible_failed_result is defined

    # After an error on one node, the others would be left out of the clean-up and the report.
    - name: Continue on all nodes
      ansible.builtin.meta: clear_host_errors

    - name: Check the commits and stop the client
      ansible.builtin.import_tasks: tasks/drill_traffic.yml
      vars:
        __pgha_drill_state: stopped

- name: Clean up after the drill
  hosts: pgha_database
  gather_facts: false
  ignore_unreachable: true
  vars_files: [vars/cluster.yml]
  environment: "{{ pgha_module_environment }}"
  tasks:
    - name: Stop in check mode, and on a standby cluster
      ansible.builtin.meta: end_play
      when: ansible_check_mode or 'node' in hostvars['localhost']['pgha_drill']

    - name: Read the events of the node
      pgha.cluster._node:
        call: drill.recovery.read_events
      register: __pgha_drill_log

    - name: Drop the scratch database
      pgha.cluster._node:
        call: drill.database.drop

- name: Report the drill
  hosts: localhost
  become: false
  gather_facts: false
  vars_files: [vars/cluster.yml]
  tasks:
    - name: Stop in check mode
      ansible.builtin.meta: end_play
      when: ansible_check_mode

    - name: Write the reports
      pgha.cluster._check:
        call: operations.drill.write_report
        with:
          expected: "{{ pgha_config.expected }}"
          faults: "{{ pgha_drill.faults }}"
          takeover: "{{ hostvars[pgha_drill.node]['__pgha_drill_site']['takeover'] if 'node' in pgha_drill else omit }}"
          figures: "{{ {} if 'node' in pgha_drill else hostvars[groups['pgha_database'] | first]['__pgha_drill_traffic']['figures'] }}"
          events: "{{ groups['pgha_database'] | map('extract', hostvars, ['__pgha_drill_log', 'events']) | select('defined') | flatten }}"
          error: "{{ groups['pgha_database'] | map('extract', hostvars, '__pgha_drill_error') | select('defined') | unique | join('; ') }}"
          directory: "{{ pgha_config.output_path }}"
      register: __pgha_drill_report

    - name: Result of the drill
      ansible.builtin.debug:
        msg: "{{ __pgha_drill_report.lines }}"

    - name: Fail unless the drill has passed
      ansible.builtin.assert:
        that: __pgha_drill_report.report.passed
        fail_msg: "The drill has failed. {{ __pgha_drill_report.report.problems | join(' ') }} Run the status playbook."
        quiet: true
