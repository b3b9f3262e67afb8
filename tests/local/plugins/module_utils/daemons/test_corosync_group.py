# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A real Corosync of one node, in namespaces of its own."""

import os
import shutil
import subprocess
import sys
import threading

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.daemons.corosync_group import Group
from ansible_collections.pgha.cluster.tests.support.operations.playbooks import PROJECT
from ansible_collections.pgha.cluster.tests.support.servers.lab import wait_until

CONFIG = """totem {
version: 2
cluster_name: test
transport: udpu
}
system {
state_dir: /run
sched_rr: no
move_to_root_cgroup: no
}
nodelist {
node {
ring0_addr: 127.0.0.1
nodeid: 1
}
}
"""


def member(text):
    changed = threading.Event()
    group = Group("test", changed.set)
    group.say(text)
    group.worker.start()
    return group, changed


def scenario(config):
    group, changed = member("first")

    def must_have(*texts):
        wait_until(lambda: sorted(group.messages.values()) == list(texts), 30, f"it has {texts}")

    for _restart in range(2):
        corosync = subprocess.Popen(["corosync", "-f", "-c", config])
        must_have("first")
        assert changed.wait(30) and group.joined_at > 0
        other = subprocess.Popen([sys.executable, __file__])
        must_have("first", "heard")
        other.kill()
        must_have("first")
        changed.clear()
        corosync.kill()
        corosync.wait()
        must_have()
        assert changed.wait(30)


@pytest.mark.skipif(os.geteuid() != 0 or not shutil.which("corosync"), reason="NOT RUN: needs root and corosync")
def test_a_message_reaches_later_members_and_goes_with_its_sender(tmp_path):
    (tmp_path / "conf").write_text(CONFIG)
    inside = 'ip link set lo up; mount -t tmpfs none /run; mount -t tmpfs none /dev/shm; exec "$@"'
    argv = ["unshare", "--net", "--pid", "--mount-proc", "--kill-child", "sh", "-ec", inside, "sh", sys.executable]
    environment = {**os.environ, "PYTHONPATH": str(PROJECT / ".collections")}
    assert subprocess.call([*argv, __file__, tmp_path / "conf"], env=environment, timeout=300) == 0


if __name__ == "__main__" and sys.argv[1:]:
    scenario(sys.argv[1])
elif __name__ == "__main__":
    later = member("second")[0]
    wait_until(lambda: "first" in later.messages.values(), 30, "it has the earlier message")
    later.say("heard")
    later.worker.thread.join()
