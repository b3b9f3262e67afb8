---
# SPDX-License-Identifier: GPL-3.0-or-later
argument_specs:
  main:
    short_description: Generate the cluster's secrets once and load them
    description:
      - Runs on the controller. If the secrets file is missing, generates the passwords, the Corosync and pgha-agent keys, and the
        certificate authority. Never changes an existing file. Loads it into C(secrets_values).
      - A new file is encrypted if the run has a vault password. A plain one is listed in a C(.gitignore) beside it.
    options:
      secrets_file:
        type: str
        default: ""
        description: Path of the file on the controller. It must not be empty.
      secrets_new_cluster:
        type: bool
        default: true
        description: Whether the cluster is new. For an existing cluster a missing file is an error and is not generated.
      secrets_cluster_name:
        type: str
        default: pgha
        description: Name of the cluster; becomes the name of the certificate authority.
      secrets_ca_days:
        type: int
        default: 7300
        description: The lifetime of the certificate authority in days. It is long because nothing renews it.
