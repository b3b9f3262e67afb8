---
namespace: pgha
name: cluster
version: 0.4.0
readme: README.md
authors:
  - pgha.cluster contributors
description: PostgreSQL high availability on plain Linux servers, with Pacemaker, keepalived, DRBD or Patroni
license_file: LICENSE
tags:
  - database
  - postgresql
  - linux
repository: https://github.com/pgha/cluster
dependencies:
  ansible.posix: ">=2.2.0"
  community.crypto: ">=3.6.0"
  community.general: ">=14.1.0"
  community.postgresql: ">=5.1.0"
  containers.podman: ">=1.21.0"
build_ignore:
  - .*
  # What only developers need.
  - ansible.cfg
  - build
  - changelogs/fragments
  - conftest.py
  - Makefile
  - molecule
  - pyproject.toml
  - requirements.*
  - tests
  - tools
  - "*/__pycache__"
  # The user's own inventories, which are named neither example_* nor lab_*, and secrets in any inventory.
  - inventories/[!el]*
  - inventories/e[!x]*
  - inventories/l[!a]*
  - inventories/*/secrets*
