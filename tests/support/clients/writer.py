# SPDX-License-Identifier: GPL-3.0-or-later
"""The drill's writer as a program.

PGPASSWORD=… python -m ansible_collections.pgha.cluster.tests.support.clients.writer --address 10.86.0.100 --ledger …
"""

import argparse
import signal
import socket
from pathlib import Path

from ansible_collections.pgha.cluster.plugins.module_utils.drill.client import Client, NoAnswerError, Timeouts
from ansible_collections.pgha.cluster.plugins.module_utils.drill.history import Attempt
from ansible_collections.pgha.cluster.plugins.module_utils.drill.writer import Writer

from .client import login

SSL_REQUEST = bytes.fromhex("0000000804d2162f")
RETRY_SECONDS = 0.1


class EagerClient(Client):
    """Tries again after a tenth of a second, where the kernel repeats a lost SYN after a whole one."""

    def connect(self, address: str = "") -> None:
        """Connect if the server answers."""
        address = address or next(self.hosts)
        try:
            # The kernel of a frozen container still accepts connections.
            with socket.create_connection((address, self.login.port), RETRY_SECONDS) as probe:
                probe.sendall(SSL_REQUEST)
                probe.recv(1)
        except OSError as error:
            raise NoAnswerError(str(error)) from error
        super().connect(address)


class ReconnectingWriter(Writer):
    """An open session keeps committing on a server that accepts no new one."""

    def attempt(self) -> Attempt:
        """Use a new connection for every twentieth row."""
        if self.number % 20 == 0:
            self.client.close()
        return super().attempt()


def main() -> None:
    """Run the writer as a program."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--address", required=True)
    parser.add_argument("--port", type=int, default=5432)
    parser.add_argument("--name", required=True)
    parser.add_argument("--ledger", type=Path, required=True)
    parser.add_argument("--interval", type=float, default=0.01)
    parser.add_argument("--seconds", type=float, default=600.0)
    parser.add_argument("--answer-seconds", type=float, default=Timeouts.answer)
    parser.add_argument("--eager", action="store_true")
    parser.add_argument("--reconnect", action="store_true")
    arguments = parser.parse_args()
    timeouts = Timeouts(answer=arguments.answer_seconds)
    kind = EagerClient if arguments.eager else Client
    client = kind(arguments.address, login(arguments.port), timeouts, f"writer {arguments.name}")
    with arguments.ledger.open("x", encoding="utf-8") as ledger:
        writer = (ReconnectingWriter if arguments.reconnect else Writer)(client, arguments.name, ledger)
        signal.signal(signal.SIGTERM, writer.stop)
        writer.run(arguments.interval, arguments.seconds)


if __name__ == "__main__":
    main()
