---
# SPDX-License-Identifier: GPL-3.0-or-later
__keepalived_file: /etc/keepalived/keepalived.conf

# When keepalived 2.2.7 tests a file whose script user is not root, it wrongly detects that it is orphaned and exits with
# SIGTERM; the daemon does not. Lines that start with @ depend on this config ID, so that the test uses root.
__keepalived_checking: pgha-config-check
