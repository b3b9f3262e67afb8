# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""`make bench-recover-data`: the recovery of a small database, alone and beside a large one, with the same WAL."""

from __future__ import annotations

import contextlib
import os
from collections.abc import Callable, Iterator

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.backup.recover_data import Request
from ansible_collections.pgha.cluster.plugins.module_utils.backup.target import NAME, Target
from ansible_collections.pgha.cluster.plugins.module_utils.common.system.users import as_owner
from ansible_collections.pgha.cluster.tests.bench.backups import SCALE_PER_GIGABYTE, timed
from ansible_collections.pgha.cluster.tests.bench.figures import HEADING, Row
from ansible_collections.pgha.cluster.tests.support.local.backups import back_up, recover_data, settings_of
from ansible_collections.pgha.cluster.tests.support.local.postgres import LocalPostgres, local_postgres

SMALL_GIGABYTES, TRANSACTIONS = 0.1, 20000


def _create(server: LocalPostgres, name: str, gigabytes: float) -> None:
    server.sql(f"CREATE DATABASE {name}")
    scale = round(gigabytes * SCALE_PER_GIGABYTE)
    with server.spawn("pgbench", "--initialize", "--init-steps=dtGvp", f"--scale={scale}", name) as filling:
        assert not filling.communicate()[0] and filling.returncode == 0


@contextlib.contextmanager
def prepared(beside_gigabytes: float) -> Iterator[Callable[[], float]]:
    """Yield a function that recovers the small database, and returns the seconds."""
    with local_postgres("shared_buffers = 128MB") as server, pytest.MonkeyPatch.context() as patch:
        _create(server, "small", SMALL_GIGABYTES)
        if beside_gigabytes:
            _create(server, "large", beside_gigabytes)
        server.sql("CHECKPOINT")
        config = settings_of(server, patch)
        own = os.environ["PGBACKREST_CONFIG"]
        as_owner(back_up, config)
        server.must("pgbench", "--no-vacuum", f"--transactions={TRANSACTIONS}", "--random-seed=1", "small")
        server.sql("SELECT pg_create_restore_point('end')")
        os.sync()

        def recover() -> float:
            patch.setenv("PGBACKREST_CONFIG", own)
            seconds = timed(lambda: as_owner(recover_data, config, Request(Target(NAME, "end"), "small"), "back"))
            server.sql("DROP DATABASE back")
            return seconds

        yield recover


def main() -> None:
    """Alternate between the two servers, and print the table."""
    runs, large = int(os.environ.get("PGHA_BENCH_RUNS", "3")), float(os.environ.get("PGHA_BENCH_SIZES", "10"))
    row = Row(f"{SMALL_GIGABYTES:g} GB beside {large:g} GB [s]", "1.5 x", "alone")
    with prepared(large) as beside, prepared(0) as alone:
        for _run in range(runs):
            row.raw.append(alone())
            row.ours.append(beside())
    print(f"median (min to max) of {runs}\n{HEADING}\n{row.line()}")


if __name__ == "__main__":
    main()
