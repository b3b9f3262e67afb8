# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The checks of the command line and the inventory that need Ansible's variables."""

from __future__ import annotations

import contextlib
from collections.abc import Iterator, Mapping
from typing import Any

from ansible.errors import AnsibleError, AnsibleUndefinedVariable

from ..module_utils.common.errors import PghaError
from ..module_utils.common.text.status_query import QUOTING
from ..module_utils.inventory.check import check
from ..module_utils.inventory.postgresql.certificates import authority, own_certificate
from ..module_utils.inventory.postgresql.config_files import SERIALISERS, check_config_files
from ..module_utils.inventory.schema import PREFIX, RUN_OPTIONS
from ..module_utils.inventory.unknown_variables import refuse_different, refuse_unknown
from ..module_utils.inventory.validation import CHECKED
from ..module_utils.inventory.variables import canonical, normalise
from ..module_utils.model.inventory import mapping
from .controller_files import read_text

CORRECT = "correct the inventory and run this again. No host was changed."
OTHER_GROUPS = ("pgha_vote", "pgha_proxy", "pgha_backup", "pgha_replica")


def refuse_invalid_options(templar: Any, extra_vars: Mapping[str, Any]) -> None:
    """Refuse unknown and invalid run options up front, because some are first read halfway through an operation."""
    # Ansible splits -e at spaces, and the first word alone may well be a valid expression.
    if "pgha_status_query" in extra_vars and "_raw_params" in extra_vars:
        raise PghaError("The expression in pgha_status_query was cut off at its first space.", next_step=QUOTING)
    for name in RUN_OPTIONS:
        with contextlib.suppress(AnsibleError):
            if PREFIX + name in extra_vars:
                normalise(name, templar.template(extra_vars[PREFIX + name]))
    refuse_unknown(extra_vars)


@contextlib.contextmanager
def _noting(errors: list[PghaError]) -> Iterator[None]:
    """Add the error of a check to a list, so that the next check runs too."""
    try:
        yield
    except PghaError as error:
        errors.append(error)
    except AnsibleError:
        # It may follow from an earlier error, which is the clearer one.
        if not errors:
            raise


def _refuse(errors: list[PghaError]) -> None:
    if len(errors) > 1:
        raise PghaError("\n".join(dict.fromkeys(error.message for error in errors)), next_step=CORRECT)
    if errors:
        raise errors[0]


class ControllerChecks:
    """The checks of one task. Its methods raise :class:`PghaError`."""

    def __init__(self, templar: Any) -> None:
        self._templar = templar

    def inventory(self, servers: Any, variables: Mapping[str, Any]) -> dict[str, Any]:
        """Check the variables of every host, and raise the errors of all checks at once."""
        groups = variables["groups"]
        nodes = [variables["hostvars"].raw_get(name) for name in groups.get("pgha_database", ())]
        names = dict.fromkeys(name for group in OTHER_GROUPS for name in groups.get(group, ()))
        others = [variables["hostvars"].raw_get(name) for name in names]
        replicas = [variables["hostvars"].raw_get(name) for name in groups.get("pgha_replica", ())]
        per_node = [self._config_values(node) for node in nodes]
        errors: list[PghaError] = []
        with _noting(errors):
            refuse_unknown({name for host in (variables, *nodes, *others) for name in host})
        with _noting(errors):
            refuse_different(variables, [*nodes, *replicas])
        with _noting(errors):
            warnings = check_config_files(per_node)
        for host in replicas:
            with _noting(errors):
                check_config_files([self._config_values(host)])
        for host in (*nodes, *others):
            with _noting(errors):
                self._check_certificate(host)
        with _noting(errors):
            values = self._cluster_values(variables) | self._node_values(nodes, per_node)
            result = check(servers, values)
            for name in ("standby_of", "standby_cluster"):
                if written := normalise(name, values.get(name)).get("ca"):
                    authority(written, read_text)
        _refuse(errors)
        return {**result, "warnings": result["warnings"] + warnings}

    def _check_certificate(self, host: Mapping[str, Any]) -> None:
        if "pgha_tls" in host:
            written = self._templar.copy_with_new_env(available_variables=host).template(host["pgha_tls"])
            try:
                own_certificate(written, read_text)
            except PghaError as error:
                raise PghaError(f"{host['inventory_hostname']}: {error.message}.", next_step=CORRECT) from None

    def _cluster_values(self, variables: Mapping[str, Any]) -> dict[str, Any]:
        """Return the cluster-wide variables that validation checks, templated but not normalised."""
        values = {}
        for name in CHECKED:
            written = variables.get(PREFIX + name)
            try:
                values[name] = self._templar.template(written)
            except AnsibleUndefinedVariable:
                # It may need a node's facts, and then fails on that node if it is wrong. These are read here too.
                if not isinstance(written, str) or name in (
                    "users",
                    "databases",
                    "backup",
                    "copy_of",
                    "standby_of",
                    "standby_cluster",
                ):
                    raise
        return values

    def _node_values(self, servers: list[Mapping[str, Any]], per_node: list[dict[str, Any]]) -> dict[str, Any]:
        """Return the first node's values that other variables have to agree with."""
        if not servers:
            return {}
        return {
            "postgresql_settings": mapping(
                canonical("postgresql_settings", per_node[0].get("pgha_postgresql_settings"))
            ),
            "locale": str(servers[0].get("postgresql_locale", "")),
        }

    def _config_values(self, variables: Mapping[str, Any]) -> dict[str, Any]:
        """Return a node's values for configuration files. Values that need facts are left for the role to check."""
        templar = self._templar.copy_with_new_env(available_variables=variables)

        def known(written: Any) -> Any:
            with contextlib.suppress(AnsibleError):
                return templar.template(written)
            return None

        found = {name: variables[name] for name in SERIALISERS if name in variables}
        # One by one: a shared_buffers that needs facts must not hide the other settings.
        settings = found.get("pgha_postgresql_settings")
        if isinstance(settings, Mapping):
            found["pgha_postgresql_settings"] = {name: known(value) for name, value in settings.items()}
        return {name: known(value) for name, value in found.items()}
