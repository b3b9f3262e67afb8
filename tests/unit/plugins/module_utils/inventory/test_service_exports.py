# SPDX-License-Identifier: GPL-3.0-or-later
"""The exports of an NFS server, from the inventory's spelling to the resources."""

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.inventory.service import export_primitives, service
from ansible_collections.pgha.cluster.plugins.module_utils.inventory.variables import canonical

GOOD = {"path": "/srv/nfs/data", "clients": ["10.0.0.0/24"]}


def read(exports, **more):
    return canonical("service", {"directory": "/srv/nfs", "exports": exports, **more})


def refusal(exports, **more):
    return " | ".join(map(str, service({"stack": "drbd", "service": read(exports, **more)})))


@pytest.mark.parametrize(
    "exports",
    [GOOD, [{"path": " /srv/nfs/data/ ", "clients": "10.0.0.0/255.255.255.0", "options": "RW, sync"}]],
)
def test_ordinary_spellings_give_the_same_resource(exports):
    assert refusal(exports) == ""
    assert export_primitives(read(exports)["exports"]) == export_primitives([GOOD])


def test_clients_are_spelled_as_exportfs_prints_them_and_share_the_fsid():
    exports = read([{**GOOD, "clients": "10.0.0.7, 2001:DB8::/64 0.0.0.0/0", "options": "ro"}])["exports"]
    found = export_primitives(exports)
    assert [one["clientspec"] for one in found] == ["10.0.0.7/32", "[2001:db8::]/64", "*"]
    assert ({one["options"] for one in found}, len({one["id"] for one in found})) == ({"ro,sync,no_subtree_check"}, 3)
    assert {one["fsid"] for one in found} == {export_primitives([GOOD])[0]["fsid"]}


@pytest.mark.parametrize(
    ("change", "message"),
    [
        ({"path": "/srv/nfs"}, "is not below"),
        ({"path": "/srv/nfsx/a"}, "is not below"),
        ({"path": "/srv/nfs/../../etc"}, "is not an absolute path"),
        ({"path": '/srv/nfs/a" b'}, "is not an absolute path"),
        ({"path": "/srv/nfs/.pgha-nfs/nfsdcld"}, "is reserved"),
        ({"clients": "*"}, "is not an IP address"),
        ({"clients": "host.example.com"}, "is not an IP address"),
        ({"clients": []}, "is not an IP address"),
        ({"clients": ["10.0.0.0/24", "10.0.0.0/24"]}, "twice"),
        ({"options": "rw,async"}, "would lose acknowledged writes"),
        ({"options": "fsid=1"}, "derives it"),
        ({"options": 'ro"'}, "is not supported"),
        ({"options": "ro,rw"}, "both ro and rw"),
        ({"owner": "a b"}, "neither a name nor a number"),
        ({"client": "10.0.0.1"}, "must have path and clients"),
    ],
)
def test_a_bad_export_is_refused(change, message):
    assert message in refusal([{**GOOD, **change}])


def test_exports_need_the_nfs_server():
    assert "cannot have exports" in refusal([GOOD], unit="nginx")
    assert "at least one export" in refusal([])
