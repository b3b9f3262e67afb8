---
bugfixes:
  - On PostgreSQL 15, a node could not be rewound after two failovers without a checkpoint between them, if it had last run as a standby.
