---
# SPDX-License-Identifier: GPL-3.0-or-later
__host_own_kernel: "{{ ansible_facts['virtualization_role'] | default('host') != 'guest' or ansible_facts['virtualization_type'] not in __host_containers }}"
__host_own_clock: "{{ host_time_sync == 'on' or (host_time_sync == 'auto' and __host_own_kernel | bool) }}"
__host_containers: [container, docker, podman, lxc, systemd-nspawn, openvz, containerd]
__host_sysctl:
  # Prefer dropping page cache to swapping out PostgreSQL's memory.
  vm.swappiness: "1"
  # Write back early and steadily. The default lets gigabytes accumulate, and a checkpoint then stalls every commit.
  vm.dirty_background_bytes: "67108864"
  vm.dirty_bytes: "536870912"
__host_rules_unit: /etc/systemd/system/pgha-rules.service
__host_rules_check: "{{ '/usr/sbin/nft --check -f %s' if not ansible_check_mode else '' }}"
__host_cluster_rules: "{{ host_rules_file | splitext | first }}.d/{{ host_cluster }}.nft"
__host_rules_read: ["{{ __host_cluster_rules }}", "{{ host_rules_file }}"]
# The installed time service, or else the first in the list.
__host_time_package: "{{ (__host_time_services | list | intersect(host_installed.split()) + __host_time_services | list) | first }}"
__host_time_service: "{{ __host_time_services[__host_time_package] }}"
__host_wanted: "{{ __host_packages + ([__host_time_package] if __host_own_clock else []) + host_packages }}"
