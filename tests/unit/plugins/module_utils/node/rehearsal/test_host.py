# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Services and mounts that would be missing after a reboot."""

from pathlib import Path

from ansible_collections.pgha.cluster.plugins.module_utils.node.config import NodeConfig
from ansible_collections.pgha.cluster.plugins.module_utils.node.rehearsal import host
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.instance import Instance

INSTANCE = Instance(
    "/srv/pg", "/usr/lib/postgresql/15/bin", "/etc/postgresql/15/main", unit="postgresql@15-main.service"
)
CONFIG = NodeConfig("demo", "n1", "", agent=True, instance=INSTANCE)


def test_a_masked_unit_and_one_that_the_deploy_had_enabled(tmp_path, monkeypatch):
    monkeypatch.setattr(host, "UNITS", tmp_path)
    (tmp_path / "postgresql@15-main.service").symlink_to("/dev/null")
    wants = "/etc/systemd/system/unused.target.wants"
    (record := tmp_path / "record").write_text(f'{{"{wants}/pgha-agent.service": "", "{wants}/cron.service": ""}}')
    assert [one.fix for one in host.services(CONFIG, record)] == [
        "on n1: systemctl unmask postgresql@15-main.service",
        "on n1: systemctl enable pgha-agent.service",
    ]


def test_a_disk_that_was_mounted_by_hand(tmp_path, monkeypatch):
    monkeypatch.setattr(host, "CONTAINER", tmp_path / "absent")
    monkeypatch.setattr(host, "mounts_of", lambda _places: dict.fromkeys(map(Path, ("/", "/srv", "/wal", "/tank"))))
    table, mounted = tmp_path / "fstab", tmp_path / "mounts"
    table.write_text("UUID=1 /srv/ ext4 defaults 0 2\n# UUID=2 /wal ext4 defaults 0 2\n")
    mounted.write_text("/dev/sda / ext4\n/dev/sdb /srv ext4\n/dev/sdc /wal ext4\ntank /tank zfs\n")
    assert [one.cause for one in host.mounts(CONFIG, table, mounted)] == [f"/wal is mounted, but is not in {table}"]
