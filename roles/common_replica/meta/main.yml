---
# SPDX-License-Identifier: GPL-3.0-or-later
galaxy_info:
  author: pgha.cluster contributors
  description: Internal. A read replica
  license: GPL-3.0-or-later
  min_ansible_version: "2.22"
  platforms:
    - name: Debian
      versions: [bookworm, trixie]
dependencies: []
