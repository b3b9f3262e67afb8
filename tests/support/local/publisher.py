# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A real publisher, and a local server's subscription to it."""

import contextlib
from collections.abc import Iterator
from dataclasses import dataclass

from ..servers.lab import wait_until
from .postgres import LocalPostgres, local_postgres

NAME = '"the ""feed"" 100%"'
REPORTED = f"DISABLED: the subscription {NAME} in the database postgres"
STATE = "SELECT subenabled, (SELECT count(*) FROM feed) FROM pg_subscription"


@dataclass(frozen=True)
class Publisher:
    """Publishes the table ``feed``."""

    server: LocalPostgres

    def subscribe(self, subscriber: LocalPostgres) -> None:
        """Create the subscription, and wait for its initial copy."""
        source = f"host={self.server.directory} port={self.server.port}"
        subscriber.sql(f"CREATE SUBSCRIPTION {NAME} CONNECTION '{source}' PUBLICATION feed WITH (slot_name = feed)")
        wait_until(lambda: subscriber.sql("SELECT srsubstate FROM pg_subscription_rel") == "r", 60, "it is copied")

    def insert(self) -> str:
        """Add ten rows; return the LSN after them."""
        return self.server.sql("INSERT INTO feed SELECT FROM generate_series(1, 10)", "SELECT pg_current_wal_lsn()")

    def deliver(self) -> None:
        """Add ten rows, and wait until the subscriber has confirmed them."""
        confirmed = f"SELECT confirmed_flush_lsn >= '{self.insert()}' FROM pg_replication_slots"
        wait_until(lambda: self.server.sql(confirmed) == "t", 60, "the subscriber has confirmed the rows")

    def resynchronise(self, subscriber: LocalPostgres) -> None:
        """Follow the advice of the report."""
        subscriber.sql(f"DROP SUBSCRIPTION {NAME}", "TRUNCATE feed")
        self.subscribe(subscriber)


@contextlib.contextmanager
def publisher_of(subscriber: LocalPostgres) -> Iterator[Publisher]:
    """Provide a publisher whose first ten rows the subscriber has."""
    with local_postgres("wal_level = logical") as server:
        server.sql("CREATE TABLE feed (id serial PRIMARY KEY)", "CREATE PUBLICATION feed FOR TABLE feed")
        subscriber.sql("CREATE TABLE feed (id int PRIMARY KEY)")
        publisher = Publisher(server)
        publisher.subscribe(subscriber)
        publisher.deliver()
        yield publisher
