---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Load the platform variables
  ansible.builtin.import_tasks: ../../common/tasks/platform_vars.yml

- name: Refuse an incomplete Pgpool-II configuration
  ansible.builtin.assert:
    that: __pgpool_packages is defined and pgpool_key | length > 0 and pgpool_sources | length > 0
    fail_msg: Set pgpool_key and pgpool_sources. The role supports Debian 12 and 13.
    quiet: true

- name: Install Pgpool-II
  ansible.builtin.include_role:
    name: pgha.cluster.common_proxy
  vars:
    __common_proxy: {cluster: "{{ pgpool_cluster }}", packages: "{{ __pgpool_packages }}", unit: pgpool2.service}

- name: Configure and run Pgpool-II
  when: common_proxy_installed
  block:
    - name: Read the version and the settings of Pgpool-II
      pgha.cluster._node:
        call: proxy.installed.read_deployed
      register: __pgpool_found

    - name: Name the restart that cannot wait
      pgha.cluster.warn:
        msg: >-
          This run restarts Pgpool-II on {{ inventory_hostname }}, which disconnects its clients, to change
          {{ __pgpool_restarts.now | join(', ') }}.
      when: __pgpool_restarts.now | length > 0

    # pcp.conf is empty, so no user can detach or promote a node.
    - name: Write the passwords, the certificate, the configuration and the unit of Pgpool-II
      pgha.cluster.place:
        files:
          - {path: "{{ __pgpool_directory }}", state: directory, mode: "0755"}
          - {path: "{{ __pgpool_directory }}/ca.crt", mode: "0644", content: "{{ pgpool_tls_trusted or pgpool_tls_ca_certificate }}"}
          - {path: "{{ __pgpool_directory }}/pcp.conf", mode: "0644", content: "# No users.\n"}
          - {path: "{{ __pgpool_directory }}/key", owner: pgha-proxy, mode: "0600", content: "{{ pgpool_key }}\n", secret: true}
          - path: "{{ __pgpool_directory }}/pool_passwd"
            owner: pgha-proxy
            mode: "0600"
            content: "{{ __pgpool_passwords | pgha.cluster.pool_passwd(pgpool_key) }}"
            secret: true
          - path: "{{ __pgpool_directory }}/server"
            state: certificate
            owner: pgha-proxy
            group: pgha-proxy
            mode: "0600"
            certificate:
              own: "{{ pgpool_tls_own }}"
              names: "{{ pgpool_tls_names }}"
              ca_certificate: "{{ pgpool_tls_ca_certificate }}"
              ca_key: "{{ pgpool_tls_ca_key }}"
              renew: "{{ pgpool_tls_renew }}"
              server_only: true
          - {path: "{{ __pgpool_directory }}/pool_hba.conf", mode: "0644", content: "{{ lookup('ansible.builtin.template', 'pool_hba.conf.j2') }}"}
          - path: "{{ __pgpool_directory }}/pgpool.conf"
            mode: "0644"
            content: "{{ lookup('ansible.builtin.template', 'pgpool.conf.j2') }}"
            validate: "/usr/local/sbin/pgha-try-proxy {{ pgpool_port }} %s {{ __pgpool_command }} -f /run/try/config"
          # Their times outlast an interrupted run. They follow the configuration, which may be refused.
          - path: "{{ __pgpool_directory }}/restart-now"
            mode: "0644"
            content: "{{ now().isoformat() }}\n"
            only_if: "{{ __pgpool_restarts.now | length > 0 }}"
          - path: "{{ __pgpool_directory }}/restart-later"
            mode: "0644"
            content: "{{ now().isoformat() }}\n"
            only_if: "{{ __pgpool_restarts.later | length > 0 }}"
          - path: "{{ __pgpool_unit }}"
            mode: "0644"
            content: "{{ lookup('ansible.builtin.template', '../common_proxy/templates/proxy.service.j2') }}"
          - path: "{{ __pgpool_directory }}/keepalive.conf"
            mode: "0644"
            content: "{{ lookup('ansible.builtin.file', 'keepalive.conf', rstrip=false) }}"
          - {path: "{{ __pgpool_keepalive_unit }}", mode: "0644", content: "{{ lookup('ansible.builtin.template', 'keepalive.service.j2') }}"}
        services:
          - {name: "{{ __pgpool_keepalive_unit | basename }}", files: ["{{ __pgpool_keepalive_unit }}", "{{ __pgpool_directory }}/keepalive.conf"]}
      vars:
        __common_proxy_service: "{{ __pgpool_service }}"

    # One host restarts at a time.
    - name: Run Pgpool-II
      pgha.cluster.place:
        services:
          - name: "{{ __pgpool_unit | basename }}"
            files: ["{{ __pgpool_directory }}/restart-now", "{{ __pgpool_directory }}/key"]
            port: "{{ pgpool_port }}"
          - name: "{{ __pgpool_unit | basename }}"
            files: ["{{ __pgpool_directory }}/server.crt"]
            port: "{{ pgpool_port }}"
            only_if: "{{ pgpool_tls_renew }}"
          - name: "{{ __pgpool_unit | basename }}"
            files: ["{{ __pgpool_directory }}/server.crt"]
            on_change: warned
            warning: >-
              Pgpool-II on {{ inventory_hostname }} presents its previous certificate until it restarts, which disconnects its clients.
              To restart it, run rolling_restart.yml.
          - name: "{{ __pgpool_unit | basename }}"
            files: ["{{ __pgpool_directory }}/restart-later", "{{ __pgpool_unit }}"]
            on_change: warned
            warning: >-
              Pgpool-II on {{ inventory_hostname }} applies {{ __pgpool_restarts.later | join(', ') or 'an earlier change' }}
              only when it restarts, which disconnects its clients.
              To restart it, run rolling_restart.yml.
          - name: "{{ __pgpool_unit | basename }}"
            files: ["{{ __pgpool_directory }}/pgpool.conf", "{{ __pgpool_directory }}/pool_passwd", "{{ __pgpool_directory }}/pool_hba.conf"]
            on_change: reloaded
      throttle: 1
