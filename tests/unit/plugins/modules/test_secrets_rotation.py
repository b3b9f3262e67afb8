# SPDX-License-Identifier: GPL-3.0-or-later
"""The module secrets_rotation, which is its action plugin."""

import pytest
import yaml
from ansible_collections.pgha.cluster.plugins.action import secrets_rotation

TEXT = "# Keep.\npgha_secrets:\n  corosync_key: k\n"
TEXT += "  monitor_password: a\n  replication_password: 'b'\n  rewind_password: c\n"


def test_only_the_passwords_change_and_the_previous_file_is_kept(tmp_path):
    path = tmp_path / "secrets.yml"
    path.write_text(TEXT)
    assert not secrets_rotation.rotate(path, check_mode=True).exists()
    previous = secrets_rotation.rotate(path, check_mode=False)
    found = yaml.safe_load(path.read_text())["pgha_secrets"]
    assert (previous.read_text(), found.pop("corosync_key")) == (TEXT, "k")
    assert len(found.pop("replaces").split()) == 3
    assert [len(one) for one in set(found.values())] == [40] * 3
    assert {one.stat().st_mode & 0o777 for one in (path, previous)} == {0o600}


@pytest.mark.parametrize("value", ["!vault |\n    $ANSIBLE_VAULT;1.1;AES256", "folded\n    on", "*alias"])
def test_a_password_that_is_not_one_plain_line_leaves_the_file_alone(tmp_path, value):
    path, text = tmp_path / "secrets.yml", TEXT.replace("rewind_password: c", f"rewind_password: {value}")
    path.write_text(text)
    with pytest.raises(ValueError, match="rewind_password"):
        secrets_rotation.rotate(path, check_mode=False)
    assert path.read_text() == text
