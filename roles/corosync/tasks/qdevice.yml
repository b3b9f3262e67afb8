---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Read the witness's CA certificate
  pgha.cluster._node:
    call: corosync.certificates.sign
    with:
      cluster_name: "{{ corosync_cluster_name }}"
  delegate_to: "{{ corosync_qdevice_delegate }}"
  register: __corosync_vote_host

- name: Create a certificate request if this node needs one
  pgha.cluster._node:
    call: corosync.certificates.enrol
    with:
      ca: "{{ __corosync_vote_host.ca }}"
      cluster_name: "{{ corosync_cluster_name }}"
      database: "{{ __corosync_qdevice_database }}"
  register: __corosync_request

- name: Exchange certificates
  when: __corosync_request.request | length > 0
  block:
    - name: Sign the request on the witness
      pgha.cluster._node:
        call: corosync.certificates.sign
        with:
          cluster_name: "{{ corosync_cluster_name }}"
          request: "{{ __corosync_request.request }}"
      delegate_to: "{{ corosync_qdevice_delegate }}"
      register: __corosync_signed

    - name: Import the signed certificate
      pgha.cluster._node:
        call: corosync.certificates.enrol
        with:
          ca: "{{ __corosync_vote_host.ca }}"
          cluster_name: "{{ corosync_cluster_name }}"
          certificate: "{{ __corosync_signed.certificate }}"
          database: "{{ __corosync_qdevice_database }}"
