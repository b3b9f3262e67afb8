# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The parts of the vCenter and Proxmox APIs that their fence agents use, on a loopback port."""

import contextlib
import json
import ssl
import subprocess
import tempfile
import threading
import time
from collections.abc import Callable, Iterator
from dataclasses import dataclass, field
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from typing import Any
from urllib.parse import parse_qs, unquote, urlsplit

ON, OFF, SUSPENDED = "POWERED_ON", "POWERED_OFF", "SUSPENDED"


@dataclass
class Hypervisor:
    """Virtual machines by name.

    :ivar latency: seconds before each answer to a URL that contains ``slow``.
    :ivar events: ``stopped NAME``, ``booted NAME`` or ``resumed NAME``, in order.
    """

    machines: dict[str, str]
    latency: float = 0.0
    slow: str = ""
    port: int = 0
    events: list[str] = field(default_factory=list)
    on_event: Callable[[str], None] = lambda _event: None

    def _switch(self, name: str, action: str) -> None:
        started = "resumed" if self.machines[name] == SUSPENDED else "booted"
        self.events.append(f"{'stopped' if action == 'stop' else started} {name}")
        self.machines[name] = OFF if action == "stop" else ON
        self.on_event(self.events[-1])

    def _vcenter(self, path: list[str], query: str) -> Any:
        names = list(self.machines)
        if path[-1] == "session":
            return "session"
        if path[-1] == "vm":
            wanted = parse_qs(query).get("filter.names", names)
            return [
                {"vm": str(names.index(name)), "name": name, "power_state": self.machines[name]}
                for name in wanted
                if name in names
            ]
        self._switch(names[int(path[-3])], path[-1])
        return None

    def _proxmox(self, path: list[str]) -> Any:
        # Proxmox reports a hibernated VM as stopped, and a start resumes it.
        status = {name: "running" if state == ON else "stopped" for name, state in self.machines.items()}
        fixed = {
            "ticket": {"ticket": "ticket", "CSRFPreventionToken": "token"},
            "nodes": [{"node": "host"}],
            "qemu": [{"vmid": name, "name": name, "status": state} for name, state in status.items()],
        }
        if path[-1] in fixed:
            return fixed[path[-1]]
        if path[-1] == "current":
            return {"status": status[path[-3]]} if path[-3] in status else None
        self._switch(path[-3], path[-1])
        return "task"

    def answer(self, url: str) -> dict[str, Any]:
        """Carry a request out and return its JSON answer."""
        time.sleep(self.latency if self.slow in url else 0)
        parts = urlsplit(url)
        path = unquote(parts.path).strip("/").split("/")
        return {"value": self._vcenter(path, parts.query)} if path[0] == "rest" else {"data": self._proxmox(path)}


def _tls() -> ssl.SSLContext:
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    with tempfile.TemporaryDirectory() as directory:
        key, certificate = f"{directory}/key", f"{directory}/certificate"
        request = "openssl req -x509 -newkey ed25519 -nodes -subj /CN=localhost"
        subprocess.run([*request.split(), "-keyout", key, "-out", certificate], check=True, capture_output=True)
        context.load_cert_chain(certificate, key)
    return context


@contextlib.contextmanager
def serving(hypervisor: Hypervisor) -> Iterator[Hypervisor]:
    """Answer HTTPS on 127.0.0.1 for the duration of the block; ``port`` is set if it was 0."""

    class Handler(BaseHTTPRequestHandler):
        def do_GET(self) -> None:
            self.rfile.read(int(self.headers.get("Content-Length", 0)))
            body = json.dumps(hypervisor.answer(self.path)).encode()
            # A fence agent that has timed out is gone.
            with contextlib.suppress(OSError):
                self.send_response(200)
                self.send_header("Content-Length", str(len(body)))
                self.end_headers()
                self.wfile.write(body)

        do_POST = do_DELETE = do_GET  # noqa: N815

        def log_message(self, *_words: Any) -> None:
            """Keep the test output clean."""

    with ThreadingHTTPServer(("127.0.0.1", hypervisor.port), Handler) as server:
        server.socket = _tls().wrap_socket(server.socket, server_side=True)
        hypervisor.port = server.server_address[1]
        threading.Thread(target=server.serve_forever, args=(0.02,), daemon=True).start()
        try:
            yield hypervisor
        finally:
            server.shutdown()
