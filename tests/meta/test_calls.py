# SPDX-License-Identifier: GPL-3.0-or-later
"""Each task that calls a function by name agrees with that function."""

import inspect
import re
import subprocess
import sys
import typing

import pytest
from ansible_collections.pgha.cluster.plugins.action import _check
from ansible_collections.pgha.cluster.plugins.module_utils.common import calls

from .house import ROOT, files, load, mappings, name_of

PROVIDED = {
    "deploy_record": {"asked", "inputs"},
    "_node": {"check_mode", "token"},
    "_check": {"check_mode", *_check.PROVIDED},
}


def functions(call):
    """Return the name, or for ``{{ variable }}`` each value that a playbook gives that variable."""
    if not (template := re.fullmatch(r"{{ (\w+) }}", call)):
        return [call]
    found = {
        one[template[1]] for path in files("playbooks/*.yml") for one in mappings(load(path)) if template[1] in one
    }
    assert found, call
    return sorted(found)


def tasks(action):
    for path in files("roles/*.yml", "playbooks/*.yml"):
        for task in mappings(load(path)):
            if given := task.get(f"pgha.cluster.{action}"):
                for name in functions(given["call"]):
                    yield name_of(path), name, given.get("with", {})


def test_each_call_has_the_arguments_of_its_function():
    wrong = []
    for action, provided in PROVIDED.items():
        for where, name, arguments in tasks(action):
            function = calls.resolve(name)
            parameters = inspect.signature(function).parameters
            assert typing.get_type_hints(function).keys() >= parameters.keys()
            if isinstance(arguments, dict):
                required = {key for key, parameter in parameters.items() if parameter.default is parameter.empty}
                odd = (arguments.keys() - parameters.keys()) | (required - provided - arguments.keys())
                wrong += [f"{where}: {name}: {key}" for key in odd]
    assert not wrong


def test_what_runs_on_a_host_imports_neither_ansible_nor_another_package():
    modules = {
        "common.calls",
        *(name.rpartition(".")[0] for _where, name, _arguments in (*tasks("_node"), *tasks("deploy_record"))),
    }
    program = f"import sys; sys.path.insert(0, {str(ROOT / 'plugins')!r})\n"
    program += "".join(f"import module_utils.{module}\n" for module in sorted(modules))
    done = subprocess.run([sys.executable, "-I", "-S", "-c", program], capture_output=True, text=True, check=False)
    assert done.returncode == 0, done.stderr


@pytest.mark.parametrize("name", ["stacks.identity.read", "operations.support_bundle.collect"])
def test_a_result_with_secrets_is_not_logged(name):
    every = (task for path in files("roles/*.yml", "playbooks/*.yml") for task in mappings(load(path)))
    assert {task.get("no_log") for task in every if task.get("pgha.cluster._node", {}).get("call") == name} == {True}
