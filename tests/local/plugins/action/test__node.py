# SPDX-License-Identifier: GPL-3.0-or-later
"""The action _node, through Ansible, on a copy of the collection with functions of its own."""

import os
import shutil
import subprocess
import sys
from pathlib import Path

import pytest
import yaml
from ansible_collections.pgha.cluster.plugins.module_utils.common import calls
from ansible_collections.pgha.cluster.plugins.module_utils.common.deploy import releases, remote_call
from ansible_collections.pgha.cluster.plugins.module_utils.common.errors import PghaError

PLUGINS = Path(calls.__file__).parents[2]
FUNCTIONS = """
from __future__ import annotations
import os
from pathlib import Path
from .common.calls import acts, reads
from .common.errors import PghaError

@reads
def look(port: int, text: str, token: str) -> dict:
    return {"port": port, "text": text, "token": token, "file": __file__, "env": os.environ.get("SAMPLE")}

@reads
def inherited() -> dict:
    return {"umask": os.umask(0), "names": list(os.environ)}

@acts
def count(path: Path) -> dict:
    path.write_text(rounds := (path.read_text() if path.exists() else "") + "x")
    return {"changed": True, "finished": len(rounds) == 3, "progress": f"round {len(rounds)}"}

@reads
def refuse() -> dict:
    raise PghaError("It is refused.", next_step="pgha why")
"""
TEXT = 'it\'s "a" \\ $(text)\n\u00e9'


@pytest.fixture
def collection(tmp_path):
    plugins = tmp_path / "ansible_collections/pgha/cluster/plugins"
    for name in ("module_utils/common", "action"):
        shutil.copytree(PLUGINS / name, plugins / name)
    (plugins / "module_utils/__init__.py").touch()
    (plugins / "module_utils/sample.py").write_text(FUNCTIONS)
    program = plugins / "module_utils/common/deploy/remote_call.py"
    text = program.read_text()
    for path in (remote_call.CACHE, remote_call.INSTALLED):
        text = text.replace(f'"{path}"', repr(str(tmp_path / path.name)))
    program.write_text(text)
    return plugins


def play(place, tasks):
    (place / "play.yml").write_text(yaml.safe_dump([{"hosts": "localhost", "gather_facts": False, "tasks": tasks}]))
    (place / "ansible.cfg").touch()
    settings = {"ANSIBLE_COLLECTIONS_PATH": str(place), "ANSIBLE_CONFIG": str(place / "ansible.cfg")}
    argv = [Path(sys.executable).with_name("ansible-playbook"), "-i", "localhost,", "-c", "local", "play.yml"]
    done = subprocess.run(
        argv, cwd=place, env=os.environ | settings, capture_output=True, text=True, check=False, umask=0o077
    )
    assert done.returncode == 0, done.stdout + done.stderr
    return done.stderr


def call(name, arguments, *facts, **keywords):
    task = {"pgha.cluster._node": {"call": f"sample.{name}", "with": arguments}, "register": "found", **keywords}
    return [task, {"assert": {"that": list(facts)}, "vars": {"text": TEXT}}]


def test_a_host_without_the_code_gets_it_and_follows_long_work(collection, tmp_path):
    look = {"port": "5432", "text": TEXT}
    rounds = {"path": str(tmp_path / "rounds")}
    said = play(tmp_path, [
        *call("look", look, "found.port == 5432", "found.text == text", "not found.changed"),
        {"set_fact": {"first": "{{ found.token }}"}},
        *call("look", look, "found.token == first", "found.env == 'a b'", environment={"SAMPLE": "a b"}),
        *call("inherited", {}, "found.umask == 0o22", "'PGPORT' not in found.names", environment={"PGPORT": "1"}),
        *call("count", rounds, "found is skipped", check_mode=True),
        *call("count", rounds, "found is changed", "found.progress == 'round 3'"),
        *call("refuse", {}, "found.error.next_step == 'pgha why'", failed_when="found is not failed"),
    ])  # fmt: skip
    assert "round 1 (localhost)" in said
    assert "round 2 (localhost)" in said


def test_the_installed_code_is_used_unless_it_was_edited(collection, tmp_path):
    releases.Releases(tmp_path).install(releases.read_sources(collection / "module_utils"))
    edit = {"lineinfile": {"path": str(tmp_path / "current/pgha/sample.py"), "line": "raise SystemExit"}}
    look = {"port": 1, "text": ""}
    installed, copied = "'/releases/' in found.file", "'/pgha-code/' in found.file"
    play(tmp_path, [*call("look", look, installed), edit, *call("look", look, copied)])
    assert len(list((tmp_path / "pgha-code").glob("*/pgha/sample.py"))) == 1


@pytest.mark.parametrize(
    ("arguments", "error"),
    [({"port": "hunter2"}, "port of .* must be"), ({}, "needs the argument port"), ({"prot": 1}, "no argument prot")],
)
def test_a_wrong_argument_is_named_without_its_value(arguments, error):
    def function(port: int):
        return port

    with pytest.raises(PghaError, match=error) as refused:
        calls.bind(function, arguments)
    assert "hunter2" not in str(refused.value.as_result())


def test_only_a_marked_function_can_be_called():
    assert "cannot call" in calls.call("common.errors.one_line", {}, {"check_mode": False})["msg"]
