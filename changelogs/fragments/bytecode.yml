---
minor_changes:
  - host - servers keep Ansible's modules compiled in C(/run/pgha-bytecode), which makes every playbook faster.
