---
major_changes:
  - A former primary now rewinds itself and rejoins after a failover, if it provably discards no acknowledged commit.
    ``pgha_rejoin=manual`` keeps it stopped as before.
minor_changes:
  - Every database node has health endpoints on port 8008 (``pgha_health_port``, ``pgha_monitors``) and the command ``pgha``.
  - "``pgha_hooks`` works on every stack. Hooks receive new kinds of event, and every event has ``cluster``, ``node`` and ``severity``."
  - "``pgha_watchdog`` adds watchdog fencing with ``sbd`` to the stacks ``pacemaker`` and ``drbd``."
  - "``pgha_monitoring`` installs Prometheus exporters. ``monitoring_config.yml`` writes a scrape configuration, alert rules and a dashboard."
  - "``drill.yml`` injects faults, checks every acknowledged commit, and writes a JSON and an HTML report."
  - "``maintenance.yml`` pauses and resumes failover."
  - status - ``pgha_status_html`` writes the status as an HTML page.
  - lab - ``server <name> unplug`` cuts the power of a node together with its BMC.
bugfixes:
  - pacemaker, drbd - after ten failed attempts, fencing is retried every minute instead of every 15 minutes.
