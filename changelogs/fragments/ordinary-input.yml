---
minor_changes:
  - playbooks - every ``pgha_*`` variable and option takes ordinary spellings, such as booleans in strings, any case, a VIP with a prefix length,
    a dotted netmask, a scalar for a list, and null. An invalid boolean is refused and no longer read as true or false.
  - postgresql - ``database``, ``user`` and ``address`` in ``postgresql_hba`` take lists, and ``options`` takes a mapping.
  - corosync - ``corosync_settings`` takes subsections and the section ``system``. Other unknown sections were dropped silently, and are refused now.
bugfixes:
  - postgresql - lists, null, block scalars and small numbers in the settings were written in a form that PostgreSQL misread or refused.
  - postgresql - entries of type ``local`` in ``postgresql_hba`` never matched. They apply now, to all but the cluster's own roles; review them
    before the next deploy.
  - postgresql - a password with a colon or a backslash was escaped wrongly in ``.pgpass``.
  - corosync - booleans in ``corosync_settings`` were written as ``True`` and ``False``.
  - corosync_apply - interface sections numbered by ``ringnumber`` were all read as link 0. Corosync 3 ignores that key, so the module
    warns of it, and ``corosync_settings`` writes it as ``linknumber``.
  - crm_config - ``tag t1:``, ``primitive id=a``, quoted words and continued lines are read as crmsh reads them.
  - interface_of - for an address with a label such as ``eth0:1`` the filter returned ``eth0_1`` and not the device.
