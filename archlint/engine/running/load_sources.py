"""Says in a finding about a load which flows and senders make up that load."""

from __future__ import annotations

import math
from collections.abc import Mapping

from msgspec.structs import replace

from archlint.analysis.load.rates.messages import is_assumed_per_message
from archlint.analysis.load.rates.offered_load import STORES, Load
from archlint.common.phrases import listed
from archlint.engine.running.outcomes import Raised
from archlint.plugin import Finding, Trait, show
from archlint.system.elements import Component, Consume, Flow, Publish, Topic, stated

_MOST_NAMED = 3

type _Sources = Mapping[Component | Flow, float]


def name_load_sources(raised: Raised, load: Load) -> Raised:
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
        parts = _describe(bytes_by_source, "B/s") if bytes_by_source else _describe(sources, "/s")
        finding = replace(finding, message=f"{finding.message}. Load{where}: {parts}")
    return replace(raised, finding=finding)


def _sources_behind(raised: Raised, component: Component, load: Load) -> _Sources | None:
    """Return the sources of the load that the finding compares with a limit, or None if it compares something else."""
    rates = [row.value for row in raised.finding.evidence if row.unit.endswith("/s") and not isinstance(row.value, str)]
    traits = (*raised.check.traits, *raised.finding.traits)
    candidates = []
    for part in _parts_counted(component, traits):
        sources = load.sources(component, part)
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
    seen = set()
    while len(sources) == 1:
        ((source, rate),) = sources.items()
        if isinstance(source, Flow) or rate in (send.spec.rate for send in getattr(source, "publishes", ())):
            return True
        if source in seen or not math.isclose(rate, load.at_least(source)):
            return False
        if stated(source.spec, "load.peak") is not None:
            return True
        seen.add(source)
        sources = load.sources(source)
    return False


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


def _describe(sources: _Sources, unit: str) -> str:
    """Return the largest sources as `160/s from 'proxy' and 60/s from the 'export' flow`."""
    largest_first = sorted(sources.items(), key=lambda entry: (-entry[1], entry[0].name))
    parts = [f"{show(rate, unit)} from {_name(source)}" for source, rate in largest_first]
    if len(parts) > _MOST_NAMED:
        rest = [rate for _, rate in largest_first[_MOST_NAMED - 1 :]]
        parts[_MOST_NAMED - 1 :] = [f"{show(sum(rest), unit)} from {len(rest)} others"]
    return listed(parts)


def _name(source: Component | Flow) -> str:
    return f"the '{source.name}' flow" if isinstance(source, Flow) else f"'{source.label}'"


def _with_per_message_assumption(finding: Finding, component: Component, sources: _Sources) -> Finding:
    """Return the finding with the assumption that its largest source doesn't batch, if that is a consumer."""
    largest = max(sources, key=sources.__getitem__)
    calls = (call for call in component.incoming_calls if call.caller is largest)
    if not any(map(is_assumed_per_message, calls)):
        return finding
    assumption = f"'{largest.label}' calls '{component.label}' once per message. If not, set its `per_request`"
    return replace(finding, also_assumes=(*finding.also_assumes, assumption))
