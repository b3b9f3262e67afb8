# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Acting as another user."""

import os
import pwd
import tempfile
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.common.errors import PghaError
from ansible_collections.pgha.cluster.plugins.module_utils.common.system.users import acting_as


@pytest.mark.skipif(os.geteuid() != 0, reason="needs root")
def test_the_user_is_restored_after_an_error():
    before = (os.getresuid(), os.getresgid(), os.getgroups())
    with pytest.raises(KeyError, match=str(pwd.getpwnam("nobody").pw_uid)), acting_as("nobody"):
        raise KeyError(os.geteuid())
    assert (os.getresuid(), os.getresgid(), os.getgroups()) == before


@pytest.fixture
def in_group_root():
    before = os.getgroups()
    os.setgroups([0])
    yield
    os.setgroups(before)


@pytest.mark.skipif(os.geteuid() != 0, reason="needs root")
@pytest.mark.usefixtures("in_group_root")
def test_the_user_does_not_get_the_groups_of_root():
    with tempfile.TemporaryDirectory() as place:
        Path(place).chmod(0o777)
        secret, written = Path(place, "secret"), Path(place, "written")
        secret.touch(0o440)
        with acting_as("nobody"), acting_as("nobody"):
            written.touch()
            with pytest.raises(PermissionError):
                secret.read_bytes()
        assert written.stat().st_gid == pwd.getpwnam("nobody").pw_gid
    assert os.getgroups() == [0]


def test_an_unknown_user_is_named():
    with pytest.raises(PghaError, match="no-such-user does not exist"), acting_as("no-such-user"):
        pass


@pytest.mark.skipif(os.geteuid() != 0, reason="needs root")
def test_other_threads_stay_root():
    with ThreadPoolExecutor(1) as other:
        other.submit(os.geteuid).result()
        with acting_as("daemon"):
            assert (os.geteuid(), os.getegid(), os.getgroups()) == (*pwd.getpwnam("daemon")[2:4], [])
            assert other.submit(os.geteuid).result() == 0
    assert (os.geteuid(), os.getegid()) == (0, 0)
