---
# SPDX-License-Identifier: GPL-3.0-or-later
# The profile is attached to a wrapper that only postgres may run, so that bwrap stays restricted for every other user.
- name: Check whether AppArmor restricts user namespaces
  ansible.builtin.stat:
    path: /proc/sys/kernel/apparmor_restrict_unprivileged_userns
    get_checksum: false
  register: __pgbackrest_restriction

- name: Write the wrapper and its profile
  pgha.cluster.place:
    files:
      - path: /usr/local/sbin/pgha-bwrap
        group: postgres
        mode: "0750"
        content: |
          #!/bin/sh
          exec bwrap "$@"
      - path: /etc/apparmor.d/pgha-bwrap
        mode: "0644"
        content: |
          # Placed by pgha.cluster.
          abi <abi/4.0>,
          profile pgha-bwrap /usr/local/sbin/pgha-bwrap flags=(unconfined) {
            userns,
          }
  register: __pgbackrest_profile
  when: __pgbackrest_restriction.stat.exists

- name: Load the profile
  ansible.builtin.command:
    argv: [apparmor_parser, --replace, /etc/apparmor.d/pgha-bwrap]
  changed_when: __pgbackrest_profile is changed
  when: __pgbackrest_restriction.stat.exists and not ansible_check_mode
