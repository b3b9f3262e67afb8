---
# SPDX-License-Identifier: GPL-3.0-or-later
__pacemaker_recall: /usr/local/sbin/pgha-recall
__pacemaker_recall_unit: /etc/systemd/system/pgha-recall.service
__pacemaker_recall_files:
  - path: "{{ __pacemaker_recall_unit }}"
    mode: "0644"
    content: "{{ lookup('ansible.builtin.template', 'pgha-recall.service.j2') }}"
__pacemaker_addition_files:
  - {path: /etc/systemd/system/pacemaker.service.d, state: directory, mode: "0755"}
  - path: /etc/systemd/system/pacemaker.service.d/pgha.conf
    mode: "0644"
    content: "{{ lookup('ansible.builtin.template', 'pgha.conf.j2') }}"
  - {path: /etc/needrestart/conf.d, state: directory, mode: "0755"}
  - path: /etc/needrestart/conf.d/pgha.conf
    mode: "0644"
    content: "{{ lookup('ansible.builtin.template', 'needrestart.conf.j2') }}"
