---
minor_changes:
  - deploy - installs the collection's Python code on the nodes in ``/usr/lib/pgha/releases`` and switches versions atomically.
  - deploy - no longer installs the Python start-up hook ``usercustomize.py``, and removes it from existing nodes. Playbooks take longer without it.
