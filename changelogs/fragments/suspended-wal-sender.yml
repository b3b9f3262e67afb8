---
bugfixes:
  - With three nodes, a suspended WAL sender blocked all commits once the primary had dropped its standby.
