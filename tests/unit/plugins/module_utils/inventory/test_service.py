# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Validation of ``pgha_service``: a service that would break its node is refused."""

from typing import Any

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.inventory.service import service
from ansible_collections.pgha.cluster.plugins.module_utils.inventory.validation import problems, summary
from ansible_collections.pgha.cluster.tests.unit.plugins.module_utils.inventory.test_stack_rules import on_disk
from hypothesis import given
from hypothesis import strategies as st

WEB = {"unit": "nginx", "packages": ["nginx"], "directory": "/srv/www"}


def messages(stack: str = "drbd", **changed: Any) -> list[str]:
    return [str(one) for one in service({"stack": stack, "service": WEB | changed})]


@pytest.mark.parametrize(
    "changed",
    [{}, {"unit": "app@1"}, {"packages": []}, {"directory": "/var/www/html"}, {"directory": "/home/app/data"}],
)
def test_a_unit_with_a_dedicated_directory_is_accepted(changed: dict[str, Any]) -> None:
    assert messages(**changed) == []


@pytest.mark.parametrize(
    ("changed", "words"),
    [
        ({"unit": "nginx.service"}, "without a suffix"),
        ({"unit": "-nginx"}, "is not a unit name"),
        ({"unit": "nginx; reboot"}, "is not a unit name"),
        ({"unit": None}, "is not a unit name"),
        ({"unit": "postgresql@15-main"}, "for PostgreSQL, remove pgha_service"),
        ({"unit": "pacemaker"}, "cannot be managed this way"),
        ({"directory": "srv/www"}, "is not an absolute path"),
        ({"directory": "/"}, "is not an absolute path"),
        ({"directory": "/srv/www/"}, "is not an absolute path"),
        ({"directory": "/srv/w ww"}, "is not an absolute path"),
        ({"directory": 7}, "is not an absolute path"),
        ({"directory": "/srv/../etc"}, "write it as /etc"),
        ({"directory": "/etc"}, "belongs to the system"),
        ({"directory": "/etc/nginx"}, "belongs to the system"),
        ({"directory": "/usr/share/nginx"}, "belongs to the system"),
        ({"directory": "/var"}, "belongs to the system"),
        ({"directory": "/var/lib"}, "belongs to the system"),
        ({"packages": "nginx"}, "is not a list of packages"),
        ({"packages": ["nginx", "--force-yes"]}, "is not a list of packages"),
        ({"packages": [7]}, "is not a list of packages"),
        ({"port": 80}, "must have unit, packages, directory and nothing else"),
    ],
)
def test_an_invalid_service_is_refused(changed: dict[str, Any], words: str) -> None:
    assert words in "\n".join(messages(**changed))


def test_other_stacks_and_an_incomplete_service_are_refused() -> None:
    assert "is for the stack drbd" in messages("vote")[0]
    halves: list[Any] = ["nginx", [], {}, {"unit": "nginx"}]
    for wanted in halves:
        assert "must have" in str(next(service({"stack": "drbd", "service": wanted})))
    assert list(service({"stack": "drbd"})) == list(service({"stack": "vote", "service": None})) == []


@given(st.from_regex(r"(/[a-z.]{0,4}){1,4}", fullmatch=True))
def test_no_system_directory_is_accepted(directory: str) -> None:
    if not messages(directory=directory):
        assert directory.split("/")[1] not in ("etc", "usr", "bin", "dev", "lib", "run", "sys", "proc", "boot", "tmp")
        assert directory not in ("", "/", "/var", "/srv", "/home", "/opt")
        assert not {"", ".", ".."} & set(directory.split("/")[1:])


def test_validation_checks_the_service_and_the_summary_names_it() -> None:
    servers, values = on_disk()
    values["service"] = WEB
    assert problems(servers, values) == []
    assert "on /srv/www, for nginx" in summary(values, servers)[0]
    assert len(problems(servers, values | {"service": WEB | {"unit": ""}})) == 1
