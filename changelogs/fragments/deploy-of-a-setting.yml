---
minor_changes:
  - A deploy in which only an ordinary PostgreSQL setting has changed writes the settings and reloads, and skips the other phases.
