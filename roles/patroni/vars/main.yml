---
# SPDX-License-Identifier: GPL-3.0-or-later
__patroni_config: /etc/patroni/config.yml
__patroni_tls: /etc/pgha/patroni
# Patroni rewrites the postgresql.conf here. The status takes settings below /var/lib/pgha for the cluster's own.
__patroni_state: /var/lib/pgha/patroni
# Patroni finds PostgreSQL's programs here, because that of Debian 12 cannot be given another pg_rewind by name.
__patroni_bin: "{{ __patroni_tls }}/bin"
__patroni_programs: [initdb, pg_basebackup, pg_controldata, pg_ctl, pg_isready, pg_rewind, pg_waldump, postgres]
__patroni_rewind: /usr/local/sbin/pgha-rewind
__patroni_may_promote: /usr/local/sbin/pgha-may-promote
__patroni_verified: "{{ __patroni_state }}/verified"
__patroni_drop_in: /etc/systemd/system/patroni.service.d/pgha.conf
# The same on all members, because the ACL of an existing znode would not list a new one.
__patroni_identity: "patroni-{{ patroni_scope }}"
__patroni_address: "{{ patroni_nodes[inventory_hostname] }}"
# False in check mode before the first deploy.
__patroni_deployed: "{{ not ansible_check_mode or __patroni_packages is subset((host_installed | default('')).split()) }}"

__patroni_client:
  name: "{{ inventory_hostname }}"
  nodes: "{{ patroni_nodes }}"
  port: "{{ patroni_port | int }}"
  zookeeper: "{{ patroni_zookeeper }}"
  zookeeper_port: "{{ patroni_zookeeper_port | int }}"
  etcd: "{{ patroni_etcd }}"
  etcd_port: "{{ patroni_etcd_port | int }}"
  quorum: "{{ patroni_quorum | bool }}"
  tls: "{{ __patroni_tls }}"
  data_directory: "{{ patroni_postgresql.data_directory }}"
  znode: "/pgha/{{ patroni_scope }}"
