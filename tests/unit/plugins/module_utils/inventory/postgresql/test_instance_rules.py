# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""postgresql_limits and postgresql_ident, as people write them."""

import os
import resource

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.common.errors import PghaError
from ansible_collections.pgha.cluster.plugins.module_utils.inventory.postgresql.instance_rules import limit_lines
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.config import process_limits
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.config.hba_file import ident_lines


@pytest.mark.parametrize(
    "written", [{"open_files": 5000, "locked_memory": "1GB"}, '{Open_Files: "5000", locked_memory: 1 gib}']
)
def test_both_forms_of_the_limits_agree(written):
    assert limit_lines(written) == {
        "pam": ["postgres - memlock 1048576", "postgres - nofile 5000"],
        "systemd": ["LimitMEMLOCK=1073741824", "LimitNOFILE=5000"],
    }
    assert limit_lines({"locked_memory": "Unlimited"})["systemd"] == ["LimitMEMLOCK=infinity"]
    assert limit_lines(None) == {"pam": [], "systemd": []}


@pytest.mark.parametrize(
    "written", [{"nofile": 5000}, {"open_files": 10}, {"open_files": True}, {"locked_memory": 64}, [1]]
)
def test_a_wrong_or_ambiguous_limit_is_refused(written):
    with pytest.raises(PghaError, match="postgresql_limits"):
        limit_lines(written)


def test_a_limit_that_is_not_in_effect_is_pending(tmp_path):
    own, path = resource.getrlimit(resource.RLIMIT_NOFILE)[0], tmp_path / "limits.conf"
    for wanted, pending in ((own, []), (own + 1, ["postgresql_limits"])):
        path.write_text(f"postgres - nofile {wanted}\n")
        assert process_limits.pending(os.getpid(), path) == pending


def test_a_subject_stays_one_name():
    entry = {"map": "certs", "system_user": ['CN=Ann "A" #1,O=Shop', r"/^(.*)@shop$"], "user": "a, b"}
    assert ident_lines(entry)[::3] == ['certs "CN=Ann ""A"" #1,O=Shop" a', 'certs "/^(.*)@shop$" b']
    for wrong in ({"map": "pgha"}, {"system_user": "a\nb"}, {"role": "a"}, {"user": ""}):
        with pytest.raises(PghaError, match="postgresql_ident: entry 1"):
            ident_lines([entry | wrong])
