---
# SPDX-License-Identifier: GPL-3.0-or-later
argument_specs:
  main:
    short_description: Addresses that move between two servers by VRRP
    description:
      - Installs and runs keepalived with VRRPv3 to named peers (unicast). Who may hold an address is not VRRP's to say, but that of
        the files that an instance tracks.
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
            description: Name of the instance, in small letters.
          router_id:
            type: int
            required: true
            description: The virtual router's number, the same on both servers and unlike any other in that network.
          priority:
            type: int
            required: true
            description: The higher one becomes master.
          preempt:
            type: bool
            required: true
            description: Whether a server with a higher priority takes the instance back when it returns.
          down_adverts:
            type: int
            required: true
            description: How many advertisements have to be missing until the instance is taken over.
          address:
            type: str
            required: true
            description: The address, with its prefix length.
          loopback:
            type: bool
            default: false
            description: The address stands on the loopback interface, and no client uses it.
          track_files:
            type: list
            elements: str
            default: []
            description: Names of C(keepalived_track_files) that the instance obeys.
          tracked:
            type: bool
            default: false
            description: Whether the instance obeys C(keepalived_check_command).
      keepalived_address:
        type: str
        default: ""
        description: This server's own address in the network of the instances. It must not be empty.
      keepalived_peers:
        type: list
        elements: str
        default: []
        description: The other servers' addresses in that network. It must not be empty.
      keepalived_interface:
        type: str
        default: ""
        description: The interface that holds C(keepalived_address). It must not be empty.
      keepalived_track_files:
        type: list
        elements: dict
        default: []
        description: Files whose number says what an instance may do. Their directory exists before keepalived starts.
        options:
          name:
            type: str
            required: true
            description: Name of the file for keepalived.
          path:
            type: path
            required: true
            description: The file.
          weight:
            type: int
            required: true
            description: With 0 every number but 0 is a fault. Else the number times this is added to the priority.
          initial:
            type: int
            required: true
            description: The number that keepalived writes where there is no such file. It takes a missing file for a 0.
      keepalived_check_command:
        type: str
        default: ""
        description: A command that fails when an instance that tracks it must not go on. Empty for none.
      keepalived_check_seconds:
        type: int
        default: 2
        description: Seconds between two calls of it.
      keepalived_notify_pipe:
        type: str
        default: ""
        description: >-
          A named pipe that every change of an instance's state is written to (C(vrrp_notify_fifo)). It has to be there, and
          whoever reads it has to hold it open. Empty for none.
      keepalived_script_user:
        type: str
        default: nobody
        description: The user that C(keepalived_check_command) runs as.
      keepalived_advert_seconds:
        type: float
        default: 0.1
        description: Seconds between two advertisements.
      keepalived_announce_seconds:
        type: int
        default: 60
        description: Seconds after which the holder of an address announces it again, for a switch that has forgotten it.
      keepalived_check_failures:
        description: How many calls of the check command have to fail in a row for a fault.
        type: int
        default: 2
