---
# SPDX-License-Identifier: GPL-3.0-or-later
# Everything up to the point of no return. A failure on any node sends all of them to the rescue.
- name: Upgrade the data directories
  # Otherwise a lost standby would end the play and leave the primary stopped.
  ignore_unreachable: true
  block:
    - name: Roll back an interrupted upgrade
      ansible.builtin.fail:
        msg: An earlier run was interrupted.
      when: __pgha_upgrade.action == 'roll_back'

    - name: Create a directory on the controller
      ansible.builtin.tempfile:
        state: directory
      delegate_to: localhost
      become: false
      run_once: true
      register: __pgha_transfer

    - name: Copy the configuration and write a checkpoint
      pgha.cluster._node:
        call: node.major_upgrade.begin
        with:
          order: "{{ __pgha_upgrade.orders[inventory_hostname] }}"
      register: __pgha_begun

    - name: Pause failover
      pgha.cluster.maintenance_mode:
        enabled: true
        manager: "{{ pgha_config.capabilities.manager }}"
        name: "{{ inventory_hostname }}"
      throttle: 1
      register: __pgha_paused

    - name: Require every node
      ansible.builtin.assert:
        that: __pgha_begun is reachable and __pgha_paused is reachable
        fail_msg: "{{ inventory_hostname }} cannot be reached."
        quiet: true

    - name: Pause PgBouncer
      pgha.cluster._node:
        call: postgres.pooler.pause
        with: {poolers: "{{ pgha_config.all_poolers }}"}
      when: __pgha_pauses

    - name: Stop the primary and run pg_upgrade
      pgha.cluster._node:
        call: node.major_upgrade.link
      register: __pgha_linked
      when: __pgha_upgrade_role == 'primary'

    - name: Fetch the new catalogs
      ansible.builtin.fetch:
        src: "{{ __pgha_begun.bundle }}"
        dest: "{{ __pgha_transfer.path }}/bundle"
        flat: true
        validate_checksum: false
      when: __pgha_upgrade_role == 'primary' and __pgha_upgrade.orders[inventory_hostname].standbys | length > 0

    - name: Send them to the standbys
      ansible.builtin.copy:
        src: "{{ __pgha_transfer.path }}/bundle"
        dest: "{{ __pgha_begun.bundle }}"
        owner: postgres
        mode: "0600"
      diff: false
      when: __pgha_upgrade_role == 'standby'

    - name: Stop the standbys and link their data
      pgha.cluster._node:
        call: node.major_upgrade.receive
        with:
          checkpoint: "{{ hostvars[__pgha_upgrade_primary]['__pgha_linked']['checkpoint'] }}"
      register: __pgha_received
      when: __pgha_upgrade_role == 'standby'

    - name: Require the result of every node
      ansible.builtin.assert:
        that: __pgha_linked is reachable and __pgha_received is reachable
        fail_msg: "{{ inventory_hostname }} cannot be reached."
        quiet: true
  rescue:
    - name: Return to the old version
      pgha.cluster._node:
        call: node.major_upgrade.roll_back
      register: __pgha_rolled_back

    - name: Resume PgBouncer
      pgha.cluster._node:
        call: postgres.pooler.resume
        with: {poolers: "{{ pgha_config.all_poolers }}"}
      when: __pgha_pauses

    - name: Resume failover
      pgha.cluster.maintenance_mode:
        enabled: false
        manager: "{{ pgha_config.capabilities.manager }}"
        name: "{{ inventory_hostname }}"
      throttle: 1

    - name: Remove the journal
      pgha.cluster._node:
        call: node.major_upgrade.abandon

    - name: Report the rollback
      ansible.builtin.fail:
        msg: >-
          {{ 'The upgrade was rolled back, and the old version runs. Run upgrade.yml again, or set postgresql_version back.'
          if __pgha_rolled_back is reachable else 'The node cannot be reached. When it is back, run upgrade.yml again to roll it back.' }}
  always:
    # The catalogs contain the password hashes.
    - name: Remove the directory on the controller
      ansible.builtin.file:
        path: "{{ __pgha_transfer.path }}"
        state: absent
      delegate_to: localhost
      become: false
      run_once: true
      when: __pgha_transfer.path is defined
