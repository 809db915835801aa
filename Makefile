# Every target works on a fresh clone with nothing but Python (3.15 or later), pip and make:
# what a target needs is installed into .venv first.
# The distribution's Python comes first: it is optimised with profiles. With pyenv's, the tests take a sixth longer.
PYTHONS := /usr/bin/python3 python3 python3.15
IS_USABLE := import sys, venv, importlib.util as u; \
	sys.exit(sys.version_info < (3, 15) or not (u.find_spec("ensurepip") or u.find_spec("pip")))
PYTHON ?= $(firstword $(shell for python in $(PYTHONS); do $$python -c '$(IS_USABLE)' 2>/dev/null && echo $$python && break; done) python3)
VENV := .venv
BIN := $(VENV)/bin
PIP := $(BIN)/python -m pip --quiet --disable-pip-version-check
SEED ?= 0
SHARD ?= 1/1
TIERS := test
PYTEST := $(BIN)/python -m pytest -n 2 --dist loadfile --no-loadscope-reorder --durations 10 --seed "$(SEED)" --shard "$(SHARD)"
# Shards share out the tests. The first one lints too.
LINT_ONCE := $(if $(filter 1/%,$(SHARD)),lint)
DURATIONS = --durations-file=build/durations/$@-$(subst /,-of-,$(SHARD)).tsv
REAL := tests/real tests/report/html/test_page_in_browser.py
NOT_REAL := $(addprefix --ignore ,$(REAL))
DEMO := fixtures/systems/opentelemetry-demo.archlint.yaml

# Tests start archlint hundreds of times; without bytecode each start compiles it again.
unexport PYTHONDONTWRITEBYTECODE

.DEFAULT_GOAL := help
.DELETE_ON_ERROR:
.PHONY: help demo test test-quick test-long test-ci test-real test-beside test-coverage test-all style lint schemas budget docs release bench lab clean

help: ## show the targets
	@sed -n 's/^\([a-z-]*\):.*## \(.*\)/  \1\t\2/p' Makefile | expand -t 14

demo: $(VENV)/.run ## check a manifest, a repository and a real system, explain one check, then block risky commits
	@# Exit code 1 means findings, which is what a demonstration is for; anything above is a failure.
	cat examples/payments/archlint.yaml
	$(BIN)/archlint check examples/payments || test $$? -eq 1
	$(BIN)/archlint check --from auto examples/bookshop --objective 99.9% || test $$? -eq 1
	$(BIN)/archlint check $(DEMO) || test $$? -eq 1
	@$(BIN)/archlint explain LAW120 | sed -n 1,16p; echo "  ... (archlint explain LAW120 has the rest)"
	@sh tools/demo_gate.sh $(BIN)/archlint
	@sh tools/demo_teams.sh $(BIN)/archlint

test: style test-quick ## run ruff, all check fixtures and the quick tests; TIERS="test ci" adds the long tests

test-quick: $(VENV)/.dev ## run the same tests without ruff
	$(PYTEST) $(addprefix --tier ,$(TIERS)) $(NOT_REAL) $(DURATIONS)

test-long: $(VENV)/.dev ## run CI's long tests, except those that need real programs; SEED=7 samples different sweep cases
	$(PYTEST) --tier ci $(NOT_REAL)

test-ci: ## run the quick and long tests together
	$(MAKE) test-quick TIERS="test ci"

test-real: $(VENV)/.browser ## run CI's tests that need a database, promtool, Chromium or a program from npm; lists any skipped
	$(PYTEST) --tier test --tier ci -rsfE $(REAL) $(DURATIONS)

# What .ci/run does beside `make test`.
test-beside: $(LINT_ONCE) test-real

# Tracing makes tests 2.6 times slower, so this is a separate nightly job, and it runs only the tiers `test` and `ci`.
# Analysis and checks decide verdicts, so at most one line or branch in twenty may be untested. The engine and the gate may
# have one in ten, because some of their tests run in child processes, which aren't traced.
test-coverage: $(VENV)/.dev ## run the quick and long tests, and enforce minimum line and branch coverage
	$(PYTEST) --tier test --tier ci $(NOT_REAL) --cov --cov-report=
	$(BIN)/coverage report --include "archlint/analysis/*" --fail-under 95
	$(BIN)/coverage report --include "checks/*" --fail-under 95
	$(BIN)/coverage report --include "archlint/engine/*,archlint/gate/*" --fail-under 90

test-all: $(VENV)/.all $(LINT_ONCE) ## lint, then run every test case in every tier; SHARD=2/4 runs a quarter
	$(PYTEST) --tier test --tier ci --tier all -rsfE $(DURATIONS)

style: $(VENV)/.dev ## run ruff only
	$(BIN)/ruff check
	$(BIN)/ruff format --check

lint: style ## check style, types, import layers, and the project's own rules for code and words
	$(BIN)/mypy
	$(BIN)/lint-imports --no-logo
	$(BIN)/python -m pytest --tier lint tests/test_house.py tests/test_words.py

schemas: $(VENV)/.dev ## regenerate from the code: schemas/, archlint/manifest/fast_path/compiled.py, the manual page
	$(BIN)/python tools/schemas.py
	$(BIN)/python tools/manual_page.py

budget: $(VENV)/.dev ## lower the work budget to what typical runs do now; needs Python 3.15
	$(BIN)/python tools/work_budget.py

docs: | $(BIN)/python ## build the manual as an offline site: build/manual/site/index.html
	$(PIP) install --editable ".[docs]"
	$(BIN)/python tools/site.py
	$(BIN)/zensical build --strict --config-file build/manual/mkdocs.yml
	$(BIN)/python tools/site.py finish

release: $(VENV)/.release ## build and check the wheel, the sdist and the release notes in dist/; RELEASE_TAG=v1.2.3 for a tag
	$(BIN)/python tools/release.py --tag "$${RELEASE_TAG:-}"

bench: $(VENV)/.dev ## run the benchmarks; BENCH="--check COMMIT" fails on a slowdown against that commit
	$(BIN)/python -m benchmarks.run
	$(BIN)/python -m benchmarks.workloads
	$(BIN)/python -m benchmarks.waiting
	$(BIN)/python -m benchmarks.teams
	$(BIN)/python -m benchmarks.citations
	$(BIN)/python -m benchmarks.slowdown $(BENCH)

lab: $(VENV)/.run ## compare predictions with real servers on loopback (110 minutes); LAB=04b runs one experiment
	$(PIP) install --editable ".[lab]"
	$(PIP) install --no-deps prometheus-pgbouncer-exporter==2.1.2  # it pins libraries of 2020
	-npm install --silent --no-audit --no-fund --ignore-scripts --prefix build/lab --legacy-peer-deps express@5 express-prom-bundle@8 express-prometheus-middleware@1 prom-client@15 bullmq@6 ioredis@6 stripe@23
	$(BIN)/python -m lab.run $(LAB)

clean: ## remove the environment and all caches
	rm -rf $(VENV) build dist *.egg-info .mypy_cache .ruff_cache .pytest_cache .hypothesis .import_linter_cache .coverage
	find . -name __pycache__ -type d -prune -exec rm -rf {} +

# Some distributions ship Python without ensurepip; the pip that the machine has then fills the environment.
$(BIN)/python:
	@$(PYTHON) -c 'import sys; sys.exit("archlint needs Python 3.15 or later") if sys.version_info < (3, 15) else 0'
	@$(PYTHON) -m venv $(VENV) || { \
		$(PYTHON) -m venv --clear --without-pip $(VENV) && \
		$(PYTHON) -m pip --quiet --python $(BIN)/python install pip; }

$(VENV)/.run: pyproject.toml | $(BIN)/python
	$(PIP) install --editable .
	@touch $@

$(VENV)/.dev: pyproject.toml | $(BIN)/python
	$(PIP) install --no-compile --editable ".[dev]"
	@touch $@ $(VENV)/.run

$(VENV)/.release: pyproject.toml | $(BIN)/python
	$(PIP) install --no-compile --editable ".[release]"
	@touch $@ $(VENV)/.run

$(VENV)/.browser: pyproject.toml | $(BIN)/python
	$(PIP) install --no-compile --editable ".[dev,browser]"
	@touch $@ $(VENV)/.dev $(VENV)/.run

$(VENV)/.all: pyproject.toml | $(BIN)/python
	$(PIP) install --no-compile --editable ".[dev,browser,docs]"
	@touch $@ $(VENV)/.browser $(VENV)/.dev $(VENV)/.run
