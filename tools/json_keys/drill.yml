---
# SPDX-License-Identifier: GPL-3.0-or-later
# The keys of the drill's JSON report, for the reference.
cluster: {description: The name of the cluster., type: str}
stack: {description: Its stack., type: str}
mode: {description: Its replication mode., type: str}
finished: {description: The end of the drill in ISO 8601., type: str}
passed: {description: Every fault ran and the guarantees held., type: bool}
problems: {description: Why it did not pass., type: list, elements: str}
acknowledged: {description: The number of acknowledged commits., type: int}
lost: {description: How many of them were lost; null if that could not be checked., type: int}
takeover:
  description: On a standby cluster, the C(node), its C(lag_bytes) and C(lag_seconds), the C(takeover_seconds) until
    it had committed in all C(databases), and the C(return_seconds) until it followed again.
  type: dict
  version_added: 0.4.0
faults:
  description: The faults that ran.
  type: list
  elements: dict
  contains:
    fault: {description: Its name in C(pgha_drill_faults)., type: str}
    node: {description: The node that it hit., type: str}
    started: {description: The Unix time just before it., type: float}
    seconds: {description: The time from then until the next fault or the end., type: float}
    primary_before: {description: The primary before it., type: str}
    primary_after: {description: The primary after it., type: str}
    rto_seconds: {description: The longest time between two acknowledged commits., type: float}
    rpo_commits: {description: The acknowledged commits that were lost., type: int}
    rpo_seconds: {description: The time that those commits span., type: float}
    marks:
      description: The seconds to C(detection), C(fencing), C(promotion) and C(rejoin), where they occurred.
      type: dict
    commits_per_second: {description: The rate in each half second., type: list, elements: float}
