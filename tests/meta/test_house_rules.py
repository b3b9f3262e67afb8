# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What this repository must not contain: hidden failures, shell tasks, and names of outside hosts."""

import configparser
import re
from typing import Any

from . import house

YAML = house.files("roles/*.yml", "playbooks/*.yml", "molecule/*.yml", "tests/lab*.yml")
PYTHON = house.files("*.py")
TEXT = [path for path in house.files("*") if "tests/fixtures" not in str(path) and path.name != "LICENSE"]
LICENCE = "SPDX-License-Identifier: GPL-3.0-or-later"
# A shell hides failures inside it; a pause hides the condition that should have been awaited.
FORBIDDEN = {f"{prefix}{name}" for prefix in ("", "ansible.builtin.") for name in ("shell", "raw", "pause")}
SENDING = {"pgha.cluster.place", *(f"ansible.builtin.{name}" for name in ("copy", "script", "template", "unarchive"))}
# In pieces, so that this file does not name them itself.
REGISTRIES = [
    "pypi" + ".org",
    "python" + "hosted",
    "npm" + "js",
    "galaxy." + "ansible",
    "quay" + ".io",
    "docker" + ".io",
]
PLACES = ["/work" + "/", "/root/." + "pyenv", "/opt/" + "wheels", "/opt/" + "pypi"]


def _hides_a_failure(task: dict[str, Any]) -> bool:
    return bool(task.get("ignore_errors")) or task.get("failed_when") in (False, "false", "no")


def test_no_task_hides_its_failure_or_runs_a_shell() -> None:
    found = [
        f"{house.name_of(path)}: {task.get('name')}"
        for path in YAML
        for task in house.mappings(house.load(path))
        # The module user has an option named shell.
        if _hides_a_failure(task) or (FORBIDDEN & set(task) and task.get("shell") != "/usr/sbin/nologin")
    ]
    assert not found


def test_a_rescue_on_one_host_does_not_drop_the_others() -> None:
    """With any_errors_fatal, Ansible leaves the other hosts marked as failed, and skips them in all later plays."""
    found = []
    for path in house.files("roles/*.yml", "playbooks/*.yml"):
        tasks = list(house.mappings(house.load(path)))
        cleared = any(task.get("ansible.builtin.meta") == "clear_host_errors" for task in tasks)
        found += [
            f"{house.name_of(path)}: {task['name']}"
            for task in tasks
            if "rescue" in task and not cleared and task.get("any_errors_fatal") is not False
            if not any("ansible.builtin.fail" in one for one in task["rescue"])
        ]
    assert not found


def test_no_file_is_sent_as_one_user_and_placed_as_another() -> None:
    """That needs ACLs on the node unless root logs in; and with ACLs, no mode can be set."""
    found = [
        f"{house.name_of(path)}: {task.get('name')}"
        for path in house.files("roles/*.yml")
        for block in house.mappings(house.load(path))
        if "become_user" in block
        for task in house.mappings(block)
        if SENDING & set(task)
    ]
    assert not found


def test_no_registered_result_has_the_name_of_an_extra_variable() -> None:
    """An extra variable hides a result of the same name: a rebuild with -e pgha_rebuild=clone would never start."""
    texts = {path: path.read_text(encoding="utf-8") for path in house.files("playbooks/*.yml", "*.md")}
    chosen = {name for text in texts.values() for name in re.findall(r"-e '?{?\"?(\w+)", text)}
    assert "pgha_rebuild" in chosen
    results = {name for path, text in texts.items() for name in re.findall(r"^ +register: (\w+)", text, re.MULTILINE)}
    assert results
    assert not results & chosen


def test_every_collection_that_is_used_is_installed_with_this_one() -> None:
    """The ansible package bundles many collections; ansible-core has only its own and those declared here."""
    declared = {"ansible.builtin", "pgha.cluster", *house.load(house.ROOT / "galaxy.yml")["dependencies"]}
    found = {
        f"{house.name_of(path)}: {key}"
        for path in house.files("roles/*.yml", "playbooks/*.yml")
        for task in house.mappings(house.load(path))
        for key in task
        if re.fullmatch(r"[a-z_]+\.[a-z_]+\.[a-z_]+", str(key)) and str(key).rpartition(".")[0] not in declared
    }
    assert not found


def test_no_registry_host_and_no_machine_specific_path_is_named() -> None:
    found = []
    for path in TEXT:
        content = path.read_bytes()
        found += [f"{house.name_of(path)}: {word}" for word in REGISTRIES + PLACES if word.encode() in content]
    assert not found


def test_every_source_names_its_licence() -> None:
    sources = [path for path in [*PYTHON, *house.files("roles/*.yml", "playbooks/*.yml")] if path.stat().st_size]
    assert not [house.name_of(path) for path in sources if LICENCE not in path.read_text(encoding="utf-8")[:400]]


def test_ansible_test_has_no_ignore_entries() -> None:
    assert not [house.name_of(path) for path in house.files("tests/sanity/ignore*") if path.stat().st_size]


def test_remote_tmp_is_writable_only_by_its_user() -> None:
    """In a shared location, whoever creates the directory first could replace its files before root runs them."""
    settings = configparser.ConfigParser(interpolation=None)
    assert settings.read(house.ROOT / "ansible.cfg")
    place = settings.get("defaults", "remote_tmp", fallback="~/.ansible/tmp")
    assert place.startswith("~/"), f"{place} may be another user's"


def test_every_python_package_is_locked_by_its_hash() -> None:
    lock = (house.ROOT / "requirements.txt").read_text(encoding="utf-8")
    blocks = re.split(r"\n(?=[A-Za-z0-9])", re.sub(r"^\s*#.*\n", "", lock, flags=re.MULTILINE))
    unlocked = [block.split("\n")[0] for block in blocks if block.strip() and "--hash=sha256:" not in block]
    assert not unlocked
    wanted = {re.split(r"[<>=\[;]", line)[0].strip() for line in (house.ROOT / "requirements.in").read_text().split()}
    locked = {re.split(r"[=\[]", block)[0].lower().replace("_", "-") for block in blocks}
    assert {name.lower() for name in wanted if name} <= locked


def test_primary_and_standby_are_the_only_terms_for_roles() -> None:
    old = re.compile(r"\b(" + "mas" + r"ter|sla" + r"ve)s?\b", re.IGNORECASE)
    found = [
        house.name_of(path)
        for path in house.files("docs/*.md", "README.md", "roles/*/README.md", "playbooks/*.yml")
        if old.search(re.sub(r"https://\S+", "", path.read_text(encoding="utf-8")))
    ]
    assert not found


def test_no_include_of_a_role_depends_on_the_host() -> None:
    """Ansible runs the first host's ``tasks_from`` on all hosts. Choose with ``when`` between two includes."""
    tasks = [(path, task) for path in YAML for task in house.mappings(house.load(path))]
    computed = {name for _path, task in tasks for name, value in task.items() if "{{" in str(value)}
    literal = {name for _path, task in tasks for name in task.get("vars") or () if name.startswith("__")} - computed

    def is_the_same_everywhere(target: str, task: dict[str, Any]) -> bool:
        # Ansible does tell the items of a loop apart.
        same = {"pgha_config.stack", task.get("loop_control", {}).get("loop_var"), *literal}
        return set(re.findall(r"{[{%] *(.*?)(?: \| default\('\w+'\))? *[%}]}", target, re.DOTALL)) <= same

    found = [
        f"{house.name_of(path)}: {task.get('name')}"
        for path, task in tasks
        for action, arguments in task.items()
        if re.search(r"(include|import)_role$", str(action))
        for key, target in arguments.items()
        if key != "apply" and not is_the_same_everywhere(str(target), task)
    ]
    assert not found


def test_each_variable_file_that_a_role_names_exists() -> None:
    """Ansible looks for it only when it gets there, which may be in no run of CI."""
    named = [
        (path.parents[1], name.replace("{{ role_path | dirname }}", str(house.ROOT / "roles")))
        for path in (house.ROOT / "roles").glob("*/tasks/*.yml")
        for task in house.mappings(house.load(path))
        if isinstance(name := task.get("ansible.builtin.include_vars"), str)
    ]
    files = [role / "vars" / name for role, name in named if "{{" not in name]
    assert files and [path for path in files if not path.is_file()] == []
