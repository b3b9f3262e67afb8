# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What keeps a node from running the source's data."""

from dataclasses import replace

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.common.unknown import Unknown
from ansible_collections.pgha.cluster.plugins.module_utils.model.settings import HOT_STANDBY_LIMITS
from ansible_collections.pgha.cluster.plugins.module_utils.site.compatibility import (
    Rules,
    Traits,
    Use,
    difference,
    problems,
    warnings,
)

SETTINGS = {**dict.fromkeys(HOT_STANDBY_LIMITS, "100"), "wal_level": "replica", "TimeZone": "UTC"}
SETTINGS |= {"max_replication_slots": "10", "shared_preload_libraries": ""}
SETTINGS |= {"wal_segment_size": str(16 << 20), "min_wal_size": "80", "max_wal_size": "1024"}
OLD, NONE = Use("app", ("libc", "en_US"), "2.17"), Unknown("no version")
VERSION = "PostgreSQL 15.8 (Debian 15.8-0+deb12u1) on x86_64-pc-linux-gnu, compiled by gcc 12.2.0, 64-bit"
OWN = Traits(
    VERSION,
    (8, 8192, 8192),
    {("libc", "en_US"): Rules("2.36")},
    {"hstore": {"1.7", "1.8"}},
    SETTINGS,
    size_bytes=1 << 30,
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
        ({"collations": {("icu", "de"): Rules()}}, "lacks the icu locale de"),
        ({"uses": (OLD, replace(OLD, database="later", recorded="2.36"))}, "version 2.17 there and 2.36 here"),
        ({"extensions": {"postgis": {"3.3"}}}, "lacks the extension postgis"),
        ({"extensions": {"hstore": {"1.9"}}}, "version 1.9 of the extension hstore"),
        ({"settings": {**SETTINGS, "max_connections": "101"}}, "max_connections is 101"),
        ({"settings": {**SETTINGS, "wal_level": "logical"}}, "wal_level is logical"),
        ({"settings": {**SETTINGS, "shared_preload_libraries": '"$libdir/pg_cron.so"'}}, "preloads pg_cron"),
        ({"settings": {**SETTINGS, "wal_segment_size": str(64 << 20)}}, "min_wal_size to 128MB"),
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
    source = replace(SOURCE, uses=(OLD,), settings=settings, configured=("TimeZone",))
    assert not list(problems(source, OWN, accept_collations=True))
    reindex, setting = warnings(source, OWN)
    assert "REINDEX" in reindex and "TimeZone = Europe/Berlin" in setting


@pytest.mark.parametrize(
    ("locale", "recorded", "there", "here", "kind"),
    [
        ("en_US", "2.36", Rules(), Rules("2.36"), type(None)),
        ("C.UTF-8", NONE, Rules(), Rules(), type(None)),
        ("cs_CZ", NONE, Rules(), Rules("2.36"), Unknown),
        ("en_US", NONE, Rules("2.36", ("a", "B")), Rules("2.36", ("a", "B")), Unknown),
        ("en_US", "2.36", Rules(), Rules(), Unknown),
        ("en_US", "2.36", Rules("2.41"), Rules("2.36"), str),
        ("en_US", "2.36", Rules(NONE, ("B", "a")), Rules("2.36", ("a", "B")), str),
    ],
)
def test_a_collation_is_the_same_only_by_evidence(locale, recorded, there, here, kind):
    assert isinstance(difference(Use("app", ("libc", locale), recorded), there, here), kind)
