# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Readers that convert the accepted spellings of a structured ``pgha_*`` variable to its canonical value.

Pure. A reader returns a value that it does not recognise unchanged, so that validation can quote it.
"""

from __future__ import annotations

import re
import shlex
from collections.abc import Callable, Iterable, Mapping
from typing import Any

from ..common.text import sizes, spellings
from ..etcd import membership
from ..postgres.config.conf_file import canonical_settings
from ..postgres.config.setting_rules import libraries

NFS_UNIT = "nfs-server"
PLAIN_PATH = re.compile(r"(/[A-Za-z0-9._-]+)+")
ETCD_DEFAULTS = {"port": membership.PORT, "peer_port": membership.PEER_PORT}
WATCHDOG_DEFAULTS = {"device": "/dev/watchdog", "module": ""}


def fields(value: Any, **readers: Callable[[Any], Any]) -> Any:
    """Normalise a mapping, and the named keys of it."""
    found = spellings.mapping(value)
    if not isinstance(found, Mapping):
        return found
    return {key: readers[key](given) if key in readers else given for key, given in found.items()}


def addresses(value: Any) -> Any:
    """Read a mapping of names to IP addresses."""
    return spellings.mapping(value, spellings.address)


def _subnet(value: Any) -> Any:
    """A bare address has no prefix length, so it is left for validation to refuse."""
    found = spellings.interface(value)
    return spellings.network(value) if found and re.search(r"[/\s]", spellings.text(value)) else value


def _fence_option(value: Any) -> Any:
    return ",".join(map(str, value)) if isinstance(value, list | tuple) else spellings.text(value)


def _fence_options(value: Any) -> Any:
    return fields(spellings.mapping(value, _fence_option), method=spellings.keyword, ip=_without_prefix)


def _without_prefix(value: Any) -> Any:
    """Keep the spelling of a bare address: it is part of the fingerprint of a tested fence device."""
    return spellings.host(value) if re.search(r"[/\[]", str(value)) else value


def fence_devices(value: Any) -> list[Any]:
    """Read a list of fence devices."""
    name, number = spellings.keyword, spellings.integer
    return [
        fields(device, name=name, agent=name, level=number, options=_fence_options, secrets=spellings.mapping)
        for device in spellings.sequence(value)
    ]


def poolers(value: Any) -> list[Any]:
    """Read a list of PgBouncer logins."""
    return [
        fields(pooler, host=spellings.text, port=spellings.integer, user=spellings.text)
        for pooler in spellings.sequence(value)
    ]


def _command(value: Any) -> Any:
    """A list is the program and its arguments; a list of one is a complete command line."""
    return shlex.join(map(str, value)) if isinstance(value, list | tuple) and len(value) != 1 else spellings.text(value)


def _recipients(value: Any) -> str:
    return ", ".join(str(address).strip() for address in spellings.sequence(value))


def hooks(value: Any) -> Any:
    """Read the notification hooks."""
    return fields(value, command=_command, webhook=spellings.text, webhook_proxy=spellings.text, mail=_recipients)


def _seconds(value: Any) -> Any:
    found = re.fullmatch(r"([0-9]{1,9}) ?s(ec(ond)?s?)?", str(value).strip())
    return int(found[1]) if found else spellings.integer(value)


def feature(value: Any, defaults: Mapping[str, Any], **readers: Callable[[Any], Any]) -> Any:
    """Read a feature that is off, on with its defaults, or on with some settings."""
    if isinstance(switched := spellings.boolean(value), bool):
        return dict(defaults) if switched else {}
    found = fields(value, **readers)
    return {**defaults, **found} if found and isinstance(found, Mapping) else found


def watchdog(value: Any) -> Any:
    """Read the settings of watchdog fencing; an empty mapping if it is off."""
    return feature(value, WATCHDOG_DEFAULTS, device=spellings.text, module=spellings.text, timeout_seconds=_seconds)


def etcd(value: Any) -> Any:
    """Read the settings of etcd; an empty mapping if it is off."""
    return feature(value, ETCD_DEFAULTS, port=spellings.integer, peer_port=spellings.integer)


def patroni(value: Any) -> Any:
    """Read the settings of the stack patroni."""
    times = dict.fromkeys(("ttl", "loop_wait", "retry_timeout", "primary_start_timeout"), _seconds)
    return fields(value, **times, failsafe_mode=spellings.boolean, port=spellings.integer, zookeeper=spellings.words)


def switch(value: Any) -> Any:
    """Read ``on`` or ``off``, which YAML delivers as booleans."""
    word = spellings.boolean(value)
    if isinstance(word, bool):
        return "on" if word else "off"
    return {"pause": "on", "resume": "off"}.get(str(spellings.keyword(value)), value)


def _unit(value: Any) -> Any:
    value = spellings.text(value)
    return value.removesuffix(".service") if isinstance(value, str) else value


def directory(value: Any) -> Any:
    """Read a path without its trailing slashes."""
    value = spellings.text(value)
    return re.sub(r"(?<=.)/+$", "", value) if isinstance(value, str) else value


def _exports(value: Any) -> Any:
    found = spellings.structured(value)
    listed = [found] if isinstance(found, Mapping) else found
    readers = {"path": directory, "clients": network_list, "options": keywords}
    return [fields(export, **readers) for export in listed] if isinstance(listed, list) else listed


def service(value: Any) -> Any:
    """Read the systemd service that replaces PostgreSQL; an empty string if there is none."""
    written = spellings.structured(value)
    if isinstance(written, Mapping) and written.get("packages", ...) is None:
        written = {**written, "packages": []}
    if isinstance(written, Mapping) and "exports" in written:
        written = {"unit": NFS_UNIT, "packages": ["nfs-kernel-server"], **written}
    return fields(written, exports=_exports, unit=_unit, directory=directory, packages=spellings.words) or ""


def rate(value: Any) -> Any:
    """Read kilobytes per second, also with the suffixes of ``pg_basebackup --max-rate``."""
    found = re.fullmatch(r"([0-9]{1,9}) ?([kKmM])(?:B(?:/s)?)?", str(value).strip())
    return int(found[1]) * (1024 if found[2] in "mM" else 1) if found else spellings.integer(value)


def risks(value: Any) -> list[Any]:
    """Read a list of risk codes."""
    return [code.lower().replace("-", "_") if isinstance(code, str) else code for code in spellings.words(value)]


def keywords(value: Any) -> list[Any]:
    """Read a list of words in lower case, such as package names."""
    return [spellings.keyword(name) for name in spellings.words(value)]


def node(value: Any) -> Any:
    """Read a node name, in lower case. Validation refuses two names that differ only in case."""
    value = spellings.structured(value)
    return "" if value == [] else spellings.keyword(value)


def as_in_inventory(name: Any, hosts: Iterable[Any]) -> Any:
    """Return what :func:`node` has read as the inventory spells it."""
    return next((host for host in hosts if str(host).lower() == name), name)


def command_line(value: Any) -> Any:
    """Read command-line options, given as a string or a list."""
    return " ".join(map(str, value)) if isinstance(value, list | tuple) else spellings.text(value)


def settings(value: Any) -> Any:
    """Read PostgreSQL settings, and add what a preloaded library needs."""
    value = spellings.structured(value)
    found = {} if value == [] else canonical_settings(value)
    if isinstance(found, dict) and "pg_cron" in libraries(found.get("shared_preload_libraries")):
        # Otherwise a job logs in to cron.host without a password, which only "trust" in pg_hba.conf would admit.
        return found if "cron.host" in found else {"cron.use_background_workers": True, **found}
    return found


def _subnets(value: Any) -> Any:
    listed = spellings.ip_list(value)
    return [_subnet(subnet) for subnet in listed] if len(listed) > 1 else _subnet(listed[0] if listed else value)


def networks(value: Any) -> Any:
    """Read a mapping of names to a subnet, or to a list of several."""
    return spellings.mapping(value, _subnets)


def texts(value: Any) -> Any:
    """Read a mapping of names to text, such as a certificate with its key and authority."""
    return spellings.mapping(value, spellings.text)


def _option(value: Any) -> Any:
    if isinstance(value, bool):
        return "y" if value else "n"
    return str(value) if isinstance(value, int) else spellings.text(value)


def pgbackrest_options(value: Any) -> Any:
    """Read options of pgBackRest, as in its file or on its command line."""
    found = spellings.mapping(value, _option)
    if not isinstance(found, Mapping):
        return found
    return {str(name).removeprefix("--").replace("_", "-"): one for name, one in found.items()}


def rotated(value: Any) -> list[Any]:
    """Read the kinds of secret to rotate, in the singular or the plural."""
    return [f"{kind}s" if kind in ("password", "certificate") else kind for kind in risks(value)]


def network_list(value: Any) -> list[Any]:
    """Read a list of networks."""
    return [spellings.network(network) for network in spellings.ip_list(value)]


def host_list(value: Any) -> list[Any]:
    """Read a list of host addresses."""
    return [spellings.host(host) for host in spellings.ip_list(value)]


HAPROXY: Mapping[str, Any] = {"write_port": 5000, "read_port": 5001, "max_lag": "16MB"}
PGBOUNCER: Mapping[str, Any] = {"port": 6432, "settings": {}}
PGPOOL: Mapping[str, Any] = {"port": 9999, "settings": {}}


def _pgbouncer_settings(value: Any) -> Any:
    numbers = dict.fromkeys(("default_pool_size", "max_prepared_statements"), spellings.integer)
    return fields(texts(value), pool_mode=spellings.keyword, **numbers)


def haproxy(value: Any) -> Any:
    """Read the settings of HAProxy."""
    return feature(value, HAPROXY, write_port=spellings.integer, read_port=spellings.integer, max_lag=sizes.size)


def pgbouncer(value: Any) -> Any:
    """Read the settings of PgBouncer."""
    return feature(value, PGBOUNCER, port=spellings.integer, settings=_pgbouncer_settings)


def pgpool(value: Any) -> Any:
    """Read the settings of Pgpool-II."""
    return feature(value, PGPOOL, port=spellings.integer, settings=texts)


_UNITS = {"s(ec(ond)?s?)?": 1, "m(in(ute)?s?)?": 60, "h((ou)?rs?)?": 3600, "d(ays?)?": 86400, "w(eeks?)?": 604800}


def delay(value: Any) -> Any:
    """Return a time such as ``3600s``. A bare number has no unit that everyone would agree on, so it stays."""
    text = str(spellings.text(value)).lower()
    if re.fullmatch(r"0+|false|off|none|", text):
        return "0s"
    part, seconds = r"([0-9]{1,9}(?:\.[0-9]+)?) ?([a-z]+) ?", 0.0
    if not re.fullmatch(f"(?:{part})+", text):
        return text
    for number, word in re.findall(part, text):
        if not (unit := next((size for name, size in _UNITS.items() if re.fullmatch(name, word)), 0)):
            return text
        seconds += float(number) * unit
    return f"{round(seconds)}s"


def _hosts(value: Any) -> list[Any]:
    return [spellings.keyword(host) for host in host_list(value)]


def copy_of(value: Any) -> Any:
    """Read the source of a copy; an empty mapping if there is none."""
    if spellings.boolean(value) is False:
        return {}
    texts = dict.fromkeys(("stanza", "restore_to", "restore_point"), lambda one: str(spellings.text(one)))
    return fields(value, **texts, pgbackrest=pgbackrest_options)


def peer(value: Any) -> Any:
    """Read the other site; an empty mapping if there is none."""
    if spellings.boolean(value) is False:
        return {}
    return fields(
        value,
        **dict.fromkeys(("stanza", "user", "ca"), spellings.text),
        cluster=spellings.keyword,
        method=spellings.keyword,
        sslmode=lambda mode: str(spellings.keyword(mode)).replace("_", "-"),
        hosts=_hosts,
        port=spellings.integer,
        networks=network_list,
        pgbackrest=pgbackrest_options,
        apply_delay=delay,
    )
