# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Everything that the manual refers to exists: links, commands, variables, files, and the tests that ADRs cite."""

import re
import subprocess
from pathlib import Path

import pytest
import yaml
from ansible_collections.pgha.cluster.plugins.module_utils.fencing.device import device_of
from ansible_collections.pgha.cluster.plugins.module_utils.inventory.schema import INTERNAL, VARIABLES
from ansible_collections.pgha.cluster.plugins.module_utils.node.monitoring import metrics

from . import house

ADR = house.ROOT / "docs" / "adr"
PAGES = [path for path in house.files("*.md") if "tests/fixtures" not in str(path)]
RULES = sorted(ADR.glob("S*.md"))
PROOF = re.compile(r"`((?:tests|molecule)/[\w/]+\.py)(?:::(\w+))?`")


@pytest.mark.parametrize("number", range(1, 9))
def test_every_safety_rule_has_a_page_in_the_index(number: int) -> None:
    pages = list(ADR.glob(f"S{number}-*.md"))
    assert len(pages) == 1
    assert f"({pages[0].name})" in (ADR / "README.md").read_text(encoding="utf-8")


@pytest.mark.parametrize("page", RULES, ids=house.name_of)
def test_a_safety_rule_has_danger_decision_and_proof(page: Path) -> None:
    text = page.read_text(encoding="utf-8")
    assert re.findall(r"^## (.*)", text, re.MULTILINE) == ["Danger", "Decision", "Proof"]
    assert PROOF.findall(text.split("## Proof")[1])


@pytest.mark.parametrize("page", sorted(set(ADR.glob("*.md")) - {ADR / "template.md"}), ids=house.name_of)
def test_cited_tests_exist(page: Path) -> None:
    for path, test in PROOF.findall(page.read_text(encoding="utf-8")):
        source = house.ROOT / path
        assert source.exists(), f"{path} does not exist"
        assert f"def {test or 'test_'}" in source.read_text(encoding="utf-8"), f"{path} has no {test}"


def test_links_playbooks_and_make_targets_exist() -> None:
    makefile = (house.ROOT / "Makefile").read_text(encoding="utf-8")
    missing = []
    for page in PAGES:
        text = page.read_text(encoding="utf-8")
        links = [target for target in re.findall(r"\]\(([^)#]+)[^)]*\)", text) if "://" not in target]
        missing += [f"{house.name_of(page)}: {target}" for target in links if not (page.parent / target).exists()]
        by_name = re.findall(r"ansible-playbook .*pgha\.cluster\.(\w+)", text)
        for playbook in re.findall(r"\bplaybooks/[\w/]+\.yml", text) + [f"playbooks/{name}.yml" for name in by_name]:
            if not (house.ROOT / playbook).exists():
                missing.append(f"{house.name_of(page)}: {playbook}")
        for target in re.findall(r"(?:`|^ *)make ([a-z-]+)", text, re.MULTILINE):
            if not re.search(rf"^{target}:", makefile, re.MULTILINE) and not target.startswith("molecule-"):
                missing.append(f"{house.name_of(page)}: make {target}")
    assert not missing


def test_variables_in_the_manual_exist() -> None:
    groups_and_roles = {
        "database",
        "vote",
        "proxy",
        "probe",
        "probe_lookup",
        "secrets",
        "replication",
        "rewind",
        "monitor",
        "drill",
        "verifier",
        "move",
        "move_rows",
        "replica",
        "_replica_",
    }
    series = {*metrics.GAUGES, metrics.FRESH[0], metrics.EVENTS[0]}
    unknown = [
        f"{house.name_of(page)}: pgha_{name}"
        for page in house.files("README.md", "docs/*.md")
        for name in re.findall(r"\bpgha_([a-z_]+)", page.read_text(encoding="utf-8"))
        if name not in VARIABLES
        and name not in INTERNAL
        and name not in groups_and_roles
        and f"pgha_{name}" not in series
    ]
    assert not unknown


def _anchors(page: Path) -> set[str]:
    headings = re.findall(r"^#+ (.*)", page.read_text(encoding="utf-8"), re.MULTILINE)
    return {re.sub(r"[^\w -]", "", heading.lower()).replace(" ", "-") for heading in headings}


@pytest.fixture(scope="module")
def sources() -> dict[Path, str]:
    """The text of the shipped code, without its READMEs."""
    paths = house.files("plugins", "playbooks", "roles", "inventories")
    return {path: path.read_text(encoding="utf-8") for path in paths if path.suffix != ".md"}


def test_pages_that_messages_and_comments_refer_to_exist(sources: dict[Path, str]) -> None:
    missing = [
        f"{house.name_of(path)}: {page}#{anchor}"
        for path, text in sources.items()
        for page, anchor in re.findall(r"\b(docs/[\w/-]+\.md)(?:#([\w-]+))?", text)
        if not (house.ROOT / page).exists() or (anchor and anchor not in _anchors(house.ROOT / page))
    ]
    assert not missing


def test_the_code_mentions_every_file_in_the_reference(sources: dict[Path, str]) -> None:
    code = "\n".join(sources.values())
    files = house.load(house.ROOT / "tools" / "reference.yml")["files"]
    # The code composes most paths, so only the last literal component is compared.
    names = {path: re.findall(r"[\w.-]{5,}", re.sub(r"<\w+>", "/", path))[-1].strip(".-") for path in files}
    assert not [path for path, name in names.items() if name not in code]


def test_the_readme_installs_with_commands_of_the_tutorial_which_a_journey_runs() -> None:
    readme, tutorial = ((house.ROOT / name).read_text(encoding="utf-8") for name in ("README.md", "docs/tutorial.md"))
    (recipe,) = re.findall(r"^## Install it$.*?```sh\n(.*?)```", readme, re.M | re.S)
    assert {line.partition("#")[0].strip() for line in recipe.splitlines()} <= set(tutorial.splitlines())


def test_the_devices_of_the_fencing_guide_are_valid_and_their_agents_have_those_options() -> None:
    guide = (house.ROOT / "docs/guides/fencing.md").read_text(encoding="utf-8")
    examples = [yaml.safe_load(text) for text in re.findall(r"```yaml\n(pgha_fence_devices.*?)```", guide, re.S)]
    devices = [
        device_of({**device, "server": "db1"}) for example in examples for device in example["pgha_fence_devices"]
    ]
    assert len({device.agent for device in devices}) == 5
    for device in devices:
        releases = house.load(house.ROOT / "roles/common/vars/debian.yml")["__common_releases"]
        assert device.agent in releases["Debian 13"]["fence_agents"]
        if not (agent := Path("/usr/sbin", device.agent)).exists():
            pytest.skip("NOT RUN: needs the package fence-agents (tools/prerequisites)")
        metadata = subprocess.run([agent, "-o", "metadata"], capture_output=True, text=True, check=True).stdout
        assert {*device.options, *device.secrets} <= set(re.findall(r'parameter name="(\w+)"', metadata)), device.name
