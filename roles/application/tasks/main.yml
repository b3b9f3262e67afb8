---
# SPDX-License-Identifier: GPL-3.0-or-later
# Runs on the primary.
- name: Apply the declared roles and databases
  become: true
  become_user: postgres
  environment:
    # An extension is created in the first schema of the path.
    PGOPTIONS: "{{ application_postgresql_version | pgha.cluster.session_options(password=true) }} -c search_path=public"
    PGHOST: /var/run/postgresql
  block:
    - name: Create the roles
      community.postgresql.postgresql_user:
        name: "{{ item.name }}"
        password: "{{ __application_passwords[item.name] | default(omit) }}"
        role_attr_flags: "{{ item.attributes | join(',') }}"
        conn_limit: "{{ item.connection_limit | default(omit) }}"
        login_db: postgres
        login_port: "{{ application_port }}"
      loop: "{{ __application_kept_users }}"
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
        - name: Grant the memberships
          community.postgresql.postgresql_membership:
            groups: "{{ item.member_of }}"
            target_roles: ["{{ item.name }}"]
            login_db: postgres
            login_port: "{{ application_port }}"
          loop: "{{ __application_kept_users | selectattr('member_of') }}"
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

        - name: Grant or revoke the privileges
          community.postgresql.postgresql_privs:
            roles: "{{ item.0.name }}"
            type: "{{ item.1.type }}"
            objs: "{{ item.1.objects | join(',') }}"
            schema: "{{ omit if item.1.type in ['database', 'schema'] else item.1.schema }}"
            privs: "{{ item.1.privileges | join(',') }}"
            state: "{{ item.1.state }}"
            login_db: "{{ item.1.database }}"
            login_port: "{{ application_port }}"
          loop: "{{ __application_kept_users | subelements('privileges') }}"
          loop_control:
            label: "{{ item.0.name }}: {{ item.1.privileges | join(',') }} on {{ item.1.type }} in {{ item.1.database }}"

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
