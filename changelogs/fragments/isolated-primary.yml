---
bugfixes:
  - pgha-agent - a primary that stopped because it was isolated no longer starts again before it hears from its peer. If the peer had taken
    over without a real power-off, it could accept local writes for a moment. If the peer stays away, run ``failover.yml``.
  - pgha-agent - stopping PostgreSQL now also cancels a start that has no postmaster yet.
