---
minor_changes:
  - preflight - a new playbook reports every obstacle to a deploy at once, and changes nothing.
  - validate - the new name of ``refuse.yml``, which keeps working.
  - support_bundle - a new playbook collects the status, the configuration and one timeline of all logs, with secrets masked.
  - remove_cluster - a new playbook leaves the primary as a plain PostgreSQL. It refuses the stack ``drbd``.
  - rolling_restart - ``pgha_restart=os_updates`` and ``reboot`` update and reboot all hosts, one at a time.
  - deploy - it runs only the phases whose variables or files have changed.
  - deploy - ``pgha_packages`` installs extension packages on every node, and the status reports packages that differ.
  - deploy - it knows the packages of Ubuntu 24.04 and those of ``fence_virsh``, and can use a mirror of PGDG. Ubuntu and PGDG remain untested.
  - restore - on an installed cluster it no longer ends with a whole deploy, so it does not apply other changes of the inventory.
bugfixes:
  - deploy - with PGDG, the repository host and the proxy hosts use it too, so that pgBackRest has the same version everywhere.
  - deploy - a host with a Python older than 3.11 is refused before anything is changed.
  - deploy - ``needrestart`` no longer restarts the proxies, the witness or ZooKeeper.
  - backups - when the primary lost its power while it archived to a repository host, its lock there kept the new primary from archiving for
    half an hour. The lock now ends after 30 s.
