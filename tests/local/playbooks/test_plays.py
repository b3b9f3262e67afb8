# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Every play loads the variables that it reads, and runs on all hosts."""

import functools
from pathlib import Path
from typing import Any

import pytest
import yaml
from ansible_collections.pgha.cluster.tests.meta import house
from ansible_collections.pgha.cluster.tests.meta.test_lost_hosts import CLEANS_UP, GOES_ON, LOSING, REQUIRE_NODES
from ansible_collections.pgha.cluster.tests.support.local.unreachable import UNREACHABLE
from ansible_collections.pgha.cluster.tests.support.operations.playbooks import PROJECT, Playbooks

PLAYBOOKS = PROJECT / "playbooks"
NO_VERBS = ("validate", "set_up", "set_up_backups")
INSTALL_NO_SECRET = ("recover_secrets", "rolling_restart", "self_test", "support_bundle", "switchover")
COMPARE_NOTHING = (
    # They leave the cluster as it is.
    *("backup", "drbd_verify", "find_transactions", "monitoring_config", "preflight", "recover_data"),
    *("recover_secrets", "status", "support_bundle", "verify_backup", "verify_data"),
    # The operator asks for the harm, or it is already there.
    *("drbd_resolve_split_brain", "drill", "fence_check", "maintenance", "remove_cluster", "self_test"),
)
VERBS = sorted(path.stem for path in PLAYBOOKS.glob("*.yml") if path.stem not in NO_VERBS)


@functools.cache
def plays(playbook: str) -> list[dict[str, Any]]:
    """Return the plays of a playbook in order, including those of imported playbooks."""
    found = []
    for play in house.load(PLAYBOOKS / playbook):
        imported = play.get("ansible.builtin.import_playbook")
        found += plays(str(Path(playbook).parent / imported)) if imported else [play]
    return found


@pytest.mark.parametrize("verb", VERBS)
def test_a_play_loads_the_variables_that_it_reads(verb: str) -> None:
    """The controller is not an inventory host, so it finds the secrets only through vars_files."""
    derived = set(house.load(PLAYBOOKS / "vars/cluster.yml")) - {"pgha_config"}
    for play in plays(f"{verb}.yml"):
        text = repr(play)
        read = [name for name in derived if name in text]
        assert not read or "vars/cluster.yml" in str(play.get("vars_files")), (play["name"], read)


@pytest.mark.parametrize("verb", [*VERBS, "validate"])
def test_a_playbook_begins_with_the_task_that_resolves_the_configuration_and_refuses_a_limit(verb: str) -> None:
    assert "pgha.cluster._resolve" in plays(f"{verb}.yml")[0]["tasks"][0]


@pytest.mark.parametrize("verb", VERBS)
def test_servers_keep_modules_compiled_and_the_controller_keeps_its_own_python(verb: str) -> None:
    for play in plays(f"{verb}.yml"):
        wanted = (
            None
            if "localhost" in play["hosts"] and "hostvars" not in play["hosts"]
            else "{{ pgha_module_environment }}"
        )
        assert play.get("environment") == wanted, play["name"]


@pytest.mark.parametrize("verb", sorted(set(VERBS) - set(INSTALL_NO_SECRET)))
def test_the_secrets_are_compared_with_the_hosts_as_soon_as_they_are_read(verb: str) -> None:
    texts = map(repr, plays(f"{verb}.yml"))
    reading = [text for text in texts if "pgha.cluster.secrets" in text or "check_identity.yml" in text]
    assert not reading or "check_identity.yml" in reading[0]


@pytest.mark.parametrize("verb", sorted(set(VERBS) - set(COMPARE_NOTHING)))
def test_a_playbook_that_changes_the_cluster_compares_it_with_what_it_found(verb: str) -> None:
    texts = [repr(play) for play in plays(f"{verb}.yml")]
    remembers, compares = ([at for at, text in enumerate(texts) if name in text] for name in ("remember_", "await_"))
    assert remembers and compares and remembers[0] < compares[-1]


@pytest.mark.slow_variants
@pytest.mark.parametrize("kind", LOSING)
def test_ansible_treats_a_lost_host_as_that_kind_of_play_says(kind: str, tmp_path: Path) -> None:
    hosts = {"a": UNREACHABLE, "b": {"ansible_connection": "local"}}
    (tmp_path / "hosts.yml").write_text(yaml.safe_dump({"pgha_database": {"hosts": hosts}}))
    goes_on, cleans_up = ({"ansible.builtin.debug": {"msg": text}} for text in ("it goes on", "it cleans up"))
    tasks = [{"block": [{"ansible.builtin.raw": "true"}, goes_on], "always": [cleans_up]}]
    losing = {"hosts": "all", "gather_facts": False, "tasks": tasks, **LOSING[kind]}
    ending = [{"ansible.builtin.import_playbook": str(PLAYBOOKS / "private" / REQUIRE_NODES)}] * (kind == CLEANS_UP)
    later = {"hosts": "localhost", "gather_facts": False, "tasks": [goes_on]}
    (tmp_path / "play.yml").write_text(yaml.safe_dump([losing, *ending, later]))
    done = Playbooks(tmp_path, {}).execute(["ansible-playbook", "-i", f"{tmp_path}/hosts.yml", f"{tmp_path}/play.yml"])
    assert "UNREACHABLE" in done.output, done.output
    assert (done.rc == 0, done.output.count("it goes on")) == ((True, 3) if kind == GOES_ON else (False, 0)), (
        done.output
    )
    assert kind != CLEANS_UP or "it cleans up" in done.output, done.output


def test_private_playbooks_are_in_their_folder_and_every_file_that_a_playbook_names_exists() -> None:
    """Ansible skips a missing entry of vars_files, and looks for an included file only when it gets there."""
    assert not list(PLAYBOOKS.glob("_*"))
    for path in PLAYBOOKS.rglob("*.yml"):
        for task in house.mappings(house.load(path)):
            included = [task.get(f"ansible.builtin.{verb}_tasks") for verb in ("include", "import")]
            for name in (*task.get("vars_files", ()), *filter(None, included)):
                assert (path.parent / (name if isinstance(name, str) else name["file"])).is_file(), (path, name)


def output(verb: str, *options: str, further: tuple[Path, ...] = ()) -> str:
    """Run a playbook that reaches no host and must fail; return its output."""
    unreachable = {**UNREACHABLE, "pgha_target": "n1"}
    result = Playbooks(PROJECT / "inventories/lab_pacemaker", unreachable, *further).run(verb, *options)
    assert result.rc != 0
    return result.output


@pytest.mark.slow_variants
@pytest.mark.parametrize("verb", ["failover", "status"])
def test_a_limit_is_refused(verb: str) -> None:
    """--limit excludes the controller, so a node would be promoted without the check for data loss."""
    assert "Run it without --limit" in output(verb, "--limit", "!n2")


def test_a_misspelt_variable_is_refused_in_group_vars_too(tmp_path: Path) -> None:
    """The controller does not see the nodes' group variables, so the cluster would silently not be strict."""
    more = tmp_path / "more.yml"
    more.write_text(yaml.safe_dump({"pgha_database": {"vars": {"pgha_replicaton_mode": "strict"}}}))
    assert "Unknown variable pgha_replicaton_mode" in output("deploy", further=(more,))


def test_the_monitoring_configuration_is_written_without_reaching_a_host(tmp_path: Path) -> None:
    playbooks = Playbooks(PROJECT / "inventories/lab_pacemaker", {**UNREACHABLE, "lab_fence_password": "secret"})
    playbooks.must("monitoring_config", pgha_output_directory=str(tmp_path), pgha_monitoring=True)
    (scraped,) = yaml.safe_load((tmp_path / "prometheus-demo.yml").read_text())["scrape_configs"]
    jobs = {target["labels"]["job"] for target in scraped["static_configs"]}
    assert jobs == {"pgha", "pgha-node", "pgha-postgres", "pgha-hacluster"}
