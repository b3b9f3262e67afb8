---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Install pgBackRest, to read the source's repository
  ansible.builtin.import_tasks: ../../common/tasks/install_packages.yml
  vars:
    __common_packages: [pgbackrest]
  when: __common_site_peer.kind == 'repository'

- name: Install pgha-site
  pgha.cluster.node_code:
    programs: {/usr/local/sbin/pgha-site: site.daemon}

- name: Write its configuration and units
  pgha.cluster.place:
    files: "{{ __common_site_files }}"

- name: Write the credentials for the source
  pgha.cluster.place:
    files: "{{ __common_site_credentials }}"
  diff: false

# A restart leaves PostgreSQL running.
- name: Run pgha-site, now and at boot
  pgha.cluster.daemon:
    name: pgha-site.service
    files: [/usr/lib/pgha/current, /etc/pgha/site.json, "{{ __common_site_directory }}", /etc/systemd/system/pgha-site.service]
