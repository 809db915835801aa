"""The gate (`gate` and `--new-since`): has the engine check the base and the head, and reports what the change adds.

Each of these files lists its stages, and calls the next:

    run.py            up to two comparisons, and their one report
    comparison.py     all environments of a comparison, and the verdict on each changed file
    environment.py    one environment: which findings are new, and why
    head_findings.py  all findings on the head and on the change itself
    checking.py       the engine's runs: on the base, the head, and edited copies of both

A snapshot of a revision never changes. The rules in the folders read a `RevisionPair` and return values, which only
these five files put together.
"""
