# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""TLS certificates between the witness (corosync-qnetd) and the nodes (corosync-qdevice).

Each node generates its own key, which never leaves it; the witness signs the request. The new NSS database is built
next to the old one and renamed into place, so an interrupted exchange leaves the working database intact.
"""

from __future__ import annotations

import base64
import os
import shutil
import tempfile
from dataclasses import dataclass
from pathlib import Path

from ..common.calls import Result, acts
from ..common.errors import PghaError
from ..common.files import file_lock
from ..common.runner import Completed, Runner, output_of, run

# The names that corosync-qnetd and corosync-qdevice look for.
_CA = "QNet CA"
_CLUSTER = "Cluster Cert"


def pem_body(text: str) -> str:
    """Return the base64 body of the first certificate in a text, without line breaks."""
    _before, found, rest = text.partition("-----BEGIN CERTIFICATE-----")
    body, ended, _after = rest.partition("-----END CERTIFICATE-----")
    return "".join(body.split()) if found and ended else ""


@dataclass(frozen=True)
class Membership:
    """The contents of a node's NSS database.

    :ivar ca: the witness's CA certificate on one line; empty if there is none.
    :ivar cluster: the cluster name in the node's certificate; empty if there is none.
    :ivar valid: whether that certificate is signed by this CA and within its validity period.
    """

    ca: str = ""
    cluster: str = ""
    valid: bool = False


def renewal_reason(current: Membership, ca: str, cluster: str) -> str:
    """Return why the node needs a new certificate; empty if it does not."""
    if not current.ca:
        return "it has no certificates yet"
    if current.ca != pem_body(ca):
        return "the witness's certificate authority has changed"
    if not current.cluster:
        return "it has no client certificate"
    if current.cluster != cluster:
        return f"its certificate is for the cluster {current.cluster}"
    return "" if current.valid else "its certificate is not valid"


class NssDatabase:
    """A Corosync NSS database, accessed through certutil."""

    def __init__(self, run: Runner, directory: str) -> None:
        self._run = run
        self._directory = Path(directory)

    def _beside(self, suffix: str) -> Path:
        return self._directory.with_name(f"{self._directory.name}.{suffix}")

    def _certutil(self, *arguments: str) -> Completed:
        return self._run(["certutil", "-d", str(self._directory), *arguments], timeout=60)

    def _change_new(self, *arguments: str) -> None:
        new, failure = self._beside("new"), "certutil failed on the NSS database for the witness certificates."
        advice = f"inspect the database with `certutil -L -d {new}`"
        output_of(["certutil", "-d", str(new), *arguments], failure, timeout=60, runner=self._run, next_step=advice)

    def ca(self) -> str:
        """Return the CA certificate as PEM; empty if there is no database."""
        if not (self._directory / "cert9.db").exists():
            return ""
        done = self._certutil("-L", "-n", _CA, "-a")
        return done.stdout if done.rc == 0 else ""

    def membership(self) -> Membership:
        """Read the certificates in this node's database."""
        ca = pem_body(self.ca())
        if not ca:
            return Membership()
        subject = ""
        for line in self._certutil("-L", "-n", _CLUSTER).stdout.splitlines():
            if line.strip().startswith("Subject: "):
                subject = line.strip().removeprefix("Subject: ").strip('"').removeprefix("CN=")
        valid = self._certutil("-V", "-n", _CLUSTER, "-u", "C").rc == 0
        return Membership(ca, subject, valid)

    def request(self, ca: str, cluster: str) -> str:
        """Create a new database and key next to the current one; return the certificate request as base64."""
        new = self._beside("new")
        if new.exists():
            shutil.rmtree(new)
        new.mkdir(mode=0o770, parents=True)
        password, noise, authority = new / "pwdfile.txt", new / "noise.txt", new / "ca.crt"
        request = new / "qdevice-net-node.crq"
        password.touch(mode=0o660)
        noise.touch(mode=0o600)
        noise.write_bytes(os.urandom(64))
        authority.write_text(ca, encoding="ascii")
        self._change_new("-N", "-f", str(password))
        self._change_new("-A", "-t", "CT,c,c", "-n", _CA, "-f", str(password), "-i", str(authority))
        self._change_new("-R", "-s", f"CN={cluster}", "-o", str(request), "-f", str(password), "-z", str(noise))
        noise.unlink()
        return base64.b64encode(request.read_bytes()).decode()

    def accept(self, certificate: str) -> None:
        """Import the signed certificate into the new database, and replace the current database with it."""
        new, previous = self._beside("new"), self._beside("previous")
        if not new.exists():
            raise PghaError(
                "There is no pending request for this certificate.",
                expected=f"the directory {new}",
                next_step="run the deploy playbook again to create a new request",
            )
        signed = new / "cluster.crt"
        signed.write_bytes(base64.b64decode(certificate))
        self._change_new("-A", "-t", "u,u,u", "-n", _CLUSTER, "-i", str(signed))
        if previous.exists():
            shutil.rmtree(previous)
        if self._directory.exists():
            self._directory.rename(previous)
        new.rename(self._directory)

    def sign(self, request: str, cluster: str) -> str:
        """Sign a request on the witness. Serialized, because the tool keeps its serial number in a file."""
        with file_lock(self._directory / ".pgha-lock"), tempfile.NamedTemporaryFile() as file:
            file.write(base64.b64decode(request))
            file.flush()
            argv = ["corosync-qnetd-certutil", "-s", "-c", file.name, "-n", cluster]
            done = self._run(argv, timeout=60)
            signed = self._directory / f"cluster-{cluster}.crt"
            if done.rc != 0 or not signed.exists():
                raise PghaError(
                    "The witness could not sign the certificate request.",
                    ran=argv,
                    said=done.stderr or done.stdout,
                    next_step=f"inspect {self._directory} on the witness",
                )
            return base64.b64encode(signed.read_bytes()).decode()


@acts
def enrol(
    *,
    ca: str,
    cluster_name: str,
    certificate: str = "",
    database: str = "/etc/corosync/qdevice/net/nssdb",
    check_mode: bool,
) -> Result:
    """On a node: check that it has a valid certificate from this CA. If not, return a ``request`` for :func:`sign`.

    Called again with the signed certificate, it replaces the NSS database. The key never leaves the node.
    """
    if not pem_body(ca) and not check_mode:
        raise PghaError("The witness returned no CA certificate.", next_step="deploy the witness first")
    store = NssDatabase(run, database)
    reason = renewal_reason(store.membership(), ca, cluster_name)
    result: Result = {"changed": bool(reason), "reason": reason, "request": ""}
    result["diff"] = {
        "before": f"{reason}\n" if reason else "",
        "after": f"a certificate for the cluster {cluster_name}, signed by the witness\n" if reason else "",
    }
    if not reason or check_mode:
        return result
    if not certificate:
        result["request"] = store.request(ca, cluster_name)
        return result
    store.accept(certificate)
    still = renewal_reason(store.membership(), ca, cluster_name)
    if still:
        raise PghaError(
            f"The node imported a certificate from the witness, but {still}.",
            next_step="inspect both databases with `certutil -L -d`, then run again",
        )
    return result


@acts
def sign(
    *, cluster_name: str, request: str = "", database: str = "/etc/corosync/qnetd/nssdb", check_mode: bool
) -> Result:
    """On the witness: return its ``ca``, and the ``certificate`` for a request. Without one, nothing changes."""
    store = NssDatabase(run, database)
    ca = store.ca()
    if not ca and not check_mode:
        raise PghaError(
            "The witness has no certificate authority.",
            expected=f"an NSS database in {database}",
            next_step="deploy the witness before the database nodes",
        )
    signed = store.sign(request, cluster_name) if request and not check_mode else ""
    after = f"a certificate for the cluster {cluster_name}\n" if request else ""
    return {"changed": bool(request), "ca": ca, "certificate": signed, "diff": {"before": "", "after": after}}
