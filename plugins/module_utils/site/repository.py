# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A pgBackRest repository as the source. Only commands that read are run."""

from __future__ import annotations

import os
import shutil
from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import Any, TextIO

from ..backup.catalog import BackupSet, Catalog, tablespace_links
from ..backup.config import BackupConfig
from ..backup.pgbackrest import Archive, PgBackRest
from ..backup.restore_plan import plan
from ..backup.scratch import Scratch
from ..backup.staging import move_wal, staged, wal_directory_of
from ..backup.target import Target
from ..common.errors import PghaError
from ..common.runner import Completed, run
from ..postgres import pgdata
from ..postgres.model import Lsn
from ..postgres.rebuild.clone import links, locked, seal, utc_stamp
from ..postgres.rebuild.pgdata_swap import put_backup_in_place, relink
from ..postgres.wal.wal_files import start_of
from ..runtime.progress import ProgressFile
from .config import SiteConfig


class Repository(PgBackRest):
    """The source's stanza."""

    def __init__(self, config: SiteConfig) -> None:
        super().__init__(config.peer.name, self._as_owner, config_file=config.peer.pgbackrest_config)
        self._config = config

    def _as_owner(self, argv: Sequence[str], *, timeout: float, **_more: Any) -> Completed:
        """Root may be denied a mounted repository, and must leave no file that postgres cannot write."""
        switch = ["runuser", "-u", self._config.instance.owner, "--"] if os.geteuid() == 0 else []
        return run([*switch, *argv], timeout=timeout)

    def current(self) -> Catalog:
        """Return the backups, which must be of this node's major version."""
        return self.require_version(pgdata.major_version(self._config.instance.binaries))

    def end(self, replayed: int) -> int:
        """Return the start of the last archived segment, which a standby is past once it has replayed all."""
        catalog = self.current()
        segments = Archive(self, catalog).segments(Lsn(replayed))
        return start_of(max(segments), catalog.backups[-1].segment_bytes).value if segments else 0

    def _restore_files(self, scratch: Scratch, backup: BackupSet, timeline: int) -> None:
        """Nothing is replayed here, so this needs no mount namespace, in which ssh would distrust its own files."""
        own, links = [scratch.place, *scratch.private.values()], tablespace_links(self.manifest(backup))
        for directory in own:
            directory.mkdir(mode=0o700, exist_ok=True)
        words = ["restore", f"--set={backup.label}", f"--pg1-path={scratch.place}", f"--target-timeline={timeline}"]
        words += [f"--tablespace-map={oid}={scratch.private[Path(path).resolve()]}" for oid, path in links.items()]
        self.copy([*words, "--type=standby"], f"restoring {backup.label}", scratch.progress, watched=own)
        for oid, path in links.items():
            relink(scratch.place / "pg_tblspc" / oid, Path(path))

    def _latest(self) -> tuple[BackupConfig, BackupSet, int]:
        """Return this node's directories, the latest backup, and the timeline to recover along."""
        config = self._config
        own = BackupConfig(self.stanza, config.instance, config.wal_directory, config.tablespaces)
        planned = plan(own, self, Target())
        backup = planned.backups[0]
        if backup.damaged:
            raise PghaError(f"{backup.label} has pages with bad checksums.", next_step="take a sound backup")
        return own, backup, planned.timeline

    def overwrite(self) -> str:
        """Turn a drill's test copy into the latest backup, fetching only the files that differ. Repeatable."""
        data, (own, backup, timeline) = self._config.data, self._latest()
        wal, tablespaces = wal_directory_of(own), tablespace_links(self.manifest(backup))
        with locked(data) as log:
            # pgBackRest removes the links that the backup lacks, but not what they lead to.
            for target in (target for link, target in links(data).items() if link.name not in tablespaces):
                for directory in pgdata.version_directories(target, pgdata.data_version(data)):
                    shutil.rmtree(directory)
            for file in (*wal.glob("[0-9A-F]" * 8 + "*"), *wal.glob("archive_status/*")) if wal else ():
                file.unlink()
            words = ["restore", "--delta", f"--set={backup.label}", f"--target-timeline={timeline}", "--type=standby"]
            self.copy([*words, f"--pg1-path={data}"], f"restoring {backup.label}", ProgressFile(Path(log.name)))
            if wal:
                shutil.rmtree(data / "pg_wal")
                (data / "pg_wal").symlink_to(wal)
        os.sync()
        return f"restored the files that differ from {backup.label}"

    def _restore(self, origin: Mapping[str, str], log: TextIO) -> str:
        config, (own, backup, timeline) = self._config, self._latest()
        with staged(own, self, backup, ProgressFile(Path(log.name))) as scratch:
            self._restore_files(scratch, backup, timeline)
            move_wal(scratch)
        os.sync()
        seal(config.data, origin, wal_directory_of(own))
        return backup.label

    def copy_backup(self) -> str:
        """Put the latest backup in place of the data directory, which is moved aside (S4); return what was done."""
        data, catalog = self._config.data, self.current()
        with locked(data) as log:
            target = pgdata.target(data, self._config.instance.binaries)
            if target.control and target.control.system_identifier != catalog.system_identifier:
                raise PghaError(
                    f"{data} holds another database than the stanza {self.stanza}.", next_step="move it aside"
                )
            origin = {"stamp": utc_stamp(), "source": self.stanza, "system_identifier": catalog.system_identifier}
            label = "the backup of an interrupted run" if target.unfinished else self._restore(origin, log)
            put_backup_in_place(data, self._config.instance.config)
        return f"restored {label}"
