# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""crm_config: idempotence, ownership, concurrent changes, and no secret in its result."""

import xml.etree.ElementTree as ET
from collections.abc import Callable, Sequence
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.common.errors import PghaError
from ansible_collections.pgha.cluster.plugins.module_utils.pacemaker import adopt, cib, configure
from ansible_collections.pgha.cluster.plugins.module_utils.pacemaker.gateway import Gateway
from ansible_collections.pgha.cluster.plugins.module_utils.pacemaker.parse import parse_actions
from ansible_collections.pgha.cluster.plugins.modules import crm_config
from ansible_collections.pgha.cluster.tests.support.fakes.modules import module_with
from ansible_collections.pgha.cluster.tests.support.fakes.pacemaker import (
    REST,
    VERSIONS,
    FakePacemaker,
    MaintenancePacemaker,
    fixture,
)
from ansible_collections.pgha.cluster.tests.support.operations.playbooks import play_here

TEXT = "primitive extra ocf:pacemaker:Dummy\n"
EXTRA = '<primitive id="extra" class="ocf" provider="pacemaker" type="Dummy"/>'
KEY = cib.Key("resources", "extra")


@pytest.fixture(params=VERSIONS)
def cluster(request: pytest.FixtureRequest) -> FakePacemaker:
    version = request.param
    healthy = fixture(version, "cib-healthy.xml"), fixture(version, "crm_mon-healthy.xml")
    return FakePacemaker(*healthy, wants=[("resources", EXTRA)])


def _run(cluster: FakePacemaker, config: str = TEXT, *, check_mode: bool = False, **params: Any) -> dict[str, Any]:
    arguments: dict[str, Any] = {"config": config, "name": "demo", "without_restart": {}, "keep_running": []}
    arguments |= {"wait": 10, **params}
    return crm_config.work(module_with(check_mode, **arguments), Gateway(cluster), cluster)


def test_check_mode_change_and_idempotence(cluster: FakePacemaker) -> None:
    cluster_before = cluster.cib
    foretold = _run(cluster, check_mode=True)
    assert foretold["changed"] and 'id="extra"' in foretold["diff"]["after"]
    assert cluster.cib == cluster_before
    done = _run(cluster)
    assert done == foretold
    assert KEY in cib.objects(cib.read(cluster.cib))
    assert not _run(cluster, check_mode=True)["changed"]
    again = _run(cluster)
    assert not again["changed"] and again["diff"] == {"before": "", "after": ""}
    assert len([argv for argv in cluster.calls if "--patch" in argv]) == 1


def test_the_diff_is_rendered_only_in_diff_mode(cluster: FakePacemaker) -> None:
    module = module_with(config=TEXT, name="demo", without_restart={}, keep_running=[], wait=10)
    module._diff = False
    done = crm_config.work(module, Gateway(cluster), cluster)
    assert done["changed"] and done["diff"] == {"before": "", "after": ""}
    assert KEY in cib.objects(cib.read(cluster.cib))


def test_only_what_it_owned_is_removed(cluster: FakePacemaker) -> None:
    before = set(cib.objects(cib.read(cluster.cib)))
    _run(cluster)
    cluster.wants = []
    assert _run(cluster, "")["changed"]
    assert set(cib.objects(cib.read(cluster.cib))) == before
    assert "managed" not in cluster.cib


def test_the_predicted_actions_are_returned(cluster: FakePacemaker) -> None:
    cluster.actions = fixture("3.0", "crm_simulate-standby.xml")
    lines = _run(cluster, check_mode=True)["lines"]
    assert {"move", "stop", "promote"} <= {line.split()[0] for line in lines}
    assert "move write-address pm-t1 -> pm-t2" in lines


def test_a_change_that_would_restart_a_protected_resource_is_refused(cluster: FakePacemaker) -> None:
    cluster.effect = fixture("2.1", "crm_simulate-restart.xml")
    before, said = cluster.cib, "would restart postgresql on n1 and postgresql on n2, all at once"
    with pytest.raises(PghaError, match=said):
        _run(cluster, keep_running=["postgresql"])
    assert cluster.cib == before
    warned: list[str] = []
    foretold = parse_actions(cluster.effect)
    crm_config.judge(foretold, ["postgresql"], warned.append)
    crm_config.judge(foretold, ["postgres"], None)
    assert [said in warning for warning in warned] == [True]
    cluster.effect = fixture("2.1", "crm_simulate-standby.xml")
    assert _run(cluster, keep_running=["postgresql"], wait=0)["changed"]


@pytest.mark.parametrize(
    ("place", "name", "value"),
    [
        ("configuration/crm_config/cluster_property_set", "maintenance-mode", "true"),
        ("configuration/nodes/node/instance_attributes", "maintenance", "true"),
        ("status/node_state/transient_attributes/instance_attributes", "maintenance", "true"),
        ("configuration/rsc_defaults/meta_attributes", "is-managed", "false"),
    ],
)
def test_a_restart_deferred_by_maintenance_mode_is_refused_too(
    cluster: FakePacemaker, monkeypatch: pytest.MonkeyPatch, place: str, name: str, value: str
) -> None:
    """Pacemaker predicts no action until maintenance mode ends, and then restarts all instances at once."""
    root, mark = cib.read(cluster.cib), f'name="{name}"'
    attributes = root.find(place)
    assert attributes is not None, place
    attributes.append(ET.Element("nvpair", {"id": "paused", "name": name, "value": value}))
    cluster.cib = cib.write(root)

    def simulate(_gateway: Gateway, text: str) -> str:
        return REST if mark in text else fixture("2.1", "crm_simulate-restart.xml")

    monkeypatch.setattr(Gateway, "simulate", simulate)
    with pytest.raises(PghaError, match="all at once, when maintenance mode ends"):
        _run(cluster, keep_running=["postgresql"])
    assert KEY not in cib.objects(cib.read(cluster.cib))


def test_restarts_are_predicted_after_the_probes_have_finished(cluster: FakePacemaker) -> None:
    cluster.effect = fixture("2.1", "crm_simulate-restart.xml")
    cluster.pending = 2
    with pytest.raises(PghaError, match="would restart postgresql"):
        _run(cluster, keep_running=["postgresql"])


def test_a_cluster_that_never_becomes_idle_may_be_changed(
    cluster: FakePacemaker, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(crm_config, "_IDLE_SECONDS", 0.1)
    warned: list[str] = []
    cluster.pending = 1000
    plan = crm_config.plan_when_idle(Gateway(cluster), configure.Wanted(TEXT, "demo"), warned.append)
    assert not plan.empty
    assert ["did not become idle" in warning for warning in warned] == [True]


def test_a_configuration_that_pacemaker_refuses_changes_nothing(cluster: FakePacemaker) -> None:
    cluster.verdict = "Errors found during check"
    before = cluster.cib
    for check_mode in (True, False):
        with pytest.raises(PghaError, match="would not accept"):
            _run(cluster, check_mode=check_mode)
    assert cluster.cib == before


def test_a_cluster_that_does_not_become_idle_fails(cluster: FakePacemaker) -> None:
    cluster.actions = fixture("3.0", "crm_simulate-fence.xml")
    with pytest.raises(PghaError, match="did not become idle within 1 seconds"):
        _run(cluster, wait=1)
    assert _run(cluster, wait=0)["changed"] is False


def test_a_stopped_cluster_is_an_error_with_a_next_step(cluster: FakePacemaker) -> None:
    cluster.monitor = None
    with pytest.raises(PghaError, match="not running on this node"):
        _run(cluster)


def test_an_unusable_name_is_refused(cluster: FakePacemaker) -> None:
    with pytest.raises(PghaError, match="not a valid name"):
        _run(cluster, name="a b")
    assert cluster.calls == []


def test_a_secret_in_the_text_is_masked_wherever_it_is_quoted(tmp_path: Path) -> None:
    text = "primitive f stonith:x params password=s3cret ip=10.0.0.1"
    task = {
        "block": [{"pgha.cluster.crm_config": {"config": f"{text}\nnonsense"}}],
        "rescue": [{"ansible.builtin.debug": {"msg": f"quoted: {text}"}}],
    }
    done = play_here(tmp_path, {"hosts": "localhost", "gather_facts": False, "tasks": [task]})
    assert "quoted: primitive f stonith:x params password=$REDACTED$ ip=10.0.0.1" in done.stdout


def _extra(**parameters: str) -> str:
    pairs = "".join(f'<nvpair id="x-{name}" name="{name}" value="{value}"/>' for name, value in parameters.items())
    return EXTRA.replace("/>", f'><instance_attributes id="x">{pairs}</instance_attributes></primitive>')


@pytest.mark.parametrize("version", VERSIONS)
def test_parameters_that_need_no_restart_are_written_in_maintenance_mode(version: str) -> None:
    healthy = fixture(version, "cib-healthy.xml"), fixture(version, "crm_mon-healthy.xml")
    cluster = MaintenancePacemaker(*healthy, wants=[("resources", _extra(servers="n1 n2"))])
    _run(cluster)
    assert not cluster.ran("crm_resource"), "a new resource needs no maintenance mode"
    cluster.wants = [("resources", _extra(servers="n1 n2 n3"))]
    gentle: dict[str, Any] = {"without_restart": {"extra": ["servers"]}}
    foretold = _run(cluster, check_mode=True, **gentle)
    assert foretold["adopted"] == ["extra"]
    assert not cluster.ran("crm_resource")
    done = _run(cluster, **gentle)
    assert done == foretold
    written = [" ".join(argv[:3]) for argv in cluster.calls if argv[0] in ("cibadmin", "crm_resource")]
    steps = [line for line in written if "--query" not in line]
    assert steps[-4:] == [
        "cibadmin --create --scope=crm_config",
        "cibadmin --patch --sync-call",
        "crm_resource --refresh --resource=extra",
        "cibadmin --delete --scope=crm_config",
    ]
    assert not _run(cluster, **gentle)["changed"]


@pytest.mark.parametrize("version", VERSIONS)
def test_a_concurrent_change_before_maintenance_mode_is_not_overwritten(
    version: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    """Maintenance mode changes the CIB, so it is read again; the write must still match the diff that was shown."""
    healthy = fixture(version, "cib-healthy.xml"), fixture(version, "crm_mon-healthy.xml")
    cluster = MaintenancePacemaker(*healthy, wants=[("resources", _extra(servers="n1 n2"))])
    _run(cluster)
    real = adopt.write_in_maintenance

    def after_another(gateway: Gateway, run: Any, names: Sequence[str], write: Callable[[], None]) -> None:
        cluster.cib = cluster.cib.replace('value="n1 n2"', 'value="n1 n2 n9"')
        real(gateway, run, names, write)

    monkeypatch.setattr(adopt, "write_in_maintenance", after_another)
    cluster.wants = [("resources", _extra(servers="n1 n2 n3"))]
    with pytest.raises(PghaError, match="CIB configuration changed"):
        _run(cluster, without_restart={"extra": ["servers"]})
    assert 'value="n1 n2 n9"' in cluster.cib
