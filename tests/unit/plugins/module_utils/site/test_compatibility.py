# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What keeps a node from running the source's data."""

from __future__ import annotations

from dataclasses import replace

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.model.settings import HOT_STANDBY_LIMITS
from ansible_collections.pgha.cluster.plugins.module_utils.site.compatibility import Traits, problems, warnings

SETTINGS = {**dict.fromkeys(HOT_STANDBY_LIMITS, "100"), "wal_level": "replica", "TimeZone": "UTC"}
VERSION = "PostgreSQL 15.8 (Debian 15.8-0+deb12u1) on x86_64-pc-linux-gnu, compiled by gcc 12.2.0, 64-bit"
OWN = Traits(
    VERSION, (8, 8192, 8192), {("libc", "en_US"): "2.36"}, {"hstore": {"1.7", "1.8"}}, SETTINGS, size_bytes=1 << 30
)
SOURCE = replace(OWN, extensions={"hstore": {"1.7"}}, version=VERSION.replace("15.8", "15.2").replace("pc-", "redhat-"))


def test_another_minor_version_and_vendor_are_fine():
    assert not [*problems(SOURCE, OWN), *warnings(SOURCE, OWN)]


@pytest.mark.parametrize(
    ("change", "why"),
    [
        ({"version": VERSION.replace("15.8", "16.1")}, 'postgresql_version: "16"'),
        ({"version": VERSION.replace("x86_64-pc", "aarch64-unknown")}, "built for aarch64"),
        ({"version": "PostgreSQL 15.8, compiled by Visual C++ build 1940, 64-bit"}, "Visual C++"),
        ({"layout": (8, 32768, 8192)}, "32768"),
        ({"collations": {("icu", "de"): "153"}}, "lacks the icu locale de"),
        ({"collations": {("libc", "en_US"): "2.17"}}, "version 2.17 there and 2.36 here"),
        ({"extensions": {"postgis": {"3.3"}}}, "lacks the extension postgis"),
        ({"extensions": {"hstore": {"1.9"}}}, "version 1.9 of the extension hstore"),
        ({"settings": {**SETTINGS, "max_connections": "101"}}, "max_connections is 101"),
        ({"settings": {**SETTINGS, "wal_level": "logical"}}, "wal_level is logical"),
        ({"settings": {**SETTINGS, "shared_preload_libraries": '"$libdir/pg_cron.so"'}}, "preloads pg_cron"),
        ({"tablespaces": ("/fast",)}, "tablespace in /fast"),
        ({"size_bytes": 2 << 30}, "2048 MB of data"),
        ({"has_superuser": False}, "no superuser postgres"),
    ],
)
def test_refused(change, why):
    (problem,) = problems(replace(SOURCE, **change), OWN)
    assert why in problem


def test_an_accepted_collation_and_a_setting_that_would_end_are_warnings():
    settings = {**SETTINGS, "TimeZone": "Europe/Berlin"}
    source = replace(SOURCE, collations={("libc", "en_US"): "2.17"}, settings=settings, configured=("TimeZone",))
    assert not list(problems(source, OWN, accept_collations=True))
    reindex, setting = warnings(source, OWN)
    assert "REINDEX" in reindex and "TimeZone = Europe/Berlin" in setting
