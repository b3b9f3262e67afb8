---
DOCUMENTATION:
  name: watchdog_wait
  short_description: Return how long Pacemaker must wait for the watchdog of a lost node
  version_added: 0.2.0
  author:
    - pgha.cluster contributors (@pgha)
  description:
    - Twice the timeout of sbd, once it runs on every node. Until then a value that is in effect is not lowered.
  positional: properties
  options:
    _input:
      description: The key C(watchdog) of each node's result of M(pgha.cluster.watchdog_info).
      type: list
      elements: dict
      required: true
    properties:
      description: The cluster properties as each node reports them.
      type: list
      elements: dict
      required: true
EXAMPLES: |
  seconds: "{{ [found.watchdog] | pgha.cluster.watchdog_wait([cluster.properties]) }}"
RETURN:
  _value:
    description: The value for C(stonith-watchdog-timeout) in seconds, or 0 if Pacemaker must not rely on the watchdogs.
    type: int
