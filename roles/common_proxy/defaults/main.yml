---
# SPDX-License-Identifier: GPL-3.0-or-later
common_proxy_layout: {}
common_proxy_router_id: 61
common_proxy_probe_password: ""
common_proxy_failure_tolerance_seconds: 5
