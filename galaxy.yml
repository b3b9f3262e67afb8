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
  # Every inventory that is not named example_*, and secrets in any inventory.
  - inventories/[!e]*
  - inventories/e[!x]*
  - inventories/*/secrets*
