# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Two sites of one node each: real PostgreSQL and pgha-site, with pg_ctl for systemd and the cluster manager."""

import contextlib
import json
import multiprocessing
import secrets
import shutil
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace
from typing import Any

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.common.runner import Completed, output_of, run
from ansible_collections.pgha.cluster.plugins.module_utils.node.managers import base as managers
from ansible_collections.pgha.cluster.plugins.module_utils.postgres import pgdata
from ansible_collections.pgha.cluster.plugins.module_utils.runtime.site_state import Phase
from ansible_collections.pgha.cluster.plugins.module_utils.site import copy, traits
from ansible_collections.pgha.cluster.plugins.module_utils.site.config import (
    CLUSTER,
    POSTGRESQL,
    REPOSITORY,
    Peer,
    SiteConfig,
)
from ansible_collections.pgha.cluster.plugins.module_utils.site.daemon import Site
from ansible_collections.pgha.cluster.plugins.module_utils.site.promotion import Promotion
from ansible_collections.pgha.cluster.plugins.module_utils.site.standby import Standby
from ansible_collections.pgha.cluster.plugins.module_utils.site.survey import Survey

from ..servers.lab import wait_until
from .postgres import LocalPostgres, local_postgres, template_cluster

SETTINGS = ("max_slot_wal_keep_size = 1GB", "wal_keep_size = 64MB", "wal_retrieve_retry_interval = 100ms")
ROLES = "CREATE ROLE replicator LOGIN REPLICATION", "CREATE ROLE rewinder LOGIN SUPERUSER", "CREATE TABLE t (n int)"
FOREIGN = {"kind": POSTGRESQL, "catalog_user": ""}
INSERT = "INSERT INTO t SELECT generate_series(1, 10)"


@dataclass
class LocalSite:
    """One node, which is also its own cluster manager."""

    server: LocalPostgres
    config: SiteConfig

    def runner(self, argv: Sequence[str], **options: Any) -> Completed:
        """Run a command, with pg_ctl for systemctl."""
        server = self.server
        if argv[0] == "systemd-run":
            self.config.file("rewind-requested").touch()
            return Completed(0, "", "")
        if argv[0] != "systemctl":
            return run(argv, **options)
        if argv[1] == "start":
            conf = f"-c config_file={self.config.file('postgresql.conf')}"
            server.must("pg_ctl", "start", "-W", "-D", server.data, "-l", self.config.instance.log_file, "-o", conf)
        elif self.config.state().phase.unmanaged and pgdata.postmaster_pid(server.data):
            server.stop()
        return Completed(0, "", "")

    def let_go(self) -> None:
        """Begin a shutdown."""
        managers.shut_down(self.config.data)

    def stopped(self, unit: str) -> None:
        """There is no unit to wait for."""

    def begin(self) -> None:
        """Start it as the primary."""
        if not pgdata.postmaster_pid(self.server.data):
            self.server.start()

    @property
    def standby(self) -> Standby:
        """Its plain standby."""
        return Standby(self.config, self.runner)

    @property
    def phase(self) -> Phase:
        """What it has stored."""
        return self.config.state().phase

    @property
    def view(self) -> dict[str, Any]:
        """What it has published."""
        path = self.config.file("view.json")
        return json.loads(path.read_text(encoding="utf-8")) if path.exists() else {}

    @contextlib.contextmanager
    def service(self) -> Iterator[None]:
        """Run pgha-site, in a process of its own because it changes its effective user."""
        site = Site(self.config, self, runner=self.runner, ready=lambda: True, published=self.config.file("view.json"))
        fork = multiprocessing.get_context("fork")
        ended = fork.Event()

        def loop() -> None:
            while not ended.is_set():
                site.loop.sleep(0.1)
                site.step()

        process = fork.Process(target=loop)
        process.start()
        try:
            yield
        finally:
            ended.set()
            process.join()
        assert process.exitcode == 0

    def copy(self, **options: Any) -> dict[str, Any]:
        """Get the source's data."""
        return copy.copy(self.config, self.standby, **options)

    def promotion(self) -> Promotion:
        """Return a run of the promotion."""
        return Promotion(self.config, self.standby, self, Survey(self.config.peer), lambda _text: None, lambda: True)

    def must_publish(self, key: str) -> Any:
        """Wait until a value of its view is true, and return it."""
        wait_until(lambda: self.view.get(key), 60, f"{self.config.cluster} publishes {key}")
        return self.view[key]

    def must_follow(self, source: LocalSite) -> None:
        """Copy a source of ours, and wait until it streams."""
        wait_until(lambda: source.view.get("followers") is not None, 30, "the source announces itself")
        self.copy()
        self.must_publish("streaming")

    def new_timeline(self) -> None:
        """Stop the primary unless it is stopped, and promote it again, as a failover would."""
        if self.standby.runs():
            self.server.stop()
        self.server.must("/bin/touch", self.server.data / "standby.signal")
        self.server.start()
        self.server.sql("SELECT pg_promote()")

    def cut_off(self) -> None:
        """End its stream, while pgha-site does not run."""
        self.standby.configure(self.config.state(), "")
        wait_until(lambda: self.server.sql("SELECT count(*) FROM pg_stat_wal_receiver") == "0", 30, "the link is down")

    def must_have(self, rows: int) -> None:
        """Wait until its table has this many rows."""

        def count() -> str:
            return self.server.spawn("psql", "-XAtc", "SELECT count(*) FROM t").communicate()[0].strip()

        wait_until(lambda: count() == str(rows), 60, f"{self.config.cluster} has {rows} rows")


def _site(server: LocalPostgres, name: str, peer: Peer) -> LocalSite:
    etc, state = server.directory / f"{name}-etc", server.directory / f"{name}-state"
    for directory in (etc / "conf.d", state):
        directory.mkdir(parents=True)
    shutil.chown(etc / "conf.d", server.directory.owner())
    own = ["listen_addresses = ''", f"port = {server.port}", f"unix_socket_directories = '{server.directory}'"]
    own += ["fsync = off", "shared_buffers = 16MB", f"hba_file = '{server.data}/pg_hba.conf'", *SETTINGS]
    (etc / "conf.d" / "50.conf").write_text("\n".join(own) + "\n", encoding="utf-8")
    instance = replace(server.instance, config_directory=str(etc), log_file=str(server.directory / f"{name}.out"))
    return LocalSite(server, SiteConfig(name, "n1", ["n1"], peer, instance, state_directory=str(state)))


@contextlib.contextmanager
def local_sites(*, real_initdb: bool = False, **peer: Any) -> Iterator[tuple[LocalSite, LocalSite]]:
    """Provide the running primary ``a`` and the empty ``b``.

    :param real_initdb: whether the empty instance that a copy compares its source with comes from initdb, which
        costs ten times as much as a copy of the template cluster.
    :param peer: how ``b`` sees its source, if not as a cluster of ours.
    """
    with local_postgres(*SETTINGS) as first, pytest.MonkeyPatch.context() as patch:

        def copy_template(initdb: Sequence[str], failure: str, **options: Any) -> str:
            return output_of(["cp", "--archive", str(template_cluster(first.bin, 16)), initdb[-1]], failure, **options)

        if not real_initdb:
            patch.setattr(traits, "output_of", copy_template)
        first.sql(*ROLES)
        second = first.beside("second")

        def peer_at(name: str, server: LocalPostgres) -> Peer:
            return Peer(CLUSTER, name, [str(server.directory)], server.port, "replicator", "rewinder", "prefer")

        a, b = _site(first, "a", peer_at("b", second)), _site(second, "b", replace(peer_at("a", first), **peer))
        yield a, b


@contextlib.contextmanager
def foreign_on_tcp(*settings: str) -> Iterator[tuple[LocalSite, LocalSite, str]]:
    """Provide a foreign source on a loopback address of its own, the empty ``b``, and the source's listen_addresses."""
    address = "127." + ".".join(str(1 + secrets.randbelow(254)) for _octet in range(3))
    with local_sites(**FOREIGN, hosts=[address]) as (a, b):
        a.server.stop()
        a.server.start(listen := f"listen_addresses = '{address}'", *settings)
        yield a, b, listen


@contextlib.contextmanager
def with_repository() -> Iterator[tuple[LocalSite, LocalSite, list[str]]]:
    """Provide ``a`` with an empty stanza, ``b`` with that as its source, and the pgBackRest command of ``a``."""
    with local_sites(kind=REPOSITORY, hosts=[], catalog_user="") as (a, b):
        directory, options = a.server.directory, a.server.directory / "pgbackrest.conf"
        places = f"repo1-path={directory}/repository\nlock-path={directory}/lock\nlog-level-file=off\nstart-fast=y"
        own = f"pg1-path={a.server.data}\npg1-socket-path={directory}"
        options.write_text(f"[global]\n{places}\ncompress-type=lz4\n[a]\n{own}\n")
        (directory / "reader.conf").write_text(f"[global]\n{places}\n[a]\npg1-path={b.server.data}\n")
        b.config = replace(b.config, peer=replace(b.config.peer, pgbackrest_config=str(directory / "reader.conf")))
        pgbackrest = ["/usr/bin/pgbackrest", f"--config={options}", "--stanza=a"]
        a.server.stop()
        a.server.start("archive_mode = on", f"archive_command = '{' '.join(pgbackrest)} archive-push %p'")
        a.server.must(*pgbackrest, "stanza-create")
        yield a, b, pgbackrest
