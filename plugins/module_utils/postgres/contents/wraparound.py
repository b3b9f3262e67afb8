# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""How close a primary is to running out of transaction IDs, and why."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

from ...model.vitals import XID_WARNING

AGE = "SELECT max(greatest(age(datfrozenxid), mxid_age(datminmxid))) FROM pg_database"
HOLDER = f"""
SELECT what, statement FROM (
    SELECT age(transaction), format('the prepared transaction %%L in %%I', gid, database),
           format('in the database %%I, COMMIT PREPARED %%L or ROLLBACK PREPARED %%2$L', database, gid)
    FROM pg_prepared_xacts
    UNION ALL
    SELECT greatest(age(xmin), age(catalog_xmin)), 'the replication slot ' || slot_name,
           format('SELECT pg_drop_replication_slot(%%L)', slot_name)
    FROM pg_replication_slots
    UNION ALL
    SELECT greatest(age(backend_xid), age(backend_xmin)), format('process %%s of %%I', pid, usename),
           format('SELECT pg_terminate_backend(%%s)', pid)
    FROM pg_stat_activity WHERE usename IS NOT NULL AND pid <> pg_backend_pid()
) AS holders (age, what, statement) WHERE age > {XID_WARNING // 2} ORDER BY age DESC, what DESC LIMIT 1
"""


def read(ask: Callable[[str], list[Any]]) -> dict[str, Any]:
    """Return the fields of the vitals."""
    [(age,)] = ask(AGE)
    holders = ask(HOLDER) if age > XID_WARNING else []
    return {"xid_age": age, "xid_holder": dict(zip(("what", "end"), holders[0], strict=True)) if holders else {}}
