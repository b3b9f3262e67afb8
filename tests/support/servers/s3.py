# SPDX-License-Identifier: GPL-3.0-or-later
"""SeaweedFS from conda-forge as an S3 server on the lab's gateway address."""

import contextlib
import json
import secrets
import subprocess
import urllib.request
from collections.abc import Iterator
from pathlib import Path
from typing import Any

from ..local.certificates import issue
from ..operations.playbooks import PROJECT
from .lab import run, wait_until

ENVIRONMENT = PROJECT / ".cache" / "seaweedfs"
BUCKET, CA_FILE = "backups", "/etc/s3-ca.crt"


def _program() -> str:
    weed = ENVIRONMENT / "bin" / "weed"
    if not weed.exists():
        argv = ["micromamba", "create", "--yes", "--prefix", str(ENVIRONMENT), "--channel", "conda-forge", "seaweedfs"]
        done = run(argv, timeout=600)
        assert done.rc == 0, done.stderr
    return str(weed)


def _make_bucket(address: str) -> bool:
    request = urllib.request.Request(f"http://{address}:8888/buckets/{BUCKET}/", method="POST")
    with contextlib.suppress(OSError), urllib.request.build_opener(urllib.request.ProxyHandler({})).open(request):
        return True
    return False


@contextlib.contextmanager
def s3_server(address: str, directory: Path) -> Iterator[tuple[dict[str, Any], str]]:
    """Run the server; yield the value of ``pgha_backup``, and the certificate that the nodes must have in CA_FILE."""
    authority, key, secret = issue("S3 authority"), secrets.token_hex(8), f"{secrets.token_hex(8)}/+#= ;$x"
    own = issue(address, authority, (address,), names=(address,))
    identity = {"name": "test", "credentials": [{"accessKey": key, "secretKey": secret}], "actions": ["Admin"]}
    files = {"s3.json": json.dumps({"identities": [identity]}), "s3.crt": own.pem, "s3.key": own.key_pem()}
    for name, text in files.items():
        (directory / name).write_text(text, encoding="utf-8")
    argv = [_program(), "server", f"-dir={directory}", f"-ip={address}", f"-ip.bind={address}", "-s3"]
    argv += ["-s3.config=s3.json", "-s3.cert.file=s3.crt", "-s3.key.file=s3.key", "-volume.max=200"]
    argv += ["-master.volumeSizeLimitMB=256"]
    with (directory / "log").open("wb") as log, subprocess.Popen(argv, cwd=directory, stdout=log, stderr=log) as server:
        try:
            wait_until(lambda: _make_bucket(address), 90, "the bucket exists")
            wait_until(lambda: run(["ss", "-Hltn", f"src {address}:8333"], timeout=10).stdout, 60, "S3 listens")
            given = {"s3_bucket": BUCKET, "s3_endpoint": f"https://{address}:8333/", "s3_region": "us-east-1"}
            login = {"s3_key": key, "s3_secret": secret, "s3_uri_style": "path", "s3_ca_file": CA_FILE}
            yield {"repository": "s3", "encrypt": True, **given, **login}, authority.pem
        finally:
            server.kill()
