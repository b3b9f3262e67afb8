---
# SPDX-License-Identifier: GPL-3.0-or-later
common_proxy_layout: {}
common_proxy_router_id: 61
