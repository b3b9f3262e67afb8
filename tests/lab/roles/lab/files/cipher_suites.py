# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Answers "Get Channel Cipher Suites" for one simulated BMC, as a real one does, until its ipmi_sim exits.

``cipher_suites LAN_CONF PID``

ipmi_sim drops that request, and an ipmitool that was given no cipher suite then retries for ten seconds in every call.
A raw socket receives a copy of the BMC's datagrams, so ipmi_sim keeps its port.
"""

from __future__ import annotations

import os
import select
import socket
import struct
import sys

from machine import read

UDP_HEADER = struct.Struct("!HHHH")
NO_SESSION = bytes.fromhex("0600ff07 0600 00000000 00000000")
"""The RMCP header, and the RMCP+ header of an IPMI message outside a session, up to its length."""
APP_REQUEST, APP_RESPONSE, GET_CHANNEL_CIPHER_SUITES = 0x06, 0x07, 0x54
SUITE_3 = bytes.fromhex("00 01 c003014181")
"""Success, channel 1, and the record of cipher suite 3, the strongest that ipmi_sim has."""


def _with_checksum(data: bytes) -> bytes:
    return data + bytes([-sum(data) & 0xFF])


def reply_to(request: bytes) -> bytes | None:
    """Return the reply to a datagram, or None if it is any other request."""
    message = request[len(NO_SESSION) + 2 :]
    if not request.startswith(NO_SESSION) or len(message) < 6:
        return None
    responder, function, _checksum, requester, sequence, command = message[:6]
    if (function >> 2, command) != (APP_REQUEST, GET_CHANNEL_CIPHER_SUITES):
        return None
    reply = _with_checksum(bytes([requester, APP_RESPONSE << 2]))
    reply += _with_checksum(bytes([responder, sequence, command]) + SUITE_3)
    return NO_SESSION + struct.pack("<H", len(reply)) + reply


def serve(address: str, port: int, pid: int) -> None:
    """Answer at the BMC's address while the process ``pid`` exists."""
    simulator = os.pidfd_open(pid)
    with socket.socket(socket.AF_INET, socket.SOCK_RAW, socket.IPPROTO_UDP) as raw:
        raw.bind((address, 0))
        while simulator not in select.select([simulator, raw.fileno()], [], [])[0]:
            packet, client = raw.recvfrom(2048)
            datagram = packet[(packet[0] & 0x0F) * 4 :]
            source, destination, _length, _checksum = UDP_HEADER.unpack_from(datagram)
            if destination == port and (reply := reply_to(datagram[UDP_HEADER.size :])):
                # A checksum of 0 means none.
                raw.sendto(UDP_HEADER.pack(port, source, UDP_HEADER.size + len(reply), 0) + reply, client)


def main(configuration: str, pid: str) -> None:
    """Serve the address in the BMC's configuration."""
    words = read(configuration).split()
    address, port = words[words.index("addr") + 1 :][:2]
    serve(address, int(port), int(pid))


if __name__ == "__main__":
    main(*sys.argv[1:])
