# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs a module of the collection: in a fork, in a separate interpreter, or through Ansible."""

import json
import os
import re
import subprocess
import sys
import tempfile
import traceback
from importlib import import_module
from pathlib import Path
from types import ModuleType
from typing import IO, Any, NoReturn

from ansible.module_utils.testing import patch_module_args
from ansible_collections.pgha.cluster.plugins.module_utils.common import calls

from ..operations.playbooks import PROJECT


def run_module(name: str, arguments: dict[str, Any], *, check_mode: bool = False) -> dict[str, Any]:
    """Run a module with plain arguments and return its result, even if it failed.

    It runs in a fork, because a new interpreter would take twenty times as long to import everything. The fork also
    inherits whatever a test has patched.
    """
    module = import_module(f"ansible_collections.pgha.cluster.plugins.modules.{name}")
    with tempfile.TemporaryFile("w+", encoding="utf-8") as output:
        child = os.fork()
        if not child:
            _run_and_exit(module, {"_ansible_check_mode": check_mode, **arguments}, output)
        os.waitpid(child, 0)
        output.seek(0)
        text = output.read()
    try:
        result: dict[str, Any] = json.loads(text.splitlines()[-1])
    except (IndexError, ValueError) as wrong:
        raise AssertionError(f"{name} gave no result: {text}") from wrong
    return result


def run_call(name: str, arguments: dict[str, Any], *, check_mode: bool = False, **context: Any) -> dict[str, Any]:
    """Call a function as the actions _node and _check do, but in this process. Return its result, even if it failed."""
    plain = json.loads(json.dumps(arguments, default=os.fspath))
    result = calls.call(name, plain, {"check_mode": check_mode, "token": "test", **context})
    return json.loads(json.dumps(result, default=os.fspath))


def _run_and_exit(module: ModuleType, arguments: dict[str, Any], output: IO[str]) -> NoReturn:
    """Run the module in this process, and exit."""
    sys.stdout = sys.stderr = output
    try:
        with patch_module_args(arguments):
            module.main()
    except SystemExit:
        pass
    except BaseException:
        traceback.print_exc()
    finally:
        output.flush()
        os._exit(0)


def start_module(name: str, arguments: dict[str, Any]) -> dict[str, Any]:
    """Run a module in a separate interpreter, as Ansible does on a node."""
    done = subprocess.run(
        [sys.executable, "-m", f"ansible_collections.pgha.cluster.plugins.modules.{name}"],
        input=json.dumps({"ANSIBLE_MODULE_ARGS": arguments}),
        capture_output=True,
        text=True,
        check=False,
        env={**os.environ, "PYTHONPATH": os.pathsep.join(sys.path)},
    )
    assert done.stdout, f"{name} printed nothing: {done.stderr}"
    result: dict[str, Any] = json.loads(done.stdout.splitlines()[-1])
    return result


def ask_ansible(
    name: str, arguments: dict[str, Any], place: Path, flags: tuple[str, ...] = ()
) -> tuple[dict[str, Any], list[str]]:
    """Run a module through Ansible on this machine; return its result and the modules that Ansible executed.

    :param place: the working directory.
    """
    argv = [
        str(Path(sys.executable).with_name("ansible")), "localhost", "--inventory", "localhost,",
        "--connection", "local", "-vvvv", *flags,
        "--module-name", f"pgha.cluster.{name}", "--args", json.dumps(arguments),
    ]  # fmt: skip
    settings = {
        "ANSIBLE_STDOUT_CALLBACK": "ansible.builtin.minimal", "ANSIBLE_CALLBACK_RESULT_FORMAT": "json",
        "ANSIBLE_NOCOLOR": "1", "ANSIBLE_CONFIG": str(PROJECT / "ansible.cfg"), "LC_ALL": "C.UTF-8",
        "ANSIBLE_COLLECTIONS_PATH": str(PROJECT / ".collections"),
    }  # fmt: skip
    done = subprocess.run(
        argv, cwd=place, env={**os.environ, **settings}, capture_output=True, text=True, timeout=120, check=False
    )
    found = re.search(r"^localhost \| (\w+)!? ?(?:\(.*\) )?=> (\{.*?^\})", done.stdout, re.DOTALL | re.MULTILINE)
    assert found, done.stdout + done.stderr
    output: dict[str, Any] = json.loads(found.group(2))
    started = re.findall(r"Using module file \S*/(\w+)\.py", done.stdout)
    return {"failed": found.group(1).startswith("FAILED"), **output}, started
