# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Documentation of the action plugin of the same name."""

from __future__ import annotations

DOCUMENTATION = r"""
module: place
short_description: Manage a role's user, programs, files and services in one task
version_added: 0.1.0
description:
  - Checks all given paths and corrects those that differ, in one call. M(ansible.builtin.copy) needs two module runs
    per file, which would dominate the time of a deploy.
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
    description:
      - Launcher scripts. Each key is a path, and its value the Python module that the script runs.
      - Even if it is empty, this collection's code becomes the release C(/usr/lib/pgha/current). That restarts nothing.
    type: dict
  services:
    description:
      - The systemd units. One that runs is restarted or reloaded if one of its files changed after it started.
      - A handler would do that only in the run that changes the file, and not if that run is interrupted.
    type: list
    elements: dict
    default: []
    suboptions:
      name: {description: The unit., type: str, required: true}
      files: {description: The files and directories that it reads., type: list, elements: path, default: []}
      on_change:
        description: How it reads them again. V(warned) leaves that to the operator, and shows O(services[].warning).
        type: str
        choices: [restarted, reloaded, warned]
        default: restarted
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
          - V(owned) is a directory that is left as it is if it has the owner, such as a home directory.
          - V(certificate) is the pair C(<path>.key), which gets the mode, and C(<path>.crt).
        type: str
        choices: [file, directory, owned, private, touched, certificate, absent]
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
          - The first authority signs, on the controller, which takes a second call. A certificate of any of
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
