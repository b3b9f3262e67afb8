# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides whether this node can run the source's data. Pure."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field

from ..common.unknown import Unknown
from ..model.settings import HOT_STANDBY_LIMITS, origins_limit
from ..postgres.config import setting_rules

Collation = tuple[str, str]
"""The provider and the locale."""
NOT_READ = Unknown("it was not read")


@dataclass(frozen=True)
class Rules:
    """How a running server sorts by a collation: the version of its library, and the order of a sample."""

    version: str | Unknown = NOT_READ
    order: tuple[str, ...] | Unknown = NOT_READ


@dataclass(frozen=True)
class Dependent:
    """An index or a partitioned table whose content depends on a collation."""

    oid: int
    name: str
    is_index: bool
    scannable: bool


@dataclass(frozen=True)
class Use:
    """A collation in one database.

    :ivar recorded: the version in the catalog.
    :ivar closed: the database allows no connections.
    """

    database: str
    collation: Collation
    recorded: str | Unknown
    rules: Rules = Rules()
    dependents: tuple[Dependent, ...] | Unknown = NOT_READ
    closed: bool = False


@dataclass(frozen=True)
class Traits:
    """What the data of a server depends on, or what this node offers.

    :ivar version: the output of ``version()``.
    :ivar layout: the alignment, the block sizes and the other constants of the build.
    :ivar collations: those that have to exist; on this node those of them that do, with their rules.
    :ivar extensions: those that are installed in a database, or that this node has the files of, with their versions.
    :ivar settings: those that the role can read.
    :ivar configured: those that a session can set, and that the server's configuration sets.
    :ivar masked: those whose configured value the session could not see.
    :ivar origins: the number of replication origins.
    :ivar tablespaces: the directories; on this node those that exist.
    :ivar size_bytes: of all databases; on this node the space that can be spared.
    :ivar unread: the databases that could not be connected to.
    """

    version: str
    layout: tuple[int, ...]
    collations: Mapping[Collation, Rules] = field(default_factory=dict)
    extensions: Mapping[str, set[str]] = field(default_factory=dict)
    settings: Mapping[str, str] = field(default_factory=dict)
    configured: tuple[str, ...] = ()
    tablespaces: tuple[str, ...] = ()
    size_bytes: int = 0
    has_superuser: bool = True
    unread: tuple[str, ...] = ()
    uses: tuple[Use, ...] = ()
    masked: tuple[str, ...] = ()
    origins: int = 0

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
        """The stanza that its ``archive_command``, which every role can read, names; empty if it names none."""
        return "".join(re.findall(r"--stanza[= ]+['\"]?([\w.-]+)", self.settings["archive_command"])[:1])

    @property
    def preloaded(self) -> set[str] | Unknown:
        """The names of the preloaded libraries."""
        if (libraries := self.settings.get("shared_preload_libraries")) is None:
            return Unknown("its role is not in pg_read_all_settings")
        return setting_rules.libraries(libraries)


def difference(use: Use, there: Rules, here: Rules) -> str | Unknown | None:
    """Return how a collation differs between the source and this node; None if it is the same."""
    provider, locale = use.collation
    name = f"the {provider} collation {locale}"
    # These sort by code point, so PostgreSQL gives them no version.
    fixed = provider == "libc" and re.fullmatch(r"(?i)C|C\..*|POSIX", locale)
    mine = "none" if fixed else here.version
    for version in (use.recorded, there.version):
        if not isinstance(version, Unknown) and not isinstance(mine, Unknown) and version != mine:
            return f"{name} has version {version} there and {mine} here"
    if not isinstance(there.order, Unknown) and not isinstance(here.order, Unknown) and there.order != here.order:
        return f"{name} sorts differently there"
    if not fixed and (isinstance(use.recorded, Unknown) or isinstance(mine, Unknown)):
        return Unknown(f"the version of {name} is unknown")
    return None


def _differences(source: Traits, own: Traits) -> list[str | Unknown]:
    uses = (use for use in source.uses if use.collation in own.collations)
    found = dict.fromkeys(difference(use, use.rules, own.collations[use.collation]) for use in uses)
    return [change for change in found if change is not None]


def _settings(source: Traits, own: Traits) -> Iterator[str]:
    for name in HOT_STANDBY_LIMITS:
        if int(theirs := source.settings[name]) > int(own.settings[name]):
            yield f"{name} is {theirs} there, and no standby starts with less: raise it in pgha_postgresql_settings"
    if source.settings["wal_level"] == "logical" != own.settings["wal_level"]:
        yield "wal_level is logical there: set the same in pgha_postgresql_settings"
    name = origins_limit(int(source.major))
    if min(source.origins, int(source.settings[name])) > int(own.settings[name]):
        yield (
            f"it has {source.origins} replication origins, and a standby with {name} = {own.settings[name]} crashes: "
            f"set it to {source.settings[name]} in pgha_postgresql_settings"
        )
    segment = int(source.settings["wal_segment_size"]) // 2**20
    for name in ("min_wal_size", "max_wal_size"):
        if int(own.settings[name]) < 2 * segment:
            yield f"its WAL segments have {segment} MB: raise {name} to {2 * segment}MB in pgha_postgresql_settings"
    needed, loaded = source.preloaded, own.preloaded
    for name in (
        () if isinstance(needed, Unknown) else sorted(needed if isinstance(loaded, Unknown) else needed - loaded)
    ):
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
    for change in () if accept_collations else _differences(source, own):
        if isinstance(change, Unknown):
            # The indexes are scanned on the copy.
            continue
        yield (
            f"{change}, so text indexes would be corrupt: use the source's version of the distribution; or add -e "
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
    for change in _differences(source, own):
        if isinstance(change, Unknown):
            yield f"The source may sort text differently from this node: {change.reason}."
        else:
            yield f"After the promotion, REINDEX every text index before clients connect: {change}."
    if closed := [use.database for use in source.uses if use.closed]:
        yield f"Extensions and indexes are unchecked in the databases that allow no connections: {', '.join(closed)}."
    if source.unread:
        yield f"The check of the free space may have left out the unreadable databases {', '.join(source.unread)}."
    if isinstance(preloaded := source.preloaded, Unknown):
        yield f"Compare shared_preload_libraries yourself. That of the source is unknown: {preloaded.reason}."
    limit = origins_limit(int(source.major))
    if source.origins and int(source.settings[limit]) > int(own.settings[limit]):
        yield (
            f"This node crashes once the source uses more than {own.settings[limit]} replication origins: set {limit} "
            f"to {source.settings[limit]} in pgha_postgresql_settings."
        )
    if source.masked:
        yield (
            "Look these settings up in the source's configuration, because ALTER ROLE or ALTER DATABASE hides them "
            f"from its role: {', '.join(source.masked)}."
        )
    differing = [name for name in source.configured if own.settings.get(name) != source.settings[name]]
    if differing:
        listing = ", ".join(f"{name} = {source.settings[name]}" for name in differing)
        yield f"These settings of the source end with a promotion unless pgha_postgresql_settings has them: {listing}."
