# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The UDP sockets: late binding, filtering by sender, and no blocking."""

import select
import socket

from ansible_collections.pgha.cluster.plugins.module_utils.agent.peer.transport import (
    BIND_RETRY_SECONDS,
    MAX_BATCH,
    Transport,
)
from ansible_collections.pgha.cluster.tests.support.fakes.agents import free_port


def arrived(transport: Transport, opened: socket.socket) -> list[bytes]:
    assert select.select([opened], [], [], 2)[0], "nothing arrived"
    return transport.receive(opened)


def pair() -> tuple[Transport, socket.socket, Transport, socket.socket]:
    one, two = ("127.0.0.21", free_port("127.0.0.21")), ("127.0.0.22", free_port("127.0.0.22"))
    first, second = Transport([one], [two]), Transport([two], [one])
    return first, first.bind(0)[0], second, second.bind(0)[0]


def test_a_datagram_from_another_address_is_dropped() -> None:
    first, _socket, second, opened = pair()
    with socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as stranger:
        stranger.bind(("127.0.0.99", 0))
        stranger.sendto(b"lies", opened.getsockname())
    assert arrived(second, opened) == []
    first.close()
    second.close()


def test_a_message_that_comes_over_two_networks_is_read_once() -> None:
    places = [(place, free_port(place)) for place in ("127.0.0.31", "127.0.0.32", "127.0.0.33", "127.0.0.34")]
    ones, twos = places[:2], places[2:]
    first, second = Transport(ones, twos), Transport(twos, ones)
    first.bind(0)
    networks = second.bind(0)
    for word in (b"one", b"another"):
        first.send(word)
        assert [arrived(second, opened) for opened in networks] == [[word], []]
    first.close()
    second.close()


def test_a_flood_is_read_in_batches() -> None:
    first, _socket, second, opened = pair()
    for number in range(MAX_BATCH + 1):
        first.send(b"%d" % number)
    assert len(arrived(second, opened)) == MAX_BATCH
    assert len(arrived(second, opened)) == 1
    first.close()
    second.close()


def test_an_address_is_bound_once_it_becomes_available() -> None:
    place = ("127.0.0.23", free_port("127.0.0.23"))
    peer = ("127.0.0.24", free_port("127.0.0.24"))
    with socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as holder:
        holder.bind(place)
        transport = Transport([place, ("203.0.113.9", 5480)], [peer, ("203.0.113.10", 5480)])
        assert transport.bind(0) == []
        assert transport.missing() == ["127.0.0.23", "203.0.113.9"]
        transport.send(b"no socket is bound yet")
    assert transport.bind(BIND_RETRY_SECONDS / 2) == []
    assert len(transport.bind(BIND_RETRY_SECONDS)) == 1
    assert transport.missing() == ["203.0.113.9"]
    transport.close()


def test_a_peer_that_is_down_is_not_an_error() -> None:
    # Its port is closed, and the kernel reports the ICMP error on the next call on the socket.
    place, peer = ("127.0.0.25", free_port("127.0.0.25")), ("127.0.0.26", free_port("127.0.0.26"))
    transport = Transport([place], [peer])
    opened = transport.bind(0)[0]
    for _number in range(3):
        transport.send(b"x")
        assert transport.receive(opened) == []
    transport.close()


def test_an_ipv6_address_is_bound() -> None:
    transport = Transport([("::1", free_port("::1"))], [("::1", 9)])
    assert len(transport.bind(0)) == 1
    transport.close()
