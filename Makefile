# `make` lists the targets. All set-up lands in .venv/, var/ and, where needed, system packages.
.DEFAULT_GOAL := help
.NOTPARALLEL:
.PHONY: help demo demo-volunteers up check test-affected test test-slow test-db test-ci test-mysql test-all slow-list durations mutants lint bench soak worker pins expected screenshots
PYTHON_BIN := .venv/bin/python

help: ## Show this list
	@awk -F ':.*## ' '/^[a-z-]+:.*## / {printf "make %-16s %s\n", $$1, $$2}' $(MAKEFILE_LIST)

demo: ## Play a sample tournament, then serve the site on 127.0.0.1:8000 (SERVE=0 to skip serving)
	@scripts/setup.sh run
	@DEBUG=1 $(PYTHON_BIN) manage.py demo

demo-volunteers: ## Play the same tournament on two real BOINC clients, then serve the site
	@scripts/setup.sh volunteers
	@$(PYTHON_BIN) -m tournament.processes.demo.volunteers

up: ## Run the site (web server, background worker and master) until you press Ctrl-C
	@scripts/setup.sh run
	@$(PYTHON_BIN) manage.py up

check: ## Run the linters, the type checker and the quick tests
	@scripts/setup.sh check
	@scripts/test.sh check

test-affected: ## Run only the quick tests that your changes can affect
	@scripts/setup.sh check
	@scripts/test.sh affected

test: ## Run `make check`, then the end-to-end tests (upgrades, browser, BOINC client, installation)
	@scripts/setup.sh test
	@scripts/test.sh test

test-slow: ## Run the slow tests that need only Python, except the most expensive ones
	@scripts/setup.sh check
	@scripts/test.sh slow

test-db: ## Run the database tests on MariaDB
	@scripts/setup.sh test-db
	@scripts/test.sh database

test-ci: ## Run `make test`, `make test-db` and `make test-slow` side by side
	@scripts/setup.sh test-db
	@scripts/test.sh ci

test-mysql: ## Run the database tests on MySQL (needs micromamba, mamba or conda)
	@scripts/setup.sh test-db
	@scripts/conda-programs.sh --no-pythons
	@scripts/test.sh mysql

test-all: ## Run every suite that has not passed with its present inputs (FRESH=1 runs all, ONLY=NAME one)
	@scripts/setup.sh test-all
	@scripts/test.sh all

slow-list: ## Choose the tests that `make check` leaves out, by their recorded durations
	@$(PYTHON_BIN) -m scripts.suites.durations --write-slow-list

durations: ## Show the recorded durations of the longest suites and tests
	@$(PYTHON_BIN) -m scripts.suites.durations

mutants: ## Change the rules' code in thousands of ways, and check that the tests notice (ONLY=grades for one group)
	@scripts/setup.sh check
	@scripts/python-packages.sh $(PYTHON_BIN) dev requirements-mutants.txt
	@$(PYTHON_BIN) -m scripts.mutants $(ONLY)

lint: ## Fix lint errors, format the code, and check imports and types
	@scripts/setup.sh check
	@.venv/bin/ruff check --fix . && .venv/bin/ruff format . && .venv/bin/lint-imports && .venv/bin/mypy
	@$(PYTHON_BIN) -m scripts.front_end --fix

bench: ## Run the benchmarks, print the results and save them to var/bench.json
	@scripts/setup.sh test-all
	@$(PYTHON_BIN) -m benchmarks

soak: ## Run the long consistency and recovery tests (GAMES=10000 REPEATS=100 MATCHES=500 FAILURES=100 SEED=1)
	@scripts/setup.sh test-all
	@$(PYTHON_BIN) -m benchmarks.soak $(GAMES)
	@$(PYTHON_BIN) -m benchmarks.soak.repeats $(REPEATS)
	@$(PYTHON_BIN) -m benchmarks.soak.hosts $(MATCHES)
	@$(PYTHON_BIN) -m benchmarks.soak.campaign $(FAILURES) --seed $(or $(SEED),1)

worker: ## Build the volunteer app for all supported platforms
	@scripts/setup.sh run
	@$(PYTHON_BIN) packaging/worker/build_native.py

screenshots: ## Refresh the README's screenshots from a new demo site
	@scripts/setup.sh test
	@$(PYTHON_BIN) -m scripts.screenshots

expected: ## Record the runtime image's SHA-256 and the demo's fingerprint, after the engine has changed
	@scripts/setup.sh run
	@$(PYTHON_BIN) -m scripts.expected

pins: ## Update pinned packages to their latest patch releases (except the sandbox's packages)
	@scripts/setup.sh check
	@$(PYTHON_BIN) scripts/raise_pins.py
