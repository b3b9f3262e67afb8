# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What `make quick` selects for a change, in a small tree, and how it reports."""

import subprocess
from pathlib import Path

import pytest
from ansible_collections.pgha.cluster.tests.support.fakes.programs import FakePrograms
from ansible_collections.pgha.cluster.tools import quick

OURS = "from ansible_collections.pgha.cluster"
UTILS = "plugins/module_utils"
TREE = {
    f"{UTILS}/common/wait.py": "",
    f"{UTILS}/common/unused.py": "",
    f"{UTILS}/postgres/clone.py": "from ..common import wait",
    f"{UTILS}/status/report.py": "from ..postgres.clone import run",
    "plugins/modules/place.py": "",
    "roles/lab/files/server": "#!/bin/sh\n",
    "roles/lab/tasks/main.yml": "---\n",
    "tests/support/faults.py": "this is not Python: wait(",
    f"tests/unit/{UTILS}/common/test_wait.py": "",
    f"tests/unit/{UTILS}/postgres/test_clone.py": 'FIXTURES = "tests/fixtures/pg_controldata"',
    f"tests/unit/{UTILS}/status/test_report.py": f"{OURS}.tests.support import faults",
    f"tests/unit/{UTILS}/status/test_delays.py": f"{OURS}.plugins.module_utils.common.wait import until",
    "tests/local/plugins/modules/test_place.py": "",
    "tests/local/plugins/modules/test_daemon.py": 'run_module("place")',
    "tests/local/playbooks/test_status.py": 'PROJECT / "inventories/lab_vote"',
    "tests/local/roles/lab/test_removal.py": "",
    "tests/unit/roles/test_scripts.py": 'glob("roles/*/templates/*")',
    "tests/local/tools/test_clean_images.py": "",
    "tests/meta/test_docs.py": "",
}


@pytest.fixture(name="root")
def _root(tmp_path: Path) -> Path:
    for name, text in TREE.items():
        (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / name).write_text(text, encoding="utf-8")
    return tmp_path


@pytest.mark.parametrize(
    ("changed", "tests"),
    [
        (f"{UTILS}/common/wait.py", "clone delays wait"),
        (f"{UTILS}/postgres/clone.py", "clone report"),
        (f"{UTILS}/common/unused.py", "wait"),
        ("plugins/modules/place.py", "daemon place"),
        ("roles/lab/tasks/main.yml", "removal"),
        ("roles/host/templates/rules.j2", "scripts"),
        ("roles/lab/README.md", ""),
        ("playbooks/tasks/all_servers.yml", "status"),
        ("inventories/lab_vote/hosts.yml", "status"),
        ("tests/fixtures/pg_controldata/15.txt", "clone"),
        ("tests/support/faults.py", "report"),
        ("tests/unit/roles/test_scripts.py", "scripts"),
        ("tests/unit/roles/test_deleted.py", ""),
        ("tools/clean-images", "clean_images"),
        ("README.md", ""),
    ],
)
def test_a_change_selects_the_tests_next_to_it(root: Path, changed: str, tests: str) -> None:
    found = quick.Sources(root).tests_for(changed)
    assert sorted(Path(test).stem.removeprefix("test_") for test in found) == tests.split()


def test_the_meta_tests_always_run(root: Path) -> None:
    assert "tests/meta/test_docs.py" in quick.unit_tests(["README.md"], quick.Sources(root))


@pytest.mark.parametrize(
    ("changed", "names"),
    [
        ("README.md", []),
        (f"{UTILS}/common/wait.py", ["types", "layers", "ruff check", "ruff format"]),
        (f"{UTILS}/common/deleted.py", ["types", "layers"]),
        ("tests/support/faults.py", ["ruff check", "ruff format"]),
        ("roles/lab/tasks/main.yml", ["ansible-lint", "yamllint"]),
        ("roles/lab/tasks/deleted.yml", []),
        ("roles/lab/files/server", ["shellcheck"]),
        ("changelogs/fragments/deleted.yml", ["changelog"]),
    ],
)
def test_a_change_selects_its_linters(
    root: Path, changed: str, names: list[str], monkeypatch: pytest.MonkeyPatch
) -> None:
    FakePrograms(root / "bin", monkeypatch).add("shellcheck", "")
    assert [step.name for step in quick.steps([changed], root)] == ["unit", *names]


def test_every_step_runs_and_only_a_failed_one_shows_its_output(capsys: pytest.CaptureFixture[str]) -> None:
    failing, passing = quick.Step("bad", ["sh", "-c", "echo why >&2; exit 3"]), quick.Step("good", ["echo", "noise"])
    assert quick.run_all([failing, passing, passing, passing]) == 1
    output = capsys.readouterr().out
    assert ("why\nbad: FAILED in " in output, output.count("good: passed in "), "noise" in output) == (True, 3, False)
    assert quick.run_all([passing]) == 0


def test_an_unknown_commit_is_refused(capsys: pytest.CaptureFixture[str]) -> None:
    assert quick.main(["no-such-commit"]) == 2
    assert "no-such-commit" in capsys.readouterr().err


@pytest.fixture
def git(tmp_path, monkeypatch):
    """A repository with the commits `first` (a, b) and HEAD (c)."""
    monkeypatch.setattr(quick, "ROOT", tmp_path)

    def run(*arguments):
        identity = ["-c", "user.name=test", "-c", "user.email=test@example.org"]
        subprocess.run(["git", *identity, *arguments], cwd=tmp_path, check=True, capture_output=True)

    run("init")
    for names in ("a", "b"), ("c",):
        for name in names:
            (tmp_path / name).write_text(name)
        run("add", *names)
        run("commit", "-m", "Add")
    run("tag", "first", "HEAD^")
    return run


def test_clean_tree_without_a_base_gives_the_last_commit(git):
    assert quick.changed_paths(None) == ["c"]
    assert quick.changed_paths("HEAD") == []


def test_uncommitted_untracked_and_renamed_files_count(git, tmp_path):
    (tmp_path / "a").write_text("changed")
    (tmp_path / "new file").touch()
    git("mv", "b", "d")
    assert quick.changed_paths(None) == ["a", "b", "d", "new file"]
    assert quick.changed_paths("first") == ["a", "b", "c", "d", "new file"]
