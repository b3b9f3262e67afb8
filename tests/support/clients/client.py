# SPDX-License-Identifier: GPL-3.0-or-later
"""The database and the role of the tests' clients."""

import os

from ansible_collections.pgha.cluster.plugins.module_utils.drill.client import Login

SHOP = "shop"
"""The application's database and its owner, as in example_minimal."""


def login(port: int) -> Login:
    """Return their login, from the environment that :class:`traffic.Traffic` sets."""
    return Login(os.environ.get("PGDATABASE", SHOP), os.environ.get("PGUSER", SHOP), os.environ["PGPASSWORD"], port)
