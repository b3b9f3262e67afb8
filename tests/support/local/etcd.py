# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A real etcd with one member and mutual TLS, on the loopback address."""

import contextlib
import shutil
import socket
import subprocess
from collections.abc import Iterator
from pathlib import Path

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.etcd.gateway import Gateway

from ..servers.lab import wait_until


def free_port() -> int:
    """Return a port that nothing listens on."""
    with socket.create_server(("127.0.0.1", 0)) as probe:
        return int(probe.getsockname()[1])


def gateway_in(directory: Path) -> Gateway:
    """Create a self-signed certificate for both sides. Nothing listens for the member ``lost``."""
    if not shutil.which("etcd"):
        pytest.skip("needs etcd")
    key, certificate = str(directory / "key"), str(directory / "certificate")
    names = ",".join(f"IP:127.0.0.{number}" for number in range(1, 8))
    subject = ["-subj", "/CN=etcd", "-addext", f"subjectAltName={names}", "-keyout", key, "-out", certificate]
    curve = ["-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes"]
    subprocess.run(["openssl", "req", "-x509", *curve, *subject], check=True, capture_output=True)
    return Gateway({"lost": "127.0.0.2", "one": "127.0.0.1"}, free_port(), certificate, certificate, key)


@contextlib.contextmanager
def running(gateway: Gateway, data: Path) -> Iterator[None]:
    """Run the member ``one`` on this data directory."""
    url = f"https://127.0.0.1:{gateway.port}"
    argv = ["etcd", "--data-dir", str(data), "--listen-client-urls", url, "--advertise-client-urls", url]
    argv += ["--listen-peer-urls", f"http://127.0.0.1:{free_port()}", "--client-cert-auth"]
    argv += ["--cert-file", gateway.certificate, "--key-file", gateway.key, "--trusted-ca-file", gateway.ca]
    argv += ["--heartbeat-interval", "20", "--election-timeout", "100"]
    with subprocess.Popen(argv, stderr=subprocess.DEVNULL) as process:
        try:
            wait_until(lambda: gateway.serves("one"), 60, "etcd serves")
            yield
        finally:
            process.kill()
