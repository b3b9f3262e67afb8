---
# SPDX-License-Identifier: GPL-3.0-or-later
# The result of the filter pgha.cluster.vrrp_instances for this node.
keepalived_instances: []
# The addresses of this node and of its peers in the network of the instances.
keepalived_address: ""
keepalived_peers: []
# The interface that has keepalived_address.
keepalived_interface: ""
# [{name, path, weight, initial}]: files whose value sets an instance's fault state or priority.
keepalived_track_files: []
# A command whose failure puts the instances that track it into the fault state; empty for none.
keepalived_check_command: ""
keepalived_check_seconds: 2
# A FIFO that receives one line per state change; empty for none. Its reader must create it first.
keepalived_notify_pipe: ""
# The user that runs the check command.
keepalived_script_user: nobody
keepalived_advert_seconds: 0.1
keepalived_announce_seconds: 60
keepalived_check_failures: 2
