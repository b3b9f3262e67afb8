---
# SPDX-License-Identifier: GPL-3.0-or-later
# In check mode before the first deployment, drbdadm is not there to validate the files.
- name: Configure DRBD
  when: not (ansible_check_mode and __drbd_install is changed)
  block:
    # In a separate file, so that the diff of all other settings can be shown.
    - name: Write the shared secret
      pgha.cluster.place:
        files:
          - path: /etc/drbd.d/global_common.conf
            mode: "0600"
            content: "{{ lookup('ansible.builtin.template', 'global_common.conf.j2') }}"
            validate: "{{ __drbd_check }}"
      diff: false
      no_log: true

    - name: Write the resource file and its handlers
      pgha.cluster.place:
        files:
          - {path: "{{ __drbd_helpers | dirname }}", state: directory, mode: "0755"}
          - {path: "{{ __drbd_helpers }}", state: directory, mode: "0755"}
          - path: "{{ __drbd_helpers }}/cibadmin"
            mode: "0755"
            content: "{{ lookup('ansible.builtin.file', 'cibadmin', rstrip=false) }}"
          - path: "{{ __drbd_fence_peer }}"
            mode: "0755"
            content: "{{ lookup('ansible.builtin.template', 'pgha-fence-peer.j2') }}"
          - path: "{{ __drbd_disk_lost }}"
            mode: "0755"
            content: "{{ lookup('ansible.builtin.template', 'pgha-disk-lost.j2') }}"
          - path: /etc/drbd.d/{{ drbd_resource }}.res
            mode: "0600"
            content: "{{ lookup('ansible.builtin.template', 'resource.res.j2') }}"
            validate: "{{ __drbd_check }}"
      register: __drbd_file
