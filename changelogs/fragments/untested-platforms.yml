---
minor_changes:
  - deploy - warns on a platform that no test covers, such as Ubuntu.
