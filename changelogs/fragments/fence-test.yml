---
bugfixes:
  - fence_check - a fence test or a drill under Pacemaker no longer times out when the fenced node reboots within seconds.
