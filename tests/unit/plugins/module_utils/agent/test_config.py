# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The configuration: all missing, invalid and conflicting values are reported together."""

import json
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.agent.config import Config, config_of, load
from ansible_collections.pgha.cluster.plugins.module_utils.agent.core.model import Timing
from ansible_collections.pgha.cluster.plugins.module_utils.common.errors import PghaError
from ansible_collections.pgha.cluster.plugins.module_utils.migrations.agent_files import renamed_timing
from ansible_collections.pgha.cluster.tests.support.fakes.agents import INSTANCE, SECRET, settings


def error_of(data: Any) -> str:
    with pytest.raises(PghaError) as raised:
        config_of(data)
    return raised.value.message


def test_a_complete_configuration_is_read() -> None:
    config = config_of(
        settings(relay=["10.0.0.19", 5433], timing={"message_max_age": 2, "standby_timeout": 3, "primary_timeout": 4})
    )
    assert isinstance(config, Config)
    assert config.listen == (("10.0.0.11", 5480), ("10.1.0.11", 5480))
    assert config.relay == ("10.0.0.19", 5433)
    assert config.addresses[0].kind == "write"
    assert config.hooks.command == "/bin/true"
    assert config.hooks.webhook == ""
    assert config.state_directory == "/var/lib/pgha-agent"
    assert config.timing == Timing(message_max_age=2, standby_timeout=3, primary_timeout=4)


def test_the_fence_delay_applies_only_without_a_witness_host() -> None:
    assert config_of(settings()).timing.fence_delay > 0
    assert config_of(settings(stack="vote", relay=["10.0.0.19", 5433])).timing.fence_delay == 0


def test_numbers_may_be_strings() -> None:
    """ansible-core before 2.19 renders a templated number as a string."""
    write = {"ip": "10.0.0.100", "kind": "write"}
    listen = [["10.0.0.11", "5480"], ["10.1.0.11", "5480"]]
    written = settings(instance=INSTANCE | {"port": "5432"}, listen=listen, addresses=[write | {"prefix": "24"}])
    assert config_of(written) == config_of(settings(addresses=[write | {"prefix": 24}]))


def test_the_instance_is_read_from_the_keys_of_earlier_releases() -> None:
    stored = {key: INSTANCE[key] for key in ("data_directory", "bin_directory", "socket_directory", "unit")}
    earlier = {**settings(), **stored, "port": "5432"}
    del earlier["instance"]
    assert config_of(earlier) == config_of(settings())


def test_the_secret_is_never_printed() -> None:
    assert SECRET not in repr(config_of(settings()))
    assert SECRET not in error_of(settings(instance=INSTANCE | {"port": "x"}))


def test_all_errors_are_reported_together() -> None:
    data = settings(instance=INSTANCE | {"port": "5432/tcp"}, strict="yes", listen=[["10.0.0.11", 70000]])
    del data["secret"]
    message = error_of(data)
    assert "secret is missing" in message
    assert "port must be an integer" in message
    assert "strict must be true or false" in message
    assert "listen must be a port from 1 to 65535" in message


@pytest.mark.parametrize(
    ("changes", "message"),
    [
        ({"name": ""}, "name is empty"),
        ({"name": 5}, "name must be a string"),
        ({"instance": INSTANCE | {"port": True}}, "instance.port must be an integer"),
        ({"instance": {"port": 5432}}, "instance.data_directory is missing"),
        ({"instance": []}, "instance must be a mapping"),
        ({"secret": "short"}, "secret must have at least 32 characters"),
        ({"stack": "drbd"}, "stack must be one of keepalived, vote"),
        ({"listen": "10.0.0.11"}, "listen must be a list"),
        ({"listen": ["10.0.0.11"]}, "listen must contain pairs"),
        ({"listen": [["n1", 5480], ["n1", 5480]]}, "listen contains 'n1', which is not an IP address"),
        ({"listen": [["10.0.0.11", 5480]]}, "the same networks"),
        ({"listen": [], "peers": []}, "at least one"),
        ({"peer": "n1"}, "name and peer are the same"),
        ({"fencing": False}, "without fencing, strict must be true"),
        ({"stack": "vote"}, "the vote stack needs relay"),
        ({"addresses": [{"ip": "10.0.0.5"}]}, "addresses must contain entries with ip, prefix and kind"),
        ({"addresses": [{"ip": "10.0.0.5", "prefix": 24, "kind": "rw"}]}, "must have the kind write or read"),
        ({"hooks": []}, "hooks must be a mapping"),
        ({"timing": {"late": 1}}, "timing has the unknown key 'late'"),
        ({"timing": {"message_max_age": 0}}, "needs a number of seconds above 0 for 'message_max_age'"),
        ({"timing": {"primary_timeout": 1.5, "standby_timeout": 2}}, "the primary acts first"),
        ({"timing": []}, "timing must be a mapping"),
    ],
)
def test_an_error_names_its_key(changes: dict[str, Any], message: str) -> None:
    assert message in error_of(settings(**changes))


def test_a_document_that_is_not_a_mapping_is_refused() -> None:
    assert "it must contain a mapping" in error_of([])


def test_a_key_of_another_version_is_ignored() -> None:
    assert config_of(settings(of_tomorrow=1)).name == "n1"


def test_a_file_is_read(tmp_path: Path) -> None:
    path = tmp_path / "agent.json"
    path.write_text(json.dumps(settings()), encoding="utf-8")
    assert load(path).peer == "n2"


@pytest.mark.parametrize(("content", "message"), [(None, "cannot be read"), ("{", "it is not valid JSON")])
def test_an_unusable_file_is_named_in_the_error(tmp_path: Path, content: str | None, message: str) -> None:
    path = tmp_path / "agent.json"
    if content is not None:
        path.write_text(content, encoding="utf-8")
    with pytest.raises(PghaError, match=message) as raised:
        load(path)
    assert str(path) in raised.value.message


def test_the_timing_keys_that_releases_have_stored_are_read() -> None:
    stored = "fresh lonely silent lagging standby_drop offer ailing slow unreachable cut_off head_start stuck tail"
    timing = config_of(settings(timing={key: number for number, key in enumerate(stored.split(), 1)})).timing
    assert timing == Timing(*range(1, 14))
    assert renamed_timing({"fence_delay": 1, "typo": 2}) == {"fence_delay": 1, "typo": 2}


def test_the_timing_derives_from_the_tolerance_unless_it_is_explicit() -> None:
    assert config_of(settings(tolerance=20)).timing.primary_timeout == 21.5
    assert config_of(settings(tolerance=20, timing={"primary_timeout": 3})).timing.standby_timeout == 2.5
    assert "tolerance 0 is not a number of seconds" in error_of(settings(tolerance=0))
