---
bugfixes:
  - pgha-agent - fencing no longer waits for a running power status query, which was slow with an unresponsive fence device.
