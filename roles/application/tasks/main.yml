---
# SPDX-License-Identifier: GPL-3.0-or-later
# Runs on the primary.
- name: Apply the declared roles and databases
  become: true
  become_user: postgres
  environment:
    # An extension is created in the first schema of the path.
    PGOPTIONS: "{{ application_postgresql_version | pgha.cluster.session_options(password=true) }} -c search_path=public"
    PGHOST: "{{ __application_socket_directory }}"
  block:
    - name: Create the roles
      community.postgresql.postgresql_user:
        name: "{{ item.name }}"
        password: "{{ __application_passwords[item.name] | default(omit) }}"
        role_attr_flags: "{{ item.attributes | join(',') }}"
        conn_limit: "{{ item.connection_limit | default(omit) }}"
        login_db: postgres
        login_port: "{{ application_port }}"
      loop: "{{ __application_roles_to_create }}"
      loop_control:
        label: "{{ item.name }}"
      register: __application_roles

    - name: Create the databases
      community.postgresql.postgresql_db:
        name: "{{ item.name }}"
        owner: "{{ item.owner | default(omit) }}"
        encoding: "{{ item.encoding | default(omit) }}"
        lc_collate: "{{ item.locale | default(omit) }}"
        lc_ctype: "{{ item.locale | default(omit) }}"
        template: "{{ 'template0' if 'encoding' in item or 'locale' in item else omit }}"
        login_port: "{{ application_port }}"
      loop: "{{ __application_kept_databases }}"
      loop_control:
        label: "{{ item.name }}"
      register: __application_created

    - name: Apply the memberships, extensions and privileges
      # In check mode, what they refer to may not exist.
      when: not ansible_check_mode or (__application_roles is not changed and __application_created is not changed)
      block:
        - name: Grant or revoke the memberships
          community.postgresql.postgresql_membership:
            groups: "{{ item.member_of }}"
            target_roles: ["{{ item.name }}"]
            state: "{{ 'present' if 'member_of' in item.keep_unlisted else 'exact' }}"
            login_db: postgres
            login_port: "{{ application_port }}"
          loop: "{{ __application_roles_to_create }}"
          when: item.member_of | length > 0 or 'member_of' not in item.keep_unlisted
          loop_control:
            label: "{{ item.name }}"

        - name: Create the extensions
          community.postgresql.postgresql_ext:
            name: "{{ item.1 }}"
            cascade: true
            login_db: "{{ item.0.name }}"
            login_port: "{{ application_port }}"
          loop: "{{ __application_kept_databases | subelements('extensions') }}"
          loop_control:
            label: "{{ item.1 }} in {{ item.0.name }}"

        - name: Find the objects of the privileges
          pgha.cluster.pg_grant_check:
            users: "{{ __application_kept_users }}"
            socket_directory: "{{ __application_socket_directory }}"
            port: "{{ application_port }}"
          register: __application_found
          when: __application_grants | length > 0

        - name: Grant or revoke the privileges
          community.postgresql.postgresql_privs:
            roles: "{{ item.role }}"
            type: "{{ item.type }}"
            objs: "{{ item.objects | join(',') }}"
            schema: "{{ item.schema or omit }}"
            privs: "{{ item.privileges | join(',') }}"
            state: "{{ item.state }}"
            login_db: "{{ item.database }}"
            login_port: "{{ application_port }}"
          loop: "{{ __application_found.grants | default([]) }}"
          loop_control:
            label: "{{ item.role }}: {{ item.privileges | join(',') }} on {{ item.type }} in {{ item.database }}"

        - name: Warn about revokes without effect
          pgha.cluster.pg_grant_check:
            users: "{{ __application_kept_users }}"
            applied: true
            socket_directory: "{{ __application_socket_directory }}"
            port: "{{ application_port }}"
          when: not ansible_check_mode and 'absent' in __application_grants | map(attribute='state')

    # Fails while a client is connected to it.
    - name: Drop the databases that are declared absent
      community.postgresql.postgresql_db:
        name: "{{ item }}"
        state: absent
        login_port: "{{ application_port }}"
      loop: "{{ __application_databases | selectattr('state', 'eq', 'absent') | map(attribute='name') }}"

    # Fails while it owns an object or has a privilege.
    - name: Drop the roles that are declared absent
      community.postgresql.postgresql_user:
        name: "{{ item }}"
        state: absent
        login_db: postgres
        login_port: "{{ application_port }}"
      loop: "{{ __application_users | selectattr('state', 'eq', 'absent') | map(attribute='name') }}"
