"""Finds the claims that no test can prove, because the manifest already shows that they fail.

`impact` shows such a failure, and `check` reports it. The claim comes back when the system can survive the loss.
"""

from __future__ import annotations

from collections.abc import Iterable

from archlint.analysis.analyses import Analyses
from archlint.analysis.availability.domains import Domain
from archlint.analysis.cascades.loss import Loss
from archlint.analysis.cascades.paths import SLIGHT
from archlint.analysis.operations.outage_timeline import outage_after
from archlint.analysis.primitives.cold_caches import cold_reads
from archlint.queries.obligations.criteria import strictest_flow
from archlint.queries.obligations.model import Obligation, State
from archlint.system.elements import Cache, Call, Component, DependsOn, Flow, works

WORK = 200 * 200
"""The most claims times components for which cascades are followed. Beyond it, only the structure decides."""


def split_failing(claims: list[Obligation], analyses: Analyses) -> tuple[list[Obligation], list[Obligation]]:
    """Return the claims that can pass, and those that cannot. A test whose result still counts wins over the model."""
    follows_cascades = can_follow_cascades(claims, analyses)
    possible, failing = [], []
    for claim in claims:
        has_result = claim.state(analyses.today) in (State.PROVEN, State.FAILED)
        if not has_result and _is_shown_to_fail(claim, analyses, follows_cascades=follows_cascades):
            failing.append(claim)
        else:
            possible.append(claim)
    return possible, failing


def can_follow_cascades(claims: list[Obligation], analyses: Analyses) -> bool:
    """Return whether simulating a cascade for every claim fits within the `WORK` limit."""
    size = sum(len(system.components) for system in analyses.systems.values())
    return size * sum(1 for claim in claims if losses_of(claim)) <= WORK


def left_out_note(failing: list[Obligation]) -> str:
    """Return a sentence that names the first claim that cannot pass."""
    others = f", and {len(failing) - 1} more" if len(failing) > 1 else ""
    return f'skipped claims that `archlint impact` already shows to be false: "{failing[0].claim}"{others}'


def _is_shown_to_fail(claim: Obligation, analyses: Analyses, *, follows_cascades: bool) -> bool:
    """Return whether the model already predicts that the claim's experiment would fail."""
    analyses = analyses.with_default_load
    if isinstance(claim.at, Cache) and claim.trial.name == "cold-cache":
        reads = cold_reads(claim.at, analyses.capacity)
        return reads is not None and reads.is_too_much
    if isinstance(claim.at, Call | DependsOn) and not all(map(works, claim.at.fallback_steps)):
        return False  # keep the claim, because only a new test can show that the failed fallback works again
    losses = losses_of(claim)
    subject = _observed_entry(claim, analyses)
    if subject is None:
        return False
    if not follows_cascades:
        return any(_is_needed(loss.components, subject, analyses) for loss in losses)
    related = analyses.among_related(claim.at.system)
    return any(outage_after(related.outages, loss).answers.failing(subject) > SLIGHT for loss in losses)


def losses_of(claim: Obligation) -> list[Loss]:
    """Return the failures that the experiment injects, or [] unless it claims that requests still succeed."""
    trial = claim.trial.name
    limits = claim.limits
    components = claim.at.system.components
    if limits is None or limits.may_fail:
        return []
    if trial in ("zone-loss", "region-loss"):
        return [Loss(domains=frozenset({Domain(trial.removesuffix("-loss"), claim.hits[0])}))]
    if trial == "instance-loss":
        return [Loss(instances=((components[name], 1),)) for name in claim.hits if name in components]
    if trial in ("dependency-loss", "dependency-latency") and isinstance(claim.at, Call | DependsOn):
        targets = [target for target in claim.at.targets if target.name == claim.target]
        return [Loss(components=(target,), slow=trial == "dependency-latency") for target in targets]
    return []


def _observed_entry(claim: Obligation, analyses: Analyses) -> Flow | Component | None:
    """Return the flow whose requests must succeed in the test, or else the caller."""
    if isinstance(claim.at, Call | DependsOn):
        return strictest_flow(claim.at, analyses) or claim.at.owner
    return claim.at if isinstance(claim.at, Flow) else None


def _is_needed(lost: Iterable[Component], subject: Flow | Component, analyses: Analyses) -> bool:
    """Return whether losing any one of these components fails some of the subject's requests."""
    return any(hit.flow is subject and hit.share for part in lost for hit in analyses.single_failures.hits(part))
