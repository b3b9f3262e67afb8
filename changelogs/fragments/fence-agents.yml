---
minor_changes:
  - fencing - a device's ``off_seconds`` sets the fence delay of two nodes without a witness. It defaults to 15 s for all but IPMI and SCSI devices,
    and ``fence_check`` reports a device that is too slow for it.
  - fencing - a VM that Pacemaker fences now stays off. ``pgha-agent`` powers it on only if it was running. Set the option ``pcmk_reboot_action`` to
    ``reboot`` for the earlier behaviour.
bugfixes:
  - fencing - fencing a suspended VM resumed it, because most hypervisor agents report it as off.
  - fencing - outside Pacemaker, a fence agent gave up on a request after 3 s.
  - fencing - Pacemaker passed the node's name beside a device's ``plug`` or ``port``, and the order of the two decided which machine was fenced.
  - fencing - of several plugs for one node in ``pcmk_host_map``, ``pgha-agent`` switched only the first.
  - fencing - ``fencing-enabled`` and ``fencing-timeout`` of Pacemaker 3.0.2 and later are read, and a deploy removes them where they override ours.
