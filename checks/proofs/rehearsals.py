"""Checks for failures that a system is built to survive, and that nobody has caused on purpose."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass  # noqa: TID251
from typing import Any

from archlint.analysis.analyses import Analyses
from archlint.analysis.evidence import latest, of_control, of_experiment, of_rehearsals, plays
from archlint.analysis.formulas.thresholds import quotient
from archlint.analysis.operations.survived_zones import spreads_over_unnamed_zones, survived_zones
from archlint.common.phrases import first_few, listed_names
from archlint.fix import manual_step
from archlint.plugin import (
    INFO,
    NONE,
    WARNING,
    Call,
    Client,
    Element,
    Evidence,
    Finding,
    Flow,
    NotApplicable,
    Options,
    Related,
    System,
    check,
    show,
    stated,
)
from archlint.system.elements import DependsOn

CONTROLS = (("circuit_breaker", "circuit breaker", "dependency-latency"), ("fallback", "fallback", "dependency-loss"))
"""Protections of a call, and the failure that shows whether each works."""
MAX_NAMED = 3


@dataclass(frozen=True, slots=True)
class Quarter(Options):
    """Days for which a game day counts: a quarter."""

    days: int = 91


def _verification_part(system: System, part: str) -> Element:
    """Return a part of the `verification` section as an element that a finding can point to."""
    return Element(system, part.replace("_", " "), ("verification", part), getattr(system.manifest.verification, part))


def _verification_element(system: System) -> Element:
    return Element(system, "verification", ("verification",), system.manifest.verification)


@check(
    "PRF091", "control-never-proven", severity=WARNING, subsumes=("PRF020",), mentions=("verification",), harm=2, when=1
)
def control_never_proven(system: System, analyses: Analyses) -> Iterator[Finding]:
    """Circuit breakers and fallbacks that flows rely on have never been tested.

    What it finds: `verification.chaos: none` when a flow with an SLO has circuit breakers or fallbacks on its calls and
    dependencies, and none of them has a `proven` date. There is one finding per service owner. If `chaos` isn't `none`,
    `archlint obligations` lists these safeguards instead. LAW123 reports untested failovers.

    Why it matters: until a circuit breaker has tripped, its thresholds are only guesses. An untested fallback may lack
    a permission, or call the dependency that just failed.

    At 3 AM: a dependency is slow and every request is waiting, but the circuit breaker hasn't opened. Open it manually,
    or block the calls.

    How to fix: delay each dependency's responses by twice the timeout for five minutes, in staging first. Then record
    the date in `proven`. `archlint obligations --write DIR` generates these experiments.

    When it is wrong: if the circuit breaker has tripped correctly in production, set `proven` to that date.

    Sources: B. Beyer and others, "Site Reliability Engineering", 2016, chapter 22, "Addressing Cascading Failures"
    (degraded modes that are rarely used), https://sre.google/sre-book/addressing-cascading-failures/.

    Risky:
        archlint: 1
        system: {name: shop}
        services:
          web: {replicas: 3, calls: [{to: prices, circuit_breaker: {error_rate: 50%}, fallback: {use: cached}}]}
          prices: {replicas: 3}
        flows: {buy: {entry: web, slo: 99.9%}}
        verification: {chaos: none}

    Safe:
        archlint: 1
        system: {name: shop}
        services:
          web:
            replicas: 3
            calls:
              - to: prices
                circuit_breaker: {error_rate: 50%, proven: 2026-11-01}
                fallback: {use: cached, proven: 2026-11-01}
          prices: {replicas: 3}
        flows: {buy: {entry: web, slo: 99.9%}}
        verification: {chaos: none}
    """
    if stated(system.manifest.verification, "chaos") != NONE or not analyses.promises.important_in(system):
        raise NotApplicable
    by_owner: dict[str, list[tuple[Call | DependsOn, str]]] = {}
    for call, _, words in _untried_controls(system, analyses):
        by_owner.setdefault(call.owner.spec.owner or "", []).append((call, words))
    for owner, controls in by_owner.items():
        names = [f"the {words} for '{_target_label(call)}' in '{call.owner.label}'" for call, words in controls]
        subject = "an untested safeguard" if len(controls) == 1 else f"{show(len(controls))} untested safeguards"
        if owner and len(controls) > 1:
            subject += f" owned by '{owner}'"
        yield Finding(
            at=_verification_element(system),
            field="chaos",
            message=f"Flows rely on {subject}: {first_few(names, MAX_NAMED)}",
            summary=f"{names[0]} is untested",
            evidence=(Evidence("untried controls", len(controls)),),
            remedy=(
                "Inject latency into each dependency, and record the test date in each safeguard's `proven` field. "
                "`archlint obligations --write DIR` generates draft experiments."
            ),
            related=tuple(Related(call, "has an untested safeguard") for call, _ in controls[:MAX_NAMED]),
            key=owner,
        )


def _target_label(call: Call | DependsOn) -> str:
    return call.targets[0].label if call.targets else call.name


def _untried_controls(system: System, analyses: Analyses) -> Iterator[tuple[Call | DependsOn, str, str]]:
    """Yield (edge, field, label) for each untested circuit breaker or fallback that an SLO relies on.

    A real incident counts as a test.
    """
    edges: list[Call | DependsOn] = [
        *system.calls,
        *(dependency for component in system.components.values() for dependency in component.depends_on),
    ]
    for edge in edges:
        if isinstance(edge.owner, Client) or not analyses.promises.concern(edge.owner):
            continue
        for field, label, scenario in CONTROLS:
            control: Any = stated(edge.spec, field)
            if control in (None, NONE) or (field == "fallback" and control.use in (None, NONE)):
                continue
            target = edge.targets[0] if edge.targets else None
            # A dependency that is down opens a breaker too.
            rehearsals = [*of_rehearsals(system, scenario, target), *of_rehearsals(system, "dependency-loss", target)]
            proof = latest(of_control(control, field), *rehearsals)
            if proof.last is None:
                yield edge, field, label


@check("PRF020", "no-chaos", severity=INFO, mentions=("verification",), harm=2, when=1)
def no_chaos(system: System, analyses: Analyses) -> Iterator[Finding]:
    """A flow is designed to survive a zone outage, but this has never been tested.

    What it finds: `verification.chaos: none` when, according to the manifest, a flow with an SLO survives losing a
    zone. A game day with that scenario counts as a test. If PRF091 reports untested circuit breakers or fallbacks, it
    replaces this finding.

    If no zones are listed, `scheduling.spread: zone` counts as multi-zone. A region loss test also covers zone loss.

    Why it matters: you pay extra for three zones, but only a test proves that they help. Failover can be defeated by a
    DNS name that resolves to one zone, sessions stored in one zone, or a quota that prevents the others from scaling
    up.

    At 3 AM: one zone is down, and the others aren't taking over. Look for anything that still depends on the failed
    zone.

    How to fix: take one zone out of the load balancer for 15 minutes on a quiet day. `archlint obligations` lists the
    experiment and its pass criteria.

    When it is wrong: if the system has survived a real zone outage, record the date in `chaos: {proven: ...}`.

    Sources: Amazon Web Services, "AWS Well-Architected Framework: Reliability Pillar", "Test resiliency using chaos
    engineering", https://docs.aws.amazon.com/wellarchitected/latest/reliability-pillar/.

    Risky:
        archlint: 1
        system: {name: shop}
        topology: {regions: {eu: {zones: [eu-a, eu-b]}}}
        services: {web: {replicas: 4, zones: [eu-a, eu-b]}}
        flows: {buy: {entry: web, slo: 99.9%}}
        verification: {chaos: none}

    Safe:
        archlint: 1
        system: {name: shop}
        topology: {regions: {eu: {zones: [eu-a, eu-b]}}}
        services: {web: {replicas: 4, zones: [eu-a, eu-b]}}
        flows: {buy: {entry: web, slo: 99.9%}}
        verification: {chaos: {proven: 2026-10-20, scenarios: [zone-loss]}}
    """
    if stated(system.manifest.verification, "chaos") != NONE:
        raise NotApplicable
    if _zone_loss_was_rehearsed(system):
        return
    flow, zones = _flow_surviving_zone_loss(system, analyses)
    yield Finding(
        at=_verification_element(system),
        field="chaos",
        message=(
            f"The '{flow.name}' flow should survive losing {_all_zones_text(zones)}, but this has never been tested"
        ),
        summary=f"zone outage never tested for '{flow.name}'",
        evidence=(Evidence("zones", len(zones)),) if zones else (),
        remedy=manual_step(
            f"Remove {_first_zone_text(zones)} from the load balancer for 15 minutes on a quiet day, "
            "then record the test as `chaos: {scenarios: [zone-loss], proven: YYYY-MM-DD}`."
        ),
        related=(Related(flow, "has an SLO"),),
    )


def _flow_surviving_zone_loss(system: System, analyses: Analyses) -> tuple[Flow, list[str]]:
    """Return the first important flow that survives a zone outage, and the zones it can lose, if they're named.

    Raises NotApplicable if there is no such flow.
    """
    for flow in analyses.promises.important_in(system):
        zones = survived_zones(flow, analyses.single_failures)
        if len(zones) > 1:  # with only one, losing any other zone takes the flow down, which LAW121 reports
            return flow, zones
        if spreads_over_unnamed_zones(flow, analyses.single_failures):
            return flow, []
    raise NotApplicable


def _all_zones_text(zones: list[str]) -> str:
    return f"zone {listed_names(zones, 'or')}" if zones else "any one zone"


def _first_zone_text(zones: list[str]) -> str:
    return f"zone '{zones[0]}'" if zones else "one zone"


def _zone_loss_was_rehearsed(system: System) -> bool:
    """Return whether a chaos test, an experiment or a game day has simulated a zone or region outage."""
    for kind in ("chaos", "game_day"):
        exercise = stated(system.manifest.verification, kind)
        if exercise in (None, NONE):
            continue
        for scenario in exercise.scenarios or ():
            if plays(scenario, "zone-loss") or plays(scenario, "region-loss"):
                return True
    experiments = stated(system.manifest.verification, "experiments") or {}
    return any(name.startswith("zone-loss-") and of_experiment(system, name).last for name in experiments)


@check("PRF021", "failure-mode-never-exercised", severity=INFO, mentions=("verification",), harm=2, when=1)
def failure_mode_never_exercised(system: System, analyses: Analyses) -> Iterator[Finding]:
    """Chaos tests don't cover the zone outage that the system is designed to survive.

    What it finds: `verification.chaos` whose `scenarios` don't include losing a zone. It applies to flows that have an
    SLO of 99.9% or more and, according to the manifest, survive a zone outage. PRF091 and LAW123 check circuit
    breakers, fallbacks and failovers.

    Why it matters: killing one instance only shows that the others respond. A zone outage is a different failure: a
    third of the instances disappear at once with their caches and address, and the rest have to take their load.

    At 3 AM: one zone is down, and the others aren't taking over. Look for anything that still depends on the failed
    zone.

    How to fix: add a zone outage to your chaos tests. `archlint obligations --write DIR` generates the experiment.

    When it is wrong: if you tested this under another name, add `zone-loss` to `scenarios`.

    Sources: Amazon Web Services, "AWS Well-Architected Framework: Reliability Pillar", "Test resiliency using chaos
    engineering", https://docs.aws.amazon.com/wellarchitected/latest/reliability-pillar/.

    Risky:
        archlint: 1
        system: {name: shop}
        topology: {regions: {eu: {zones: [eu-a, eu-b]}}}
        services: {web: {replicas: 4, zones: [eu-a, eu-b]}}
        flows: {buy: {entry: web, slo: 99.9%}}
        verification: {chaos: {proven: 2026-10-20, scenarios: [instance-loss]}}

    Safe:
        archlint: 1
        system: {name: shop}
        topology: {regions: {eu: {zones: [eu-a, eu-b]}}}
        services: {web: {replicas: 4, zones: [eu-a, eu-b]}}
        flows: {buy: {entry: web, slo: 99.9%}}
        verification: {chaos: {proven: 2026-10-20, scenarios: [instance-loss, zone-loss]}}
    """
    chaos = stated(system.manifest.verification, "chaos")
    if chaos in (None, NONE) or not chaos.scenarios:
        raise NotApplicable
    if _zone_loss_was_rehearsed(system):
        return
    flow, zones = _flow_surviving_zone_loss(system, analyses)
    objective = stated(analyses.promises.objective(flow), "availability")
    if objective is None or objective < 0.999:
        return
    yield Finding(
        at=_verification_part(system, "chaos"),
        field="scenarios",
        message=(
            f"The '{flow.name}' flow has an SLO of {show(objective, 'fraction')} and should survive losing "
            f"{_all_zones_text(zones)}, but chaos tests only cover {listed_names(chaos.scenarios)}"
        ),
        summary=f"zone outage never tested for '{flow.name}'",
        evidence=(Evidence("zones", len(zones)),) if zones else (),
        remedy=manual_step(
            f"Remove {_first_zone_text(zones)} from the load balancer for 15 minutes on a quiet day, "
            "then add `zone-loss` to `scenarios`."
        ),
        related=(Related(flow, "has this SLO", "slo"),),
    )


@check(
    "PRF030",
    "game-day-older-than-a-quarter",
    severity=INFO,
    options=Quarter,
    mentions=("verification",),
    harm=2,
    when=1,
)
def game_day_older_than_a_quarter(system: System, analyses: Analyses, options: Quarter) -> Iterator[Finding]:
    """The on-call team hasn't held a game day (incident drill) in the last three months.

    What it finds: `verification.game_day: none`, or a latest date (`proven` or `failed`) more than 91 days ago (option
    `days`), in a system with an SLO or a critical flow.

    Why it matters: people leave, tools change, and the one person who knows how to fail over is on holiday. Without
    practice, you discover these gaps during a real incident.

    At 3 AM: nobody knows who is in charge, where the credentials are, or how to contact the provider.

    How to fix: recreate one of last year's incidents in staging, and give the on-call team two hours to resolve it.
    Update the runbooks afterwards.

    When it is wrong: if the team has handled a real incident well since then, set `proven` to that date.

    Sources: B. Beyer and others, "Site Reliability Engineering", 2016, chapter 28, "Accelerating SREs to On-Call and
    Beyond" (disaster role playing), https://sre.google/sre-book/accelerating-sre-on-call/.

    Risky:
        archlint: 1
        system: {name: shop}
        services: {web: {replicas: 3}}
        flows: {buy: {entry: web, slo: 99.9%}}
        verification: {game_day: {proven: 2026-03-01}}

    Safe:
        archlint: 1
        system: {name: shop}
        services: {web: {replicas: 3}}
        flows: {buy: {entry: web, slo: 99.9%}}
        verification: {game_day: {proven: 2026-10-01}}
    """
    day = stated(system.manifest.verification, "game_day.proven")
    if day == NONE and analyses.promises.important_in(system):
        yield Finding(
            at=_verification_element(system),
            field="game_day",
            message=(
                "There has never been a game day, so the on-call team hasn't practised handling an incident in this "
                "system"
            ),
            summary="no game day has been held",
            remedy="Replay a past incident in staging with the on-call team, and record the date in `game_day.proven`.",
        )
        return
    day = of_control(stated(system.manifest.verification, "game_day"), "game_day").last  # a failed one is practice too
    if day is None or not analyses.promises.important_in(system):
        raise NotApplicable
    days = (analyses.today - day).days
    if days <= options.days:
        return
    yield Finding(
        at=_verification_part(system, "game_day"),
        field="proven",
        message=(
            f"The last game day was {days} days ago, so the current on-call team may never have practised handling an "
            "incident in this system"
        ),
        summary=f"the last game day was {days} days ago",
        exposure=quotient(days, options.days),
        evidence=(Evidence("last game day", str(day)), Evidence("age", days, "days")),
        remedy="Replay a past incident in staging with the on-call team, and record the date in `game_day.proven`.",
    )
