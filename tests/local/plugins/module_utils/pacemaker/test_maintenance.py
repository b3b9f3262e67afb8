# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Timed maintenance mode: entering, leaving, expiry and clock skew."""

import contextlib
import datetime
import shutil
import xml.etree.ElementTree as ET

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.common.errors import PghaError
from ansible_collections.pgha.cluster.plugins.module_utils.common.runner import run
from ansible_collections.pgha.cluster.plugins.module_utils.pacemaker.gateway import Gateway
from ansible_collections.pgha.cluster.plugins.module_utils.pacemaker.maintenance import (
    WINDOW,
    MaintenanceWindow,
    window_end,
    window_xml,
)
from ansible_collections.pgha.cluster.tests.support.fakes.pacemaker import (
    VERSIONS,
    MaintenancePacemaker,
    fixture,
    with_window,
)

NOON = datetime.datetime(2026, 11, 21, 12, 0, tzinfo=datetime.UTC)


@pytest.mark.parametrize("version", VERSIONS)
def test_the_end_of_the_window_is_reported_until_it_has_passed(version: str) -> None:
    quiet = fixture(version, "cib-healthy.xml")
    assert window_end(ET.fromstring(quiet), NOON) == ""
    open_window = ET.fromstring(with_window(quiet, NOON))
    # The DC's clock may be behind this node's.
    for seconds, end in ((-60, "2026-11-21 12:00:00Z"), (5, "2026-11-21 12:00:00Z"), (60, ""), (-(10**9), "")):
        assert window_end(open_window, NOON + datetime.timedelta(seconds=seconds)) == end


def test_the_window_ends_in_utc_whatever_the_local_time_zone() -> None:
    here = NOON.astimezone(datetime.timezone(datetime.timedelta(hours=5)))
    assert 'end="2026-11-21 12:00:00Z"' in window_xml(here)


def cluster(version: str = "3.0") -> MaintenancePacemaker:
    return MaintenancePacemaker(fixture(version, "cib-healthy.xml"), fixture(version, "crm_mon-healthy.xml"))


@pytest.mark.parametrize("version", VERSIONS)
def test_resources_are_refreshed_before_maintenance_mode_ends(version: str) -> None:
    fake = cluster(version)
    window = MaintenanceWindow(Gateway(fake, pause=lambda _seconds: None), fake, ["postgresql", "write-address"])
    window.open(60)
    assert window.is_open()
    window.close()
    assert not window.is_open()
    refreshed = [
        ["crm_resource", "--refresh", "--resource=postgresql"],
        ["crm_resource", "--refresh", "--resource=write-address"],
    ]
    assert fake.ran("crm_resource") == refreshed
    deleted = next(number for number, argv in enumerate(fake.calls) if "--delete" in argv)
    assert deleted > max(fake.calls.index(argv) for argv in refreshed)


@pytest.mark.parametrize(("ago", "refused"), [(600, False), (-60, True)], ids=["expired", "in progress"])
def test_only_an_expired_window_is_replaced(ago: int, refused: bool) -> None:
    """The node that opened it may have lost power, so that it expired but is still in the CIB."""
    fake = cluster()
    before = datetime.datetime.now(datetime.UTC) - datetime.timedelta(seconds=ago)
    fake.cib = with_window(fake.cib, before)
    window = MaintenanceWindow(Gateway(fake, pause=lambda _seconds: None), fake, [])
    with (
        pytest.raises(PghaError, match="Could not put Pacemaker into maintenance")
        if refused
        else contextlib.nullcontext()
    ):
        window.open(90)
    assert (window_xml(before) in fake.cib.replace(" />", "/>")) is refused
    assert window.is_open()


def test_it_is_an_error_if_maintenance_mode_does_not_take_effect() -> None:
    """With clock skew greater than the window, the rule has expired before it begins."""
    fake = cluster()
    fake.obeys = False
    with pytest.raises(PghaError, match="did not enter maintenance mode"):
        MaintenanceWindow(Gateway(fake, pause=lambda _seconds: None), fake, []).open(60)
    assert WINDOW not in fake.cib, "the rule could still take effect later"


@pytest.mark.skipif(not shutil.which("crm_mon"), reason="Pacemaker is not installed")
@pytest.mark.parametrize(("value", "after"), [("false", "false"), ("No", "false"), ("true", "true")])
def test_the_window_takes_effect_after_an_earlier_maintenance_mode(tmp_path, monkeypatch, value, after) -> None:
    """With the real tools on a CIB file. The operator's own maintenance mode outlasts the window."""
    root = ET.fromstring(fixture("2.1", "cib-healthy.xml"))
    options = root.find("configuration/crm_config/cluster_property_set[@id='cib-bootstrap-options']")
    ET.SubElement(options, "nvpair", id="earlier", name="maintenance-mode", value=value)
    (tmp_path / "cib.xml").write_bytes(ET.tostring(root))
    monkeypatch.setattr(Gateway, "settle", lambda *_arguments: None)

    def offline(argv, **more):
        return run(argv, **more, env={"CIB_file": str(tmp_path / "cib.xml")})

    gateway = Gateway(offline)
    window = MaintenanceWindow(gateway, offline, [])
    window.open(60)
    window.close()
    assert f'maintenance-mode="{after}"' in gateway.must_monitor()
