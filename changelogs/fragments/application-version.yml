---
removed_features:
  - The variable ``application_postgresql_version`` is gone. Remove it, because the role application no longer needs the version.
