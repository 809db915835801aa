"""The finding of LAW133 on a service whose kinds of work each fit its replicas, but not all together."""

from __future__ import annotations

from archlint.analysis.analyses import Analyses
from archlint.analysis.formulas.thresholds import NEAR, at_least, exceeds
from archlint.analysis.usage.consumers import consumer_usage
from archlint.analysis.usage.shared_replicas import describe_shares, is_guess, shared_usage, shares_of_work
from archlint.checks.fixes.replica_counts import replica_count_field, run_replicas
from archlint.plugin import WARNING, Consume, Evidence, Finding, Service, Trait, given, show


def shared_replicas_finding(consume: Consume, analyses: Analyses) -> Finding | None:
    """Return a warning if the work of the consumer's service needs more than all its replicas, or None."""
    service = consume.consumer
    usage = shared_usage(service, analyses.load)
    if usage is None or not usage.is_overloaded:
        return None
    shares = shares_of_work(usage, analyses.load)
    first_consume = next(source for source, _ in shares if isinstance(source, Consume))
    if consume is not first_consume or any(_has_own_finding(source, share, analyses) for source, share in shares):
        return None
    used = show(usage.used, "fraction")
    when = "on average" if usage.kind_of_demand == "sustained" else "at peak"
    return Finding(
        at=service,
        field=replica_count_field(service),
        key=usage.resource,
        severity=WARNING,
        summary=f"'{service.label}' needs {used} of its replicas for all its work",
        message=(
            f"'{service.label}' needs {used} of its {show(usage.serving, 'replicas')} {when}, "
            f"because {describe_shares(usage, analyses.load)}"
        ),
        exposure=usage.used,
        evidence=(Evidence("busy replicas", usage.demand), Evidence("replicas", usage.serving)),
        formula="busy replicas = sum of rate / rate per replica, for requests and for each topic",
        remedy=run_replicas(service, int(at_least(usage.demand / NEAR).value), usage.demand, surge=1.0) + ".",
        assumes=usage.basis.assumes,
        affects=tuple(source for source, _ in shares),
        traits=(Trait.GUESS,) if is_guess(usage) else (),
    )


def _has_own_finding(source: Service | Consume, share: float, analyses: Analyses) -> bool:
    """Return whether one kind of work is too much for the replicas by itself."""
    if isinstance(source, Consume):
        return not exceeds(1.0, share) and given(consumer_usage(source, analyses.load)).is_overloaded
    return exceeds(share, 1.0)
