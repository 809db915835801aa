name: ci

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

jobs:
  test:
    runs-on: ubuntu-latest
    timeout-minutes: 30
    strategy:
      fail-fast: false
      matrix:
        shard: [1, 2, 3]
    env:
      PYTHON: python # otherwise make prefers the system's
      SHARD: ${{ matrix.shard }}/3
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-python@v7
        with:
          python-version: | # the last is the default; a test runs pre-commit on the other
            3.14
            3.15
          cache: pip
          cache-dependency-path: .ci/constraints.txt
      - run: .ci/run
      - run: make demo
        if: matrix.shard == 1

  # As a user installs it: from git, with the system's own settings.
  installed:
    runs-on: ${{ matrix.os }}
    timeout-minutes: 10
    strategy:
      fail-fast: false
      matrix:
        os: [windows-latest, macos-latest]
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-python@v7
        with:
          python-version: "3.15"
      - run: python -m pip install --constraint .ci/constraints.txt .
      - run: archlint check "examples/payments/*.yaml" --exit-zero
      - run: archlint check examples/bookshop --new-since HEAD --fail-on warning

  other-systems:
    runs-on: ${{ matrix.os }}
    timeout-minutes: 30
    strategy:
      fail-fast: false
      matrix:
        os: [windows-latest, macos-latest]
    steps:
      # Line ends and the encoding stay as users have them. Only an editable installation needs links.
      - run: git config --global core.symlinks true
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-python@v7
        with:
          python-version: "3.15"
          cache: pip
          cache-dependency-path: .ci/constraints.txt
      - run: python -m pip install --constraint .ci/constraints.txt -e ".[dev]"
      - run: python -m pytest -n auto --dist loadfile --tier test
