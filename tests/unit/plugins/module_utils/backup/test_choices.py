# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the operator types for a recovery, and the output of pg_waldump in other versions than the local one."""

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.backup import (
    delivery,
    relation_names,
    restore,
    selection,
    transactions,
    wal_reader,
)
from ansible_collections.pgha.cluster.plugins.module_utils.backup.target import XID, Target
from ansible_collections.pgha.cluster.plugins.module_utils.common.errors import PghaError
from ansible_collections.pgha.cluster.plugins.module_utils.inventory.backup import readers
from ansible_collections.pgha.cluster.plugins.module_utils.inventory.backup.recovery import (
    recovery_arguments,
    search_arguments,
)
from ansible_collections.pgha.cluster.plugins.module_utils.inventory.backup.restore_target import restore_target

TABLES = [("public", "orders"), ("public", "Orders"), ("a.b", "c"), ("x", "items"), ("y", "items"), ("public", "Cart")]
OPTIONS = {
    "recover_database": "shop",
    "recover_into": "",
    "recover_dump": "",
    "recover_tables": [],
    "recover_schemas": [],
}
VERSION_17 = """\
rmgr: Heap        len (rec/tot):     54/    54, tx:        741, lsn: 0/0198A0F8, prev 0/0198A0C0, desc: DELETE \
xmax: 741, off: 1, infobits: [KEYS_UPDATED], flags: 0x00, blkref #0: rel 1663/5/16388 blk 0
rmgr: Transaction len (rec/tot):    437/   437, tx:        741, lsn: 1/0198A130, prev 0/0198A0F8, desc: COMMIT \
2026-01-31 10:42:07.120345 UTC; rels: base/5/16391 pg_tblspc/16390/PG_17_202406281/5/16394; dropped stats: 2/5/16391
"""


@pytest.mark.parametrize(
    ("typed", "meant"),
    [("orders", 0), ("Orders", 1), ("ORDERS", 0), ('public."Orders"', 1), ('"a.b".c', 2), ("X.Items", 3), ("cart", 5)],
)
def test_a_name_is_read_as_written_then_as_sql_does(typed, meant):
    assert selection.resolve(typed, TABLES, "table", "then") == TABLES[meant]


def test_an_ambiguous_name_is_refused():
    with pytest.raises(PghaError, match="more than one") as refused:
        selection.resolve("items", TABLES, "table", "then")
    assert refused.value.expected == "one of x.items, y.items"


@pytest.mark.parametrize("written", ['a,"b, c"', ' a , "b, c",', """['a', '"b, c"']""", ["a", '"b, c"'], ['a,"b, c"']])
def test_a_list_of_names(written):
    assert readers.names(written) == ["a", '"b, c"']


def test_the_default_name_of_the_new_database_fits():
    arguments = recovery_arguments(OPTIONS | {"recover_database": "ä" * 31}, Target())
    assert f"--into={'ä' * 26}_recovered" in arguments


@pytest.mark.parametrize(
    "wrong",
    [
        {"recover_database": ""},
        {"recover_into": "x" * 64},
        {"recover_into": delivery.DRAFT},
        {"recover_dump": "shop.dump"},
        {"recover_dump": "/srv/shop.dump", "recover_into": "back"},
    ],
)
def test_wrong_options_are_refused(wrong):
    with pytest.raises(PghaError, match=next(iter(wrong))):
        recovery_arguments(OPTIONS | wrong, Target())


def test_a_transaction_is_one_target_and_may_include_its_epoch():
    assert restore_target("", "", 0, 2**32 + 741) == Target(XID, "741")
    with pytest.raises(PghaError, match="exactly one"):
        restore_target("latest", "", 0, 741)


@pytest.mark.parametrize(
    ("since", "until"), [("", ""), ("2026-01-31 11:00", ""), ("2026-01-31 11:00Z", "2026-01-31 10:00Z")]
)
def test_a_wrong_time_range_is_refused(since, until):
    with pytest.raises(PghaError) as refused:
        search_arguments({"search_from": since, "search_to": until})
    assert "pgha_search_" in refused.value.as_result()["msg"]


def test_the_limit_of_a_search_is_a_number():
    options = {"search_from": "2026-01-31 11:00Z", "search_to": ""}
    assert "--limit=0" in search_arguments({**options, "search_limit": 0})
    with pytest.raises(PghaError, match="pgha_search_limit"):
        search_arguments({**options, "search_limit": -1})


def test_the_records_of_version_17():
    records = map(wal_reader.parse, VERSION_17.splitlines())
    names = {"5": "shop", "5/16388": "public.items", "5/16391": "public.orders"}
    names = {key: relation_names.Named(name) for key, name in names.items()}
    lines = transactions.report(transactions.committed(records, print), names)
    assert lines[1] == (
        "2026-01-31 10:42:07.120345 UTC  transaction 741  dropped public.orders in shop, the unknown file 16394 in shop"
        "  (-e pgha_restore_to=1/198A130)"
    )
    assert "deleted 1 rows of public.items in shop" in lines[3]


def test_a_number_that_is_no_filenode_has_no_name():
    layout = {"oid": 0, "relname": 4, "relnamespace": 68, "relfilenode": 88, "relpersistence": 114, "relkind": 115}
    wal = b"x" * 200 + (16391).to_bytes(4, "little") + b"x" * 200
    assert relation_names.relation_in(wal, "5/16391", layout, {}) is None


@pytest.mark.parametrize("other_data", [False, True])
def test_a_restore_of_an_earlier_timeline_says_that_it_discards_the_later_ones(other_data):
    assert "timeline" not in restore.discarded(Target(), other_data=other_data)
    assert "does not lead to timeline 1" in restore.discarded(Target(timeline=1), other_data=other_data)
