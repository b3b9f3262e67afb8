---
# SPDX-License-Identifier: GPL-3.0-or-later
# Runs on the controller, or on the Prometheus server.
- name: Load the list of exporters
  ansible.builtin.include_vars: "{{ role_path | dirname }}/common/vars/debian.yml"

- name: Create the directory
  ansible.builtin.file:  # noqa: risky-file-permissions - an existing directory keeps its mode
    path: "{{ monitoring_directory }}"
    state: directory

- name: Write the scrape configuration
  ansible.builtin.template:
    src: prometheus.yml.j2
    dest: "{{ monitoring_directory }}/prometheus-{{ monitoring_cluster }}.yml"
    mode: "0644"

- name: Copy the alert rules and the dashboard
  ansible.builtin.copy:
    src: "{{ item }}"
    dest: "{{ monitoring_directory }}/{{ item }}"
    mode: "0644"
  loop: [pgha-rules.yml, pgha-dashboard.json]

- name: Show the files
  ansible.builtin.debug:
    msg: ["In {{ monitoring_directory }}: prometheus-{{ monitoring_cluster }}.yml, pgha-rules.yml and pgha-dashboard.json"]
