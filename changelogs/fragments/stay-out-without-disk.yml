---
bugfixes:
  - stack_drbd - with ``fence_scsi``, a server that cannot reach the disk stays out of the cluster until it can. As a member it
    kept the cluster from restarting the service on the healthy server.
  - status - for a member that could not put its key on the disk it advises to fence it. The restart of pacemaker that it advised
    stopped the service on the healthy server.
