# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The self-test on empty servers: what it refuses, a step that fails, and a whole run."""

import json
import tarfile

import pytest
import yaml
from ansible_collections.pgha.cluster.tests.support.operations.upgrades import must_refuse

pytestmark = pytest.mark.on("self_test")


def run(cluster, directory, **variables):
    """Return the result, and the files of the only report."""
    options = {"pgha_confirm": cluster.cluster_name, "pgha_output_directory": str(directory), **variables}
    result = cluster.playbooks.run("self_test", **options)
    reports = list(directory.iterdir())
    assert len(reports) == 1, result.output[-3000:]
    with tarfile.open(reports[0]) as tar:
        return result, {one.name.partition("/")[2]: tar.extractfile(one).read().decode() for one in tar}


def test_it_needs_the_confirmation(cluster):
    must_refuse(cluster, "It was not confirmed", "self_test", pgha_confirm="other")


def test_data_beside_the_cluster_is_refused(cluster):
    other = "/var/lib/postgresql/13/other"
    cluster.lab["db3"].must(f"mkdir -p {other} && echo 13 > {other}/PG_VERSION")
    must_refuse(cluster, f"db3 has {other}", "self_test", pgha_confirm=cluster.cluster_name)
    cluster.lab["db3"].must("rm -r /var/lib/postgresql/13")


def test_a_step_that_fails_is_reported(cluster, tmp_path):
    result, files = run(cluster, tmp_path, pgha_packages=["pgha-does-not-exist"])
    assert result.rc != 0
    for expected in ("FAILED\n", "preflight: passed", "deploy: FAILED", "drill: not run"):
        assert expected in files["self-test.txt"]
    assert "pgha-does-not-exist" in files["deploy.log"]


def test_a_whole_run_passes_and_reports_no_secret(cluster, tmp_path):
    result, files = run(cluster, tmp_path)
    assert result.rc == 0, result.output[-5000:]
    for expected in ("vote: PASSED", "db1: Debian 13", "verify_data: passed"):
        assert expected in files["self-test.txt"]
    assert [fault["rpo_commits"] for fault in json.loads(files["drill.json"])["faults"]] == [0] * 6
    assert "postgresql-17\t17." in files["db1/commands.txt"]
    secrets = yaml.safe_load(cluster.secrets_file.read_text(encoding="utf-8"))["pgha_secrets"]
    passwords = [value for name, value in secrets.items() if name.endswith(("_password", "_key"))]
    assert passwords and not [name for name, text in files.items() if any(one in text for one in passwords)]


def test_the_cluster_that_it_leaves_is_refused(cluster):
    must_refuse(cluster, "needs empty hosts", "self_test", pgha_confirm=cluster.cluster_name)
