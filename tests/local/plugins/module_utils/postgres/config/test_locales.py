# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Encodings and locales: what is refused, and a locale that a running PostgreSQL can use at once."""

import functools
import subprocess
from pathlib import Path

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.common.errors import PghaError
from ansible_collections.pgha.cluster.plugins.module_utils.common.runner import run
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.config import locales
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.contents import application
from ansible_collections.pgha.cluster.tests.support.local.postgres import local_postgres


@pytest.mark.parametrize(
    ("encoding", "locale", "valid"),
    [
        ("utf-8", "de_DE.utf8", True),
        ("LATIN1", "C", True),
        ("latin9", "de_DE.ISO-8859-15@euro", True),
        ("WIN1251", "ru_RU.CP1251", True),
        ("SQL_ASCII", "C.UTF-8", True),
        ("LATIN1", "C.UTF-8", False),
        ("UTF8", "de_DE.ISO-8859-1", False),
        ("UTF-9", "C", False),
        ("SJIS", "C", False),
    ],
)
def test_which_encodings_go_with_a_locale(encoding, locale, valid):
    assert (not locales.mismatch(encoding, locale)) == valid


def test_a_running_postgresql_can_use_a_generated_locale(tmp_path, monkeypatch):
    monkeypatch.setattr(locales, "generate", functools.partial(locales.generate, wanted=tmp_path / "locale.gen"))
    with local_postgres() as server:
        # Only this server and these commands see the private directory of locales.
        server.stop()
        script = 'mount -t tmpfs tmpfs /usr/lib/locale && runuser -u postgres -- "$@"'
        start = [server.bin / "pg_ctl", "start", "-D", server.data, "-l", server.directory / "log"]
        subprocess.run(["unshare", "--mount", "sh", "-c", script, "sh", *start], cwd="/", check=True)
        target = Path(server.data / "postmaster.pid").read_text().split()[0]

        def inside(argv, **options):
            return run(["nsenter", "--mount", f"--target={target}", *argv], **options)

        monkeypatch.setattr(application, "run", inside)

        def generated(**given):
            databases = [application.Database("shop", "present", [], **given)]
            return application.generate_locales(databases=databases, check_mode=False)["generated"]

        assert generated(locale="de_DE", encoding="LATIN1") == ["de_DE"]
        assert generated(locale="de_DE", encoding="LATIN1") == []
        assert inside(["chmod", "-R", "go=", "/usr/lib/locale/de_DE"], timeout=60).rc == 0
        assert generated(locale="de_DE", encoding="LATIN1") == ["de_DE"]
        server.sql("CREATE DATABASE shop TEMPLATE template0 LOCALE 'de_DE' ENCODING LATIN1")
        assert (tmp_path / "locale.gen").read_text() == "de_DE ISO-8859-1\n"
        with pytest.raises(PghaError, match="UTF8 does not match the locale de_DE"):
            generated(locale="de_DE")
        with pytest.raises(PghaError, match="cannot be generated"):
            generated(locale="xx_YY.UTF-8")
