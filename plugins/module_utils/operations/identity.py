# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Whether the inventory and the secrets file belong to the hosts, and how a lost file is rebuilt from them.

No message contains a secret. See docs/adr/S6-secrets.md.
"""

from __future__ import annotations

import hashlib
from collections.abc import Collection, Iterable, Mapping, Sequence

from ..common.deploy.certificates import pem_certificates
from ..common.errors import UNCHANGED, PghaError
from ..common.unknown import Unknown
from ..inventory.postgresql.certificates import is_key_of, is_ours
from ..stacks.installed import AUTHORITY, REPLICA_OF, Installed
from ..storage.drbd import exposure

PASSWORDS = ("replication_password", "rewind_password", "monitor_password")
AUTHORITY_KEY = "tls_ca_key"
REQUIRED = (*PASSWORDS, "corosync_key", AUTHORITY, AUTHORITY_KEY)
REPLACES = "replaces"
"""The key of the secrets file with the fingerprints of all earlier passwords. It tells a newer file from an older."""

_FIND_THE_FILE = (
    "copy the current file from the controller that last deployed this cluster. If it is lost, rebuild it with "
    f"recover_secrets.yml. See docs/guides/secrets.md. {UNCHANGED}"
)

Hosts = Mapping[str, Installed]


def fingerprint(name: str, value: str) -> str:
    """Return what recognises a password without revealing it."""
    return hashlib.sha256(f"{name} {value}".encode()).hexdigest()[:16]


def lineage(secrets: Mapping[str, str]) -> set[str]:
    """Return the fingerprints of a file's passwords, and of all that they have replaced."""
    current = {fingerprint(name, secrets[name]) for name in PASSWORDS if name in secrets}
    return current | set(secrets.get(REPLACES, "").split())


def known(hosts: Mapping[str, Installed | Unknown]) -> dict[str, Installed]:
    """Return the hosts that were read.

    One that was not is tolerated beside a member of the cluster, so that a deploy can repair a damaged file, and a
    standby cluster can be promoted without a node.
    """
    read = {name: host for name, host in hosts.items() if not isinstance(host, Unknown)}
    unread = [f"{name}: {host.reason}" for name, host in hosts.items() if isinstance(host, Unknown)]
    if unread and not any(host.identity and host.secrets for host in read.values()):
        raise PghaError(
            f"It is unknown which cluster and which secrets these hosts have ({'; '.join(unread)}).",
            next_step=f"make a node reachable and its files readable, and run this again. {UNCHANGED}",
        )
    return read


def refuse_another_identity(hosts: Hosts, wanted: Mapping[str, str]) -> None:
    """Refuse to turn the members of one cluster into those of another.

    :param wanted: the inventory's values of the variables in ``Installed.identity``.
    """
    for name, host in hosts.items():
        if cluster := host.identity.get(REPLICA_OF):
            raise PghaError(
                f"{name} is in pgha_database, but is a read replica of {cluster}.",
                next_step=f"put it back in pgha_replica and run remove_replica.yml, before you add it. {UNCHANGED}",
            )
        for variable, value in wanted.items():
            if (found := host.identity.get(variable, value)) != value:
                raise PghaError(
                    f"{variable} is {value}, but {name} was deployed with {found}. A deploy cannot change that.",
                    next_step=f"check the address of {name}, or set {variable} back to {found}. To change it, move to "
                    "a standby cluster on new servers, or run remove_cluster.yml with the old value and then deploy "
                    f"with the new one: see docs/guides/deploy.md. {UNCHANGED}",
                )
        if (found := host.identity.get("inventory_hostname", name)) != name:
            raise PghaError(
                f"The host {name} was deployed as the node {found}, and nodes cannot be renamed.",
                next_step=f"correct its name or its address in the inventory. {UNCHANGED}",
            )


def refuse_another_encryption(hosts: Hosts, repository: str, *, encrypt: bool, suffix: str = "") -> None:
    """Refuse to add or drop the key of an existing backup repository, whose stanza has this suffix."""
    variable = "pgha_backup" + suffix.replace("_", ".")
    for name, host in hosts.items():
        if host.encrypted.get(repository + suffix, encrypt) != encrypt:
            raise PghaError(
                f"{variable}.encrypt is {str(encrypt).lower()}, but {name} uses the repository {repository} "
                f"{'without' if encrypt else 'with'} encryption. Its backups would become unreadable.",
                next_step=f"set it back, or start a new repository with another {variable}.path. {UNCHANGED}",
            )


def refuse_exposed_drbd(hosts: Hosts, public: Sequence[str]) -> None:
    """Refuse to begin replicating over these subnets."""
    if exposure.is_new(public, (address for host in hosts.values() for address in host.drbd)):
        raise PghaError(exposure.DANGER, next_step=f"{exposure.WAY_OUT}. {UNCHANGED}")


def refuse_to_generate(hosts: Hosts, path: str, accept: Collection[str]) -> None:
    """Refuse a missing file if any host has secrets of this cluster, even if no node has data."""
    holders = [name for name, host in hosts.items() if host.secrets]
    if holders and "new_keys" not in accept:
        raise PghaError(
            f"{path} is missing on this controller, but the cluster's secrets are in use on {', '.join(holders)}.",
            next_step=_FIND_THE_FILE,
        )


def _fits(name: str, value: str, secrets: Mapping[str, str]) -> bool:
    if name == AUTHORITY:
        # The authorities of the user's own certificates follow the cluster's.
        return set(pem_certificates(value)[:1]) <= set(pem_certificates(secrets[name]))
    return fingerprint(name, value) in lineage(secrets) if name in PASSWORDS else value == secrets.get(name)


def _places(found: Iterable[tuple[str, str]]) -> str:
    return ", ".join(f"{host}:{file}" for host, file in dict(found).items())


def refuse_other_secrets(hosts: Hosts, path: str, secrets: Mapping[str, str], accept: Collection[str]) -> None:
    """Refuse a file that is incomplete, or would replace a secret other than by a rotation."""
    if missing := [name for name in REQUIRED if not secrets.get(name)]:
        raise PghaError(f"{path} lacks {', '.join(missing)}.", next_step=_FIND_THE_FILE)
    if not is_key_of(secrets[AUTHORITY_KEY], secrets[AUTHORITY]):
        raise PghaError(f"In {path}, {AUTHORITY_KEY} is not the key of {AUTHORITY}.", next_step=_FIND_THE_FILE)
    differing: dict[str, list[tuple[str, str]]] = {}
    for host, installed in hosts.items():
        for name, value, file in installed.secrets:
            if ("new_passwords" if name in PASSWORDS else "new_keys") not in accept and not _fits(name, value, secrets):
                differing.setdefault(name, []).append((host, file))
    if differing:
        cause = "is from before a rotation" if differing.keys() <= set(PASSWORDS) else "belongs to another cluster"
        listing = "".join(f"\n  - {name} differs from {_places(found)}" for name, found in sorted(differing.items()))
        raise PghaError(f"{path} {cause}, or was edited:{listing}", next_step=_FIND_THE_FILE)


def _held(hosts: Hosts) -> dict[str, dict[str, list[tuple[str, str]]]]:
    """Return the hosts and files that have each value of each secret."""
    held: dict[str, dict[str, list[tuple[str, str]]]] = {}
    for host, installed in hosts.items():
        for name, value, file in installed.secrets:
            held.setdefault(name, {}).setdefault(value, []).append((host, file))
    return held


def _disagreement(name: str, values: Mapping[str, list[tuple[str, str]]]) -> PghaError:
    return PghaError(
        f"The hosts disagree about {name}: {' versus '.join(map(_places, values.values()))}.",
        next_step="find out which hosts have the cluster's own value, and run this again with "
        f"-e pgha_recover_from=<those hosts>. {UNCHANGED}",
    )


def _authorities(files: Mapping[str, list[tuple[str, str]]]) -> list[str]:
    """Return the cluster's own authorities, without those of the user's certificates."""
    bundles = [[pems[0], *filter(is_ours, pems[1:])] for pems in map(pem_certificates, files) if pems]
    newest = max(bundles, key=len, default=[])
    if any(bundle[0] not in newest for bundle in bundles):
        raise _disagreement(AUTHORITY, files)
    return newest


def recovered(
    hosts: Hosts, fresh: Mapping[str, str], *, backup_keys: Collection[str] = (), shared: bool = False
) -> tuple[dict[str, str], list[str]]:
    """Return the content of a new secrets file, and the names of the values that came from the hosts.

    :param fresh: the values for what no host has, which always includes the key of the authority.
    :param backup_keys: the secrets of the inventory's encrypted repositories.
    :param shared: ``fresh`` was recovered from the primary site, whose passwords and authority stay.
    """
    held = _held(hosts)
    if not held or set(backup_keys) - held.keys():
        raise PghaError(
            f"No host has {'the key of the encrypted backup repository' if held else 'any secret of this cluster'}.",
            next_step=f"check pgha_cluster_name, pgha_backup and the hosts, or find a copy of the file. {UNCHANGED}",
        )
    authorities, own = _authorities(held.pop(AUTHORITY, {})), pem_certificates(fresh[AUTHORITY])
    if shared and not set(authorities) & set(own):
        raise PghaError(f"The file in pgha_recover_with belongs to neither site of this cluster. {UNCHANGED}")
    # The old authority stays trusted, so that no certificate in use has to change.
    secrets = {**fresh, AUTHORITY: "".join(dict.fromkeys([*own, *authorities]))}
    replaced, taken = set(fresh.get(REPLACES, "").split()), []
    for name, values in sorted(held.items()):
        if name in PASSWORDS and (shared or len(values) > 1):
            # After an interrupted rotation, nothing tells the new password from the one that may have leaked.
            replaced |= {fingerprint(name, value) for value in values}
        elif len(values) > 1:
            raise _disagreement(name, values)
        else:
            secrets[name] = next(iter(values))
            taken.append(name)
    return {**secrets, REPLACES: " ".join(sorted(replaced))}, taken
