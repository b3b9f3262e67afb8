---
major_changes:
  - "``recover_data.yml`` gets a database or some of its tables back into a new database or a dump file, while the cluster keeps running.
    ``find_transactions.yml`` finds the drop or the large change in the archived WAL."
  - "``pgha_backup.second`` adds a second backup repository, with its own key, retention and verification."
  - "``pgha_copy_of`` starts a new cluster from another's backup, with its subscriptions and scheduled jobs turned off."
