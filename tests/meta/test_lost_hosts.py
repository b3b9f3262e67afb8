# SPDX-License-Identifier: GPL-3.0-or-later
"""What a playbook does when it loses a host.

``any_errors_fatal`` alone does not end the run. Ansible counts the lost host twice, as unreachable and as failed, so it
does not notice that the whole play has failed, and runs the later plays on the other groups. With
``ignore_unreachable`` it does the opposite, and ends the run without an error message.
"""

import itertools

from . import house

CLEANS_UP, GOES_ON = "cleans up, then ends the run", "goes on"
LOSING: dict[str, dict[str, int]] = {
    CLEANS_UP: {"any_errors_fatal": True},
    "ends the run": {"any_errors_fatal": True, "max_fail_percentage": 99},
    "ends the run before the next host": {"serial": 1},
    GOES_ON: {"ignore_unreachable": True},
}
"""The keywords of each kind of play. tests/local/playbooks/test_plays.py tries them on Ansible."""
REQUIRE_NODES = "_require_nodes.yml"
"""It follows a play that cleans up."""
EXCEPTIONS = {
    # The later plays clean up, and report the failure.
    "Run the drill",
    # The other nodes are still changed, and the run fails in the end.
    "Pause or resume failover",
    "Set up the replicas",
    "Remove the rest from the nodes",
}


def test_a_play_on_the_hosts_ends_the_run_when_it_loses_one_or_is_meant_to_go_on() -> None:
    keywords = {keyword for kind in LOSING.values() for keyword in kind}
    found = []
    for path in house.files("playbooks/*.yml"):
        plays = [*house.load(path), {}] if path.parent.name in ("playbooks", "private") else []
        for play, following in itertools.pairwise(plays):
            kind = {keyword: play[keyword] for keyword in keywords & play.keys()}
            ended = following.get("ansible.builtin.import_playbook", "").endswith(REQUIRE_NODES)
            sound = kind in LOSING.values() and ended == (kind == LOSING[CLEANS_UP])
            # Only the plays that connect to hosts have an environment.
            if "environment" in play and not sound and play["name"] not in EXCEPTIONS:
                found.append(f"{house.name_of(path)}: {play['name']}")
    assert not found
