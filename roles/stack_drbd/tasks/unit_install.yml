---
# SPDX-License-Identifier: GPL-3.0-or-later
# S2 holds for any service: nothing but the cluster starts it. Started at boot, it would run without its directory.
- name: Install the packages of the unit
  ansible.builtin.import_tasks: ../../common/tasks/install_packages.yml
  vars:
    __common_packages: "{{ __stack_drbd_input_service.packages }}"

- name: Record whether packages were missing
  ansible.builtin.set_fact:
    __stack_drbd_unit_packages:
      changed: "{{ __common_install is changed }}"

- name: Hand the unit to the cluster
  when: not (ansible_check_mode and __stack_drbd_unit_packages is changed)
  block:
    - name: Keep the unit from starting at boot
      ansible.builtin.systemd_service:
        name: "{{ __stack_drbd_input_service.unit }}"
        enabled: false

    # What the cluster runs elsewhere has to be stopped here before it looks: it would take it for started twice.
    - name: Stop the unit, unless it runs in the cluster
      ansible.builtin.systemd_service:
        name: "{{ __stack_drbd_input_service.unit }}"
        state: stopped
      when: "'filesystem' not in stack_drbd_discovered.crm.configured_resources"

    # Started by hand on the other server, it would run without its disk, write below the mount, and go on there when the disk comes.
    - name: Let nobody start the unit without its disk
      pgha.cluster.place:
        files:
          - {path: "/etc/systemd/system/{{ __stack_drbd_input_service.unit }}.service.d", state: directory, mode: "0755"}
          - path: "/etc/systemd/system/{{ __stack_drbd_input_service.unit }}.service.d/pgha.conf"
            mode: "0644"
            content: |
              # Placed by pgha.cluster. The cluster mounts the disk, and starts this unit after it.
              [Unit]
              AssertPathIsMountPoint={{ __stack_drbd_mount }}
          - {path: /etc/needrestart/conf.d, state: directory, mode: "0755"}
          - path: /etc/needrestart/conf.d/pgha-service.conf
            mode: "0644"
            content: |
              # Placed by pgha.cluster. The cluster would take a restart after an update of a library for a failure.
              $nrconf{override_rc}{qr'^{{ __stack_drbd_input_service.unit | regex_escape }}'} = 0;
      register: __stack_drbd_unit_bound

    - name: Let systemd read it
      ansible.builtin.systemd_service:
        daemon_reload: true
      when: __stack_drbd_unit_bound is changed and not ansible_check_mode
