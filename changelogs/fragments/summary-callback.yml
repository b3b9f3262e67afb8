---
minor_changes:
  - The stdout callback ``pgha.cluster.summary`` prints phases, progress, changes, the result and each error once. It is the default in a clone;
    ``-v`` gives Ansible's usual output.
bugfixes:
  - playbooks - results are readable under any callback, and an installed collection suggests playbooks by name, such as ``pgha.cluster.status``.
