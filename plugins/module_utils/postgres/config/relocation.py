# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Moves the configuration of an adopted server out of its data directory, and back when the cluster is removed.

A clone replaces the data directory, and would give a node the configuration and the TLS key of another. The files are
copied while the server runs, and removed once it has stopped, so that it can reload until then.
"""

from __future__ import annotations

import itertools
import json
import os
import re
from collections.abc import Iterator
from pathlib import Path

from ...common.files import write_atomically
from ...common.system.users import OWNER
from .. import pgdata
from ..instance import Instance
from ..rebuild.pgdata_layout import owned_by
from . import auto_conf, conf_lines, start_guard

MAIN = "postgresql.conf"
JOURNAL = "pgha-moving.json"
"""In the configuration directory: the originals that are still in the data directory."""
NAMED_FILES = {
    "hba_file": "pg_hba.conf",
    "ident_file": "pg_ident.conf",
    "ssl_cert_file": "server.crt",
    "ssl_key_file": "server.key",
    "ssl_ca_file": "",
}
"""The settings that name a file which the deploy replaces or overrides, with their defaults."""
_INCLUDE = re.compile(r"(?im)^([ \t]*(include(?:_if_exists|_dir)?)[ \t=]+)(?:'((?:[^'\n]|'')*)'|([^\s#']+))")
_PLACES = ("data_directory", "config_file", "hba_file", "ident_file", "external_pid_file")


def _read(path: Path) -> str:
    return path.read_bytes().decode(errors="surrogateescape")


def _has_own(instance: Instance) -> bool:
    """Return whether there is a database that no cluster has run, with a configuration in its data directory."""
    main = instance.data / MAIN
    return pgdata.has_data(instance.data) and main.exists() and start_guard.NAME not in _read(main)


def is_due(instance: Instance) -> bool:
    """Return whether that is its only configuration."""
    return _has_own(instance) and not instance.postgresql_conf.exists()


def obstacle(instance: Instance) -> str:
    """Return why the configuration cannot be kept in the configuration directory, and what to do; or nothing."""
    data, config = instance.data, instance.config
    if config.resolve().is_relative_to(data.resolve()):
        return (
            f"postgresql_config_directory is in the data directory {data}, which a clone replaces. Remove that "
            f"variable: the deploy then moves the configuration to /etc/postgresql"
        )
    if not _has_own(instance):
        return ""
    if instance.postgresql_conf.exists():
        lines = conf_lines.in_effect(conf_lines.of_file(instance.postgresql_conf))
        other = Path(lines["data_directory"].value) if "data_directory" in lines else data
        if other.resolve() != data.resolve() and pgdata.has_data(other):
            return f"{config} belongs to the PostgreSQL in {other}. Set postgresql_cluster to another name than that"
    elif not owned_by(data, OWNER):
        return f"{data} does not belong to {OWNER}, as which PostgreSQL must run. Stop it, and run chown -R"
    elif pgdata.postmaster_pid(data) and (port := _read(data / "postmaster.pid").split("\n")[3]) != str(instance.port):
        return f"the PostgreSQL in {data} listens on port {port}. Set postgresql_port: {port}"
    return ""


def _relative(path: Path, data: Path) -> Path | None:
    """Return the place of a path within the data directory; None if it is elsewhere."""
    plain = Path(os.path.normpath(path))
    return next((plain.relative_to(top) for top in (data, data.resolve()) if plain.is_relative_to(top)), None)


def _rewritten(name: Path, data: Path, found: dict[Path, str | None]) -> None:
    """Add a file and those that it includes from the data directory, with includes that hold in the new place.

    :param found: the text of each file, and None for each directory.
    """
    found[name] = ""

    def moved(include: re.Match[str]) -> str:
        target = (data / name).parent / (include[4] or include[3].replace("''", "'"))
        if (inside := _relative(target, data)) is None:
            value = os.path.normpath(target)
        else:
            value, files = os.path.relpath(inside, name.parent), [data / inside]
            if files[0].is_dir():
                found[inside], files = None, sorted(files[0].glob("[!.]*.conf"))
            for file in (file.relative_to(data) for file in files if file.is_file()):
                if file not in found and file.name != auto_conf.NAME:
                    _rewritten(file, data, found)
        quoted = value.replace("'", "''")
        return f"{include[1]}'{quoted}'"

    found[name] = _INCLUDE.sub(moved, _read(data / name))


def _started_with(data: Path) -> Iterator[tuple[str, str]]:
    """Yield the settings on the command line of the last start, as from ``pg_ctl -o``."""
    line = _read(path) if (path := data / "postmaster.opts").exists() else ""
    for before, word in itertools.pairwise(["", *re.findall(r'(?m) "(.*?)"(?= "|$)', line)]):
        if found := re.fullmatch(r"(?s)(?:--|-c)([\w.-]+)=(.*)", f"-c{word}" if before == "-c" else word):
            yield found[1].replace("-", "_").lower(), found[2]
        elif name := {"-B": "shared_buffers", "-N": "max_connections", "-S": "work_mem"}.get(before):
            yield name, word


def copy_out(instance: Instance) -> None:
    """Copy the configuration into the configuration directory. Runs as the owner. postgresql.conf comes last."""
    data, config = instance.data, instance.config
    files: dict[Path, str | None] = {}
    _rewritten(Path(MAIN), data, files)
    started = dict(_started_with(data))
    values = {
        name: line.value for name, line in conf_lines.in_effect(conf_lines.of_file(data / MAIN)).items()
    } | started
    named = {name: data / values.get(name, default) for name, default in NAMED_FILES.items()}
    for name, path in named.items():
        # Where the deploy expects the access rules, so that it keeps a backup of them.
        place = Path(NAMED_FILES[name]) if name in _PLACES else _relative(path, data)
        if place and path.is_file():
            (config / place).parent.mkdir(mode=0o755, parents=True, exist_ok=True)
            write_atomically(config / place, path.read_bytes(), 0o600)
    places = {
        "data_directory": instance.data_directory,
        "ident_file": str(config / NAMED_FILES["ident_file"]),
        "external_pid_file": instance.pid_file,
    }
    main = auto_conf.without(files.pop(Path(MAIN)) or "", lambda name: name in _PLACES)
    main = auto_conf.assigned(main, {name: value for name, value in started.items() if name not in _PLACES} | places)
    main += "" if Path("conf.d") in files else "include_dir = 'conf.d'\n"
    originals = [*files, *(_relative(path, data) for path in named.values() if path.is_file())]
    write_atomically(config / JOURNAL, json.dumps([str(name) for name in originals if name]), 0o600)
    for file, text in (*files.items(), (Path(MAIN), main)):
        (config / file if text is None else (config / file).parent).mkdir(mode=0o755, parents=True, exist_ok=True)
        if text is not None:
            # A password in it stays as private as it was in the data directory.
            write_atomically(config / file, text, 0o600)


def remove_originals(instance: Instance) -> None:
    """Complete the move, once the server has stopped. Runs as the owner."""
    journal = instance.config / JOURNAL
    note = f"# The configuration of this server is in {instance.config}.\n"
    # The start guard is added to it, which stops a `pg_ctl start` with an explanation.
    write_atomically(instance.data / MAIN, note, 0o600)
    for path in sorted((instance.data / name for name in json.loads(_read(journal))), reverse=True):
        if path.is_symlink() or not path.is_dir():
            path.unlink(missing_ok=True)
        elif not any(path.iterdir()):
            path.rmdir()
    journal.unlink()


def give_back(instance: Instance) -> None:
    """Copy the configuration into the data directory of a stopped server. Runs as the owner."""
    for path in sorted(instance.config.rglob("[!.]*")):
        copy = instance.data / path.relative_to(instance.config)
        if path.is_dir():
            copy.mkdir(mode=0o700, exist_ok=True)
        elif path.name != "start.conf":
            write_atomically(copy, in_data_directory(instance, _read(path)), 0o600)


def in_data_directory(instance: Instance, text: str) -> str:
    """Return a text whose paths into the configuration directory lead into the data directory."""
    return text.replace(f"{instance.config}/", f"{instance.data}/")
