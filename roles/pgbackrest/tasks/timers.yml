---
# SPDX-License-Identifier: GPL-3.0-or-later
# Entry point, for when the stanza exists.
- name: Write the timers
  pgha.cluster.place:
    files:
      - path: "/etc/systemd/system/{{ __pgbackrest_unit }}-{{ __pgbackrest_job }}.service"
        mode: "0644"
        content: "{{ lookup('ansible.builtin.template', 'job.service.j2') }}"
      - path: "/etc/systemd/system/{{ __pgbackrest_unit }}-{{ __pgbackrest_job }}.timer"
        mode: "0644"
        content: "{{ lookup('ansible.builtin.template', 'job.timer.j2') }}"
  loop: "{{ __pgbackrest_schedules | list }}"
  loop_control:
    loop_var: __pgbackrest_job

- name: Start the timers, now and at boot
  pgha.cluster.daemon:
    name: "{{ __pgbackrest_unit }}-{{ item }}.timer"
    files: ["/etc/systemd/system/{{ __pgbackrest_unit }}-{{ item }}.timer"]
  loop: "{{ __pgbackrest_schedules | list }}"

- name: Remove the timers that are turned off
  ansible.builtin.import_tasks: remove_units.yml
  vars:
    __pgbackrest_unwanted: "{{ __pgbackrest_commands | difference(__pgbackrest_schedules) | map('regex_replace', '$', '.timer') }}"
