# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Installs what a role needs on a host in one module run."""

from __future__ import annotations

DOCUMENTATION = r"""
module: place
short_description: Manage a role's user, programs, files and services in one task
version_added: 0.1.0
description:
  - Checks all given paths and corrects those that differ, in one module run. M(ansible.builtin.copy) needs two runs per
    file, which would dominate the time of a deploy.
  - Stops the services that are to be stopped, and then handles O(account), O(programs), O(files) and the other
    O(services), each in the given order. It ends at the first failure; the next run continues from there.
  - A file gets its owner and mode before it is renamed into place, so no reader sees an unprotected secret or a partial
    file.
extends_documentation_fragment:
  - pgha.cluster.attributes
  - pgha.cluster.attributes.internal
options:
  account:
    description: A system user without a password or a home, with a group of the same name.
    type: dict
    suboptions:
      name: {description: Its name., type: str, required: true}
      groups: {description: All its further groups. They are created too., type: list, elements: str, default: []}
      login_shell: {description: The shell of a new user., type: str, default: /usr/sbin/nologin}
  programs:
    description: As for M(pgha.cluster.node_code). If it is empty, only the code is installed.
    type: dict
  sources:
    description: The packed source files. The action plugin sets this.
    type: str
  services:
    description: The systemd units, with the options of M(pgha.cluster.daemon).
    type: list
    elements: dict
    default: []
    suboptions:
      name: {description: The unit., type: str, required: true}
      files: {description: What it reads., type: list, elements: path, default: []}
      on_change: {description: How it reads them again., type: str, choices: [restarted, reloaded], default: restarted}
      start: {description: Start and enable it. Otherwise it is only disabled., type: bool, default: true}
      port: {description: The port to wait for., type: int}
      answers: {description: After a change it must serve each of these URLs with this text in it., type: dict}
      warning: {description: Show this if it does not start or answer. Otherwise the task fails., type: str}
      stop: {description: Stop and disable it if it exists., type: bool, default: false}
      only_if: {description: Whether this entry applies., type: bool, default: true}
  files:
    description: The files and directories.
    type: list
    elements: dict
    default: []
    suboptions:
      path:
        description: An absolute path.
        type: path
        required: true
      content:
        description: The content of the file. Required for a file.
        type: str
      state:
        description:
          - What the path is. V(touched) is a file that another program writes, and is never read or replaced.
          - V(private) is a data directory. It is not created, and its group may keep read access.
          - V(certificate) is the pair C(<path>.key), which gets the mode, and C(<path>.crt).
        type: str
        choices: [file, directory, private, touched, certificate, absent]
        default: file
      block:
        description: The content is a marked block among the lines of others. A new one goes to this end of the file.
        type: str
        choices: [top, bottom]
      certificate:
        description:
          - Either C(own), the user's C(certificate) and C(key), or what to issue. That is C(names), C(ca_certificate),
            C(ca_key), and optionally C(common_name), C(days), C(renew_days) and C(renew), even if it is not due.
          - With C(server_only), no service accepts the certificate from a client.
          - The first authority signs, on the controller, which takes a second module run. A certificate of any of
            them is kept.
        type: dict
      secret: {description: Show no diff and mask the content in all later output., type: bool, default: false}
      only_if: {description: Whether this entry applies., type: bool, default: true}
      owner:
        description: The name of the owner.
        type: str
        default: root
      group:
        description: The name of the group.
        type: str
        default: root
      mode:
        description: The mode, as four octal digits. Required unless the path is to be absent.
        type: str
      validate:
        description:
          - A command that must succeed before the file is replaced; C(%s) is the path of the new content.
          - It is not run in check mode.
        type: str
      backup:
        description: Keep a copy of the replaced file in the same directory.
        type: bool
        default: false
      force:
        description: Correct an existing path that differs. Otherwise it is left unchanged.
        type: bool
        default: true
"""

EXAMPLES = r"""
- name: Install a service
  pgha.cluster.place:
    files:
      - path: /usr/local/sbin/greet
        content: "{{ lookup('ansible.builtin.file', 'greet', rstrip=false) }}"
        mode: "0755"
      - path: /etc/systemd/system/greet.service
        content: "{{ lookup('ansible.builtin.template', 'greet.service.j2') }}"
        mode: "0644"
    services:
      - {name: greet.service, files: [/usr/local/sbin/greet]}
"""

RETURN = r"""
placed:
  description: Paths that were, or in check mode would be, changed.
  returned: success
  type: list
  elements: str
  sample: [/usr/local/sbin/greet]
"""

import contextlib
import time
from pathlib import Path
from typing import Any

from ansible.module_utils.basic import AnsibleModule
from ansible.module_utils.common.text.converters import to_text
from ansible.module_utils.secrets import register_secrets

from ..module_utils.common.boundary import run_module
from ..module_utils.common.deploy.certificates import KeyPair
from ..module_utils.common.deploy.placement import account_commands, change_of
from ..module_utils.common.deploy.releases import install_code
from ..module_utils.common.errors import PghaError
from ..module_utils.common.files import FileSpec, write_atomically
from ..module_utils.common.runner import output_of, run
from ..module_utils.common.system.systemd import SERVICE_OPTIONS, converge
from ..module_utils.common.wait import wait_until


class Placement:
    """One run of the module."""

    def __init__(self, module: AnsibleModule) -> None:
        self.module = module
        self.outcome: dict[str, Any] = {"changed": False, "placed": [], "diff": []}

    def work(self) -> dict[str, Any]:
        """Handle everything, or all up to a certificate that the controller has to sign."""
        params = self.module.params
        files = [(FileSpec.of(entry), entry) for entry in params["files"] if entry["only_if"]]
        register_secrets(entry["content"] for _spec, entry in files if entry["secret"] and entry["content"])
        self._services(stop=True)
        for argv in account_commands(params["account"]) if params["account"] else ():
            self._report(argv[-1], "", " ".join(argv) + "\n")
            if not self.module.check_mode:
                output_of(argv, f"Could not set up the user {params['account']['name']}.", timeout=60)
        if params["sources"] and (code := install_code(params, check_mode=self.module.check_mode))["changed"]:
            self._report("programs", **code["diff"])
        for spec, entry in files:
            if entry["state"] != "certificate":
                self._path(spec, entry)
            elif public_key := self._certificate(KeyPair(spec), entry["certificate"]):
                return {**self.outcome, "request": {"path": entry["path"], "public_key": public_key}}
        self._services(stop=False)
        return self.outcome

    def _report(self, name: str, before: bytes | str, after: bytes | str) -> None:
        self.outcome["changed"] = True
        if self.module._diff:
            sides = {"before": to_text(before, errors="replace"), "after": to_text(after, errors="replace")}
            self.outcome["diff"].append({"before_header": name, "after_header": name, **sides})

    def _path(self, spec: FileSpec, entry: dict[str, Any]) -> None:
        if not (change := change_of(spec, entry["state"], entry["block"])):
            return
        if not self.module.check_mode:
            if entry["validate"] and spec.content is not None:
                _validate(self.module, spec, entry["validate"])
            if entry["backup"] and spec.path.is_file():
                self.module.backup_local(entry["path"])
            change.apply()
        self.outcome["placed"].append(entry["path"])
        self._report(
            entry["path"], *(("", "secret, not shown\n") if entry["secret"] else (change.before, change.after))
        )

    def _certificate(self, pair: KeyPair, wanted: dict[str, Any]) -> str:
        """Return a public key if it needs a certificate."""
        if "signed" in wanted:
            pair.install(wanted["signed"])
        elif not pair.is_due(wanted):
            return ""
        elif not self.module.check_mode:
            return pair.draft()
        self.outcome["placed"].append(str(pair.certificate))
        self._report(str(pair.certificate), "", f"a new certificate for {', '.join(wanted['names'])}\n")
        return ""

    def _services(self, *, stop: bool) -> None:
        for service in self.module.params["services"]:
            try:
                if service["only_if"] and service["stop"] == stop:
                    self._service(service)
            except PghaError as error:
                if stop or not service["warning"]:
                    raise
                self.module.warn(f"{service['warning']} ({error.message})")
                self.outcome["changed"] = True

    def _service(self, service: dict[str, Any]) -> None:
        name = service["name"]
        edited = any(path.startswith(f"/etc/systemd/system/{name}") for path in self.outcome["placed"])
        if not (result := converge(run, service, check_mode=self.module.check_mode, edited=edited))["changed"]:
            return
        self._report(name, **result["diff"])
        if (answers := service["answers"]) and not service["stop"] and not self.module.check_mode:
            wait_until(lambda: all(map(_serves, answers, answers.values())), time.monotonic() + 20, "it answers", 0.1)


def _serves(url: str, text: str) -> bool:
    # Few runs need it, and it is slow to import.
    from http.client import HTTPConnection, HTTPException  # noqa: PLC0415

    host, _slash, path = url.removeprefix("http://").partition("/")
    with contextlib.suppress(OSError, HTTPException), contextlib.closing(HTTPConnection(host, timeout=3)) as server:
        server.request("GET", f"/{path}")
        return text.encode() in server.getresponse().read()
    return False


def _validate(module: AnsibleModule, wanted: FileSpec, command: str) -> None:
    # Not in the target directory: another user may own that, and could swap the file that root reads.
    copy = Path(module.tmpdir) / wanted.path.name
    write_atomically(copy, wanted.content or b"", wanted.mode)
    status, out, err = module.run_command(command % copy)
    if status:
        raise PghaError(f"Validation of {wanted.path} failed; the file was not changed.", ran=[command], said=err + out)


def main() -> None:
    """Entry point."""
    only_if = {"type": "bool", "default": True}
    file = {
        "path": {"type": "path", "required": True},
        # Not no_log, which would mask it in the diff and in all later output. The action keeps it out of syslog.
        "content": {"type": "str"},
        "state": {
            "type": "str",
            "choices": ["file", "directory", "private", "touched", "certificate", "absent"],
            "default": "file",
        },
        "block": {"type": "str", "choices": ["top", "bottom"]},
        "certificate": {"type": "dict"},
        "secret": {"type": "bool", "default": False, "no_log": False},
        "only_if": only_if,
        "owner": {"type": "str", "default": "root"},
        "group": {"type": "str", "default": "root"},
        "mode": {"type": "str"},
        "validate": {"type": "str"},
        "backup": {"type": "bool", "default": False},
        "force": {"type": "bool", "default": True},
    }
    account = {
        "name": {"type": "str", "required": True},
        "groups": {"type": "list", "elements": "str", "default": []},
        "login_shell": {"type": "str", "default": "/usr/sbin/nologin"},
    }
    service = {
        **SERVICE_OPTIONS,
        "stop": {"type": "bool", "default": False},
        "answers": {"type": "dict"},
        "warning": {"type": "str"},
        "only_if": only_if,
    }
    arguments = {
        "account": {"type": "dict", "options": account},
        "programs": {"type": "dict"},
        "sources": {"type": "str"},
        "files": {"type": "list", "elements": "dict", "default": [], "options": file},
        "services": {"type": "list", "elements": "dict", "default": [], "options": service},
    }
    run_module(arguments, lambda module: Placement(module).work())


if __name__ == "__main__":
    main()
