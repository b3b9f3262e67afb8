---
# Never published. Ansible finds it through the link in tests/collections.
namespace: pgha
name: lab
version: 0.0.0
readme: roles/lab/README.md
authors:
  - pgha.cluster contributors
description: Disposable servers for the demo and the tests of pgha.cluster
license:
  - GPL-3.0-or-later
dependencies:
  containers.podman: ">=1.21.0"
  pgha.cluster: "*"
