---
removed_features:
  - >-
    The benchmarks without a published figure are gone: the make targets ``bench``, ``bench-backups``, ``bench-nodes``, ``bench-outages``,
    ``bench-proxies``, ``bench-rebuild``, ``bench-recover-data``, ``bench-resource-agent``, ``bench-sites`` and ``bench-unattended``.
    Use ``make bench-busy``, also in place of ``make bench-compare``, or ``bench-faults``, ``bench-large``, ``bench-move``,
    ``bench-playbooks`` and ``bench-three``.
