---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Reserve the name and subnets
  pgha.lab.lab_claim:
    name: "{{ lab_name }}"
    root: "{{ lab_root }}"
    release: "{{ lab_release }}"
    networks: "{{ lab_networks }}"
    servers: "{{ lab_servers }}"
    drop: "{{ lab_drop }}"
    space: "{{ lab_space }}"
  register: __lab_claim

- name: Build the container image
  pgha.lab.lab_image:
    release: "{{ lab_release }}"
    packages: "{{ lab_image_packages }}"
    preinstalled: "{{ lab_preinstalled }}"
    files: "{{ role_path }}/files/image"
  register: __lab_image

- name: Build the kernel and root disk of the machines
  pgha.lab.lab_guest:
    release: "{{ lab_release }}"
    packages: "{{ lab_image_packages + __lab_machine_base + lab_machine_packages }}"
    files:
      - "{{ role_path }}/files/image"
      - "{{ role_path }}/files/guest"
  when: __lab_claim.lab.servers | selectattr('kind', 'eq', 'machine') | length > 0
  register: __lab_guest

# User Mode Linux may need one mapping of the host for each page of a guest process. Beyond the limit that process gets a
# segmentation fault, which with Debian 12's default happens to a PostgreSQL backend of 256 MB.
- name: Allow the machines enough memory mappings
  when: __lab_guest is not skipped
  block:
    - name: Read vm.max_map_count
      ansible.builtin.slurp:
        src: /proc/sys/vm/max_map_count
      register: __lab_mappings

    - name: Raise it until the next boot
      ansible.builtin.command:
        argv: [tee, /proc/sys/vm/max_map_count]
        stdin: "{{ __lab_needed_mappings }}"
      changed_when: true
      when: __lab_mappings.content | b64decode | int < __lab_needed_mappings | int

# Without podman's DNS, so that lab servers resolve names as real ones do.
- name: Create the networks
  containers.podman.podman_network:
    name: "{{ __lab_network.podman }}"
    subnet: "{{ __lab_network.subnet }}"
    gateway: "{{ __lab_network.gateway }}"
    disable_dns: true
  loop: "{{ __lab_claim.lab.networks }}"
  loop_control:
    loop_var: __lab_network
    label: "{{ __lab_network.podman }} {{ __lab_network.subnet }}"

- name: Set up or remove the routing
  ansible.builtin.include_tasks: routes.yml
  when: lab_routed

- name: Write the keys, identities and BMC configuration
  pgha.lab.lab_files:
    name: "{{ lab_name }}"
    root: "{{ lab_root }}"

# The interpreter options (no environment, no site packages) halve the response time to a fence agent.
- name: Install the lab's programs
  pgha.cluster.place:
    files:
      - path: "{{ __lab_directory }}/machine.py"
        mode: "0755"
        content: "{{ __lab_interpreter ~ lookup('ansible.builtin.file', 'machine.py', rstrip=false) }}"
      - path: "{{ __lab_directory }}/sickness.py"
        mode: "0644"
        content: "{{ lookup('ansible.builtin.file', 'sickness.py', rstrip=false) }}"
      - path: "{{ __lab_directory }}/server"
        mode: "0755"
        content: "{{ __lab_interpreter ~ lookup('ansible.builtin.file', 'server.py', rstrip=false) }}"
      - path: "{{ __lab_directory }}/bmc"
        mode: "0755"
        content: "{{ __lab_interpreter ~ lookup('ansible.builtin.file', 'bmc.py', rstrip=false) }}"
      - path: "{{ __lab_directory }}/cipher_suites"
        mode: "0755"
        content: "{{ __lab_interpreter ~ lookup('ansible.builtin.file', 'cipher_suites.py', rstrip=false) }}"
      - path: "{{ __lab_directory }}/uml_launcher"
        mode: "0755"
        content: "{{ __lab_interpreter ~ lookup('ansible.builtin.file', 'uml_launcher.py', rstrip=false) }}"
  vars:
    __lab_interpreter: "#!/usr/bin/python3 -ES\n"
