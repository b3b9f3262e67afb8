---
# SPDX-License-Identifier: GPL-3.0-or-later
__drbd_generation: "{{ (__drbd_kernel.drbd.module.available | default('8', true)).split('.') | first | int }}"
__drbd_mine: "{{ drbd_servers | selectattr('name', 'equalto', ansible_facts['nodename']) }}"
__drbd_fence_peer: /usr/local/sbin/pgha-fence-peer
__drbd_disk_lost: /usr/local/sbin/pgha-disk-lost
# The clone's ID in the CIB, as the stack_drbd role defines it.
__drbd_clone: disk-clone
__drbd_helpers: /usr/local/lib/pgha/drbd
__drbd_check: drbdadm --config-file=%s sh-nop
