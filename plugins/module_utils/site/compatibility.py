# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides whether this node can run the source's data. Pure.

This module util is private to the collection.
"""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field

from ..model.settings import HOT_STANDBY_LIMITS

Collation = tuple[str, str]
"""The provider and the locale."""


@dataclass(frozen=True)
class Traits:
    """What the data of a server depends on, or what this node offers.

    :ivar version: the output of ``version()``.
    :ivar layout: the alignment and the block sizes.
    :ivar collations: the version of each; empty for one that has none. This node lacks those that it does not list.
    :ivar extensions: those that are installed in a database, or that this node has the files of, with their versions.
    :ivar settings: those that the role can read.
    :ivar configured: those that a session can set, and that a configuration file sets.
    :ivar tablespaces: the directories; on this node those that exist.
    :ivar size_bytes: of all databases; on this node the space that can be spared.
    :ivar unread: the databases that could not be connected to.
    """

    version: str
    layout: tuple[int, ...]
    collations: Mapping[Collation, str] = field(default_factory=dict)
    extensions: Mapping[str, set[str]] = field(default_factory=dict)
    settings: Mapping[str, str] = field(default_factory=dict)
    configured: tuple[str, ...] = ()
    tablespaces: tuple[str, ...] = ()
    size_bytes: int = 0
    has_superuser: bool = True
    unread: tuple[str, ...] = ()

    @property
    def major(self) -> str:
        """The major version."""
        return "".join(re.findall(r"\d+", self.version)[:1])

    @property
    def architecture(self) -> str:
        """The processor, and the operating system unless it is Linux."""
        found = re.search(r" on ([\w.]+)-\S*linux", self.version)
        return found[1] if found else self.version.partition(", ")[2]

    @property
    def stanza(self) -> str:
        """The stanza that its ``archive_command`` names; empty if it names none."""
        return "".join(re.findall(r"--stanza[= ]+['\"]?([\w.-]+)", self.settings.get("archive_command", ""))[:1])

    @property
    def preloaded(self) -> set[str]:
        """The names of the preloaded libraries."""
        return set(re.findall(r"(\w+)(?:\.so)?\W*(?:,|$)", self.settings.get("shared_preload_libraries", "")))


def _changed_collations(source: Traits, own: Traits) -> Iterator[str]:
    for (provider, locale), version in source.collations.items():
        if version and (mine := own.collations.get((provider, locale), version)) != version:
            yield f"the {provider} collation {locale} has version {version} there and {mine or 'none'} here"


def _settings(source: Traits, own: Traits) -> Iterator[str]:
    for name in HOT_STANDBY_LIMITS:
        if int(theirs := source.settings[name]) > int(own.settings[name]):
            yield f"{name} is {theirs} there, and no standby starts with less: raise it in pgha_postgresql_settings"
    if source.settings["wal_level"] == "logical" != own.settings["wal_level"]:
        yield "wal_level is logical there: set the same in pgha_postgresql_settings"
    for name in sorted(source.preloaded - own.preloaded):
        yield f"it preloads {name}: add it to shared_preload_libraries in pgha_postgresql_settings"


def problems(source: Traits, own: Traits, *, accept_collations: bool = False) -> Iterator[str]:
    """Yield why the data would not run here, or would give wrong results."""
    if source.major != own.major:
        yield f'it runs PostgreSQL {source.major}, and this node {own.major}: set postgresql_version: "{source.major}"'
        return
    if (source.architecture, source.layout) != (own.architecture, own.layout):
        yield (
            f"it is built for {source.architecture} with the alignment and block sizes {source.layout}, and this "
            f"node for {own.architecture} with {own.layout}: use servers of the same kind"
        )
    for provider, locale in sorted(set(source.collations) - set(own.collations)):
        yield f"this node lacks the {provider} locale {locale}: generate it, or declare its database in pgha_databases"
    for change in () if accept_collations else _changed_collations(source, own):
        yield (
            f"{change}, so text indexes would be corrupt: use the source's release of the distribution; or add -e "
            "pgha_accept=collation_mismatch, and REINDEX after the promotion"
        )
    for name in sorted(set(source.extensions) - set(own.extensions)):
        yield f"this node lacks the extension {name}: add its package to pgha_packages"
    for name in sorted(set(source.extensions) & set(own.extensions)):
        for version in sorted(source.extensions[name] - own.extensions[name]):
            yield f"this node lacks version {version} of the extension {name}: update its package, or the source's"
    yield from _settings(source, own)
    for directory in sorted(set(source.tablespaces) - set(own.tablespaces)):
        yield f"it has a tablespace in {directory}: add that to postgresql_tablespace_directories"
    if source.size_bytes > own.size_bytes:
        yield f"it has {source.size_bytes // 2**20} MB of data, and this node can spare {own.size_bytes // 2**20} MB"
    if not source.has_superuser:
        yield "it has no superuser postgres, as whom the cluster logs in: CREATE ROLE postgres SUPERUSER LOGIN there"


def warnings(source: Traits, own: Traits) -> Iterator[str]:
    """Yield what the operator has to see to before a promotion."""
    for change in _changed_collations(source, own):
        yield f"After the promotion, REINDEX every text index before clients connect: {change}."
    differing = [name for name in source.configured if own.settings.get(name) != source.settings[name]]
    if differing:
        listing = ", ".join(f"{name} = {source.settings[name]}" for name in differing)
        yield f"These settings of the source end with a promotion unless pgha_postgresql_settings has them: {listing}."
