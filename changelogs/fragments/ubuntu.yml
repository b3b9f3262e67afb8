---
minor_changes:
  - The roles know the packages of Ubuntu 26.04, which is untested like 24.04.
bugfixes:
  - Where sudo-rs is installed, the sudoers files of ``pgha-agent`` and the HA cluster exporter leave out the settings that it rejects.
