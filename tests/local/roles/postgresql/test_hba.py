# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""PostgreSQL validates pg_hba.conf and custom settings before they are installed."""

import subprocess
from pathlib import Path

import pytest
import yaml
from ansible_collections.pgha.cluster.tests.support.fakes.programs import FakePrograms
from ansible_collections.pgha.cluster.tests.support.operations.playbooks import PROJECT
from jinja2 import Template

ROLE = PROJECT / "roles/postgresql"


def test_pg_hba_conf_is_validated_before_it_is_installed() -> None:
    """A running server would ignore an invalid file, and then fail at its next start."""
    files = yaml.safe_load((ROLE / "vars/main.yml").read_text("utf-8"))["__postgresql_files"]
    paths = [one["path"] for one in files]
    entries = next(one for one in files if one["path"].endswith("/pg_hba.conf"))
    assert "__postgresql_try" in entries["validate"]
    assert paths.index("{{ __postgresql_try }}") < paths.index(entries["path"])


def run_pgha_try(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, what: str, answer: str
) -> subprocess.CompletedProcess[str]:
    """Run pgha-try against a fake postgres that runs ``answer``, and check that it cleans up."""
    programs = FakePrograms(tmp_path / "bin", monkeypatch)
    programs.add("runuser", 'shift 3; exec "$@"')
    programs.add("install", 'shift 2; exec cp "$@"')
    programs.add("chown", "")
    programs.add("initdb", "")
    programs.add("postgres", f"grep -q ldap {tmp_path}/etc/pgha-try || exit 9; {answer}")
    monkeypatch.setenv("TMPDIR", str(tmp_path / "tmp"))
    for name in ("etc", "tmp"):
        (tmp_path / name).mkdir()
    (tmp_path / "new").write_text("hostssl app app 10.0.0.0/8 ldap\n")
    places = {"postgresql_config_directory": tmp_path / "etc", "postgresql_bin_directory": tmp_path / "bin"}
    script = Template((ROLE / "templates/pgha-try.j2").read_text("utf-8")).render(places)
    done = subprocess.run(
        ["sh", "-c", script, "sh", what, str(tmp_path / "new")], capture_output=True, text=True, check=False
    )
    assert not [*(tmp_path / "etc").iterdir(), *(tmp_path / "tmp").iterdir()]
    return done


@pytest.mark.parametrize(("answer", "rc"), [("exit 0", 0), ("echo 'FATAL: line 2' >&2; exit 1", 1)])
def test_the_verdict_of_postgresql_is_passed_on(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, answer: str, rc: int
) -> None:
    done = run_pgha_try(tmp_path, monkeypatch, "hba", answer)
    assert (done.returncode, done.stderr) == (rc, "FATAL: line 2\n" if rc else "")


@pytest.mark.parametrize(
    ("megabytes", "huge", "message"),
    [("1", "off", ""), ("999999999", "off", "lower shared_buffers"), ("1", "on", "vm.nr_hugepages")],
)
def test_settings_that_would_prevent_a_start_are_refused(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, megabytes: str, huge: str, message: str
) -> None:
    """The next start may be that of all nodes, after a power failure."""
    answers = f"""case $* in *page_size) echo 0 ;; *size) echo {megabytes} ;; *in_huge_pages) echo 999999999 ;;
        *huge_pages) echo {huge} ;; esac"""
    done = run_pgha_try(tmp_path, monkeypatch, "settings", answers)
    assert (done.returncode, message in done.stderr) == (1 if message else 0, True), done.stderr
