---
# SPDX-License-Identifier: GPL-3.0-or-later
argument_specs:
  main:
    short_description: Move VIPs between two nodes with VRRP
    description:
      - Installs and runs keepalived with unicast VRRPv3. The track files of an instance, not VRRP, decide which node may hold
        its VIP.
    options:
      keepalived_instances:
        type: list
        elements: dict
        default: []
        description: The instances. The filter C(pgha.cluster.vrrp_instances) derives them from a cluster.
        options:
          name:
            type: str
            required: true
            description: The name of the instance, in lower case.
          router_id:
            type: int
            required: true
            description: The virtual router ID, the same on both nodes and unique in the network.
          priority:
            type: int
            required: true
            description: The node with the higher priority becomes master.
          preempt:
            type: bool
            required: true
            description: Whether a returning node with a higher priority takes the instance back.
          down_adverts:
            type: int
            required: true
            description: The number of missed advertisements after which the instance is taken over.
          address:
            type: str
            required: true
            description: The address, with its prefix length.
          loopback:
            type: bool
            default: false
            description: The address is on the loopback interface, and no client uses it.
          track_files:
            type: list
            elements: str
            default: []
            description: The names of the C(keepalived_track_files) that the instance tracks.
          tracked:
            type: bool
            default: false
            description: Whether the instance tracks C(keepalived_check_command).
      keepalived_address:
        type: str
        default: ""
        description: This node's own address in the network of the instances. It must not be empty.
      keepalived_peers:
        type: list
        elements: str
        default: []
        description: The other nodes' addresses in that network. It must not be empty.
      keepalived_interface:
        type: str
        default: ""
        description: The interface that has C(keepalived_address). It must not be empty.
      keepalived_track_files:
        type: list
        elements: dict
        default: []
        description: Files whose value sets an instance's fault state or priority. Their directory must exist before keepalived starts.
        options:
          name:
            type: str
            required: true
            description: The name of the file in keepalived's configuration.
          path:
            type: path
            required: true
            description: The path of the file.
          weight:
            type: int
            required: true
            description: With 0, any non-zero value is a fault. Otherwise the value times the weight is added to the priority.
          initial:
            type: int
            required: true
            description: The value that keepalived writes if the file is missing, which would otherwise count as 0.
      keepalived_check_command:
        type: str
        default: ""
        description: A command whose failure puts the instances that track it into the fault state. Empty for none.
      keepalived_check_seconds:
        type: int
        default: 2
        description: The interval of the check command in seconds.
      keepalived_notify_pipe:
        type: str
        default: ""
        description: >-
          A FIFO that receives every state change of an instance (C(vrrp_notify_fifo)). It must exist, and its reader must keep it
          open. Empty for none.
      keepalived_script_user:
        type: str
        default: nobody
        description: The user that runs C(keepalived_check_command).
      keepalived_advert_seconds:
        type: float
        default: 0.1
        description: The advertisement interval in seconds.
      keepalived_announce_seconds:
        type: int
        default: 60
        description: The interval in seconds at which the master repeats its gratuitous ARP, for switches that have expired the entry.
      keepalived_check_failures:
        description: The number of consecutive failures of the check command that cause a fault.
        type: int
        default: 2
