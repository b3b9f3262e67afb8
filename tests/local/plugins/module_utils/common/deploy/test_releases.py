# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The versioned install of our code on a node, in a temporary directory."""

import os
import subprocess
import sys

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.common.deploy import placement, releases
from ansible_collections.pgha.cluster.plugins.module_utils.common.errors import PghaError
from ansible_collections.pgha.cluster.tests.support.local.module_process import run_call
from ansible_collections.pgha.cluster.tests.support.operations.playbooks import PROJECT

OLD = {"__init__.py": "", "eyes.py": "", "tool.py": "def main(argv):\n    print('old')\n"}
NEW = {"__init__.py": "", "collector.py": "", "tool.py": "def main(argv):\n    print('new')\n"}
RESET = {"common/system/environment.py": (PROJECT / "plugins/module_utils/common/system/environment.py").read_text()}
needs_root = pytest.mark.skipif(os.geteuid() != 0, reason="launchers belong to root")


def install(root, sources, *, check_mode=False, programs=None):
    return releases.install_code(releases.Releases(root), sources, programs or {}, check_mode=check_mode)


def installed(root):
    return {path.name: path.read_text() for path in (root / "current/pgha").glob("*.py")}


def test_a_renamed_file_does_not_stay_behind(tmp_path):
    assert install(tmp_path, OLD)["changed"]
    assert install(tmp_path, NEW)["changed"]
    assert installed(tmp_path) == NEW
    assert not install(tmp_path, NEW)["changed"]


def test_check_mode_changes_nothing_and_shows_the_same_diff(tmp_path):
    install(tmp_path, OLD)
    planned = install(tmp_path, NEW, check_mode=True)
    assert installed(tmp_path) == OLD
    assert planned == install(tmp_path, NEW)


def test_only_the_previous_release_is_kept(tmp_path):
    names = [install(tmp_path, sources)["release"] for sources in (OLD, NEW, NEW | {"more.py": ""})]
    assert {path.name for path in (tmp_path / "releases").iterdir()} == set(names[1:])


@pytest.mark.parametrize(
    "damage",
    [
        pytest.param(lambda path: path.write_text("edited = True\n"), id="edited"),
        pytest.param(lambda path: path.unlink(), id="deleted"),
        pytest.param(lambda path: path.chmod(0o666), id="writable"),
        pytest.param(lambda path: path.with_name("extra.py").touch(), id="extra file"),
    ],
)
def test_a_damaged_release_is_replaced(tmp_path, damage):
    first = install(tmp_path, NEW)["release"]
    damage(tmp_path / "current/pgha/tool.py")
    assert install(tmp_path, NEW)["release"] != first
    assert installed(tmp_path) == NEW
    assert not install(tmp_path, NEW)["changed"]


def test_a_failed_install_leaves_the_current_release(tmp_path):
    name = install(tmp_path, OLD)["release"]
    with pytest.raises(PghaError, match="cannot compile"):
        install(tmp_path, NEW | {"broken.py": "def ("})
    assert installed(tmp_path) == OLD
    assert [path.name for path in (tmp_path / "releases").iterdir()] == [name]


def test_the_remains_of_a_killed_install_are_not_used(tmp_path):
    install(tmp_path, OLD)
    remains = tmp_path / "releases" / releases.digest(NEW)
    (remains / "pgha").mkdir(parents=True)
    (remains / "pgha/eyes.py").touch()
    (tmp_path / ".current").symlink_to(remains)
    install(tmp_path, NEW)
    assert installed(tmp_path) == NEW
    assert not remains.exists()


def test_unprivileged_programs_can_read_it_under_a_strict_umask(tmp_path):
    umask = os.umask(0o077)
    try:
        install(tmp_path / "pgha", NEW)
    finally:
        os.umask(umask)
    assert {path.stat().st_mode & 0o777 for path in tmp_path.rglob("*")} == {0o644, 0o755}


@needs_root
def test_a_running_program_keeps_its_release(tmp_path):
    waits = "def main(argv):\n    print('started', flush=True)\n    input()\n    from . import eyes\n    print(argv)\n"
    install(tmp_path, OLD | RESET | {"tool.py": waits}, programs={str(tmp_path / "tool"): "tool"})
    with subprocess.Popen([tmp_path / "tool", "x"], stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as old:
        assert old.stdout.readline() == "started\n"
        install(tmp_path, NEW | RESET)
        assert old.communicate("\n", timeout=60)[0] == "['x']\n"
    assert subprocess.check_output([tmp_path / "tool"], text=True) == "new\n"


@needs_root
def test_a_command_inherits_nothing_and_a_service_keeps_what_its_unit_sets(tmp_path):
    tells = "import os\ndef main(argv):\n    print(oct(os.umask(0)), *map(os.getenv, argv))\n"
    install(tmp_path, RESET | {"tool.py": tells}, programs={str(tmp_path / "tool"): "tool"})
    given = {"PGPORT": "1", "https_proxy": "a", "LANG": "de_DE", "OCF_ROOT": "b"}

    def told(**more):
        return subprocess.check_output([tmp_path / "tool", *given], env=given | more, umask=0o077, text=True).split()

    assert told() == ["0o22", "None", "None", "C.UTF-8", "b"]
    assert told(INVOCATION_ID="1") == ["0o77", *given.values()]


def test_a_launcher_for_an_unknown_module_is_refused_first(tmp_path):
    with pytest.raises(PghaError, match="no module daemons"):
        install(tmp_path, NEW, programs={str(tmp_path / "tool"): "daemons.none"})
    assert not list(tmp_path.iterdir())


def test_every_node_program_imports_from_the_release_alone(tmp_path, monkeypatch):
    top = PROJECT / "plugins/module_utils"
    monkeypatch.setattr(placement, "Releases", lambda: releases.Releases(tmp_path / "node"))
    changed = [run_call("common.deploy.placement.place", {"programs": {}})["changed"] for _run in range(2)]
    assert changed == [True, False]
    paths = [*top.glob("agent/**/[a-z]*.py"), *top.glob("daemons/[a-z]*.py"), top / "postgres/shutdown.py"]
    imports = "; ".join("import pgha." + ".".join(path.relative_to(top).with_suffix("").parts) for path in paths)
    program = f"import sys; sys.modules['ansible'] = None; sys.path.insert(0, {str(tmp_path / 'node/current')!r}); "
    done = subprocess.run([sys.executable, "-I", "-c", program + imports], capture_output=True, text=True, check=False)
    assert done.returncode == 0, done.stderr
