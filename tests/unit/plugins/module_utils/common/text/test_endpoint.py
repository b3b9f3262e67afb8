# SPDX-License-Identifier: GPL-3.0-or-later
"""An address and a port as one string."""

from ansible_collections.pgha.cluster.plugins.module_utils.common.text.endpoint import endpoint


def test_an_ipv6_address_gets_brackets():
    assert (endpoint("10.0.0.1", 1), endpoint("2001:db8::1", 1)) == ("10.0.0.1:1", "[2001:db8::1]:1")
