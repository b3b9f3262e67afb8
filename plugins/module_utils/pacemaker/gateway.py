# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Runs Pacemaker's command-line tools. Secrets are passed by file or standard input."""

from __future__ import annotations

import re
import tempfile
import time
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import contextmanager
from pathlib import Path

from ..common.errors import PghaError
from ..common.runner import Completed, Runner
from ..common.wait import poll_until
from .model import Action
from .parse import parse_actions, parse_controller, parse_monitor, parse_votes

# Exit statuses of pacemaker's tools (crm_exit_t), the same in 2.1 and 3.0.
DISCONNECTED, UNAVAILABLE, OLD = 102, 113, 103
# States of a DC after the election and the join of all members.
_DC_READY = ("S_IDLE", "S_POLICY_ENGINE", "S_TRANSITION_ENGINE")
_DOWN = (DISCONNECTED, UNAVAILABLE)
# crm_verify exits with the same status for warnings as for errors; 2.1 prints the first text, 3.0 the second.
_ONLY_WARNINGS = re.compile(r"Warnings found during check|\(with warnings\)")
_QUICK, _SLOW = 30.0, 120.0


class Gateway:
    """Queries and changes Pacemaker through an injected runner.

    :param clock: monotonic seconds.
    :param pause: sleeps between two polls.
    """

    def __init__(
        self,
        run: Runner,
        clock: Callable[[], float] = time.monotonic,
        pause: Callable[[float], None] = time.sleep,
    ) -> None:
        self._run = run
        self._clock = clock
        self._pause = pause

    def _must(self, argv: Sequence[str], what: str, *, timeout: float = _QUICK, stdin: str | None = None) -> str:
        done = self._run(argv, timeout=timeout, stdin=stdin)
        if done.rc in _DOWN:
            raise not_running(argv, done)
        if done.rc != 0:
            raise PghaError(what, ran=list(argv), said=done.stderr or done.stdout)
        return done.stdout

    def query_cib(self) -> str:
        """Return the live CIB."""
        return self._must(["cibadmin", "--query"], "The CIB could not be read.")

    def monitor(self) -> str | None:
        """Return crm_mon's XML; None if the cluster is stopped."""
        argv = ["crm_mon", "--one-shot", "--inactive", "--output-as=xml"]
        done = self._run(argv, timeout=_QUICK)
        if done.rc in _DOWN:
            return None
        if done.rc != 0:
            raise PghaError("The state of the cluster could not be read.", ran=argv, said=done.stderr or done.stdout)
        # While the cluster is starting, crm_mon succeeds with an empty result (seen in 3.0).
        return done.stdout if "<summary>" in done.stdout else None

    def votes(self) -> dict[str, int]:
        """Return Corosync's expected and total votes; empty if it does not report them."""
        return parse_votes(self._run(["corosync-quorumtool", "-s"], timeout=_QUICK).stdout)

    def is_member(self, node: str) -> bool:
        """Return whether a node is in this node's partition."""
        return node in self._must(["crm_node", "--partition"], "The cluster's members could not be read.").split()

    def must_monitor(self) -> str:
        """Return crm_mon's XML; a stopped cluster is an error."""
        text = self.monitor()
        if text is None:
            raise not_running(["crm_mon"], Completed(DISCONNECTED, "", ""))
        return text

    def wait_until(self, condition: Callable[[], bool], timeout: float, otherwise: Callable[[], PghaError]) -> None:
        """Poll until the condition holds; on timeout, raise the caller's error."""
        poll_until(condition, self._clock() + timeout, otherwise, 0.2, clock=self._clock, pause=self._pause)

    def load(self, base: str, text: str) -> tuple[str | None, str]:
        """Load crmsh text into a CIB file; return the resulting CIB (None on failure) and crmsh's output."""
        with _files(base=base) as paths:
            argv = ["crm", "--display", "plain", "configure", "load", "update", "-"]
            done = self._run(argv, timeout=_SLOW, stdin=text, env=offline(paths["base"]))
            output = done.stderr + "\n" + done.stdout
            return (paths["base"].read_text(encoding="utf-8") if done.rc == 0 else None), output

    def show(self, xml: str, ids: Sequence[str]) -> str:
        """Render objects of a CIB as crmsh text; the caller must have masked the secrets."""
        with _files(cib=xml) as paths:
            argv = ["crm", "--display", "plain", "--opt", "core.obscure_pattern=-", "configure", "show", *ids]
            done = self._run(argv, timeout=_SLOW, env=offline(paths["cib"]))
        if done.rc != 0:
            raise PghaError("crmsh could not show the configuration.", ran=argv, said=done.stderr or done.stdout)
        return done.stdout

    def verify(self, xml: str) -> str | None:
        """Return crm_verify's errors; None if the CIB is valid."""
        with _files(cib=xml) as paths:
            done = self._run(["crm_verify", "--xml-file", str(paths["cib"]), "--verbose"], timeout=_SLOW)
        output = done.stderr + "\n" + done.stdout
        return None if done.rc == 0 or _ONLY_WARNINGS.search(output) else output

    def simulate(self, xml: str) -> str:
        """Return as XML what the cluster would do with this CIB, its status included."""
        with _files(cib=xml) as paths:
            argv = ["crm_simulate", "--xml-file", str(paths["cib"]), "--run", "--output-as=xml"]
            return self._must(argv, "The effect of the change could not be computed.", timeout=_SLOW)

    def patch(self, live: str, desired: str) -> bool:
        """Apply the difference atomically; False if the live CIB no longer has exactly the version that was read."""
        with _files(live=live, desired=desired) as paths:
            argv = ["crm_diff", "--original", str(paths["live"]), "--new", str(paths["desired"]), "--cib"]
            difference = self._run(argv, timeout=_QUICK)
        # 0 means no difference; 1 means that the difference was printed.
        if difference.rc != 1:
            raise PghaError("The difference could not be computed.", ran=argv, said=difference.stderr)
        argv = ["cibadmin", "--patch", "--sync-call", "--xml-pipe"]
        done = self._run(argv, timeout=_QUICK, stdin=difference.stdout)
        if done.rc == OLD:
            return False
        if done.rc in _DOWN:
            raise not_running(argv, done)
        if done.rc != 0:
            # A refusal may print the whole CIB after its first line, with every secret in it.
            output = (done.stderr or done.stdout).strip().partition("\n")[0]
            raise PghaError("The cluster refused the change; nothing was changed.", ran=argv, said=output)
        return True

    def modify(self, change: str) -> None:
        """Modify or create the elements of a CIB fragment by their IDs, atomically."""
        argv = ["cibadmin", "--modify", "--allow-create", "--sync-call", "--xml-pipe"]
        self._must(argv, "The cluster refused the change; nothing was changed.", stdin=change)

    def controller(self, node: str) -> str:
        """Return the state of a node's controller; the DC is S_IDLE when no transition is in progress."""
        # Without --timeout, crmadmin waits forever.
        argv = ["crmadmin", f"--status={node}", "--timeout=5s", "--output-as=xml"]
        done = self._run(argv, timeout=_QUICK)
        # A controller does not answer during an election or shutdown. That only means that it is not idle.
        return parse_controller(done.stdout) if done.rc == 0 else ""

    def started(self) -> bool:
        """Return whether the pacemaker unit is active; its daemons need a few more seconds to answer."""
        return self._run(["systemctl", "is-active", "--quiet", "pacemaker"], timeout=_QUICK).rc == 0

    def ready(self, timeout: float) -> None:
        """Wait until a DC is elected and the members have joined; until then Pacemaker itself writes to the CIB."""

        def has_dc() -> bool:
            text = self.monitor()
            if text is None and not self.started():
                self.query_cib()  # raises the error for a stopped cluster
            name = "" if text is None else parse_monitor(text).dc
            return bool(name) and self.controller(name) in _DC_READY

        self.wait_until(has_dc, timeout, lambda: no_dc(timeout))

    def settle(self, timeout: float) -> None:
        """Wait until the cluster is idle.

        ``crm_resource --wait`` takes two seconds even on an idle cluster, so its two checks are made here: no
        transition is in progress, and the scheduler has no pending actions.
        """
        left: tuple[Action, ...] = ()

        def idle() -> bool:
            nonlocal left
            text = self.monitor()
            name = "" if text is None else parse_monitor(text).dc
            if not name or self.controller(name) != "S_IDLE":
                return False
            left = parse_actions(self.simulate(self.query_cib()))
            # Check again: the simulation omits the actions of a transition that started in between.
            return not left and self.controller(name) == "S_IDLE"

        def timed_out() -> PghaError:
            return PghaError(
                f"The cluster did not become idle within {timeout:g} seconds.",
                said="pending actions: " + "; ".join(map(str, left)) if left else "a transition is in progress",
                next_step="see 'crm_mon -1rf' for failures; pending fencing blocks all other actions",
            )

        self.wait_until(idle, timeout, timed_out)

    def set_attribute(self, node: str, name: str, value: str | None, lifetime: str) -> None:
        """Set or delete an attribute of a node.

        The value is joined to its option, because Pacemaker 2.1.5 parses a separate ``-INFINITY`` as options.
        """
        action = "--delete" if value is None else f"--update={value}"
        argv = ["crm_attribute", f"--node={node}", f"--name={name}", action, f"--lifetime={lifetime}"]
        self._must(argv, f"The attribute {name} of {node} could not be set.")

    def remove_node(self, node: str) -> None:
        """Remove a node that has left from the CIB and from the daemons' node caches."""
        self._must(["crm_node", "--force", f"--remove={node}"], f"{node} could not be removed from the cluster.")

    def clean(self, resource: str | None, node: str | None, *, refresh: bool) -> None:
        """Clear failures, or with ``refresh`` the whole operation history, so that Pacemaker probes again."""
        argv = ["crm_resource", "--refresh" if refresh else "--cleanup"]
        argv += [f"--resource={resource}"] if resource else []
        argv += [f"--node={node}"] if node else []
        self._must(argv, "The operation history could not be cleaned up.", timeout=_SLOW)

    def move(self, resource: str, node: str, seconds: int) -> None:
        """Move a resource to a node; the constraint expires if it is not cleared."""
        argv = ["crm_resource", "--move", f"--resource={resource}", f"--node={node}", f"--lifetime=PT{2 * seconds}S"]
        self._must(argv, f"{resource} could not be moved to {node}.", timeout=_SLOW)

    def check(self, resource: str) -> None:
        """Run a resource's monitor on this node, only for its side effects on node attributes."""
        self._run(["crm_resource", "--force-check", f"--resource={resource}"], timeout=_SLOW)

    def status_text(self) -> str:
        """Return crm_mon's text output with resources, fail counts and node attributes."""
        return self._run(["crm_mon", "--one-shot", "--inactive", "--failcounts", "-A"], timeout=_QUICK).stdout

    def clear(self, resource: str, node: str) -> None:
        """Remove the constraint that moved a resource to a node, but no operator's ban on another node."""
        argv = ["crm_resource", "--clear", f"--resource={resource}", f"--node={node}"]
        self._must(argv, f"The constraint that moved {resource} could not be cleared.", timeout=_SLOW)


def no_dc(timeout: float) -> PghaError:
    """Return the error for a running cluster without a DC."""
    return PghaError(
        f"The cluster has elected no DC within {timeout:g} seconds.",
        next_step="check with 'corosync-quorumtool' and 'journalctl -u pacemaker' that the nodes see each other",
    )


def not_running(argv: Sequence[str], done: Completed) -> PghaError:
    """The error for a stopped cluster."""
    return PghaError(
        "The cluster is not running on this node.",
        ran=list(argv),
        said=(done.stderr or done.stdout).strip().partition("\n")[0],
        next_step="start it (systemctl start corosync pacemaker) and see 'journalctl -u corosync -u pacemaker'",
    )


def offline(path: Path) -> Mapping[str, str]:
    """Return the environment that makes crmsh and Pacemaker's tools work on a file instead of the cluster."""
    return {"CIB_file": str(path), "TERM": "dumb"}


@contextmanager
def _files(**texts: str) -> Iterator[dict[str, Path]]:
    """Write texts to files that only root can read: a CIB may hold passwords."""
    with tempfile.TemporaryDirectory(prefix="pgha-") as directory:
        paths = {name: Path(directory) / f"{name}.xml" for name in texts}
        for name, path in paths.items():
            path.write_text(texts[name], encoding="utf-8")
        yield paths
