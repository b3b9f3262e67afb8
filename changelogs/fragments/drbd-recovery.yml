---
bugfixes:
  - drbd - a standby that died while the service started or stopped on the other server was not fenced, and nothing was written for hours.
