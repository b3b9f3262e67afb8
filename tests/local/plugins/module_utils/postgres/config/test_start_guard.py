# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The start guard and pgha-start-permit, installed on a real PostgreSQL that is already running."""

from collections.abc import Iterator
from typing import Any

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.config.start_guard import NAME, PERMIT, StartGuard
from ansible_collections.pgha.cluster.tests.support.local.module_process import run_call
from ansible_collections.pgha.cluster.tests.support.local.postgres import LocalPostgres, local_postgres
from ansible_collections.pgha.cluster.tests.support.local.rendering import evaluate, show_templates
from ansible_collections.pgha.cluster.tests.support.operations.playbooks import PROJECT
from ansible_collections.pgha.cluster.tests.support.servers.lab import wait_until


class Node:
    """A running PostgreSQL with its configuration outside the data directory, as on Debian."""

    def __init__(self, postgres: LocalPostgres, script: str) -> None:
        place, data = postgres.directory, postgres.data
        self.postgres, self.config, self.log = postgres, place / "etc", place / "log"
        self.permit, self.program = place / PERMIT.name, place / "pgha-start-permit"
        self.config.mkdir()
        (self.config / "postgresql.conf").write_text(
            f"{(data / 'postgresql.conf').read_text()}data_directory = '{data}'"
        )
        self.plain_start = [postgres.bin / "pg_ctl", "start", "-D", data, "-l", self.log]
        self.debian_start = [*self.plain_start, "-o", f"-c config_file={self.config}/postgresql.conf"]
        self.program.write_text(script.replace("@PLACE@", str(place)).replace(str(PERMIT), str(self.permit)))
        self.program.chmod(0o755)
        postgres.stop()
        self.must(*self.debian_start)

    def must(self, program: object, *words: object) -> None:
        self.postgres.must(str(program), *words)

    def refusal(self, program: object, *words: object) -> str:
        with self.postgres.spawn(str(program), *words) as process:
            _output, errors = process.communicate(timeout=60)
        assert process.returncode == 1
        return errors

    def guard(self, *, check_mode: bool = False) -> dict[str, Any]:
        places = {"config_directory": self.config, "data_directory": self.postgres.data}
        places |= {"permit": self.permit, "program": self.program}
        return run_call("postgres.provision.guard_start", places, check_mode=check_mode)

    def must_reload(self, megabytes: int) -> None:
        self.postgres.sql(f"ALTER SYSTEM SET work_mem = '{megabytes}MB'")
        self.must("pg_ctl", "reload", "-D", self.postgres.data)
        wait_until(lambda: self.postgres.sql("SHOW work_mem") == f"{megabytes}MB", 10, "the reload is in effect")


@pytest.fixture(name="script", scope="module")
def _script(tmp_path_factory: pytest.TempPathFactory) -> str:
    variables = {
        "ansible_managed": "", "postgresql_version": 15, "postgresql_cluster": "main",
        "postgresql_config_directory": "@PLACE@/etc", "postgresql_data_directory": "@PLACE@/primary",
        "__postgresql_is_packaged": True,
    }  # fmt: skip
    task = show_templates([PROJECT / "roles/postgresql/templates/pgha-start-permit.j2"])
    [[text]] = evaluate(tmp_path_factory.mktemp("script"), {"vars": variables, "tasks": [task]})
    return text


@pytest.fixture(name="node")
def _node(script: str) -> Iterator[Node]:
    with local_postgres() as postgres:
        yield Node(postgres, script)


def test_it_takes_effect_without_a_restart_and_survives_a_crash(node: Node) -> None:
    assert node.guard(check_mode=True)["fixed"] == node.guard()["fixed"] != []
    assert node.guard()["changed"] is False
    node.must_reload(5)
    node.postgres.kill()
    single = ["/bin/sh", "-c", f"{node.postgres.bin}/postgres --single -D {node.postgres.data} postgres </dev/null"]
    for start in (node.debian_start, node.plain_start, single):
        assert node.refusal(*start)
    assert node.log.read_text().count("only-the-cluster-manager-starts-PostgreSQL") == 2

    node.must(node.program, "run", *single)
    assert node.refusal(*node.debian_start), "the permit is for one start"
    node.must(node.program, "run", *node.debian_start)
    node.must_reload(6)
    node.postgres.stop()
    assert node.refusal(*node.debian_start)


def test_systemd_gets_the_permit_only_for_the_agent(node: Node) -> None:
    node.guard()
    node.postgres.stop()
    request = node.config.with_name("start-request")
    assert "pgha-start-permit run pg_ctlcluster 15 main start" in node.refusal(node.program, "claim", request)
    request.touch()
    node.must(node.program, "claim", request)
    guard = StartGuard(node.config, node.postgres.data, node.permit)
    assert guard.is_open() and not request.exists()
    node.must(node.program, "settle")
    assert not guard.is_open()


def test_a_disabled_guard_is_restored_and_a_backup_starts_elsewhere(node: Node) -> None:
    node.guard()
    main = node.config / "postgresql.conf"
    main.write_text(main.read_text().replace("include_if_exists", "#include_if_exists"))
    node.permit.unlink()
    assert len(node.guard()["fixed"]) == 2
    backup = node.postgres.standby("backup")
    backup.stop()
    node.postgres.stop()
    # A host outside the cluster has no such file.
    (node.config / NAME).unlink()
    backup.start()
    assert backup.sql("SELECT 1") == "1"
