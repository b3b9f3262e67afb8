---
# SPDX-License-Identifier: GPL-3.0-or-later
argument_specs:
  main:
    short_description: Shared tasks of the proxy roles
    version_added: 0.2.0
    description:
      - Private to the collection.
    options:
      common_proxy_layout:
        type: dict
        default: {}
        description: The value of C(pgha_config.proxies).
      common_proxy_router_id:
        type: int
        default: 61
        description: The VRRP router ID of the proxies' VIP. It must be unique in the network.
      common_proxy_probe_password:
        type: str
        default: ""
        no_log: true
        description: The password with which a host checks the ports.
      common_proxy_failure_tolerance_seconds:
        type: float
        default: 5
        description: A proxy that stalls for less keeps the VIP.
