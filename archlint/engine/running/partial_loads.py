"""Runs the checks of load again where only a part of a load is known, and says what each load consists of.

They run on the known part, and then with a default for the publishes that set no share. These runs only add findings:
a subject that has enough capacity in them stays not evaluated. Then the checks of partitions run without the rate
limits and declared loads that cannot be believed. Last, the calls after a batch count for each of its messages.
`readings.py` has the rule by which the findings of these runs are joined.
"""

from __future__ import annotations

import math
from collections.abc import Callable, Hashable, Iterator, Mapping, Set

from msgspec.structs import replace

from archlint.analysis.load.rates.demand import RATE_LIMIT, DemandedLoad, HiddenLoad, LoadProtections, has_partitions
from archlint.analysis.load.rates.known_load import KnownLoad, assumed_load, calls_with_two_rates, partly_known
from archlint.analysis.load.rates.messages import is_assumed_per_message
from archlint.analysis.load.rates.offered_load import STORES, Load
from archlint.analysis.memo import once
from archlint.common.phrases import listed, upper_first
from archlint.engine.running.outcomes import Outcomes, Raised
from archlint.engine.running.readings import (
    added_by_reading,
    finding_key_for,
    merge_findings,
    only_in_harsher_reading,
    with_assumption,
    with_harsher_reading,
)
from archlint.plugin import INFO, WARNING, Check, Finding, Related, Trait, given, show
from archlint.system.elements import Broker, Cache, Call, Component, Consume, Element, Flow, Publish, Topic, stated
lazy from archlint.analysis.analyses import Analyses
lazy from archlint.analysis.load.rates.forwarding import Forward
lazy from archlint.engine.running.frequent_calls import explain_with_both_call_rates

SHARE_STEP = 1e-3
"""The fraction by which the assumed shares are lowered, to see how the exposure of a finding follows them."""

_MOST_SOURCES = 3

type _Sources = Mapping[Component | Flow, float]

Run = Callable[[Callable[[Check], bool], "Analyses", Callable[[Element], bool]], Outcomes]
"""Runs the checks that the first predicate accepts with these analyses, on the subjects that the second accepts."""


def grows_with_load(check: Check) -> bool:
    return Trait.GROWS_WITH_LOAD in check.traits


def _checks_partition_load(check: Check) -> bool:
    return Trait.PARTITION_LOAD in check.traits


def with_partial_loads(outcomes: Outcomes, analyses: Analyses, run: Run, *, with_thresholds: bool) -> Outcomes:
    """Rerun the load checks wherever the load is uncertain, and return the outcomes plus the new findings.

    `with_thresholds` costs two more runs. They find the share of requests above which such a default overloads.
    """
    load = analyses.load
    # The known part of a load is a lower bound, so an overload there is certain.
    if partly_loaded := partly_known(load):
        known_outcomes = run(
            grows_with_load, analyses.under(KnownLoad(load.systems, {})), _reads_load_of(partly_loaded)
        )
        proven = [_as_lower_bound(raised) for raised in added_by_reading(known_outcomes.raised, outcomes.raised)]
        outcomes = merge_findings(outcomes, proven, known_outcomes)
    # Fill the gaps with defaults, such as one message per request.
    assumed = assumed_load(load)
    if assumed.shares or assumed.forwards or load.open_links:
        outcomes = _add_findings_of_assumed_load(outcomes, analyses, assumed, run, with_thresholds)
    # Use the full demand where an inadequate rate limit or declared load hides it.
    if demanded := LoadProtections(assumed, analyses.coinciding_peaks).demanded_load(load):
        outcomes = _add_findings_of_hidden_load(outcomes, analyses, demanded, run)
    if calls_with_two_rates(load.systems):
        outcomes = _add_findings_of_frequent_calls(outcomes, analyses, assumed, run)
    return outcomes


def _add_findings_of_frequent_calls(outcomes: Outcomes, analyses: Analyses, least: KnownLoad, run: Run) -> Outcomes:
    """Add the risks that exist if each call with two possible rates runs at the higher one."""
    most = assumed_load(analyses.load, for_each_message=True)
    busier = {part for part in analyses.load.solution.handled if most.at_least(part) > least.at_least(part)}
    if not busier:
        return outcomes
    rerun = run(grows_with_load, analyses.under(most), _reads_load_of(busier))
    risks = []
    for raised in only_in_harsher_reading(outcomes, rerun):
        calls = most.frequent_before(_components_with_relevant_load(raised.subject))
        if calls and raised.severity >= WARNING:
            risks.append(explain_with_both_call_rates(raised, calls, least, most))
    return with_harsher_reading(outcomes, rerun, risks)


def _add_findings_of_hidden_load(outcomes: Outcomes, analyses: Analyses, demanded: DemandedLoad, run: Run) -> Outcomes:
    """Add the partition findings that are only hidden by an inadequate rate limit or declared load."""
    loaded = {component for component in demanded.behind_hidden() if has_partitions(component)}
    rerun = run(_checks_partition_load, analyses.under(demanded), _reads_load_of(loaded))
    new_findings = only_in_harsher_reading(outcomes, rerun)
    risks = [_name_hidden_load(raised, demanded) for raised in new_findings if raised.severity >= WARNING]
    return with_harsher_reading(outcomes, rerun, risks)


def hidden_load_of(subject: Element, load: DemandedLoad) -> HiddenLoad | None:
    """Return the nearest upstream load that a rate limit or declared load hides from the subject, or None."""
    return load.hidden_before(_components_with_relevant_load(subject))


def _name_hidden_load(raised: Raised, load: DemandedLoad) -> Raised:
    """Return the finding with the reason why the upstream rate limit or declared load doesn't protect it."""
    hidden = given(hidden_load_of(raised.subject, load))
    name = hidden.component.label
    finding = replace(
        raised.finding,
        message=f"{raised.finding.message}. {upper_first(hidden.shortfall.reason)}",
        related=(*raised.finding.related, Related(hidden.component, "hides this load", hidden.field)),
    )
    assumes = f"the load that callers send to '{name}' is correct"
    if hidden.field == RATE_LIMIT:
        assumes = f"'{name}' must serve its full peak load"
    return replace(raised, finding=with_assumption(finding, assumes))


def _add_findings_of_assumed_load(
    outcomes: Outcomes, analyses: Analyses, assumed: KnownLoad, run: Run, with_thresholds: bool
) -> Outcomes:
    """Run the load checks on components that get more load with the assumed shares, and add the new findings."""
    load = analyses.load
    busier = {
        component for component in load.solution.handled if assumed.at_least(component) > load.at_least(component)
    }
    if not busier:
        return outcomes
    rerun = run(grows_with_load, analyses.under(assumed), _reads_load_of(busier))
    new_findings = only_in_harsher_reading(outcomes, rerun)
    finding_key = finding_key_for(rerun.raised)
    thresholds = {}
    if new_findings and with_thresholds:
        thresholds = dict(_overload_thresholds(new_findings, finding_key, analyses, assumed, run))
    warnings = [_name_load_assumptions(raised, assumed, thresholds.get(finding_key(raised))) for raised in new_findings]
    return with_harsher_reading(outcomes, rerun, warnings)


def _components_with_relevant_load(subject: Element) -> list[Component]:
    """Return the components whose load a check of this subject reads."""
    if isinstance(subject, Broker):
        return [subject, *subject.topics.values()]
    if isinstance(subject, Call):
        return [subject.caller, *subject.targets]
    if isinstance(subject, Cache) and subject.backed_by is not None:
        return [subject, *_serving_misses(subject.backed_by)]
    topic = subject.topic if isinstance(subject, Consume | Publish) else None
    component = topic or subject.component
    return [component] if component else []


def _serving_misses(origin: Component) -> list[Component]:
    """Return a cache's origin, what that calls if it is a service, and the servers that these run on."""
    called = (target for call in getattr(origin, "calls", ()) for target in call.targets)
    return [part for component in (origin, *called) for part in (component, component.host)]


def _reads_load_of(components: Set[Component]) -> Callable[[Element], bool]:
    """Return a predicate that tells whether a check of a subject reads the load of one of these components."""
    return lambda subject: not components.isdisjoint(_components_with_relevant_load(subject))


def reruns_on_known_load(check: Check, subject: Element, partly_known_components: Set[Component]) -> bool:
    """Return whether the check runs again on the subject, if these components' loads are only partly known."""
    return grows_with_load(check) and _reads_load_of(partly_known_components)(subject)


def reruns_on_hidden_load(check: Check, subject: Element, behind_hidden: Set[Component]) -> bool:
    """Return whether the check runs again on the subject, if a protection hides the load of these components."""
    return _checks_partition_load(check) and _reads_load_of(behind_hidden)(subject)


def _as_lower_bound(raised: Raised) -> Raised:
    """Return the finding with the added assumption "no load beyond what is declared"."""
    assumptions = (*raised.finding.also_assumes, "no load beyond what is declared")
    return replace(raised, finding=replace(raised.finding, also_assumes=assumptions))


def _overload_thresholds(
    findings: list[Raised], finding_key: Callable[[Raised], Hashable], analyses: Analyses, assumed: KnownLoad, run: Run
) -> Iterator[tuple[Hashable, float]]:
    """Yield each finding's key with the fraction of the assumed messages at which demand equals the limit.

    Leave out findings whose demand is not linear in these messages.
    """
    codes = {raised.check.code for raised in findings}
    subjects = {raised.subject for raised in findings}

    def exposures(fraction: float) -> dict[Hashable, float]:
        """Run the checks with this fraction of the assumed shares, and return each finding's exposure."""
        shares = {publish: share * fraction for publish, share in assumed.shares.items()}
        load = KnownLoad(analyses.systems, shares, assumed.forwards, splits_evenly=True)
        rerun_findings = run(lambda check: check.code in codes, analyses.under(load), subjects.__contains__).raised
        return {finding_key(raised): raised.finding.exposure or 0.0 for raised in rerun_findings}

    # Two slightly lower loads give the slope and confirm that it is constant. Then solve for an exposure of 1.
    lower = exposures(1 - SHARE_STEP)
    lowest = exposures(1 - 2 * SHARE_STEP)
    for raised in findings:
        key = finding_key(raised)
        exposure = raised.finding.exposure or 0.0
        slope = (exposure - lower.get(key, 0.0)) / SHARE_STEP
        is_linear = math.isclose(exposure - 2 * SHARE_STEP * slope, lowest.get(key, 0.0), rel_tol=1e-9)
        if is_linear and 0 < exposure - 1 < slope:
            yield key, round(1 - (exposure - 1) / slope, 9)


def _name_load_assumptions(raised: Raised, load: KnownLoad, threshold: float | None) -> Raised:
    """Return the finding with the assumptions that bring load to its subject."""
    components = _components_with_relevant_load(raised.subject)
    assumed_publishes = load.assumed_for(components)
    assumed_forwards = load.forwarded_to(components)
    split_assumption = next(load.even_splits(load.open_before(components)), None)
    if not assumed_publishes and not assumed_forwards and split_assumption is None:
        return _as_lower_bound(raised)
    finding = raised.finding
    if assumed_publishes:
        finding = _add_publish_assumption(finding, assumed_publishes, load.shares[assumed_publishes[0]], threshold)
    if assumed_forwards:
        finding = _add_forward_assumption(finding, assumed_forwards[0])
    if split_assumption is not None:
        finding = with_assumption(finding, split_assumption)
    return replace(raised, finding=finding)


def _add_publish_assumption(
    finding: Finding, publishes: list[Publish], share: float, threshold: float | None
) -> Finding:
    """Return the finding with the assumed messages per request of the first publish, and the overload threshold."""
    busiest = publishes[0]
    messages = "one message" if share == 1 else f"an average of {show(share)} messages"
    assumes = f"each '{busiest.publisher.label}' request publishes {messages}, because `share` is not set"
    if threshold is not None and threshold * share <= 1:
        assumes += f" (safe if at most {show(threshold * share, 'fraction')} of requests publish)"
    related = [Related(publish, "doesn't set `share`", "share") for publish in publishes[:3]]
    finding = replace(finding, related=(*finding.related, *related))
    return with_assumption(finding, assumes)


def _add_forward_assumption(finding: Finding, forward: Forward) -> Finding:
    """Return the finding with the assumption that a component gets all that its source handles."""
    assumes = (
        f"'{forward.target.label}', whose peak load is not set, receives every {forward.unit} "
        f"from '{forward.source.label}'"
    )
    return with_assumption(finding, assumes)


# The sources of a load


def with_load_sources(outcomes: Outcomes, analyses: Analyses) -> Outcomes:
    """Return the outcomes with the main sources of the load named in each warning and error about a rate."""
    raised = [_name_load_sources(entry, analyses.load) if _is_about_rate(entry) else entry for entry in outcomes.raised]
    return replace(outcomes, raised=raised)


def _is_about_rate(raised: Raised) -> bool:
    if Trait.GROWS_WITH_LOAD not in raised.check.traits or raised.severity == INFO:
        return False
    return any(row.unit.endswith("/s") for row in raised.finding.evidence)


def _name_load_sources(raised: Raised, load: Load) -> Raised:
    """Return the finding with the main sources of its load, unless that is a declared load or one flow's peak."""
    subject = raised.subject
    component = subject.topic if isinstance(subject, Consume | Publish) else subject.component
    sources = _sources_behind(raised, component, load) if component else None
    if component is None or not sources:
        return raised
    finding = _with_per_message_assumption(raised.finding, component, sources)
    if not _is_one_peak(sources, load):
        where = "" if component is subject else f" on '{component.label}'"
        is_bytes = any(row.unit == "B/s" for row in finding.evidence)
        bytes_by_source = _in_bytes(component, sources) if is_bytes else None
        parts = _describe_sources(bytes_by_source, "B/s") if bytes_by_source else _describe_sources(sources, "/s")
        finding = replace(finding, message=f"{finding.message}. Load{where}: {parts}")
    return replace(raised, finding=finding)


def _sources_behind(raised: Raised, component: Component, load: Load) -> _Sources | None:
    """Return the sources of the load that the finding compares with a limit, or None if it compares something else."""
    rates = [row.value for row in raised.finding.evidence if row.unit.endswith("/s") and not isinstance(row.value, str)]
    traits = (*raised.check.traits, *raised.finding.traits)
    candidates = []
    for part in _parts_counted(component, traits):
        sources = _sources_of(component, part, load)
        total = load.at_least(component) if part == "total" else load.access_at_least(component, part)
        # A declared load or a rate limit replaces what the sources send.
        is_declared = stated(component.spec, "load.peak" if part == "total" else f"load.{part}") is not None
        if sources and not is_declared and math.isclose(sum(sources.values()), total):
            candidates.append((total, sources))
    for total, sources in candidates:
        if any(math.isclose(rate, total) for rate in rates):
            return sources
    # A partition gets a share of the load, so its rate isn't the total.
    return candidates[0][1] if candidates and Trait.PARTITION_LOAD in traits else None


def _parts_counted(component: Component, traits: tuple[Trait, ...]) -> tuple[str, ...]:
    """Return the parts of the component's load that a finding with these traits may be about."""
    if not isinstance(component, STORES):
        return ("total",)
    if Trait.READ_LIMIT in traits:
        return ("reads",)
    return ("writes",) if Trait.WRITE_LIMIT in traits else ("total", "reads", "writes")


def _is_one_peak(sources: _Sources, load: Load) -> bool:
    """Return whether the load is the declared peak of one flow or component, passed on unchanged."""
    seen: set[Component] = set()
    while len(sources) == 1:
        ((source, rate),) = sources.items()
        if isinstance(source, Flow) or rate in (send.spec.rate for send in getattr(source, "publishes", ())):
            return True
        if source in seen or not math.isclose(rate, load.at_least(source)):
            return False
        if stated(source.spec, "load.peak") is not None:
            return True
        seen.add(source)
        sources = _sources_of(source, "total", load)
    return False


@once
def _sources_of(component: Component, part: str, load: Load) -> _Sources:
    return load.sources(component, part)


def _in_bytes(component: Component, sources: _Sources) -> _Sources | None:
    """Return the bytes per second that each publisher sends to a topic, or None unless each has one known size."""
    in_bytes = {}
    for source, rate in sources.items():
        publishes = component.publishers if isinstance(component, Topic) else ()
        sizes = {publish.spec.size for publish in publishes if publish.publisher is source}
        size = sizes.pop() if len(sizes) == 1 else None
        if size is None:
            return None
        in_bytes[source] = rate * size
    return in_bytes


def _describe_sources(sources: _Sources, unit: str) -> str:
    """Return the largest sources as `160/s from 'proxy' and 60/s from the 'export' flow`."""
    largest_first = sorted(sources.items(), key=lambda entry: (-entry[1], entry[0].name))
    parts = [f"{show(rate, unit)} from {_source_name(source)}" for source, rate in largest_first]
    if len(parts) > _MOST_SOURCES:
        rest = [rate for _, rate in largest_first[_MOST_SOURCES - 1 :]]
        parts[_MOST_SOURCES - 1 :] = [f"{show(sum(rest), unit)} from {len(rest)} others"]
    return listed(parts)


def _source_name(source: Component | Flow) -> str:
    return f"the '{source.name}' flow" if isinstance(source, Flow) else f"'{source.label}'"


def _with_per_message_assumption(finding: Finding, component: Component, sources: _Sources) -> Finding:
    """Return the finding with the assumption that its largest source doesn't batch, if that is a consumer."""
    largest = max(sources, key=sources.__getitem__)
    calls = (call for call in component.incoming_calls if call.caller is largest)
    if not any(map(is_assumed_per_message, calls)):
        return finding
    assumption = f"'{largest.label}' calls '{component.label}' once per message. If not, set its `per_request`"
    return replace(finding, also_assumes=(*finding.also_assumes, assumption))
