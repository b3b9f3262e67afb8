# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Disks that one lab machine exports to others over iSCSI, like a SAN.

It uses the kernel's target, so the exporting server must be a machine too. Debian's alternatives do not work: tgt lacks
PREEMPT AND ABORT, which fence_scsi needs, and loses a key with its connection; istgt confuses the keys when one is
removed.

Pure: it validates a lab and returns the scripts that its servers run at boot.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping

from .model import Disk, Lab, Server

# The iSCSI network. Clients and management do not use it and Corosync has other links, so cutting it takes away only
# the disk.
NETWORK = "replication"
PORT = 3260
IQN_PREFIX = "iqn.2026-01.internal.pgha"
# The name must fit into the disk's serial number.
MAX_NAME_LENGTH = 12

# Where the container provides the guest's boot script and initiator name.
MOUNT_POINTS = {"san": "/lab/guest/san", "initiatorname": "/lab/guest/root/etc/iscsi/initiatorname.iscsi"}

_TARGET = """\
# Reservation keys are kept in this server's memory and lost in a power cut. Nothing in the lab fences this server.
modprobe --all target_core_iblock iscsi_target_mod
mountpoint --quiet /sys/kernel/config || mount -t configfs none /sys/kernel/config
"""
# With explicit ACLs a key belongs to the initiator and survives its connection.
_DISK = """\
udevadm wait --timeout=60 /dev/disk/by-id/lab-{name}
core=/sys/kernel/config/target/core/iblock_0/{name}
mkdir -p $core
echo udev_path=/dev/disk/by-id/lab-{name} > $core/control
echo 1 > $core/enable
echo {serial} > $core/wwn/vpd_unit_serial
group=/sys/kernel/config/target/iscsi/{target}/tpgt_1
mkdir -p $group/lun/lun_0
ln -s $core $group/lun/lun_0/{name}
echo 0 > $group/attrib/authentication
"""
_INITIATOR = """\
mkdir -p $group/acls/{initiator}/lun_0
ln -s $group/lun/lun_0 $group/acls/{initiator}/lun_0/{name}
"""
# Open the portal last: a refused login counts as a session, and the next one would register under another name.
_PORTAL = """\
echo 1 > $group/enable
mkdir $group/np/{portal}
"""
# The overlay on /sys/class caches names, but iSCSI sessions come and go.
_INITIATOR_SETUP = """\
modprobe --all iscsi_tcp sd_mod
for class in /run/sysfs/class/iscsi_* /run/sysfs/class/scsi_*; do
    place=/sys/class/${class##*/}
    mountpoint --quiet $place || mount --bind $class $place
done
"""
# A power cut right after boot leaves an empty node record, which iscsiadm does not replace.
# Exit status 15 means that the session already exists.
_LOGIN = """\
rm -rf /etc/iscsi/nodes/{target} /var/lib/iscsi/nodes/{target}
iscsiadm --mode node --op new --targetname {target} --portal {portal},1
iscsiadm --mode node --targetname {target} --portal {portal},1 --login || test $? = 15
udevadm wait --timeout=60 {device}
"""


def qualified(name: str) -> str:
    """Return the iSCSI qualified name of a disk or server."""
    return f"{IQN_PREFIX}:{name}"


def serial(name: str) -> str:
    """Return a disk's serial number: its name in hexadecimal, so that an inventory can predict it."""
    return name.encode().hex().ljust(25, "0")


def device(name: str) -> str:
    """Return the stable device path of an exported disk, which the kernel derives from the serial number."""
    return f"/dev/disk/by-id/scsi-36001405{serial(name)}"


def portal(server: Server) -> str:
    """Return a server's iSCSI portal."""
    return f"{server.addresses.get(NETWORK, '')}:{PORT}"


def imported(server: Server) -> list[Disk]:
    """Return the disks that a server imports."""
    return [disk for disk in server.disks if disk.server]


def initiators(lab: Lab, server: Server, disk: Disk) -> list[str]:
    """Return the servers that import a disk of this server."""
    wanted = (server.name, disk.name)
    return [one.name for one in lab.servers if wanted in [(own.server, own.name) for own in imported(one)]]


def _disk_problems(lab: Lab, server: Server, disk: Disk) -> Iterable[str]:
    what = f"the disk {disk.name} of {server.name}"
    target = next((one for one in lab.servers if one.name == disk.server), None)
    if disk.shared or disk.megabytes:
        yield f"{what} is served by {disk.server}: set shared and megabytes there, if at all"
    if target is None or not target.is_machine:
        yield f"{what} is served by {disk.server}, which is not a machine of the lab"
        return
    if disk.name not in [own.name for own in target.built_in if not own.shared]:
        yield f"{what} is served by {disk.server}, which has no unshared local disk {disk.name}"
    if len(disk.name) > MAX_NAME_LENGTH:
        yield f"{what} is served over iSCSI, so its name may have at most {MAX_NAME_LENGTH} characters"
    for one in (server, target):
        if NETWORK not in one.addresses:
            yield f"{one.name} has no address in the network {NETWORK}, over which disks are served"


def problems(lab: Lab) -> list[str]:
    """Return the problems with the lab's iSCSI disks."""
    found = [text for server in lab.servers for disk in imported(server) for text in _disk_problems(lab, server, disk)]
    return list(dict.fromkeys(found))


def _target_script(lab: Lab, server: Server) -> str:
    lines = ""
    for disk in server.built_in:
        names = initiators(lab, server, disk)
        if names:
            lines += _DISK.format(name=disk.name, serial=serial(disk.name), target=qualified(disk.name))
            lines += "".join(_INITIATOR.format(name=disk.name, initiator=qualified(name)) for name in names)
            lines += _PORTAL.format(portal=portal(server))
    return _TARGET + lines if lines else ""


def _initiator_script(lab: Lab, server: Server) -> str:
    servers = {one.name: one for one in lab.servers}
    lines = "".join(
        _LOGIN.format(target=qualified(disk.name), portal=portal(servers[disk.server]), device=device(disk.name))
        for disk in imported(server)
    )
    return _INITIATOR_SETUP + lines if lines else ""


def files(lab: Lab, server: Server) -> Mapping[str, str]:
    """Return a server's iSCSI boot script and initiator name, by file name."""
    commands = _target_script(lab, server) + _initiator_script(lab, server)
    if not commands:
        return {}
    return {"san": commands, "initiatorname": f"InitiatorName={qualified(server.name)}\n"}
