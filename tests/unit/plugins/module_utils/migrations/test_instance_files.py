# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The settings files of every release describe the local instance."""

import json
from dataclasses import asdict, replace

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.backup import config as backup
from ansible_collections.pgha.cluster.plugins.module_utils.node import config as node
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.instance import Instance
from ansible_collections.pgha.cluster.plugins.module_utils.site import config as site
from ansible_collections.pgha.cluster.plugins.module_utils.upgrade.places import Upgrade, instance_of

DEBIAN = Instance(
    "/srv/pg",
    "/usr/lib/postgresql/15/bin",
    "/etc/postgresql/15/main",
    5433,
    version=15,
    label="15-main",
    log_file="/var/log/postgresql/postgresql-15-main.log",
    pid_file="/var/run/postgresql/15-main.pid",
    unit="postgresql@15-main.service",
)
OTHER = Instance("/srv/pg", "/opt/pg/bin", "/opt/pg/etc", socket_directory="/opt/run", version=18, unit="pg.service")
NODE = {"cluster": "shop", "name": "n1", "stack": "vote", "unit": ""}
SITE = {"cluster": "shop", "name": "n1", "nodes": ["n1"], "peer": {"kind": "cluster", "name": "a"}}
PATHS = ("data_directory", "bin_directory", "config_directory", "port")


def of_debian(*keys):
    return {key: getattr(DEBIAN, key) for key in keys}


@pytest.fixture
def stored(tmp_path):
    def store(settings):
        (path := tmp_path / "shop.json").write_text(json.dumps(settings))
        return path

    return store


def test_nothing_is_derived_from_what_the_deploy_writes(stored):
    written = {"instance": asdict(OTHER) | {"of_a_later_release": 1}}
    assert node.load(stored(NODE | written)).instance == OTHER
    assert site.load(stored(SITE | written)).instance == OTHER
    assert backup.load("shop", stored({"stanza": "shop"} | written).parent).instance == OTHER
    assert instance_of(written["instance"]) == OTHER


def test_an_earlier_node_json_means_the_layout_of_debian(stored):
    earlier = NODE | of_debian("data_directory", "config_directory", "port")
    assert node.load(stored(earlier)).instance == DEBIAN
    own_programs = earlier | {"standby": {"bin_directory": "/opt/pg/bin"}}
    assert node.load(stored(own_programs)).instance == replace(DEBIAN, bin_directory="/opt/pg/bin")


def test_the_unit_of_another_service_is_not_that_of_postgresql(stored):
    config = node.load(stored(NODE | {"unit": "nginx", "data_directory": "", "config_directory": ""}))
    assert (config.unit, config.instance) == ("nginx", Instance())


def test_earlier_settings_of_the_site_and_the_backups_are_read(stored):
    earlier = of_debian(*PATHS, "unit", "log_file")
    assert site.load(stored(SITE | earlier)).instance == Instance(**earlier)
    path = stored({"stanza": "shop"} | of_debian(*PATHS))
    assert backup.load("shop", path.parent).instance == Instance(**of_debian(*PATHS))


def test_a_major_upgrade_repoints_the_whole_instance():
    earlier_journal = of_debian(*PATHS, "version") | {"cluster": "main"}
    assert instance_of(earlier_journal) == DEBIAN
    new = replace(OTHER, port=5433, label="pg", log_file="/opt/log", pid_file="/opt/run/pid")
    new = replace(new, socket_directory=DEBIAN.socket_directory)
    repointed = Upgrade(DEBIAN, new).repoint(json.dumps(asdict(DEBIAN), indent=4))
    assert Instance.of(json.loads(repointed)) == new
