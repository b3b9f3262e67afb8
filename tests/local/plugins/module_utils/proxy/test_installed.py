# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a host already has."""

from ansible_collections.pgha.cluster.plugins.module_utils.proxy import installed


def test_the_entries_come_without_their_passwords(tmp_path):
    path = tmp_path / "pg_hba.conf"
    assert installed.read_deployed(hba_file=path)["hba"] == []
    path.write_text('local all all peer\nhostssl "my db",b all 10.0.0.0/8 ldap ldapbindpasswd="hush"\n')
    (entry,) = installed.read_deployed(hba_file=path)["hba"]
    assert list(entry.values()) == ["hostssl", '"my db",b', "all", "10.0.0.0/8", "ldap", ""]
