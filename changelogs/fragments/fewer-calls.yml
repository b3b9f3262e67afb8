---
minor_changes:
  - A first deploy makes about half as many remote calls, and installs the packages of a new host in one transaction. Only sbd, packages from
    PGDG, the locales and the pgBackRest that reads another site's repository follow later. With ``pgha_service``, each role installs its own.
  - The private playbooks are in ``playbooks/private``. ``playbook_dir`` therefore differs between the plays of a run, and the inventory check
    warns about a variable that uses it. Keep ``group_vars`` and ``host_vars`` beside the inventory, and not in ``playbooks``.
bugfixes:
  - A deploy issues a certificate again if its key is missing or does not belong to it.
