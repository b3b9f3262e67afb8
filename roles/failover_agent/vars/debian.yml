---
# SPDX-License-Identifier: GPL-3.0-or-later
__failover_agent_packages: [python3-psycopg2, sudo, iputils-ping]
