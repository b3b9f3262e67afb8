---
minor_changes:
  - The playbook ``recover_secrets`` rebuilds a lost secrets file from the hosts.
bugfixes:
  - >-
    A secrets file of another cluster, an outdated or edited one, and a missing one are refused before any host is changed. Such a file replaced
    the passwords, the certificates and the key of the backup repository. To set passwords of your own, or to undo a rotation, add
    ``-e pgha_accept=new_passwords``.
  - A deploy refuses by name to change ``pgha_stack``, ``pgha_cluster_name``, ``pgha_storage``, the name of a node, or the encryption of the backup repository.
