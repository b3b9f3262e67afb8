---
# SPDX-License-Identifier: GPL-3.0-or-later
# S2: by default the package creates a cluster and the distribution starts it. This must run before the packages are installed, also
# when another role installs them.
- name: Keep the packages from creating a default cluster
  pgha.cluster.place:
    files:
      - {path: /etc/postgresql-common, state: directory, mode: "0755"}
      - {path: /etc/postgresql-common/createcluster.d, state: directory, mode: "0755"}
      - path: /etc/postgresql-common/createcluster.d/pgha.conf
        mode: "0644"
        content: |
          # Placed by pgha.cluster.
          create_main_cluster = false
  when: __postgresql_packages is not subset((host_installed | default('')).split())
