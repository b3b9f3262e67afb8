---
minor_changes:
  - >-
    The playbooks run fewer tasks and modules. All of them refuse an unknown or invalid option on the command line before they contact a node.
  - >-
    ``reload.yml`` lists the settings that are pending a restart after the status. ``promote_cluster.yml`` asks for a foreign source to be stopped
    in its progress, on standard error.
