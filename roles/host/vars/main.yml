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
# A connection to a dead node holds its locks until TCP gives up, and not every program can set a timeout on its sockets.
__host_network_sysctl:
  net.ipv4.tcp_retries2: "{{ (host_failure_tolerance_seconds | pgha.cluster.timeouts).services.tcp_retries | string }}"
__host_rules_unit: /etc/systemd/system/pgha-rules.service
__host_restricted: >-
  {{ host_firewall + host_further_firewall if host_firewall else host_further_firewall | selectattr('always', 'defined') | selectattr('always') }}
__host_rules_check: "{{ '/usr/sbin/nft --check -f %s' if not ansible_check_mode else '' }}"
__host_cluster_rules: "{{ host_rules_file | splitext | first }}.d/{{ host_cluster }}.nft"
__host_rules_read: ["{{ __host_cluster_rules }}", "{{ host_rules_file }}"]
# The installed time service, or else the first in the list.
__host_time_package: "{{ (__host_time_services | list | intersect(host_installed.split()) + __host_time_services | list) | first }}"
__host_time_service: "{{ __host_time_services[__host_time_package] }}"
__host_wanted: "{{ __host_packages + ([__host_time_package] if __host_own_clock else []) + host_packages + __common_host_packages | default([]) }}"

__host_files:
  - {path: /usr/local/lib/pgha, state: directory, mode: "0755"}
  - path: "{{ __host_held_back_file }}"
    mode: "0644"
    content: "{{ __host_held_back }}"
  - {path: /etc/needrestart/conf.d, state: directory, mode: "0755"}
  - path: /etc/needrestart/conf.d/pgha-host.conf
    mode: "0644"
    content: |
      # Placed by pgha.cluster. needrestart would restart the proxies or ZooKeeper on all hosts within the same hour.
      $nrconf{override_rc}{qr(^(pgha-|keepalived|corosync-qnetd))} = 0;
  - path: /etc/hosts
    mode: "0644"
    block: bottom
    content: "{{ host_servers | map(attribute='address') | zip(host_servers | map(attribute='name')) | map('join', ' ') | join('\n') }}"
  # Earlier releases installed a Python start-up hook, which cached compiled modules. A task of its own would cost every deploy a module run.
  - {path: /usr/local/lib/pgha/python, state: absent}
  - {path: /run/pgha-bytecode, state: absent}

# A witness may serve several clusters: each has its own file, and one service loads them all. The file is written even without rules,
# which removes those of an earlier run.
__host_rules_files:
  - {path: "{{ __host_cluster_rules | dirname }}", state: directory, mode: "0755"}
  - path: "{{ __host_cluster_rules }}"
    mode: "0644"
    content: "{{ lookup('ansible.builtin.template', 'cluster.nft.j2') }}"
    validate: "{{ __host_rules_check }}"
  - path: "{{ host_rules_file }}"
    mode: "0644"
    content: "{{ lookup('ansible.builtin.template', 'rules.nft.j2') }}"
    validate: "{{ __host_rules_check }}"
  - path: "{{ __host_rules_unit }}"
    mode: "0644"
    content: "{{ lookup('ansible.builtin.template', 'rules.service.j2') }}"
  # Starting Debian's nftables.service later flushes the ruleset, so it must reload ours.
  - {path: /etc/systemd/system/nftables.service.d, state: directory, mode: "0755"}
  - path: /etc/systemd/system/nftables.service.d/pgha.conf
    mode: "0644"
    content: |
      # Placed by pgha.cluster.
      [Service]
      ExecStartPost=-/usr/sbin/nft -f {{ host_rules_file }}
__host_rules_service: {name: "{{ __host_rules_unit | basename }}", files: "{{ __host_rules_read }}", on_change: reloaded}
__host_has_filters: "{{ __host_filters.rc | default(0) == 0 }}"

# The unit of a package that was here before may be in use.
__host_disabled_services: >-
  {%- set found = [] -%}
  {%- for package, unit in (__common_packaged_units | default({})).items()
  if package in host_added | default([]) and package in __common_host_packages -%}
  {%- set _ = found.append({'name': unit, 'start': false}) -%}
  {%- endfor -%}
  {{ found }}
