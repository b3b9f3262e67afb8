# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The protocol-level ping, and responses that do not come from PostgreSQL."""

import contextlib
import socket
import threading
from collections.abc import Callable, Iterator
from pathlib import Path

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.local.ping import (
    SSL_REQUEST,
    Answer,
    StartupResponse,
    code_of,
    first_message,
    ping_socket,
    ping_tcp,
    response_of,
    startup,
)

STARTING = b"E\0\0\0\x3eSFATAL\0VFATAL\0C57P03\0Mle syst\xc3\xa8me d\xc3\xa9marre\0\0"
SECONDS = 0.2


def test_the_startup_packet() -> None:
    packet = startup("pgha_agent", "postgres")
    assert packet[:8] == len(packet).to_bytes(4, "big") + b"\0\3\0\0"
    assert packet[8:] == b"user\0pgha_agent\0database\0postgres\0\0"


@pytest.mark.parametrize(
    ("message", "response"),
    [
        (b"R\0\0\0\x08\0\0\0\0", StartupResponse.READY),
        (STARTING, StartupResponse.STARTING),
        (STARTING.replace(b"57P03", b"53300"), StartupResponse.FULL),
        (STARTING.replace(b"57P03", b"28000"), StartupResponse.REFUSED),
        (b"", StartupResponse.SILENT),
        (b"HTTP/1.1 400", StartupResponse.SILENT),
    ],
)
def test_the_first_message(message: bytes, response: StartupResponse) -> None:
    assert response_of(message) is response


def test_the_sqlstate_is_read_in_any_locale() -> None:
    assert code_of(STARTING) == "57P03"
    assert code_of(b"R\0\0\0\x08") == ""


@contextlib.contextmanager
def listening(opened: socket.socket, answer: Callable[[socket.socket], None]) -> Iterator[None]:
    """Accept connections until the test ends, and answer each."""
    opened.listen(5)

    def take() -> None:
        with contextlib.suppress(OSError):
            while True:
                taken = opened.accept()[0]
                answer(taken)
                taken.close()

    thread = threading.Thread(target=take, daemon=True)
    thread.start()
    try:
        yield
    finally:
        opened.shutdown(socket.SHUT_RDWR)
        opened.close()
        thread.join(5)


def reply(word: bytes) -> Callable[[socket.socket], None]:
    def answer(taken: socket.socket) -> None:
        if taken.recv(100) == SSL_REQUEST and word:
            taken.sendall(word)

    return answer


def wait_for_the_end(taken: socket.socket) -> None:
    while taken.recv(100):
        pass


@pytest.mark.parametrize(
    ("answer", "found"),
    [
        (reply(b"S"), Answer.POSTGRES),
        (reply(b"N"), Answer.POSTGRES),
        (reply(b"H"), Answer.TAKEN),
        # A relay without a server behind it.
        (reply(b""), Answer.CLOSED),
        (lambda taken: None, Answer.CLOSED),
        # A relay that hangs.
        (wait_for_the_end, Answer.TAKEN),
    ],
)
def test_only_a_postgresql_response_counts(answer: Callable[[socket.socket], None], found: Answer) -> None:
    opened = socket.socket()
    opened.bind(("127.0.0.1", 0))
    with listening(opened, answer):
        assert ping_tcp("127.0.0.1", opened.getsockname()[1], SECONDS) is found


def test_a_closed_port() -> None:
    with socket.socket() as taken:
        taken.bind(("127.0.0.1", 0))
        assert ping_tcp("127.0.0.1", taken.getsockname()[1], SECONDS) is Answer.REFUSED


def test_an_address_that_does_not_exist() -> None:
    assert ping_tcp("256.0.0.1", 5432, SECONDS) is Answer.NONE


def test_a_starting_server(tmp_path: Path) -> None:
    path = str(tmp_path / "socket")
    opened = socket.socket(socket.AF_UNIX)
    opened.bind(path)

    def answer(taken: socket.socket) -> None:
        taken.recv(100)
        # In two parts, as a network may deliver it.
        taken.sendall(message[:7])
        taken.sendall(message[7:])

    message = STARTING[:1] + (len(STARTING) - 1).to_bytes(4, "big") + STARTING[5:]
    with listening(opened, answer):
        assert ping_socket(path, "pgha_agent", "postgres", SECONDS) is StartupResponse.STARTING
        assert first_message(path, "pgha_agent", "postgres", SECONDS) == message


def test_a_hanging_and_an_absent_server(tmp_path: Path) -> None:
    path = str(tmp_path / "socket")
    opened = socket.socket(socket.AF_UNIX)
    opened.bind(path)
    with listening(opened, wait_for_the_end):
        assert ping_socket(path, "pgha_agent", "postgres", SECONDS) is StartupResponse.SILENT
    assert ping_socket(path, "pgha_agent", "postgres", SECONDS) is StartupResponse.ABSENT
    assert ping_socket(str(tmp_path / "none"), "pgha_agent", "postgres", SECONDS) is StartupResponse.ABSENT
