# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Talks to etcd's JSON gateway, with a client certificate."""

from __future__ import annotations

import base64
import contextlib
import http.client
import json
from collections.abc import Mapping
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from functools import cached_property
from http import HTTPStatus
from ssl import SSLContext
from typing import Any

from ..common.errors import PghaError
from ..common.tls import client_context

SECONDS = 5.0
"""etcd shares its disks with PostgreSQL, so a write can take seconds."""
PROBE_SECONDS = 2.0


def _encoded(text: bytes) -> str:
    return base64.b64encode(text).decode()


@dataclass(frozen=True)
class Value:
    """The content of a key, and the revision of its last change. A missing key has revision 0."""

    content: bytes = b""
    revision: int = 0


@dataclass(frozen=True)
class Gateway:
    """The members of one etcd cluster. Each request names the member that it goes to.

    :ivar members: the address of each, by name.
    """

    members: Mapping[str, str]
    port: int
    ca: str
    certificate: str
    key: str

    @cached_property
    def _context(self) -> SSLContext:
        return client_context(self.ca, self.certificate, self.key)

    def post(self, member: str, path: str, body: Mapping[str, Any], seconds: float = SECONDS) -> dict[str, Any]:
        """Return the answer to a request.

        :raises PghaError: there is none in time, or it is an error. A write may still take effect.
        """
        try:
            connection = http.client.HTTPSConnection(
                self.members[member], self.port, timeout=seconds, context=self._context
            )
            with contextlib.closing(connection):
                connection.request("POST", f"/v3/{path}", json.dumps(body).encode())
                response = connection.getresponse()
                status, answer = response.status, dict(json.loads(response.read()))
        except (OSError, ValueError, TypeError, http.client.HTTPException) as error:
            raise PghaError(f"etcd on {member} does not answer.", said=str(error)) from error
        if status != HTTPStatus.OK:
            raise PghaError(f"etcd on {member} has refused {path}.", said=str(answer.get("message", status)))
        return answer

    def read(self, member: str, prefix: str, seconds: float = SECONDS) -> tuple[str, dict[str, Value]]:
        """Return the cluster ID, and the keys with this prefix by the rest of their names. The read is linearizable."""
        start = prefix.encode()
        end = start[:-1] + bytes([start[-1] + 1])
        answer = self.post(member, "kv/range", {"key": _encoded(start), "range_end": _encoded(end)}, seconds)
        found = {
            base64.b64decode(one["key"]).removeprefix(start).decode(errors="replace"): Value(
                base64.b64decode(one.get("value", "")), int(one["mod_revision"])
            )
            for one in answer.get("kvs", ())
        }
        return str(answer["header"]["cluster_id"]), found

    def swap(self, member: str, name: str, revision: int, content: bytes) -> int:
        """Write a key if it still has this revision. Return its new one, or 0 if it was not written."""
        key = _encoded(name.encode())
        unchanged = {"key": key, "target": "MOD", "result": "EQUAL", "mod_revision": revision}
        put = {"request_put": {"key": key, "value": _encoded(content)}}
        answer = self.post(member, "kv/txn", {"compare": [unchanged], "success": [put]})
        return int(answer["header"]["revision"]) if answer.get("succeeded") else 0

    def serves(self, member: str) -> bool:
        """Return whether a member is part of a quorum."""
        try:
            self.read(member, "health", PROBE_SECONDS)
        except PghaError:
            return False
        return True

    def serving(self) -> dict[str, bool]:
        """Ask all members at once."""
        with ThreadPoolExecutor() as pool:
            return dict(zip(self.members, pool.map(self.serves, self.members), strict=True))
