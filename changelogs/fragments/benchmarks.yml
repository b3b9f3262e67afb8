---
minor_changes:
  - "``make bench-busy`` measures every stack and Patroni under load, and generates the tables of the manual. ``make bench-compare`` is another name for it."
  - "``make bench-large`` measures failover, rejoin, clone, backup and restore at up to 20 GB."
