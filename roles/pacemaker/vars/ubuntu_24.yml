---
# SPDX-License-Identifier: GPL-3.0-or-later
__pacemaker_agent_packages: [resource-agents-base, resource-agents-extra]
