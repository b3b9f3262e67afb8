# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Acting as another user."""

import os
import pwd

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.common.errors import PghaError
from ansible_collections.pgha.cluster.plugins.module_utils.common.identity import acting_as


@pytest.mark.skipif(os.geteuid() != 0, reason="needs root")
def test_the_user_is_restored_after_an_error():
    with pytest.raises(KeyError, match=str(pwd.getpwnam("nobody").pw_uid)), acting_as("nobody"):
        raise KeyError(os.geteuid())
    assert os.geteuid() == 0


def test_an_unknown_user_is_named():
    with pytest.raises(PghaError, match="no-such-user does not exist"), acting_as("no-such-user"):
        pass
