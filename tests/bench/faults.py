# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The fault matrix: each fault of a sick node, on the primary and on the standby, under the application's load.

The arguments are example inventories, or "proxies" for the faults of a proxy host. PGHA_BENCH_MATCH is a regular
expression for "<fault> on the <role>". It measures the cells that results/faults.jsonl lacks, and writes the tables of
docs/fault-matrix.md.
"""

import contextlib
import itertools
import json
import os
import re
import signal
import sys
import time
from collections.abc import Iterator, Sequence
from dataclasses import dataclass

from ansible_collections.pgha.cluster.plugins.module_utils.drill.history import lost_commits, records, to_line
from ansible_collections.pgha.cluster.tests.support.clients.application import (
    Application,
    application_on,
    must_deploy_and_start,
)
from ansible_collections.pgha.cluster.tests.support.failures import faults, proxy_faults
from ansible_collections.pgha.cluster.tests.support.failures.sickness import (
    FAULTS,
    MACHINES,
    ONE_DISK,
    ROLES,
    WAL_DISK,
    writes_resume,
)
from ansible_collections.pgha.cluster.tests.support.local.listener import Listener
from ansible_collections.pgha.cluster.tests.support.operations.playbooks import PROJECT
from ansible_collections.pgha.cluster.tests.support.servers.examples import PROXY_PAIR, Example
from ansible_collections.pgha.cluster.tests.support.servers.lab import Server, wait_until
from ansible_collections.pgha.cluster.tests.support.servers.provision import on_a_lab

RESULTS, PAGE = PROJECT / "tests" / "bench" / "results" / "faults.jsonl", PROJECT / "docs" / "fault-matrix.md"
GENERATED = "<!-- make bench-faults writes the rest of this page. -->"
EVERY_FAULT, HUNG_DISK = ("pacemaker", "cloud", "three", "patroni"), ("keepalived", "vote")
PROXIES, VIP_HOLDER = "proxies", "holder of the VIP"
STACKS = (*EVERY_FAULT, *HUNG_DISK, PROXIES)
DISKS = {ONE_DISK: ("/var",), WAL_DISK: ("/var", "/wal"), MACHINES: ()}
FAULT_SECONDS, HEAL_SECONDS = 60, 200


@dataclass(frozen=True)
class Cell:
    """One measurement.

    :ivar outage: None if writes did not resume while the fault lasted.
    :ivar lost: None if no primary could be asked.
    :ivar named: an alert has named the cause; None if the fault leaves nothing to name.
    :ivar healed: the seconds from the repair to redundancy; None if that needed an operator.
    """

    stack: str
    fault: str
    role: str
    outage: float | None
    lost: int | None
    named: bool | None
    healed: float | None

    def __str__(self) -> str:
        outage = f"**over {FAULT_SECONDS}**" if self.outage is None else f"{self.outage:.1f}"
        named, healed = {True: "yes", False: "no", None: "-"}[self.named], "**no**" if self.healed is None else "yes"
        return f"{outage} / {'?' if self.lost is None else self.lost} / {named} / {healed}"


@contextlib.contextmanager
def deployed(stack: str, layout: str) -> Iterator[tuple[Application, Listener]]:
    """Provide a busy cluster, and the receiver of its alerts."""
    prefix = f"10.{200 + STACKS.index(stack)}"
    example = Example(stack, f"f{stack}", prefix, disks=DISKS[layout], own_kernels=layout == MACHINES)
    if stack == PROXIES:
        example = Example("keepalived", f"f{stack}", prefix, additions=(PROXY_PAIR, "all: {vars: {pgha_pgpool: true}}"))
    with on_a_lab(example) as cluster, application_on(cluster) as application, Listener(f"{prefix}.0.1") as alerts:
        wal = {"postgresql_wal_directory": "/wal/main"} if layout == WAL_DISK else {}
        cluster.declare("faults", {"pgha_hooks": {"webhook": alerts.address}, **wal})
        must_deploy_and_start(application)
        if layout == MACHINES:
            # It would saturate an emulated node. The writer and the reader remain.
            application.stop()
            application.ask("CHECKPOINT")
        yield application, alerts


def _is_well(server: Server) -> bool:
    return server.published().get("vitals", {}).get("ailments") == {}


def _measure_proxy(application: Application, alerts: Listener, name: str) -> Cell:
    cluster, named, healed = application.cluster, [], None

    def wait_for_the_alert() -> None:
        with contextlib.suppress(AssertionError):
            named.append(wait_until(lambda: any('"proxy_down"' in body for body in alerts.bodies), FAULT_SECONDS, name))

    alerts.bodies.clear()
    outage, repaired = proxy_faults.write_outage(cluster, name, wait_for_the_alert), time.monotonic()
    with contextlib.suppress(AssertionError):
        proxy_faults.wait_sound(cluster)
        healed = round(time.monotonic() - repaired, 1)
        # An alert is not repeated while its problem lasts.
        ended = "no longer reports proxy_down"
        wait_until(lambda: any(ended in body for body in alerts.bodies), FAULT_SECONDS, "the alert ends")
    # A lost commit has ended the run.
    return Cell(PROXIES, name, VIP_HOLDER, round(outage, 1), 0, bool(named), healed)


def measure(application: Application, alerts: Listener, stack: str, name: str, role: str) -> Cell:
    """Run one fault."""
    if stack == PROXIES:
        return _measure_proxy(application, alerts, name)
    cluster, fault, healed, lost = application.cluster, FAULTS[name], None, None
    # An alert is not repeated while its problem lasts.
    wait_until(lambda: all(map(_is_well, cluster.servers())), HEAL_SECONDS, "the last fault is no longer reported")
    primary, traffic = cluster.primary(), cluster.traffic("fault")
    vars(traffic).update(fault.clients)
    with traffic:
        traffic.wait_writes(0, 60, "clients commit")
        alerts.bodies.clear()
        began = time.monotonic()
        with faults.sick(primary if role == "primary" else cluster.other(primary), *fault.words_for(cluster)):
            resumed = writes_resume(traffic, fault, FAULT_SECONDS)
        repaired = time.monotonic()
        with contextlib.suppress(AssertionError):
            cluster.wait_healthy(HEAL_SECONDS)
            healed = round(time.monotonic() - repaired, 1)
        outage = round(traffic.outages(began)[0], 1) if resumed else None
    with contextlib.suppress(AssertionError):
        lost = len(lost_commits(traffic.ledger(), cluster.rows(traffic)))
    kinds = {json.loads(body)["kind"] for body in alerts.bodies}
    return Cell(stack, name, role, outage, lost, fault.cause in kinds if fault.cause else None, healed)


def stored() -> dict[tuple[str, str, str], Cell]:
    """Return the latest result of each cell."""
    cells = [Cell(**one) for one in records(RESULTS.read_text(encoding="utf-8"))] if RESULTS.exists() else []
    return {(cell.stack, cell.fault, cell.role): cell for cell in cells}


def store(cell: Cell) -> None:
    """Add one."""
    print(f"{cell.stack}, {cell.fault} on the {cell.role}: {cell}", flush=True)
    RESULTS.parent.mkdir(parents=True, exist_ok=True)
    with RESULTS.open("a", encoding="utf-8") as file:
        file.write(to_line(cell))


def cases_of(stack: str) -> list[tuple[str, str]]:
    """Return the faults and roles that a stack is measured with."""
    if stack == PROXIES:
        return [(name, VIP_HOLDER) for name in proxy_faults.FAULTS]
    return list(itertools.product(FAULTS if stack in EVERY_FAULT else ["disk hung"], ROLES))


def table(stacks: Sequence[str]) -> str:
    """Return the results in Markdown."""
    cells, rows = stored(), [["Fault", "Node", *(f"`{stack}`" for stack in stacks)], ["---"] * (len(stacks) + 2)]
    for case in cases_of(stacks[0]):
        rows.append([*case, *(str(cells.get((stack, *case), "not run")) for stack in stacks)])
    return "\n".join(f"| {' | '.join(row)} |" for row in rows)


def page() -> str:
    """Return the page of the manual with the stored results."""
    written = PAGE.read_text(encoding="utf-8").partition(GENERATED)[0]
    return f"{written}{GENERATED}\n\n{table(EVERY_FAULT)}\n\n{table(HUNG_DISK)}\n\n{table([PROXIES])}\n"


def missing(stack: str, layout: str) -> list[tuple[str, str]]:
    """Return the selected faults and roles without a result."""
    done, pattern = stored(), os.environ.get("PGHA_BENCH_MATCH", "")
    layouts = {name: ONE_DISK if stack == PROXIES else FAULTS[name].layout for name, _role in cases_of(stack)}
    cases = (case for case in cases_of(stack) if layouts[case[0]] == layout and (stack, *case) not in done)
    return [case for case in cases if re.search(pattern, " on the ".join(case))]


def main() -> None:
    """Measure what is missing, and write the page. A cluster that has not healed is replaced."""
    stacks = sys.argv[1:] or STACKS
    if not set(stacks) <= set(STACKS):
        sys.exit(f"STACKS takes {', '.join(STACKS)}.")
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    for layout, stack in ((layout, stack) for layout in DISKS for stack in stacks):
        while cases := missing(stack, layout):
            with deployed(stack, layout) as (application, alerts):
                for case in cases:
                    store(cell := measure(application, alerts, stack, *case))
                    if cell.healed is None:
                        break
                else:
                    if layout == MACHINES:
                        application.resume()
                    application.must_be_intact()
    PAGE.write_text(page(), encoding="utf-8")
    print(f"The tables are in {PAGE}.")


if __name__ == "__main__":
    main()
