---
# SPDX-License-Identifier: GPL-3.0-or-later
__zookeeper_directory: /etc/pgha/zookeeper
__zookeeper_data: /var/lib/pgha-zookeeper
__zookeeper_unit: /etc/systemd/system/pgha-zookeeper.service
__zookeeper_names: "{{ zookeeper_servers | sort }}"
__zookeeper_address: "{{ zookeeper_servers[inventory_hostname] }}"
# False in check mode before the first deploy.
__zookeeper_deployed: "{{ not (ansible_check_mode and __zookeeper_user is changed) }}"
