---
# SPDX-License-Identifier: GPL-3.0-or-later
# Entry point: adds the PGDG repository. It also has pgBackRest, Patroni and the poolers, so every host that runs one needs it.
- name: Load the platform variables
  ansible.builtin.import_tasks: platform.yml

- name: Install the setup script and the key of the PGDG repository
  ansible.builtin.import_tasks: ../../common/tasks/install_packages.yml
  vars:
    __common_packages: "{{ __postgresql_common_packages }}"

- name: Add the PGDG repository
  ansible.builtin.command:
    argv: [/usr/share/postgresql-common/pgdg/apt.postgresql.org.sh, -y]
    creates: /etc/apt/sources.list.d/pgdg.*
  when: not postgresql_pgdg_mirror

- name: Add the mirror of the PGDG repository
  pgha.cluster.place:
    files:
      - path: /etc/apt/sources.list.d/pgdg.sources
        mode: "0644"
        content: |
          # Placed by pgha.cluster.
          Types: deb
          URIs: {{ postgresql_pgdg_mirror.split() | join('%20') }}
          Suites: {{ ansible_facts['distribution_release'] }}-pgdg
          Components: main
          Signed-By: {{ postgresql_pgdg_key.split() | join(' ') }}
  when: postgresql_pgdg_mirror | length > 0

# The script succeeds even if the repository is unreachable, and it runs only once.
- name: Fetch its package list
  ansible.builtin.import_tasks: ../../common/tasks/refresh_package_lists.yml
