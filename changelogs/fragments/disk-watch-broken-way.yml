---
bugfixes:
  - fencing - the watch of a disk with reservations no longer takes a way to the disk that breaks for a moment for a lost key.
