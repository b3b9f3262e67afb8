---
# SPDX-License-Identifier: GPL-3.0-or-later
# S2 applies to any service: only Pacemaker starts it. If started at boot, it would run without its file system.
- name: Install the packages of the unit
  ansible.builtin.import_tasks: ../../common/tasks/install_packages.yml
  vars:
    __common_packages: "{{ pgha_config.service.packages }}"

- name: Record whether packages were missing
  ansible.builtin.set_fact:
    __stack_drbd_unit_packages:
      changed: "{{ __common_install is changed }}"

- name: Put the unit under Pacemaker's control
  when: not (ansible_check_mode and __stack_drbd_unit_packages is changed)
  block:
    - name: Disable the unit at boot
      ansible.builtin.systemd_service:
        name: "{{ pgha_config.service.unit }}"
        enabled: false

    # It must be stopped before Pacemaker probes it, or it would be found active on both nodes.
    - name: Stop the unit, unless Pacemaker already manages it
      ansible.builtin.systemd_service:
        name: "{{ pgha_config.service.unit }}"
        state: stopped
      when: "'filesystem' not in stack_drbd_discovered.crm.configured_resources"

    # If started manually on the passive node, it would write under the mount point, and keep doing so after the disk is mounted.
    - name: Prevent the unit from starting without its file system
      pgha.cluster.place:
        files:
          - {path: "/etc/systemd/system/{{ pgha_config.service.unit }}.service.d", state: directory, mode: "0755"}
          - path: "/etc/systemd/system/{{ pgha_config.service.unit }}.service.d/pgha.conf"
            mode: "0644"
            content: |
              # Managed by pgha.cluster. Pacemaker mounts the file system and then starts this unit.
              [Unit]
              AssertPathIsMountPoint={{ __stack_drbd_mount }}
          - {path: /etc/needrestart/conf.d, state: directory, mode: "0755"}
          - path: /etc/needrestart/conf.d/pgha-service.conf
            mode: "0644"
            content: |
              # Managed by pgha.cluster. Pacemaker would treat a restart after a library update as a failure.
              $nrconf{override_rc}{qr'^{{ pgha_config.service.unit | regex_escape }}'} = 0;
      register: __stack_drbd_drop_ins

    - name: Reload systemd
      ansible.builtin.systemd_service:
        daemon_reload: true
      when: __stack_drbd_drop_ins is changed and not ansible_check_mode

    - name: Set up the NFS server
      ansible.builtin.include_tasks: install_nfs.yml
      when: __stack_drbd_exports | length > 0
