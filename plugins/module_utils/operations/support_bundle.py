# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What ``support_bundle.yml`` reads on a host. The action ``_support_bundle`` masks and packs it."""

from __future__ import annotations

import base64
import json
import zlib

from ..common.calls import Result, reads
from ..common.errors import PghaError
from ..common.runner import run
from ..node import config, support
from ..postgres.instance import Instance


@reads
def collect(hours: int = 24) -> Result:
    """Return the files, the state and the logs of the last hours. They still have secrets, so call it with no_log."""
    try:
        instance = config.load().instance
    except PghaError:
        # A bundle is needed most after a deploy has failed, or a file was damaged.
        instance = Instance()
    found = {
        "files": support.files(instance),
        "outputs": support.outputs(run),
        "logs": support.logs(run, hours, instance),
    }
    return {"packed": base64.b64encode(zlib.compress(json.dumps(found).encode())).decode()}
