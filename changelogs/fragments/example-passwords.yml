---
bugfixes:
  - example inventories - each now has the file for its passwords, so a deploy no longer ends in an undefined ``vault_*`` variable.
