---
bugfixes:
  - status - in the seconds after a power cut, it no longer states as a fact that the fence device controls another machine, or that a firewall is closed.
