"""Checks whether a manifest has enough data for the other checks."""

from __future__ import annotations

from dataclasses import dataclass  # noqa: TID251

from archlint.analysis.analyses import Analyses
from archlint.common.phrases import counted
from archlint.plugin import INFO, Evaluation, Evidence, Finding, Iterator, Options, check, show


@dataclass(frozen=True, slots=True)
class SaysLittle(Options):
    """The options of `manifest_says_little`.

    `least` is the share of checks with enough data, 0 to 1, below which the finding appears.
    """

    least: float = 0.5


UNLOCKING_FIELDS = 5
WORTH_SAYING = 5
"""The best missing field must help this many checks. Otherwise the manifest is small, not incomplete."""


@check("MAN020", "manifest-says-little", severity=INFO, options=SaysLittle, harm=0, when=1)
def manifest_says_little(evaluation: Evaluation, analyses: Analyses, options: SaysLittle) -> Iterator[Finding]:
    """Most checks can't run, because the fields they need are not set.

    What it finds: a manifest where fewer than half of the applicable checks have enough data to run (option `least`
    sets the threshold). The finding lists the five most useful fields to add.

    Why it matters: a check that couldn't run hasn't passed, so a short list of findings doesn't mean the system is
    safe.

    At 3 AM: the outage is caused by something the manifest never described.

    How to fix: add the fields listed in the finding, in that order. The number after each field shows how many checks
    need it.

    When it is wrong: the manifest is a first draft, and you already know it is incomplete.

    Sources: archlint's own.

    Risky:
        archlint: 1
        system: {name: shop}
        services:
          checkout: {calls: [{to: ledger, retries: {attempts: 3}}]}
          search: {calls: [{to: ledger, retries: {attempts: 3}}]}
          basket: {calls: [{to: ledger, retries: {attempts: 3}}]}
          orders: {calls: [{to: ledger, retries: {attempts: 3}}]}
          prices: {calls: [{to: ledger, retries: {attempts: 3}}]}
        datastores:
          ledger: {model: relational}

    Safe:
        archlint: 1
        system: {name: shop}
        services:
          checkout:
            replicas: 24
            load: {peak: 10k/s}
            capacity: {per_replica: 600/s, concurrency: 64, service_time: 100ms}
    """
    best_fields = evaluation.missing[:UNLOCKING_FIELDS]
    if evaluation.share >= options.least or not best_fields:
        return
    _, most_checks_helped = best_fields[0]
    if most_checks_helped < WORTH_SAYING:
        return  # the manifest is small, not incomplete
    fields = ", ".join(f"`{name}` ({counted(count, 'check')})" for name, count in best_fields)
    yield Finding(
        at=evaluation,
        message=f"Only {show(evaluation.share, 'fraction')} of the applicable checks have enough data to run",
        summary=f"only {show(evaluation.share, 'fraction')} of the checks have enough data",
        evidence=(Evidence("evaluated share", evaluation.share, "fraction"),),
        remedy=f"Add the fields that help the most checks: {fields}.",
    )
