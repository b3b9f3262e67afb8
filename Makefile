# SPDX-License-Identifier: GPL-3.0-or-later
# pgha.cluster. `make help` lists the targets.
SHELL := /bin/bash
.SHELLFLAGS := -eu -o pipefail -c
.DEFAULT_GOAL := help
MAKEFLAGS += --no-print-directory

PYTHON ?= python$(file < .python-version)
STACK ?= pacemaker
RELEASE ?= bookworm
INVENTORY ?= inventories/lab_$(STACK)
LAB = $(shell awk '$$1 == "lab_name:" {print $$2}' $(INVENTORY)/group_vars/all.yml)

VENV := $(CURDIR)/.venv
COLLECTIONS := $(CURDIR)/.collections
READY := .venv/.ready
export PATH := $(VENV)/bin:$(PATH)
export ANSIBLE_COLLECTIONS_PATH := $(COLLECTIONS):$(CURDIR)/tests/collections
export ANSIBLE_CONFIG := $(CURDIR)/ansible.cfg
# Ansible needs a UTF-8 locale, and a fresh machine has only this one. tools/site sets it for programs run from .venv by hand.
export LC_ALL := C.UTF-8
unexport PYTHONPATH
# Otherwise each of Ansible's worker processes compiles our filters again.
unexport PYTHONDONTWRITEBYTECODE
# Ignore a PREFIX in the environment, which is meant for other programs.
PREFIX =
# The demo's database and user, and its proxies.
DEMO = -i inventories/demo/application.yml$(if $(PROXY), -i inventories/demo/proxy_hosts.yml -i inventories/demo/$(PROXY).yml)
WITH_BACKUP = $(filter yes true 1,$(BACKUP))
DEMO += $(if $(WITH_BACKUP),-i inventories/demo/backup.yml)
WHERE = $(INVENTORY) $(DEMO)$(if $(PREFIX), -e lab_prefix=$(PREFIX))
PLAY = ansible-playbook -i $(WHERE) -e lab_release=$(RELEASE)

.PHONY: help
help: ## Show this list
	@awk 'BEGIN {FS = ":.*## "} /^[a-z%-]+:.*## / {printf "  %-14s %s\n", $$1, $$2}' $(MAKEFILE_LIST)

.PHONY: venv
venv: $(READY) ## Install what the controller needs into .venv
	@cp --update tools/site/* .venv/lib/python3*/site-packages/

# tools/prerequisites installs the controller's Debian packages. The role lab installs its own.
$(READY): requirements.txt .python-version
	$(if $(shell command -v $(PYTHON)),,$(error $(PYTHON) is not on the PATH. Install it, or give its place: make PYTHON=/path/to/python))
	@tools/prerequisites
	@# By its real path: tests run it as the user postgres, who cannot follow a link in root's home directory.
	@"$$($(PYTHON) -c 'import os, sys; print(os.path.realpath(sys.executable))')" -m venv --clear .venv
	@echo "Installing the locked Python packages into .venv (once, about half a minute)"
	@.venv/bin/python -m pip install -qq --disable-pip-version-check --require-hashes -r requirements.txt
	@mkdir -p .collections/ansible_collections/pgha
	@ln -sfn ../../.. .collections/ansible_collections/pgha/cluster
	@touch $@

.PHONY: demo
demo: venv ## Create a lab on this machine and deploy a cluster on it (STACK=three|pacemaker|keepalived|vote|cloud|drbd|patroni PROXY=haproxy|pgpool BACKUP=yes RELEASE=bookworm|trixie|forky PREFIX=172.28)
	$(if $(filter-out haproxy pgpool,$(PROXY)),$(error PROXY must be haproxy or pgpool))
	$(if $(filter-out yes true 1 no false 0,$(BACKUP)),$(error BACKUP must be yes or no))
	$(PLAY) tests/lab.yml
	$(PLAY) playbooks/deploy.yml
	@echo
	@echo 'Password:    export PGPASSWORD=$$(cat /var/lib/pgha-lab/$(LAB)/app_password)'
	@echo 'Status:      .venv/bin/ansible-playbook -i $(WHERE) playbooks/status.yml'
	@echo 'Switch over: .venv/bin/ansible-playbook -i $(WHERE) playbooks/switchover.yml'
	@echo 'Drill:       make drill STACK=$(STACK)$(if $(PROXY), PROXY=$(PROXY))$(if $(PREFIX), PREFIX=$(PREFIX))'
	@echo 'Power cut:   /var/lib/pgha-lab/$(LAB)/server n1 off      (and: on)'
	@echo 'Clean up:    make demo-down STACK=$(STACK)$(if $(filter file,$(origin INVENTORY)),, INVENTORY=$(INVENTORY))'

.PHONY: drill
drill: venv ## Run a failover drill on the demo's cluster; the report is in build/drill (STACK= FAULTS=switchover,kill)
	$(PLAY) playbooks/drill.yml -e pgha_confirm=$(LAB) -e pgha_output_directory=build/drill $(if $(FAULTS),-e pgha_drill_faults=$(FAULTS))

.PHONY: demo-down
demo-down: venv ## Remove the demo's lab and its data
	$(PLAY) tests/lab.yml -e lab_state=absent
	@echo 'The images stay cached for the next lab. To remove them too: make clean'

.PHONY: test
test: venv programs ## The checks, three nodes on lab servers, and two set-ups in rotation (ROTATION=set-up); without root, only the checks
	@python -m tests.runner $(if $(ROTATION),--rotation $(ROTATION))

.PHONY: test-setups
test-setups: venv programs ## All server tests of some set-ups (SETUPS="vote move")
	$(if $(SETUPS),,$(error Name them, as in SETUPS="vote move"))
	@python -m tests.runner $(SETUPS)

.PHONY: test-all
test-all: venv programs ## The checks, each PostgreSQL version, every set-up and Molecule, for hours; resumes on the same commit (LABS=2)
	@python -m tests.runner --all $(if $(LABS),--labs $(LABS))

.PHONY: test-version
test-version: venv programs ## The local tests that start PostgreSQL, on one version and with the tools of Debian testing (POSTGRESQL=15|16|17|18|19 MATCH=expression)
	$(if $(POSTGRESQL),,$(error Name it, as in POSTGRESQL=18))
	@mkdir -p build
	PYTHONPATH=$(COLLECTIONS) python -m tests.versions $(POSTGRESQL) -q -rfEs --dist=loadfile --numprocesses=$(WORKERS) \
		--junitxml=build/postgresql-$(POSTGRESQL).xml $(if $(MATCH),-k '$(MATCH)')

.PHONY: test-debian-testing
test-debian-testing: ## A stack's journey on Debian testing, which gates nothing (STACK=pacemaker|keepalived|vote)
	+PGHA_RELEASE=forky $(MAKE) test-setups SETUPS=$(STACK)

.PHONY: check
check: venv programs ## The checks that need no server, each with its time
	+@$(call timed,check) $(MAKE) --jobs=2 --output-sync=recurse $(addprefix timed-,local lint docs types sanity unit)

.PHONY: check-slow
check-slow: venv programs ## What `make check` leaves out: the tests marked slow, all of ansible-test sanity, and the Galaxy import
	+@$(call timed,check-slow) $(MAKE) --jobs=2 --output-sync=recurse $(addprefix timed-,slow sanity-all galaxy)

timed = TIMEFORMAT='make $(1): %0R s, CPU %0U s user and %0S s system'; time
timed-%:
	+@$(call timed,$*) $(MAKE) --old-file=venv --old-file=programs $* $(TIMED_$*)
# The other targets keep the cores busy, and each worker would collect all tests again.
TIMED_unit = WORKERS=0

.PHONY: quick
quick: venv programs ## Lint, types and unit tests for what changed (BASE=commit; default: uncommitted changes, or else the last commit)
	@$(call timed,quick) python tools/quick.py $(BASE)

# The real programs that unit tests run. Before anything runs in parallel, because apt takes a lock.
.PHONY: programs
programs: venv
	@tools/prerequisites tests

# For a user who cannot install it, `make programs` says that it is left out.
SHELLCHECK = $(if $(shell command -v shellcheck)$(filter 0,$(shell id -u)),shellcheck,@true)

.PHONY: lint
lint: venv ## ruff, import-linter, yamllint, shellcheck and ansible-lint (the unit tests check the rendered shell templates)
	ruff check .
	ruff format --check .
	cd plugins && lint-imports --no-cache --no-logo ../pyproject.toml
	yamllint --strict .
	$(SHELLCHECK) $$(grep -rlE '^#!.*\b(ba)?sh$$|^# shellcheck shell=' .ci tools roles/*/files tests/lab/roles/*/files)
	ansible-lint --offline --profile production --strict

.PHONY: types
types: venv ## mypy, strict, on the source
	MYPYPATH=$(COLLECTIONS):tests/lab/roles/lab/files mypy --no-error-summary
	MYPYPATH=$(COLLECTIONS) mypy --no-error-summary --python-version $(file < .python-version) tools .collections/ansible_collections/pgha/cluster/tests/runner.py

# One more than the cores, because many tests wait for a process.
WORKERS ?= $(shell echo $$(($$(nproc) + 1)))

PYTEST = mkdir -p build/results; pytest -q --dist=loadfile --junitxml=build/results/$@.xml

.PHONY: unit
unit: venv ## The tests that start no program (WORKERS=number)
	$(PYTEST) --numprocesses=$(WORKERS) -m 'not slow' tests/unit

.PHONY: local
local: venv programs ## The tests that start real programs or Ansible on this machine, and those of the repository (WORKERS=number)
	$(PYTEST) --numprocesses=$(WORKERS) -m 'not slow' tests/local tests/meta

.PHONY: slow
slow: venv programs ## The tests marked slow, which `make unit` and `make local` leave out (WORKERS=number)
	$(PYTEST) --numprocesses=$(WORKERS) -m slow tests/unit tests/local

.PHONY: explore
explore: venv ## Search the protocols of pgha-agent and the resource agent within larger bounds than the unit tests (MATCH=expression)
	PGHA_EXPLORE=large pytest -q -rP --durations=10 $(if $(MATCH),-k '$(MATCH)') tests/unit/explorer

.PHONY: sanity
sanity: venv ## ansible-test sanity: each plugin can be imported, and each module matches its documentation
	tools/sanity cluster --test import --test validate-modules $(filter-out plugins/module_utils/,$(wildcard plugins/*/))
	tools/sanity lab --test import --test validate-modules

.PHONY: sanity-all
sanity-all: venv ## ansible-test sanity, all of its tests
	tools/sanity cluster
	tools/sanity lab

.PHONY: docs
docs: venv ## Lint the changelog, and build the manual into build/docs/html
	antsibull-changelog lint
	python tools/manual.py

.PHONY: reference
reference: venv ## Regenerate docs/reference from the code
	PYTHONPATH=$(COLLECTIONS) python tools/reference.py

molecule-%: venv programs ## One Molecule scenario, such as molecule-pacemaker (RELEASE=bookworm|trixie)
	PGHA_RELEASE=$(RELEASE) molecule test -s $*

.PHONY: soak
soak: venv programs ## Random faults and operations under the application's load (STACK=pacemaker|keepalived|vote|cloud|three|patroni NODES=2|3 MINUTES=30 SEED= RELEASE=)
	@PYTHONPATH=$(COLLECTIONS) python -m tests.soak $(STACK) --release $(RELEASE) $(if $(NODES),--nodes $(NODES)) $(if $(MINUTES),--minutes $(MINUTES)) $(if $(SEED),--seed $(SEED))

.PHONY: bench-busy
bench-busy: venv programs ## Measure outage and time to redundancy under the application's load on every stack and Patroni; resumes (STACK= or STACKS="vote patroni"; RELEASE=)
	PGHA_RELEASE=$(RELEASE) PYTHONPATH=$(COLLECTIONS) python -m tests.bench.busy $(or $(STACKS),$(if $(filter-out file,$(origin STACK)),$(STACK) patroni))

.PHONY: bench-three
bench-three: venv programs ## Measure outages and commits per second on three nodes, beside Patroni 4 with quorum commit
	PYTHONPATH=$(COLLECTIONS) python -m tests.bench.three

.PHONY: bench-move
bench-move: venv programs ## Measure the write outage of a logical move by database size, beside a switchover
	PYTHONPATH=$(COLLECTIONS) python -m tests.bench.move

.PHONY: bench-playbooks
bench-playbooks: venv programs ## Time the playbooks and the verbs of pgha with 2 and 100 databases, beside the last release
	PYTHONPATH=$(COLLECTIONS) python -m tests.bench.playbooks

.PHONY: bench-large
bench-large: venv programs ## Measure failover, rejoin, clone, backup and restore at 20 GB, with the peak memory of our processes
	PGHA_TEST_PATIENCE=$${PGHA_TEST_PATIENCE:-3} PYTHONPATH=$(COLLECTIONS) python -m tests.bench.large

.PHONY: bench-faults
bench-faults: venv programs ## Measure each fault of a sick node under the application's load, beside Patroni, for hours; resumes (STACKS="pacemaker cloud")
	PYTHONPATH=$(COLLECTIONS) python -m tests.bench.faults $(STACKS)

.PHONY: build
build: venv ## Build the collection's archive into build/
	ansible-galaxy collection build --force --output-path build .

.PHONY: galaxy
galaxy: venv ## Lint the plugin documentation, and check the archive as Galaxy does on import
	antsibull-docs lint-collection-docs --plugin-docs --validate-collection-refs=self .
	tools/galaxy-import

.PHONY: clean
clean: ## Remove everything that these targets created, lab images included (for a running lab, see demo-down)
	tools/clean-images
	if [ -w /var/cache ]; then rm -rf /var/cache/pgha-tests; fi
	rm -rf .venv .collections .cache build .mypy_cache .ruff_cache .pytest_cache .hypothesis .ansible tests/output
