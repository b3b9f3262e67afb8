---
bugfixes:
  - stack_pacemaker - a standby that ``failover`` makes primary keeps the resource agent's lock file. Lost in its turn, it came back as a
    standby with commits that the next primary has not, and could not follow.
