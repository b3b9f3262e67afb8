---
minor_changes:
  - playbooks - every C(pgha_*) variable and option takes ordinary spellings, such as booleans in strings, any case, a VIP with a prefix length,
    a dotted netmask, a scalar for a list, and null. An invalid boolean is refused and no longer read as true or false.
  - postgresql - C(database), C(user) and C(address) in C(postgresql_hba) take lists, and C(options) takes a mapping.
  - corosync - C(corosync_settings) takes subsections and the section C(system). Other unknown sections were dropped silently, and are refused now.
bugfixes:
  - postgresql - lists, null, block scalars and small numbers in the settings were written in a form that PostgreSQL misread or refused.
  - postgresql - entries of type C(local) in C(postgresql_hba) never matched. They apply now, to all but the cluster's own roles; review them
    before the next deploy.
  - postgresql - a password with a colon or a backslash was escaped wrongly in C(.pgpass).
  - corosync - booleans in C(corosync_settings) were written as C(True) and C(False).
  - corosync_apply - interface sections numbered by C(ringnumber) were all read as link 0. Corosync 3 ignores that key, so the module
    warns of it, and C(corosync_settings) writes it as C(linknumber).
  - crm_config - C(tag t1:), C(primitive id=a), quoted words and continued lines are read as crmsh reads them.
  - interface_of - for an address with a label such as C(eth0:1) the filter returned C(eth0_1) and not the device.
