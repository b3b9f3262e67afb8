---
minor_changes:
  - The modules ``crm_attribute_mend``, ``crm_claim`` and ``drbd_claim`` are now ``crm_attribute_workaround``, ``crm_force_promote`` and
    ``drbd_force_promote``. The old names redirect to them.
  - Several role entry points have descriptive names, such as ``empty_pgdata`` for ``bare``. The old names remain as aliases.
  - pgha-agent - the timing keys have descriptive names, such as ``standby_timeout`` for ``lonely``, and ``--only-read-it`` is now
    ``--check-config``. The old names remain as aliases. The filter ``agent_timing`` converts the keys.
