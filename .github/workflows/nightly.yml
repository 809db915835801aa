name: nightly

on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  test-all:
    runs-on: ubuntu-latest
    timeout-minutes: 180
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-python@v7
        with:
          python-version: "3.13"
          cache: pip
          cache-dependency-path: .ci/constraints.txt
      - run: .ci/install-programs
      - run: make test-all
        env:
          PIP_CONSTRAINT: ${{ github.workspace }}/.ci/constraints.txt

  coverage:
    runs-on: ubuntu-latest
    timeout-minutes: 180
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-python@v7
        with:
          python-version: "3.13"
          cache: pip
          cache-dependency-path: .ci/constraints.txt
      - run: make test-coverage
        env:
          PIP_CONSTRAINT: ${{ github.workspace }}/.ci/constraints.txt
