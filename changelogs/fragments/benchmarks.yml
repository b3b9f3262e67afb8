---
minor_changes:
  - "``make bench-busy`` measures every stack and Patroni under load, and generates the tables of the manual. ``make bench-compare`` is another name for it."
