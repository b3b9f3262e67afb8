---
DOCUMENTATION:
  name: capabilities
  short_description: Return what a stack can do
  version_added: 0.2.0
  author:
    - pgha.cluster contributors (@pgha)
  description:
    - Lets a role that serves every stack test a capability instead of a stack's name.
  options:
    _input:
      description: The name of the stack.
      type: str
      required: true
EXAMPLES: |
  uses_corosync: "{{ ('drbd' | pgha.cluster.capabilities).corosync }}"
RETURN:
  _value:
    description: Booleans by name, among them C(streaming), C(agent) and C(corosync), and the name of the C(manager).
    type: dict
