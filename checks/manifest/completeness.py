"""Checks how much of a manifest the other checks can judge."""

from __future__ import annotations

from archlint.analysis.analyses import Analyses
from archlint.phrases import counted
from archlint.plugin import INFO, Evaluation, Evidence, Finding, Iterator, Options, check, show
from archlint.records import dataclass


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
    """Most checks cannot run because their fields are not stated.

    What it finds: less than half of the checks that apply have enough data (the option `least` sets the share). The
    remedy names the five fields that help most.

    Why it matters: a check without data has not passed. Few findings do not mean that the system is safe.

    At 3 AM: the outage had a cause that no one had written down.

    How to fix: add the fields that the remedy names, the first one first. The number after a field says how many checks
    it helps.

    When it is wrong: the manifest is a first draft, and you know it.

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
    if evaluation.share >= options.least or not best_fields or best_fields[0][1] < WORTH_SAYING:
        return
    fields = ", ".join(f"`{name}` ({counted(count, 'check')})" for name, count in best_fields)
    yield Finding(
        at=evaluation,
        message=f"Only {show(evaluation.share, 'fraction')} of the applicable checks have enough data to run",
        summary=f"only {show(evaluation.share, 'fraction')} of the checks have enough data",
        evidence=(Evidence("evaluated share", evaluation.share, "fraction"),),
        remedy=f"Add the fields that help the most checks: {fields}.",
    )
