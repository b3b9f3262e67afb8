---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Load the platform variables
  ansible.builtin.import_tasks: ../../common/tasks/platform_vars.yml

- name: Refuse an incomplete PgBouncer configuration
  ansible.builtin.assert:
    that: __pgbouncer_packages is defined and pgbouncer_primary | length > 0 and pgbouncer_password is match('[A-Za-z0-9]+$')
    fail_msg: Set pgbouncer_primary, and a pgbouncer_password of letters and digits. The role supports Debian 12 and 13.
    quiet: true

- name: Install PgBouncer
  ansible.builtin.include_role:
    name: pgha.cluster.common_proxy
  vars:
    __common_proxy: {cluster: "{{ pgbouncer_cluster }}", packages: "{{ __pgbouncer_packages }}", unit: pgbouncer.service}

- name: Configure and run PgBouncer
  when: common_proxy_installed
  block:
    - name: Read the version and the settings of PgBouncer
      pgha.cluster._node:
        call: proxy.installed.read_deployed
      register: __pgbouncer_found

    - name: Warn about prepared statements
      pgha.cluster.warn:
        msg: "{{ __pgbouncer_pooling.warning }}"
      when: __pgbouncer_pooling.warning | length > 0

    - name: Name the restart that cannot wait
      pgha.cluster.warn:
        msg: >-
          This run restarts PgBouncer on {{ inventory_hostname }}, which disconnects its clients, to change
          {{ __pgbouncer_restarts.now | join(', ') }}.
      when: __pgbouncer_restarts.now | length > 0

    - name: Write the password, the certificate, the configuration and the unit of PgBouncer
      pgha.cluster.place:
        files:
          - {path: "{{ __pgbouncer_directory }}", state: directory, mode: "0755"}
          - {path: "{{ __pgbouncer_directory }}/ca.crt", mode: "0644", content: "{{ pgbouncer_tls_trusted or pgbouncer_tls_ca_certificate }}"}
          - path: "{{ __pgbouncer_directory }}/userlist.txt"
            owner: pgha-proxy
            mode: "0600"
            content: |
              "{{ pgbouncer_user }}" "{{ pgbouncer_password }}"
              {% if pgbouncer_probe_password %}"pgha_probe" "{{ pgbouncer_probe_password }}"{% endif %}
            secret: true
          - path: "{{ __pgbouncer_directory }}/server"
            state: certificate
            owner: pgha-proxy
            group: pgha-proxy
            mode: "0600"
            certificate:
              own: "{{ pgbouncer_tls_own }}"
              names: "{{ pgbouncer_tls_names }}"
              ca_certificate: "{{ pgbouncer_tls_ca_certificate }}"
              ca_key: "{{ pgbouncer_tls_ca_key }}"
              renew: "{{ pgbouncer_tls_renew }}"
              server_only: true
          - {path: "{{ __pgbouncer_directory }}/hba.conf", mode: "0644", content: "{{ lookup('ansible.builtin.template', 'hba.conf.j2') }}"}
          - path: "{{ __pgbouncer_directory }}/pgbouncer.ini"
            mode: "0644"
            content: "{{ lookup('ansible.builtin.template', 'pgbouncer.ini.j2') }}"
            validate: "/usr/local/sbin/pgha-try-proxy {{ pgbouncer_port }} %s /usr/sbin/pgbouncer /run/try/config"
          # Their times outlast an interrupted run. They follow the configuration, which may be refused.
          - path: "{{ __pgbouncer_directory }}/restart-now"
            mode: "0644"
            content: "{{ now().isoformat() }}\n"
            only_if: "{{ __pgbouncer_restarts.now | length > 0 }}"
          - path: "{{ __pgbouncer_directory }}/restart-later"
            mode: "0644"
            content: "{{ now().isoformat() }}\n"
            only_if: "{{ __pgbouncer_restarts.later | length > 0 }}"
          - path: "{{ __pgbouncer_unit }}"
            mode: "0644"
            content: "{{ lookup('ansible.builtin.template', '../common_proxy/templates/proxy.service.j2') }}"
      vars:
        __common_proxy_service: "{{ __pgbouncer_service }}"

    - name: Run PgBouncer
      pgha.cluster.place:
        services:
          - name: "{{ __pgbouncer_unit | basename }}"
            files: ["{{ __pgbouncer_directory }}/restart-now"]
            port: "{{ pgbouncer_port }}"
          - name: "{{ __pgbouncer_unit | basename }}"
            files: ["{{ __pgbouncer_directory }}/restart-later", "{{ __pgbouncer_unit }}"]
            on_change: warned
            warning: >-
              PgBouncer on {{ inventory_hostname }} applies {{ __pgbouncer_restarts.later | join(', ') or 'an earlier change' }}
              only when it restarts, which disconnects its clients. To restart it, run rolling_restart.yml.
          - {name: "{{ __pgbouncer_unit | basename }}", files: ["{{ __pgbouncer_directory }}"], on_change: reloaded}
      throttle: 1

    - name: Let every pause expire
      pgha.cluster.place:
        programs: {/usr/local/sbin/pgha-pgbouncer-expiry: proxy.pause_expiry}
        files:
          - path: "{{ __pgbouncer_expiry_unit }}"
            mode: "0644"
            content: "{{ lookup('ansible.builtin.template', '../common_proxy/templates/proxy.service.j2') }}"
        services:
          - {name: "{{ __pgbouncer_expiry_unit | basename }}", files: ["{{ __pgbouncer_expiry_unit }}", /usr/lib/pgha/current]}
      vars:
        __common_proxy_service: "{{ __pgbouncer_expiry_service }}"
