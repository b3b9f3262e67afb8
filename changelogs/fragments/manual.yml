---
minor_changes:
  - A manual with guides, runbooks and a generated reference. ``make docs`` builds it as a site.
  - Messages, logs and task names use standard PostgreSQL and Pacemaker terms. Scripts that match message text should use finding codes instead.
