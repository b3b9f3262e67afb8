---
# SPDX-License-Identifier: GPL-3.0-or-later
# What the filter pgha.cluster.vrrp_instances returns for this server.
keepalived_instances: []
# This server's own address and those of the others, in the network of the instances.
keepalived_address: ""
keepalived_peers: []
# The interface that holds keepalived_address.
keepalived_interface: ""
# [{name, path, weight, initial}], files whose number says what an instance may do.
keepalived_track_files: []
# A command that fails when an instance that tracks it must not go on; empty for none.
keepalived_check_command: ""
keepalived_check_seconds: 2
# A named pipe that every change is written to, a line each; empty for none. Whoever reads it makes it before.
keepalived_notify_pipe: ""
# The user that the command runs as.
keepalived_script_user: nobody
keepalived_advert_seconds: 0.1
keepalived_announce_seconds: 60
keepalived_check_failures: 2
