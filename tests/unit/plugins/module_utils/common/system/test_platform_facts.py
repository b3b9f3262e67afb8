# SPDX-License-Identifier: GPL-3.0-or-later
"""The facts that stand in for those of Ansible's setup."""

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.common.errors import PghaError
from ansible_collections.pgha.cluster.plugins.module_utils.common.system import platform_facts


@pytest.fixture
def read(tmp_path, monkeypatch):
    def with_release(text):
        (tmp_path / "os-release").write_text(text)
        monkeypatch.setattr(platform_facts, "OS_RELEASE", tmp_path / "os-release")
        return platform_facts.read()

    return with_release


@pytest.mark.parametrize(
    ("text", "facts"),
    [
        ('VERSION_ID="12"\nVERSION_CODENAME=bookworm\nID=debian\n', ["Debian", "Debian", "12", "12", "bookworm"]),
        ('VERSION_ID="24.04"\nVERSION_CODENAME=noble\nID=ubuntu\n', ["Debian", "Ubuntu", "24.04", "24", "noble"]),
    ],
)
def test_a_numbered_release_has_the_names_of_ansible(read, text, facts):
    assert list(read(text)["ansible_facts"].values()) == facts


@pytest.mark.parametrize(
    "text", ["VERSION_CODENAME=forky\nID=debian\n", 'VERSION_ID="12"\nVERSION_CODENAME=bookworm\nID=raspbian\n']
)
def test_any_other_is_left_to_setup(read, text):
    assert read(text) == {"recognised": False}


def test_a_python_that_is_too_old_is_refused(read, monkeypatch):
    monkeypatch.setattr(platform_facts, "PYTHON", (99, 0))
    with pytest.raises(PghaError, match="or newer"):
        read("")
