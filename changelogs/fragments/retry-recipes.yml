---
breaking_changes:
  - >-
    The retry recipes of ``docs/guides/drivers.md`` could report success for a row that no standby had. If your application
    has copied one, replace ``ON CONFLICT DO NOTHING`` by ``ON CONFLICT (id) DO UPDATE SET id = excluded.id``. That for
    asyncpg also retries while every host is a standby.
