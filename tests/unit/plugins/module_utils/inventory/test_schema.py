# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The schema agrees with the playbooks, the stacks and the modules that receive its values."""

import pytest
import yaml
from ansible_collections.pgha.cluster.plugins.doc_fragments.poolers import ModuleDocFragment
from ansible_collections.pgha.cluster.plugins.module_utils.fencing.device import device_of
from ansible_collections.pgha.cluster.plugins.module_utils.inventory.schema import VARIABLES, Scope
from ansible_collections.pgha.cluster.plugins.module_utils.inventory.variables import canonical, normalise
from ansible_collections.pgha.cluster.plugins.module_utils.operations.drill import DATA_LOSS
from ansible_collections.pgha.cluster.plugins.module_utils.operations.switchover import ACCEPTABLE
from ansible_collections.pgha.cluster.plugins.module_utils.stacks.registry import STACKS
from ansible_collections.pgha.cluster.tests.support.operations.playbooks import PROJECT


@pytest.mark.parametrize("name", VARIABLES)
def test_an_entry_names_existing_playbooks_and_stacks_and_has_a_valid_default(name: str) -> None:
    variable = VARIABLES[name]
    assert set(variable.playbooks) <= {path.stem for path in PROJECT.glob("playbooks/*.yml")}
    assert variable.scope is Scope.RUN or not variable.playbooks
    assert set(variable.stacks) <= set(STACKS)
    if not variable.required:
        assert variable.default is not None
        assert normalise(name, variable.default) == variable.default


def test_a_caller_cannot_modify_a_default() -> None:
    canonical("poolers", None).append("x")
    assert canonical("poolers", None) == []


def test_the_risks_are_those_that_the_operations_accept() -> None:
    own = {"restart", "collation_mismatch", "subscription_reset", "source_down", "node_down", DATA_LOSS}
    own |= {"new_passwords", "new_keys", "unencrypted_drbd", "peer_data_loss"}
    own |= {"ddl_freeze", "replica_identity_full", "left_behind", "copy_again", "unprotected"}
    assert set(VARIABLES["accept"].choices) == ACCEPTABLE | own


def test_the_keys_of_a_pooler_are_those_of_the_module() -> None:
    options = yaml.safe_load(ModuleDocFragment.DOCUMENTATION)["options"]["poolers"]["suboptions"]
    assert {name: (key.type, key.default, key.required) for name, key in VARIABLES["poolers"].keys.items()} == {
        name: (one["type"], one.get("default"), one.get("required", False))
        for name, one in options.items()
        # These are for the PgBouncers that the collection installs.
        if name not in ("optional", "upstream_host", "upstream_port")
    }


def test_the_default_fence_level_is_that_of_the_role() -> None:
    device = device_of({"name": "fence-n1", "agent": "fence_ipmilan", "server": "n1"})
    assert device.level == VARIABLES["fence_devices"].keys["level"].default
