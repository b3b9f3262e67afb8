---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Install pgBackRest, to read the source's repository
  ansible.builtin.import_tasks: ../../common/tasks/install_packages.yml
  vars:
    __common_packages: [pgbackrest]
  when: __common_site_peer.kind == 'repository'

- name: Install and run pgha-site
  pgha.cluster.place:
    programs: {/usr/local/sbin/pgha-site: site.daemon}
    files: "{{ __common_site_files + __common_site_credentials }}"
    services:
      # A restart leaves PostgreSQL running.
      - name: pgha-site.service
        files: [/usr/lib/pgha/current, /etc/pgha/site.json, "{{ __common_site_directory }}", /etc/systemd/system/pgha-site.service]
