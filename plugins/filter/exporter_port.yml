---
DOCUMENTATION:
  name: exporter_port
  short_description: Return the port of a Prometheus exporter
  version_added: 0.2.0
  author:
    - pgha.cluster contributors (@pgha)
  description:
    - The role monitoring, the firewall and the scrape configuration use these ports.
  options:
    _input:
      description: The exporter.
      type: str
      choices: [node, postgres, hacluster]
      required: true
EXAMPLES: |
  port: "{{ 'postgres' | pgha.cluster.exporter_port }}"
RETURN:
  _value:
    description: The TCP port.
    type: int
