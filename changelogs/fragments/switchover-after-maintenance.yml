---
bugfixes:
  - switchover - no longer fails with "Pacemaker did not enter maintenance mode" when the CIB holds ``maintenance-mode=false``.
