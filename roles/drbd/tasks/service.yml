---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Prepare the device for Pacemaker
  when: not (ansible_check_mode and __drbd_install is changed)
  block:
    # Pacemaker brings the device up. At boot, this unit would wait for the peer before Pacemaker starts.
    - name: Disable the distribution's DRBD unit
      ansible.builtin.systemd_service:
        name: "{{ __drbd_unit }}"
        enabled: false

    - name: Prepare the backing device
      pgha.cluster._node:
        call: storage.drbd.backing.prepare
        with:
          resource: "{{ drbd_resource }}"
          device: "{{ (__drbd_mine | first).disk }}"
          cluster: "{{ drbd_cluster }}"
          overwrite_signature: "{{ drbd_overwrite_signature }}"
      register: __drbd_prepared
      when: not (ansible_check_mode and __drbd_file is changed)

    - name: Apply a changed resource file to the running device
      pgha.cluster.drbd_resource:
        resource: "{{ drbd_resource }}"
        state: adjusted
      when: not (ansible_check_mode and __drbd_file is changed)
