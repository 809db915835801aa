"""Interpreter-level optimisations that make a run faster.

An optimisation is only kept while it saves at least 5% of a run. `tests/common/test_speedups.py` compares each
with the standard approach.

    optimisation                                standard approach     adds to a run
    process.exit_at_once                        sys.exit              8%
    yaml_import                                 import yaml           6%
    process.without_garbage_collection          the collector runs    6%

The percentages are CPU instructions for `archlint check` on a small shop's manifest, which takes about a billion on
Python 3.11. To measure an optimisation, replace it with the standard approach and run
`valgrind --tool=cachegrind --cache-sim=no`.
"""
