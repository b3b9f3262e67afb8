---
# SPDX-License-Identifier: GPL-3.0-or-later
# After install_unit.yml. Only NFS 4.1 and later: their clients report the end of their reclaim, which ends the grace period early.
- name: Configure the NFS server
  pgha.cluster.place:
    files:
      - {path: /etc/nfs.conf.d, state: directory, mode: "0755"}
      - {path: /etc/nfs.conf.d/pgha.conf, mode: "0644", content: "{{ lookup('ansible.builtin.template', 'nfs.conf.j2') }}"}
      - {path: /usr/local/sbin/pgha-nfs-server, mode: "0755", content: "{{ lookup('ansible.builtin.file', 'pgha-nfs-server', rstrip=false) }}"}
      - path: /etc/systemd/system/nfs-server.service.d/pgha-scope.conf
        mode: "0644"
        content: |
          # Managed by pgha.cluster. The host name is the server's scope, and clients reclaim their locks only within the same scope.
          [Service]
          ExecStart=
          ExecStart=/usr/bin/unshare --uts /bin/sh -c 'hostname {{ pgha_config.cluster_name }} && exec /usr/sbin/rpc.nfsd'
  register: __stack_drbd_nfs_files

# They would keep /var/lib/nfs busy.
- name: Mask the services of NFS 3
  ansible.builtin.file:
    path: "/etc/systemd/system/{{ item }}"
    src: /dev/null
    state: link
    follow: false
  loop: [rpc-statd.service, rpc-statd-notify.service]
  register: __stack_drbd_nfs_masked

- name: Reload systemd
  ansible.builtin.systemd_service:
    daemon_reload: true
  when: (__stack_drbd_nfs_files is changed or __stack_drbd_nfs_masked is changed) and not ansible_check_mode

# A new cluster copies them to its disk.
- name: Create the exported directories
  ansible.builtin.file:  # noqa: risky-file-permissions - clients may change the mode
    path: "{{ item.path }}"
    state: directory
    owner: "{{ item.owner | default(omit) }}"
    group: "{{ item.group | default(omit) }}"
    follow: false
  loop: "{{ __stack_drbd_exports }}"
  loop_control:
    label: "{{ item.path }}"
  when: __stack_drbd_active | bool or not (__stack_drbd_configured | bool)
