# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The control socket: read and write permissions, and misbehaving clients."""

import json
import os
import selectors
import socket
import stat
import struct
import subprocess
import sys
import threading
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.agent.control import client
from ansible_collections.pgha.cluster.plugins.module_utils.agent.runtime import control_socket as control_module
from ansible_collections.pgha.cluster.plugins.module_utils.agent.runtime.control_socket import (
    CLIENT_TIMEOUT_SECONDS,
    MAX_CLIENTS,
    MAX_REQUEST_BYTES,
    ControlSocket,
)
from ansible_collections.pgha.cluster.plugins.module_utils.common.errors import PghaError
from ansible_collections.pgha.cluster.plugins.module_utils.runtime.loop import READ

LARGE = "x" * 3_000_000


def refuse(_request: dict[str, Any]) -> dict[str, Any]:
    raise PghaError("Not now.", next_step="wait")


@pytest.fixture
def control(tmp_path: Path) -> Iterator[ControlSocket]:
    """A control socket that a thread serves as the main loop does."""
    served = ControlSocket(
        tmp_path,
        {"status": lambda request: {"seen": request}, "large": lambda _request: {"text": LARGE}, "bad": refuse},
        {"pause": lambda _request: {"paused": True}},
    )
    ended = threading.Event()
    thread = threading.Thread(target=serve, args=(served, ended), daemon=True)
    thread.start()
    yield served
    ended.set()
    thread.join(5)
    served.close()


def serve(control: ControlSocket, ended: threading.Event) -> None:
    with selectors.DefaultSelector() as selector:
        selector.register(control.listener, selectors.EVENT_READ)
        while not ended.is_set():
            for key, _mask in selector.select(0.02):
                if key.fileobj is control.listener:
                    for fresh in control.accept(0):
                        selector.register(fresh, selectors.EVENT_READ)
                elif waits_for := control.serve(key.fileobj):  # type: ignore[arg-type]
                    selector.modify(key.fileobj, selectors.EVENT_READ if waits_for == READ else selectors.EVENT_WRITE)
                else:
                    selector.unregister(key.fileobj)
                    control.drop(key.fileobj)  # type: ignore[arg-type]


def raw(control: ControlSocket, received: bytes) -> bytes:
    with socket.socket(socket.AF_UNIX, socket.SOCK_STREAM) as opened:
        opened.settimeout(5)
        opened.connect(str(control.path))
        opened.sendall(received)
        opened.shutdown(socket.SHUT_WR)
        found = b""
        while part := opened.recv(65536):
            found += part
        return found


def test_only_owner_and_group_may_open_it(control: ControlSocket) -> None:
    assert stat.S_IMODE(control.path.stat().st_mode) == 0o660


@pytest.mark.skipif(os.geteuid() != 0, reason="another user is needed")
def test_another_user_has_read_only_access(control: ControlSocket) -> None:
    # Like a group member: the file mode admits the user, and the kernel reports the UID.
    for place in (control.path, *control.path.parents):
        if place != Path("/"):
            place.chmod(stat.S_IMODE(place.stat().st_mode) | (0o777 if place == control.path else 0o711))
    code = (
        "import os, socket, sys; os.setresuid(65534, 65534, 65534); s = socket.socket(socket.AF_UNIX);"
        "s.connect(sys.argv[1]); s.sendall(sys.argv[2].encode() + b'\\n'); print(s.recv(9999).decode())"
    )

    def as_nobody(verb: str) -> dict[str, Any]:
        argv = [sys.executable, "-c", code, str(control.path), json.dumps({"verb": verb})]
        done = subprocess.run(argv, capture_output=True, text=True, check=True, timeout=20)
        return dict(json.loads(done.stdout))

    assert "seen" in as_nobody("status")
    denied = as_nobody("pause")
    assert denied["denied"] is True
    assert "Only root" in denied["refused"]


@pytest.mark.parametrize(
    "received", [b"{}\n", b"nonsense\n", b"[]\n", b"\xff\n", b'{"verb": []}\n', b"[" * 50000 + b"\n"]
)
def test_an_invalid_request_is_refused(control: ControlSocket, received: bytes) -> None:
    assert "refused" in json.loads(raw(control, received))


def test_an_unknown_verb_is_refused(control: ControlSocket) -> None:
    with pytest.raises(client.RefusedError, match="Unknown verb 'dance'"):
        client.ask(str(control.path.parent), "dance")


def test_an_error_includes_the_next_step(control: ControlSocket) -> None:
    with pytest.raises(client.RefusedError, match=r"Not now\.\nNext: wait"):
        client.ask(str(control.path.parent), "bad")


def test_a_response_larger_than_the_socket_buffer_is_complete(control: ControlSocket) -> None:
    assert client.ask(str(control.path.parent), "large") == {"text": LARGE}


def test_an_incomplete_or_oversized_request_gets_no_response(control: ControlSocket) -> None:
    assert raw(control, b'{"verb": "status"}') == b""
    with pytest.raises(OSError, match=r"reset|Broken"):
        raw(control, b"x" * (20 * MAX_REQUEST_BYTES))
    assert "seen" in client.ask(str(control.path.parent), "status")


class OtherUser:
    """Reports every client as another user with read-only access."""

    size = control_module.CREDENTIALS.size

    @staticmethod
    def unpack(_raw: bytes) -> tuple[int, int, int]:
        """Return process, user and group."""
        return 1, 12345, 12345


def test_idle_clients_time_out_and_the_client_limit_spares_privileged_ones(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    lone = ControlSocket(tmp_path, {}, {})
    clients = [socket.socket(socket.AF_UNIX, socket.SOCK_STREAM) for _number in range(MAX_CLIENTS)]
    for caller in clients:
        caller.connect(str(lone.path))
    accepted = lone.accept(0)
    assert len(accepted) == MAX_CLIENTS
    with socket.socket(socket.AF_UNIX, socket.SOCK_STREAM) as one_more:
        one_more.connect(str(lone.path))
        with monkeypatch.context() as strange:
            strange.setattr(control_module, "CREDENTIALS", OtherUser)
            assert lone.accept(0) == []
        assert one_more.recv(1) == b""
    with socket.socket(socket.AF_UNIX, socket.SOCK_STREAM) as own:
        own.connect(str(lone.path))
        accepted += lone.accept(0)
        assert len(accepted) == MAX_CLIENTS + 1, "read-only clients locked out the agent's own user"
    assert lone.late(CLIENT_TIMEOUT_SECONDS) == []
    assert set(lone.late(CLIENT_TIMEOUT_SECONDS + 1)) == set(accepted)
    for caller in clients:
        caller.close()
    lone.close()
    assert not lone.path.exists()


def test_the_socket_of_a_killed_agent_is_replaced(tmp_path: Path) -> None:
    with socket.socket(socket.AF_UNIX, socket.SOCK_STREAM) as old:
        old.bind(str(tmp_path / "control"))
    fresh = ControlSocket(tmp_path, {}, {})
    with socket.socket(socket.AF_UNIX, socket.SOCK_STREAM) as caller:
        caller.connect(str(fresh.path))
        assert struct.unpack("3i", fresh.accept(0)[0].getsockopt(socket.SOL_SOCKET, socket.SO_PEERCRED, 12))
    fresh.close()
