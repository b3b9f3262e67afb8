# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Applies ``postgresql_hba`` to the proxies (S10), and finds the rules that a proxy cannot enforce.

Pure. PostgreSQL sees a proxy's address, so a rule for a client's address has to be enforced by the proxy. PgBouncer and
Pgpool-II know the database and the role, but not its groups. HAProxy passes TLS through, and knows only the address.
"""

from __future__ import annotations

import functools
import itertools
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from ...common.text import spellings
from ...common.text.ip import address_set
from ...postgres.config.hba_file import Entry, tokens_of

ALL, REPLICATION, REJECT, SCRAM = "all", "replication", "reject", "scram-sha-256"
EVERYWHERE = ("0.0.0.0/0", "::/0")
TITLES = {"haproxy": "HAProxy", "pgbouncer": "PgBouncer", "pgpool": "Pgpool-II"}
_KEYWORDS = (ALL, REPLICATION, "sameuser", "samerole", "samegroup")
Addresses = Any
"""A ``netaddr.IPSet``."""


def _token(written: str, keywords: Sequence[str]) -> str:
    """Return a name in double quotes. Keywords, groups, files and regular expressions have none."""
    bare = written.replace('"', "")
    return bare if written in keywords or written[0] in "+@" or bare.startswith("/") else f'"{bare}"'


def _is_plain(token: str) -> bool:
    return token == ALL or token.startswith('"')


def _may_coincide(first: str, second: str) -> bool:
    if REPLICATION in (first, second) or (first.startswith('"') and second.startswith('"')):
        return first == second
    return True


@dataclass(frozen=True)
class Rule:
    """An entry of pg_hba.conf for one database and one role."""

    type: str
    database: str
    user: str
    address: str
    method: str

    def __str__(self) -> str:
        return f"{self.type} {self.database} {self.user} {self.address} {self.method}".replace('"', "")

    @functools.cached_property
    def addresses(self) -> Addresses | None:
        """The addresses that it matches; None for a host name, ``samehost`` and ``samenet``."""
        if self.address == ALL:
            return address_set(EVERYWHERE)
        return address_set([self.address]) if spellings.interface(self.address) else None

    def may_share_a_login(self, other: Rule) -> bool:
        """Return whether some login could match both, whatever its address."""
        transport = "host" in (self.type, other.type) or self.type == other.type
        return transport and _may_coincide(self.database, other.database) and _may_coincide(self.user, other.user)

    def covers(self, *others: Rule) -> bool:
        """Return whether it matches every login that matches all of the others, whatever its address."""
        databases = {rule.database for rule in others}
        return (
            self.type in ("host", *(rule.type for rule in others))
            and (self.database in databases or (self.database == ALL and REPLICATION not in databases))
            and self.user in (ALL, *(rule.user for rule in others))
        )


NO_ENTRY = (Rule("host", ALL, ALL, ALL, REJECT), Rule("host", REPLICATION, ALL, ALL, REJECT))
"""What PostgreSQL does if no entry matches."""


def rules_of(entries: Iterable[Entry]) -> list[Rule]:
    """Return the rules for TCP, in order."""
    return [
        Rule(entry.type, _token(database, _KEYWORDS), _token(user, (ALL,)), entry.address, entry.method)
        for entry in entries
        if entry.type != "local"
        for database, user in itertools.product(tokens_of(entry.database), tokens_of(entry.user))
    ]


def with_defaults(rules: Sequence[Rule], networks: Sequence[str]) -> list[Rule]:
    """Add what follows ``postgresql_hba`` in pg_hba.conf."""
    admitted = (Rule("hostssl", ALL, ALL, spellings.network(network), SCRAM) for network in networks)
    return [*rules, Rule("hostssl", ALL, '"postgres"', ALL, REJECT), *admitted]


def _enforced(rules: Sequence[Rule], spared: Callable[[int, int], bool], wanted: Iterable[int]) -> dict[int, Addresses]:
    """Return where a proxy rejects for each wanted rule: nowhere that it would also lock out an admitted client."""
    found = {}
    for number in wanted:
        if (addresses := rules[number].addresses) is not None:
            for exception in (rule.addresses for other, rule in enumerate(rules) if spared(other, number)):
                addresses = address_set(()) if exception is None else addresses - exception
            found[number] = addresses
    return found


def _poolers_know(rule: Rule) -> bool:
    return _is_plain(rule.database) and _is_plain(rule.user) and rule.type != "hostgssenc"


def enforced_by_poolers(rules: Sequence[Rule]) -> dict[int, Addresses]:
    """They can only check a password, so they reject a client that has to use another method."""

    def spared(other: int, number: int) -> bool:
        rule = rules[other]
        unknown = not _poolers_know(rule) or rule.addresses is None
        return other < number and rule.method == SCRAM and unknown and rule.may_share_a_login(rules[number])

    return _enforced(rules, spared, (n for n, rule in enumerate(rules) if rule.method != SCRAM and _poolers_know(rule)))


def enforced_by_haproxy(rules: Sequence[Rule]) -> dict[int, Addresses]:
    """It can only reject an address altogether."""

    def spared(other: int, number: int) -> bool:
        return rules[other].method != REJECT and (other < number or not rules[number].covers(rules[other]))

    any_login = Rule("hostssl", ALL, ALL, ALL, SCRAM)
    return _enforced(
        rules, spared, (n for n, rule in enumerate(rules) if rule.method == REJECT and rule.covers(any_login))
    )


def pooler_lines(rules: Sequence[Rule], networks: Sequence[str]) -> list[str]:
    """Return the entries that precede a pooler's own for the client networks."""
    enforced, clients, lines = enforced_by_poolers(rules), address_set(networks), []
    for number, rule in enumerate(rules[: max(enforced, default=-1) + 1]):
        admits = rule.method == SCRAM and _poolers_know(rule)
        addresses = rule.addresses if admits else enforced.get(number)
        for network in (addresses & clients).iter_cidrs() if addresses else ():
            lines.append(f"hostssl {rule.database} {rule.user} {network} {SCRAM if admits else REJECT}")
    return lines


def haproxy_sources(rules: Sequence[Rule], sources: Sequence[str]) -> list[str]:
    """Return the sources without the rejected addresses."""
    rejected = address_set(network for one in enforced_by_haproxy(rules).values() for network in one.iter_cidrs())
    return [
        str(network)
        for source in sources
        for network in (
            (address_set([source]) - rejected).iter_cidrs() if address_set([source]) & rejected else [source]
        )
    ]


@dataclass(frozen=True)
class Bypass:
    """A rule that clients of a proxy escape, because PostgreSQL applies another to the proxy's address."""

    proxy: str
    rule: Rule
    applied: Rule

    def __str__(self) -> str:
        what = "the lack of an entry for them" if self.rule in NO_ENTRY else f"'{self.rule}'"
        return f"clients of {TITLES[self.proxy]} bypass {what}, because '{self.applied}' applies to the proxy's address"


def _applicable(rules: Sequence[Rule], address: str) -> list[tuple[Rule, bool]]:
    """Return the rules that may match a proxy's address, each with whether that is certain."""
    return [
        (rule, rule.addresses is not None)
        for rule in rules
        if address in (rule.addresses or ()) or rule.address in ("samehost", "samenet") or rule.address.startswith(".")
    ]


def _reached(earlier: Sequence[Rule], login: Sequence[Rule], clients: Addresses) -> bool:
    """Return whether some client passes the earlier rules with a login, which is given as the rules that it matches."""
    for rule in (one for one in earlier if one.covers(*login)):
        if rule.address == login[0].address:
            return False
        clients = clients - (rule.addresses or address_set(()))
    return bool(clients)


def _passes(proxy: str, rule: Rule, applied: Rule) -> bool:
    """Return whether a login that matches both could get in through a proxy, by a method that is not its own."""
    if applied.method in (REJECT, rule.method) or not rule.may_share_a_login(applied):
        return False
    both = (rule, applied)
    poolable = not any(
        one.database == REPLICATION or one.user == '"postgres"' or one.type == "hostgssenc" for one in both
    )
    return proxy == "haproxy" or (poolable and applied.method == SCRAM)


def bypasses(
    proxy: str, rules: Sequence[Rule], enforced: dict[int, Addresses], networks: Sequence[str], address: str
) -> Iterator[Bypass]:
    """Yield each rule that a client in the networks can escape through the proxy at an address.

    :param rules: all of pg_hba.conf.
    :param enforced: where the proxy itself rejects, by the number of the rule.
    """
    rules = [*rules, *NO_ENTRY]
    applicable = _applicable(rules, address)
    # A pooler connects with TLS, whatever an entry would also allow.
    transport = [] if proxy == "haproxy" else [Rule("hostssl", ALL, ALL, ALL, SCRAM)]
    for number, rule in enumerate(rules):
        clients = address_set(networks) & (rule.addresses or address_set(EVERYWHERE))
        clients -= enforced.get(number, address_set(()))
        for position, (applied, _certain) in enumerate(applicable if clients else ()):
            login = (rule, applied, *transport)
            if (
                _passes(proxy, rule, applied)
                and not any(certain and earlier.covers(*login) for earlier, certain in applicable[:position])
                and _reached(rules[:number], login, clients)
            ):
                yield Bypass(proxy, rule, applied)


@dataclass(frozen=True)
class Access:
    """Who may use the proxies."""

    haproxy_sources: list[str]
    pooler_lines: list[str]
    bypasses: list[Bypass]


def access(
    layout: Mapping[str, Any], per_node: Sequence[list[Rule]], networks: Sequence[str], hosts: Sequence[str]
) -> Access:
    """Derive it from the inventory. Rules that differ between the nodes are not enforced, since any may be the primary.

    :param hosts: the addresses of the cluster's hosts, which HAProxy admits too.
    """
    common = per_node[0] if all(rules == per_node[0] for rules in per_node) else []
    found = [
        bypass
        for proxy in TITLES
        if layout[proxy] and any(per_node)
        for rules in (per_node if not common else [common])
        for address in layout["hosts"].values()
        for bypass in bypasses(
            proxy,
            with_defaults(rules, [*networks, *layout["addresses"]]),
            (enforced_by_haproxy if proxy == "haproxy" else enforced_by_poolers)(common),
            networks,
            address,
        )
    ]
    sources = haproxy_sources(common, [*networks, *hosts])
    # A switchover checks from the nodes where HAProxy leads.
    sources += [address for address in layout["nodes"].values() if address not in sources]
    return Access(sources, pooler_lines(common, networks), list(dict.fromkeys(found)))
