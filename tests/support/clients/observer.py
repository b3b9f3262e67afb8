# SPDX-License-Identifier: GPL-3.0-or-later
"""The drill's observer of one node as a program."""

import argparse
import signal
from pathlib import Path

from ansible_collections.pgha.cluster.plugins.module_utils.drill.observer import Observer

from .client import login


def main() -> None:
    """Run the observer as a program."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--server", required=True)
    parser.add_argument("--address", action="append", required=True)
    parser.add_argument("--port", type=int, default=5432)
    parser.add_argument("--record", type=Path, required=True)
    parser.add_argument("--interval", type=float, default=0.2)
    parser.add_argument("--seconds", type=float, default=600.0)
    arguments = parser.parse_args()
    observer = Observer(arguments.server, arguments.address, login(arguments.port))
    signal.signal(signal.SIGTERM, observer.stop)
    with arguments.record.open("x", encoding="utf-8") as record:
        observer.run(record, arguments.interval, arguments.seconds)


if __name__ == "__main__":
    main()
