---
# SPDX-License-Identifier: GPL-3.0-or-later
DOCUMENTATION:
  name: _restarts
  short_description: Find the changed settings that a pooler cannot reload
  author:
    - pgha.cluster contributors (@pgha)
  description:
    - Private to the collection. It may change in any release.
  positional: program, before
  options:
    _input:
      description: The text of the new configuration.
      type: str
      required: true
    program:
      description: V(pgbouncer) or V(pgpool).
      type: str
      required: true
    before:
      description: The C(settings) that C(proxy.installed.read_deployed) has returned.
      type: dict
      required: true

EXAMPLES: |
  - name: Show what needs a restart
    ansible.builtin.debug:
      msg: "{{ 'max_pool = 2' | pgha.cluster._restarts('pgpool', {'max_pool': '1'}) }}"

RETURN:
  _value:
    description: The names of those that need it C(now), and of those that can wait until C(later).
    type: dict
