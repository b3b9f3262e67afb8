---
# SPDX-License-Identifier: GPL-3.0-or-later
# Both database servers at once, after deploy.
- name: Make the first data
  ansible.builtin.include_tasks: "{{ 'first_shared.yml' if __stack_drbd_shared | bool else 'first.yml' }}"
  when: not (__stack_drbd_configured | bool) and not ansible_check_mode

- name: Configure the cluster
  pgha.cluster.crm_config:
    name: pgha
    config: "{{ lookup('ansible.builtin.template', 'cluster.crm.j2') }}"
    # The agents ask for these each time: a newer release calls another program, or takes the address in another way.
    without_restart: {disk: [unfence_if_all_uptodate], postgresql: [pgctl, psql, logfile], write-address: [preferred_lft]}
    # The last of the group: it also stops for whatever stops below it.
    keep_running: "{{ [] if 'restart' in __stack_drbd_input_accept else [__stack_drbd_service] }}"
    wait: "{{ stack_drbd_wait_seconds }}"
  register: __stack_drbd_foretold
  run_once: true
  when: not (ansible_check_mode and __fencing_installed is changed)

- name: Show what the cluster would do
  ansible.builtin.debug:
    msg: "{{ __stack_drbd_foretold.lines | default('A check installs no fence agent, and without it the cluster cannot be asked.') }}"
  run_once: true
  when: ansible_check_mode and __stack_drbd_foretold.lines | default('unknown') | length > 0

# The ping agent hands its dampening to pacemaker-attrd only when it starts.
- name: Put the dampening of the connectivity attribute in effect
  ansible.builtin.command:
    argv: [attrd_updater, --name, connectivity, --update-delay, --delay, "{{ stack_drbd_timeouts.pacemaker.ping_dampen_seconds }}s"]
  changed_when: __stack_drbd_foretold is changed
  run_once: true
  when: __stack_drbd_input_ping_targets | length > 0 and not pgha_data_plan.first and not ansible_check_mode

- name: Forget the fence devices that it has no more
  ansible.builtin.include_role:
    name: pgha.cluster.fencing
    tasks_from: forget

- name: Record what the cluster has to know of the servers
  ansible.builtin.include_tasks: record.yml

- name: See the service run on one server
  ansible.builtin.include_tasks: answers.yml
  when: not ansible_check_mode

- name: Make the roles of the cluster
  ansible.builtin.include_role:
    name: pgha.cluster.postgresql
    tasks_from: users.yml
  when:
    - not (__stack_drbd_unit | bool)
    - (__stack_drbd_postgres.postgres | default(stack_drbd_discovered.postgres)).role | default('') == 'primary'

- name: Load the settings that an interrupted run has left behind
  ansible.builtin.include_role:
    name: pgha.cluster.stack_pacemaker
    tasks_from: load
  vars:
    stack_pacemaker_discovered: "{{ stack_drbd_discovered }}"
  when: __stack_drbd_active | bool and not (__stack_drbd_unit | bool)
