# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Faults as context managers that always undo themselves.

The cluster may have fenced the frozen node or restarted the one with the cut cable in the meantime, so each undo
checks what is still broken. It undoes only the fault; the test must recover the cluster, with the documented
commands, and verify that.
"""

import contextlib
from collections.abc import Callable, Iterator, Sequence

from ..servers.lab import Server, wait_until


@contextlib.contextmanager
def power_cut(*servers: Server) -> Iterator[None]:
    """Cut the power of these nodes; afterwards they are powered on and have booted."""
    with contextlib.ExitStack() as undo:
        for server in servers:
            undo.callback(server.wait_booted)
        for server in servers:
            undo.callback(server.power_on)
        for server in servers:
            server.power_cut()
        yield


@contextlib.contextmanager
def power_cut_with_bmc(server: Server) -> Iterator[None]:
    """Cut the power of a node and of its BMC, as when its rack loses power; afterwards both are back."""
    with contextlib.ExitStack() as undo:
        undo.callback(server.wait_booted)
        undo.callback(server.plug_in)
        server.unplug()
        yield


@contextlib.contextmanager
def shut_down(server: Server) -> Iterator[None]:
    """Shut a node down cleanly, as for a reboot; afterwards it is powered on and has booted."""
    with contextlib.ExitStack() as undo:
        undo.callback(server.wait_booted)
        undo.callback(server.power_on)
        server.shutdown()
        yield


@contextlib.contextmanager
def frozen(server: Server) -> Iterator[None]:
    """Freeze a node; afterwards it continues, unless it was powered off in the meantime."""

    def thaw() -> None:
        if server.is_frozen():
            server.thaw()

    with contextlib.ExitStack() as undo:
        undo.callback(thaw)
        server.freeze()
        yield


@contextlib.contextmanager
def sick(server: Server, *words: str) -> Iterator[None]:
    """Keep one of the faults of the lab's command ``server`` up."""
    with contextlib.ExitStack() as undo:
        undo.callback(server.heal)
        server.sicken(*words)
        yield


@contextlib.contextmanager
def cables_cut(server: Server, *networks: str) -> Iterator[None]:
    """Cut a node's cables; all of them if no network is named.

    The clients' cable is cut last, so that the standby lacks whatever is acknowledged to them in between.
    """
    with contextlib.ExitStack() as undo:
        for network in networks or reversed(tuple(server.addresses)):
            undo.callback(server.restore, network)
            server.cut(network)
        yield


@contextlib.contextmanager
def _bmc_broken(breaks: Callable[[Server], None], servers: Sequence[Server]) -> Iterator[None]:
    """Apply one fault to the BMCs; afterwards they work again."""
    with contextlib.ExitStack() as undo:
        for server in servers:
            undo.callback(server.bmc_start)
            breaks(server)
        yield


def bmc_dead(*servers: Server) -> contextlib.AbstractContextManager[None]:
    """Stop the BMCs: their ports are closed, and ipmitool retries for half a minute."""
    return _bmc_broken(Server.bmc_stop, servers)


def bmc_silent(*servers: Server) -> contextlib.AbstractContextManager[None]:
    """Make the BMCs drop requests, so that callers wait for their own timeout."""
    return _bmc_broken(Server.bmc_hang, servers)


def bmc_refusing(*servers: Server) -> contextlib.AbstractContextManager[None]:
    """Make the BMCs respond but refuse power commands."""
    return _bmc_broken(Server.bmc_refuse, servers)


def bmc_blind(*servers: Server) -> contextlib.AbstractContextManager[None]:
    """Make the BMCs fail every request at once, for tests of what follows a failed fencing."""
    return _bmc_broken(Server.bmc_blind, servers)


def bmc_lying(*servers: Server) -> contextlib.AbstractContextManager[None]:
    """Make the BMCs report success for power commands that they do not execute."""
    return _bmc_broken(Server.bmc_lie, servers)


@contextlib.contextmanager
def killed(server: Server, program: str, sign: str = "") -> Iterator[None]:
    """Kill the oldest process of a program, which is the parent of the others.

    :param sign: a command whose output must change before the fault is over; until the kill is detected, the cluster
        still looks healthy.
    """
    before = server.must(sign or "true")
    server.must(f"pkill -KILL -o -x {program}")
    yield
    if sign:
        wait_until(
            lambda: server.ssh(sign, timeout=10).stdout.strip() not in {"", before}, 120, f"{program} is noticed"
        )


@contextlib.contextmanager
def service_signaled(server: Server, unit: str, signal: str) -> Iterator[None]:
    """Send a signal to every process of a service; the fault is over when the service has a new main process."""
    number = f"systemctl show --property MainPID --value {unit}"
    before = server.must(number)
    assert before != "0", f"{unit} does not run on {server.name}"
    with contextlib.ExitStack() as undo:
        # Resume a stopped process that has not been replaced.
        undo.callback(server.ssh, f"test $({number}) != {before} || systemctl kill --signal CONT {unit}")
        server.must(f"systemctl kill --signal {signal} {unit}")
        yield
        wait_until(
            lambda: server.ssh(number, timeout=10).stdout.strip() not in {"", "0", before}, 120, f"{unit} has restarted"
        )


@contextlib.contextmanager
def service_paused(server: Server, unit: str) -> Iterator[None]:
    """Suspend every process of a service; afterwards the same processes continue.

    systemd's watchdogs are off meanwhile, because they would restart it.
    """
    server.must(f"systemctl service-watchdogs no && systemctl kill --signal STOP {unit}")
    try:
        yield
    finally:
        server.must(f"systemctl kill --signal CONT {unit} && systemctl service-watchdogs yes")


@contextlib.contextmanager
def service_stopped(server: Server, unit: str) -> Iterator[None]:
    """Stop a service cleanly; afterwards it runs again."""
    with contextlib.ExitStack() as undo:
        undo.callback(server.ssh, f"systemctl start {unit}")
        server.must(f"systemctl stop {unit}")
        yield


@contextlib.contextmanager
def service_restarted(server: Server, unit: str) -> Iterator[None]:
    """Restart a service, as an upgrade does."""
    with service_stopped(server, unit):
        server.must(f"systemctl start {unit}")
        yield


@contextlib.contextmanager
def state_file_unwritable(server: Server) -> Iterator[None]:
    """Keep pgha-agent from writing its state file, as on a full disk: a directory blocks its temporary file."""
    draft = "/var/lib/pgha-agent/.record.json.new"
    with contextlib.ExitStack() as undo:
        # The node may have been fenced and still be booting.
        removed = f"test ! -d {draft} || rmdir {draft}"
        undo.callback(wait_until, lambda: server.ssh(removed).rc == 0, 120, f"{server.name} can write again")
        server.must(f"rm -f {draft} && mkdir {draft}")
        yield


VRRP = "112"
"""The IP protocol number."""


def _address_set(*servers: Server, also: Sequence[str] = ()) -> str:
    """Return every address of these nodes as an nftables set."""
    addresses = [*also, *(address for server in servers for address in server.addresses.values())]
    return f"{{ {', '.join(addresses)} }}"


@contextlib.contextmanager
def _dropping(server: Server, *matches: tuple[str, str]) -> Iterator[None]:
    """Drop packets on a node that is a container.

    :param matches: pairs of a direction, ``input`` or ``output``, and an nftables match.
    """
    table = "inet pgha_fault"
    rules = [f"add table {table}"]
    for way in dict.fromkeys(way for way, _match in matches):
        rules.append(f"add chain {table} {way} {{ type filter hook {way} priority -300; policy accept; }}")
    rules += [f"add rule {table} {way} {match} counter drop" for way, match in matches]
    with contextlib.ExitStack() as undo:
        # A node that was fenced in the meantime no longer has the table.
        undo.callback(server.ssh, f"nft delete table {table}")
        answer = server.ssh("nft -f -", stdin="\n".join(rules) + "\n")
        assert answer.rc == 0, answer.stderr
        yield


@contextlib.contextmanager
def vrrp_blocked(server: Server, *ways: str) -> Iterator[None]:
    """Drop a node's VRRP packets and nothing else.

    :param ways: ``input``, ``output`` or both.
    """
    with _dropping(server, *((way, f"meta l4proto {VRRP}") for way in ways)):
        yield


@contextlib.contextmanager
def partitioned(server: Server, *others: Server, also: Sequence[str] = ()) -> Iterator[None]:
    """Drop all packets between a node and these others on every network, and nothing else.

    :param also: further addresses to block, such as VIPs.
    """
    addresses = _address_set(*others, also=also)
    with _dropping(server, ("input", f"ip saddr {addresses}"), ("output", f"ip daddr {addresses}")):
        yield


@contextlib.contextmanager
def port_blocked(server: Server, port: int) -> Iterator[None]:
    """Drop the packets that a node sends to a TCP port."""
    with _dropping(server, ("output", f"tcp dport {port}")):
        yield


@contextlib.contextmanager
def main_process_paused(server: Server, unit: str) -> Iterator[None]:
    """Suspend the main process of a service, but not its children; afterwards it continues."""
    server.must(f"systemctl kill --kill-whom=main --signal STOP {unit}")
    try:
        yield
    finally:
        server.must(f"systemctl kill --kill-whom=main --signal CONT {unit}")


@contextlib.contextmanager
def slowed(server: Server, rate: str) -> Iterator[None]:
    """Limit a node's incoming PostgreSQL traffic to a rate such as ``500 kbytes/second``, as on a slow link."""
    with _dropping(server, ("input", f"tcp sport 5432 limit rate over {rate}")):
        yield


@contextlib.contextmanager
def network_dead(server: Server, network: str) -> Iterator[None]:
    """Drop all packets on one of a node's networks while the link stays up, as behind a failed switch."""
    interface = server.must(f"ip -o -4 address show to {server.addresses[network]}").split()[1]
    with _dropping(server, ("input", f"iifname {interface}"), ("output", f"oifname {interface}")):
        yield


def _tc_drop(match: str, *ways: str) -> tuple[str, str]:
    """Return the commands that start and stop dropping IP packets on a node with its own kernel.

    That kernel has no nftables families for IP, while a container's kernel may have no tc actions.

    :param match: a match of tc's u32 filter.
    :param ways: ``ingress``, ``egress`` or both.
    """
    each = "for link in /sys/class/net/eth*; do link=${link##*/};"
    batch = "".join(f" echo filter add dev $link {way} protocol ip u32 {match} action drop;" for way in ways)
    return (
        f"{each} echo qdisc add dev $link clsact;{batch} done | tc -batch -",
        f"{each} echo qdisc del dev $link clsact; done | tc -batch -",
    )


@contextlib.contextmanager
def pings_lost(*servers: Server) -> Iterator[None]:
    """Drop the replies to these nodes' pings, as while their gateway reboots."""
    with contextlib.ExitStack() as undo:
        for server in servers:
            if server.own_kernel:
                start, stop = _tc_drop("match ip protocol 1 0xff match ip icmp_type 0 0xff", "ingress")
                undo.callback(server.ssh, stop)
                server.must(start)
            else:
                undo.enter_context(_dropping(server, ("input", "icmp type echo-reply")))
        yield


def network_stall(server: Server, seconds: float) -> None:
    """Drop all packets of a node for this many seconds. Its kernel does not respond either."""
    if server.own_kernel:
        start, stop = _tc_drop("match u32 0 0", "ingress", "egress")
    else:
        chains = "".join(
            f"add chain inet pgha_fault {way} {{ type filter hook {way} priority -300; policy drop; }}; "
            f"add rule inet pgha_fault {way} {side} lo accept; "
            for way, side in (("input", "iif"), ("output", "oif"))
        )
        start, stop = f"nft 'add table inet pgha_fault; {chains}'", "nft delete table inet pgha_fault"
    server.must(f"{start} && sleep {seconds}; dropped=$?; {stop} && exit $dropped")


@contextlib.contextmanager
def deaf_to(server: Server, *others: Server) -> Iterator[None]:
    """Drop the packets from these others to a node, while its own still reach them."""
    with _dropping(server, ("input", f"ip saddr {_address_set(*others)}")):
        yield


@contextlib.contextmanager
def acknowledgements_lost(server: Server, sender: Server, port: int) -> Iterator[None]:
    """Drop a sender's bare TCP acknowledgements to a node's port, so that the node's last reply stays under way."""
    match = f"ip saddr {_address_set(sender)} tcp dport {port} tcp flags == ack meta length < 100"
    with _dropping(server, ("input", match)):
        yield


@contextlib.contextmanager
def fsync_delayed(server: Server, program: str, seconds: float) -> Iterator[None]:
    """Delay each fsync and fdatasync of a program, as on a disk that something else saturates."""
    server.must("command -v strace || apt-get install -qq --no-install-recommends strace", timeout=300)
    calls = "fsync,fdatasync"
    trace = f"strace -f -qq -o /dev/null -e trace={calls} -e inject={calls}:delay_exit={round(seconds * 1e6)}"
    traced = f"grep -q 'TracerPid:.[1-9]' /proc/$(pgrep -x {program})/status"
    with contextlib.ExitStack() as undo:
        undo.callback(server.ssh, "systemctl stop pgha-fault-fsync")
        server.must(f"systemd-run --collect --unit pgha-fault-fsync {trace} -p $(pgrep -x {program})")
        wait_until(lambda: server.ssh(traced).rc == 0, 10, f"{program} is traced")
        yield
