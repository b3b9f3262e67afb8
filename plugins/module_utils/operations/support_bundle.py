# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What ``support_bundle.yml`` reads on a host. The action ``_support_bundle`` masks and packs it."""

from __future__ import annotations

import base64
import json
import zlib

from ..common.calls import Result, reads
from ..common.runner import run
from ..node import config, support


@reads
def collect(hours: int = 24) -> Result:
    """Return the files, the state and the logs of the last hours. They still have secrets, so call it with no_log."""
    data = config.load().instance.data_directory if config.PATH.exists() else ""
    found = {
        "files": support.files([f"{data}/postgresql.auto.conf"] if data else []),
        "outputs": support.outputs(run),
        "logs": support.logs(run, hours, [f"{data}/log/*"] if data else []),
    }
    return {"packed": base64.b64encode(zlib.compress(json.dumps(found).encode())).decode()}
