---
bugfixes:
  - >-
    The guide's section for an HAProxy of your own now works in Debian's ``haproxy.cfg``, whose defaults are HTTP and a timeout of 50 seconds.
  - >-
    The guide's command that copies a cluster with ``pg_dumpall`` no longer copies the database ``pgha`` and the comments of the ``pgha_*`` roles over
    those of the new cluster.
