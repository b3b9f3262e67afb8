# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Each YAML example of the guides and the tutorial is valid in one of the example inventories."""

import json
import re
import shutil
import subprocess
import sys

import pytest
import yaml
from ansible_collections.pgha.cluster.tests.support import guides
from ansible_collections.pgha.cluster.tests.support.local.certificates import issue
from ansible_collections.pgha.cluster.tests.support.operations.playbooks import PROJECT, Playbooks

EXAMPLES = {
    f"{page}:{number}": text
    for page in (*guides.PAGES, "tutorial.md")
    # A block may show the files of two inventories.
    for number, text in enumerate(
        (part for block in guides.blocks(page, "ya?ml") for part in re.split(r"\n\n(?=# \S+\.yml)", block)), 1
    )
}
BASES = ("minimal", "cloud", "pacemaker", "drbd", "patroni", "three")
HOSTS = {"db1": ".11", "db2": ".12", "vote1": ".19"}
ZONES = {"192.0.2.11": "10.1.0.11", "192.0.2.12": "10.2.0.12", "192.0.2.19": "10.3.0.19"}


@pytest.fixture(scope="module")
def validate(tmp_path_factory):
    home = tmp_path_factory.mktemp("home")
    write(home / "old-db-ca.crt", issue("old").pem)
    program = [sys.executable, "-P", PROJECT / "tests/support/local/validation.py"]
    # By default Ansible only warns of a file that it takes for an inventory and cannot parse.
    environment = {**Playbooks.environment(), "ANSIBLE_INVENTORY_ANY_UNPARSED_IS_FAILED": "true"}
    with subprocess.Popen(
        program, cwd=home, env=environment, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True
    ) as process:

        def error_of(inventory):
            print(inventory, file=process.stdin, flush=True)
            return json.loads(process.stdout.readline())

        yield error_of


def write(path, text):
    path.parent.mkdir(parents=True, exist_ok=True)
    path.resolve().write_text(text)


def add(path, variables):
    write(path, yaml.safe_dump((yaml.safe_load(path.read_text()) if path.exists() else {}) | variables))


def provide_certificates(inventory, example):
    """Put the certificates where the example says."""
    root = issue("root")
    for host in ("db1", "db2") if "pgha_tls" in example else ():
        own = issue(host, root, ("192.0.2.100",), days=365)
        for key, text in {"certificate": own.pem, "key": own.key_pem(), "ca": root.pem}.items():
            path = example["pgha_tls"][key].replace("{{ inventory_hostname }}", host)
            write(inventory / path.replace("{{ inventory_dir }}", "."), text)


def prepare(inventory, base, text):
    """Copy an example inventory, and give it what the text around an example asks for."""
    shutil.copytree(PROJECT / f"inventories/example_{base}", inventory)
    for path in inventory.rglob("*.yml"):
        filled = re.sub(r'(?m)^(vault_\w+): ""', r"\1: Hush", path.read_text())
        for address, in_zone in ZONES.items() if "10.1.0.0/24" in text else ():
            filled = filled.replace(address, in_zone)
        path.write_text(filled)
    add(inventory / "vault.yml", {"all": {"vars": dict.fromkeys(re.findall(r"vault_\w+", text), "Hush")}})
    if "repository: host" in text:
        add(inventory / "repository.yml", {"pgha_backup": {"hosts": {"vote1": None}}})
    if "fence_scsi" in text:
        add(inventory / "group_vars/all.yml", {"pgha_storage": "shared"})
        for node, own in {"db1": text, "db2": text.replace("db1", "db2").replace(".111", ".112")}.items():
            add(inventory / f"host_vars/{node}.yml", {"pgha_disk": "/dev/disk/by-id/scsi-1", **yaml.safe_load(own)})


def edited(inventory, base, text):
    """Return an example inventory with the text added to it, as a reader would."""
    example = yaml.safe_load(text)
    prepare(inventory, base, text)
    provide_certificates(inventory, example)
    for key, value in example.items():
        if isinstance(value, dict) and value.keys() & {"hosts", "vars"} and not key.startswith("pgha_standby"):
            add(inventory / "more.yml", {key: value})
        elif re.fullmatch(r"db\d", key):
            add(inventory / f"host_vars/{key}.yml", value)
        elif key == "pgha_addresses":
            for host, end in HOSTS.items():
                own = {network: address.rpartition(".")[0] + end for network, address in value.items()}
                add(inventory / f"host_vars/{host}.yml", {key: own})
        elif key == "pgha_fence_devices":
            add(inventory / "host_vars/db1.yml", {key: value})
        elif key == "privileges":
            add(inventory / "group_vars/all.yml", {"pgha_users": [{"name": "reports", key: value}]})
        else:
            assert re.match("pgha_|postgresql_|corosync_", key), f"where does {key} belong?"
            add(inventory / "group_vars/all.yml", {key: value})
    return inventory


@pytest.mark.parametrize("name", EXAMPLES)
def test_an_example_is_valid(name, validate, tmp_path):
    errors = {}
    for base in BASES:
        errors[base] = validate(edited(tmp_path / base, base, EXAMPLES[name]))
        if not errors[base]:
            break
    assert "" in errors.values(), "\n".join([EXAMPLES[name], *(f"{base}: {error}" for base, error in errors.items())])


@pytest.mark.parametrize(
    ("text", "message"),
    [
        ("pgha_hook: {}", "pgha_hooks"),
        ("pgha_databases: [{name: shop, ownr: shop}]", "ownr"),
        ("pgha_tls: {certificate: '{{ inventory_dir }}/a.crt', key: '{{ inventory_dir }}/a.key', ca: ca}", "parse"),
    ],
)
def test_a_wrong_example_is_noticed(text, message, validate, tmp_path):
    assert message in validate(edited(tmp_path / "inventory", "minimal", text))
