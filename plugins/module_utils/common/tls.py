# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""TLS for a client with a certificate of the cluster's authority."""

from __future__ import annotations

import ssl


def client_context(ca: str, certificate: str, key: str) -> ssl.SSLContext:
    """Return a context that trusts only this authority. The arguments are paths."""
    context = ssl.create_default_context(cafile=ca)
    # Python 3.13 would demand key usage extensions, which the cluster's authority may lack.
    context.verify_flags &= ~ssl.VERIFY_X509_STRICT
    context.load_cert_chain(certificate, key)
    return context
