# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""`make soak`: random faults and operations on an example cluster with the application's load.

After each, the cluster must be redundant again by itself with no commit lost. A seed repeats the order, not the timing.
"""

import argparse
import secrets
import signal
import time
from dataclasses import replace

from ..support.clients.application import application_on, must_deploy_and_start
from ..support.servers.examples import THIRD_NODE, Example
from ..support.servers.provision import on_a_lab
from .events import EVENTS, SICKNESSES, WITNESS, sequence

STACKS = ("pacemaker", "keepalived", "vote", "patroni", "cloud", "three")


def soak(stack: str, release: str, nodes: int, minutes: float, seed: int) -> int:
    """Deploy, start events for this many minutes, and check the data; return the number of events."""
    example = Example(
        stack, f"s{stack}", f"10.{167 if stack == 'three' else 160 + STACKS.index(stack)}", release, disks=("/var",)
    )
    if nodes == 3:
        example = replace(example, lab="spacemaker3", prefix="10.169", additions=(THIRD_NODE,))
    with on_a_lab(example) as cluster, application_on(cluster) as application:
        print(f"Deploying. The inventory and the logs are in {cluster.work}", flush=True)
        must_deploy_and_start(application)
        print(application.faults.table()[0], flush=True)
        end, events = time.monotonic() + minutes * 60, sequence(seed, sick=stack != "patroni")
        while time.monotonic() < end:
            if (name := next(events)) == WITNESS and stack == "three":
                continue
            {**EVENTS, **SICKNESSES}[name](application)
            print(application.faults.table()[-1], flush=True)
        application.must_be_intact()
    return len(application.faults.measured)


def main() -> None:
    """Run the soak that the command line describes."""
    parser = argparse.ArgumentParser(prog="make soak", description=__doc__)
    parser.add_argument("stack", choices=STACKS)
    parser.add_argument("--release", default="bookworm")
    parser.add_argument("--nodes", type=int, choices=(2, 3), default=2)
    parser.add_argument("--minutes", type=float, default=30)
    parser.add_argument("--seed", type=int, default=secrets.randbelow(10**6))
    options = parser.parse_args()
    if options.nodes == 3 and options.stack != "pacemaker":
        parser.error("NODES=3 needs STACK=pacemaker")
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    print(
        f"To repeat: make soak STACK={options.stack} RELEASE={options.release} NODES={options.nodes} "
        f"MINUTES={options.minutes:g} SEED={options.seed}",
        flush=True,
    )
    events = soak(options.stack, options.release, options.nodes, options.minutes, options.seed)
    print(f"{events} passed, 0 failed")


if __name__ == "__main__":
    main()
