---
# SPDX-License-Identifier: GPL-3.0-or-later
application_databases: []
application_users: []
application_port: 5432
