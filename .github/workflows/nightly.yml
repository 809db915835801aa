name: nightly

on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:
    inputs:
      seed:
        description: The seed of an earlier run, to repeat it
        required: false

permissions:
  contents: read

jobs:
  test-all:
    runs-on: ubuntu-latest
    timeout-minutes: 60
    strategy:
      fail-fast: false
      matrix:
        shard: [1, 2, 3, 4]
    env:
      PYTHON: python # otherwise make prefers the system's
      # Each night tries other edge values. All shards and reruns of one night share the seed.
      SEED: ${{ inputs.seed || github.run_number }}
      SHARD: ${{ matrix.shard }}/4
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-python@v7
        with:
          python-version: "3.15"
          cache: pip
          cache-dependency-path: .ci/constraints.txt
      - run: .ci/install-programs
      - run: echo "To repeat this job, run \`make test-all SEED=$SEED SHARD=$SHARD\`" | tee -a "$GITHUB_STEP_SUMMARY"
      - run: make test-all
        env:
          PIP_CONSTRAINT: ${{ github.workspace }}/.ci/constraints.txt
      - uses: actions/upload-artifact@v7
        if: ${{ !cancelled() }}
        with:
          name: durations-${{ matrix.shard }}
          path: build/durations/
          overwrite: true

  coverage:
    runs-on: ubuntu-latest
    timeout-minutes: 180
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-python@v7
        with:
          python-version: "3.15"
          cache: pip
          cache-dependency-path: .ci/constraints.txt
      - run: make test-coverage
        env:
          PYTHON: python
          PIP_CONSTRAINT: ${{ github.workspace }}/.ci/constraints.txt
