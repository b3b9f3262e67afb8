---
# SPDX-License-Identifier: GPL-3.0-or-later
# netavark needs iptables but does not declare that dependency.
__lab_packages:
  - conmon
  - e2fsprogs
  - iproute2
  - ipmitool
  - iptables
  - mmdebstrap
  - netavark
  - openipmi
  - openssh-client
  - patchelf
  - podman
# A machine needs these to find its disks.
__lab_machine_base:
  - e2fsprogs
  - udev
# Two for each page of 4 kB, because a guest may map a page more than once.
__lab_needed_mappings: "{{ __lab_claim.lab.servers | selectattr('kind', 'eq', 'machine') | map(attribute='memory') | max * 512 }}"
__lab_directory: "{{ lab_root }}/{{ lab_name }}"
