# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A fake primary and fake PostgreSQL tools, for testing the order of steps in pg_basebackup and pg_standby."""

from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.postgres import gateway, parse
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.model import History, Lsn, Position
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.rebuild import file_access, standby
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.rebuild.plan import Source

FIXTURES = Path(__file__).resolve().parents[2] / "fixtures" / "postgres" / "15"
PRINTED = {
    name: (FIXTURES / f"controldata-{name}.txt").read_text() for name in ("clone-not-started", "crashed-primary")
}
IDENTIFIER = parse.control(PRINTED["clone-not-started"]).system_identifier
COPY = f"""#!/bin/sh
case "$1" in --version) echo "pg_basebackup (PostgreSQL) 15.14"; exit;; esac
for word in "$@"; do case "$word" in --pgdata=*) place="${{word#--pgdata=}}";; esac; done
mkdir -p "$place/global" "$place/pg_wal" && echo new > "$place/global/pg_control"
echo clone-not-started > "$place/situation"
touch "$place/backup_label" && cp "{FIXTURES}/backup_manifest-tail.txt" "$place/backup_manifest"
"""
CONTROL = f"""#!/bin/sh
cat "{FIXTURES}/controldata-$(cat "$2/situation").txt"
"""


@dataclass
class Primary:
    """Replaces the gateway's functions and records the requests."""

    slot_ready: bool = False
    wal_gone: str = ""
    history: History = field(default_factory=lambda: History(1))
    tablespaces: tuple[str, ...] | None = ()
    requests: list[str] = field(default_factory=list)
    logins: list[tuple[str, str]] = field(default_factory=list)

    def source(self, login: dict[str, Any], catalog_user: str = "", slot: str = "") -> Source:
        self.logins.append((login["user"], catalog_user))
        ready = self.slot_ready or not slot
        return Source(True, IDENTIFIER, self.history, Lsn.parse("0/9000000"), 15, "n2", ready, 4711, self.tablespaces)

    def ensure_slot(self, login: dict[str, Any], slot: str) -> bool:
        self.requests.append(f"slot {slot}")
        made, self.slot_ready = not self.slot_ready, True
        return made

    def drop_slot(self, login: dict[str, Any], slot: str) -> None:
        self.requests.append(f"no slot {slot}")
        self.slot_ready = False

    def missing_wal(self, login: dict[str, Any], place: Position, segment_bytes: int, position: Lsn) -> str:
        return self.wal_gone


def patch_gateway(monkeypatch: pytest.MonkeyPatch) -> Primary:
    """Replace the gateway's functions with a fake primary."""
    primary = Primary()
    for name in ("source", "ensure_slot", "drop_slot", "missing_wal"):
        monkeypatch.setattr(gateway, name, getattr(primary, name))
    monkeypatch.setattr(gateway, "flushed", lambda _login: Lsn.parse("0/9000000"))
    monkeypatch.setattr(gateway, "wal_segments", lambda _login: set())
    monkeypatch.setattr(gateway, "fetch_wal", lambda _login, _name, _path: False)
    monkeypatch.setattr(file_access, "unreadable_on", lambda _login: "")
    return primary


def arguments(tmp_path: Path) -> dict[str, Any]:
    """Return module options that point to the fake tools."""
    binaries = tmp_path / "bin"
    binaries.mkdir()
    scripts = {"pg_basebackup": COPY, "pg_controldata": CONTROL, "pg_verifybackup": "#!/bin/sh\n"}
    for name, script in scripts.items():
        (binaries / name).write_text(script)
        (binaries / name).chmod(0o755)
    return {
        "data_directory": str(tmp_path / "main"), "bin_directory": str(binaries), "host": "10.0.1.100", "port": 5432,
        "user": "pgha_replication", "password": None, "catalog_user": "", "expected_system_identifier": "",
        "slot": "pgha_n2", "sslmode": "verify-ca", "sslrootcert": None, "checkpoint": "fast", "max_rate": 0,
        "tablespace_mapping": {}, "timeout": 60, "force": False, "connection_elsewhere": False,
        "replace_foreign": False, "keep": 0, "rewind": False, "config_file": None,
    }  # fmt: skip


def work(given: dict[str, Any], *, check_mode: bool = False, **more: Any) -> dict[str, Any]:
    """Run the module's logic; the result includes its log lines."""
    logged: list[str] = []
    result = standby.work({**given, **more}, check_mode=check_mode, log=logged.append)
    return {**result, "log": logged}


def old_data(given: dict[str, Any]) -> Path:
    """Create the data directory of a crashed primary."""
    data = Path(given["data_directory"])
    (data / "global").mkdir(parents=True)
    (data / "global" / "pg_control").write_text("old\n")
    (data / "situation").write_text("crashed-primary\n")
    return data
