---
# SPDX-License-Identifier: GPL-3.0-or-later
# A witness may serve several clusters: each has its own file, and one service loads them all. The file is written even without rules,
# which removes those of an earlier run.
- name: Write the packet filter rules and their systemd unit
  pgha.cluster.place:
    files:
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
  register: __host_rules

# host_running omits a service whose files changed after it was loaded, so an interrupted run is completed here.
- name: Enable and load the packet filter rules
  pgha.cluster.daemon:
    name: "{{ __host_rules_unit | basename }}"
    files: "{{ __host_rules_read }}"
    on_change: reloaded
  when: __host_rules is changed or __host_rules_unit | basename not in host_running.split()
