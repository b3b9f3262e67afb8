---
security_fixes:
  - >-
    A support bundle has no statement or value of a client, and of the journal only the cluster's units and the kernel. A bundle of an earlier release can hold
    rows of failed statements, and whatever other services have logged.
