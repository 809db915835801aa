"""Declared loads that don't match what the callers send."""

from __future__ import annotations

from archlint.analysis.analyses import Analyses
from archlint.analysis.load.provenance import is_typed, was_measured
from archlint.analysis.load.rates.pace import has_rate_and_share
from archlint.plugin import (
    INFO,
    WARNING,
    Client,
    Component,
    Evidence,
    Finding,
    Iterator,
    Publish,
    Remedy,
    Service,
    Topic,
    check,
    either,
    need,
    show,
    stated,
)

MORE = 1.2
"""Callers may send up to this multiple of the declared load without a finding."""
LESS = 0.8
"""Callers may send as little as this multiple of the declared load without a finding."""


@check("MAN030", "derived-and-stated-load-differ", severity=WARNING, harm=0, when=1)
def derived_and_stated_load_differ(component: Component, analyses: Analyses) -> Iterator[Finding]:
    """A component's declared load doesn't match what its callers send.

    What it finds: a component whose callers send more than 1.2x or less than 0.8x its declared load. Caller traffic is
    rate x share x calls per request, summed over flows, clients, jobs and timer-driven calls, plus cache misses.

    - Warning: the ratio is above 1.2, and a single caller or the sum of the callers' averages exceeds the declared
      load.
    - Info: the ratio is above 1.2, but only if all callers peak together. They may peak at different times.
    - Info: the ratio is below 0.8, so some callers are missing from the manifest.

    A measured load takes precedence over assumed shares, so it gets a warning only if hand-written peaks or shares
    contradict it. In the same way, a publisher's `rate` is compared with the rate implied by its `share` and
    `per_request`.

    Why it matters: all of the component's capacity checks use its declared load. If that value is too low, the
    component is sized for less traffic than its callers send.

    At 3 AM: the component is overloaded, because it was sized for last year's traffic.

    How to fix: measure the peak again and update the manifest. Or correct a call's rate or share, or add the missing
    caller.

    When it is wrong: caching or batching reduces the number of calls, but isn't declared in the manifest.

    Sources: archlint's own; the sum over paths follows the traffic equations of J. R. Jackson, "Networks of Waiting
    Lines", Operations Research 5(4), 1957.

    Risky:
        archlint: 1
        system: {name: shop}
        services:
          checkout: {load: {peak: 1000/s}, calls: [{to: prices, per_request: 3}]}
          prices: {load: {peak: 1000/s}}

    Safe:
        archlint: 1
        system: {name: shop}
        services:
          checkout: {load: {peak: 1000/s}, calls: [{to: prices, per_request: 3}]}
          prices: {load: {peak: 2800/s}}
    """
    if isinstance(component, Service):
        for publish in component.publishes:
            yield from _rate_below_requests(publish, analyses)
    for field, derived in _loads_from_callers(component, analyses):
        stated_load = stated(component.spec, field)
        if not isinstance(stated_load, int | float) or not stated_load:
            continue
        ratio = derived / stated_load
        is_within_tolerance = LESS <= ratio <= MORE
        if is_within_tolerance:
            continue

        name = f"'{component.label}'"
        stated_text = show(stated_load, "/s")
        sent_text = show(derived, "/s")
        part = field.partition(".")[2].replace("peak", "total")
        declared = f"{'a peak load' if part == 'total' else part} of {stated_text}"
        if part != "total":
            stated_text = declared

        sends_more = ratio > MORE
        # The excess is certain if the peaks that are known to coincide already cause it.
        is_certain = sends_more and analyses.coinciding_peaks.certain(component, part) > stated_load
        is_measured = was_measured(component, field)
        remedy: Remedy = either(
            "Measure the peak and update the manifest", f"Correct the rates and shares of the calls to {name}"
        )
        if is_measured:
            remedy = _remedy_for_measured_load(component, field, ratio)
            is_certain = is_certain and _is_contradicted(component, stated_load, part)
        mismatch = _describe_mismatch(sent_text, sends_more=sends_more, is_measured=is_measured, is_certain=is_certain)
        yield Finding(
            at=component,
            field=field,
            severity=WARNING if is_certain else INFO,
            message=f"{name} declares {declared}{mismatch}",
            summary=f"{name} declares {stated_text}, callers send {sent_text}",
            exposure=ratio if is_certain else None,
            evidence=(
                Evidence("callers send", derived, "/s"),
                Evidence("stated load", stated_load, "/s"),
                Evidence("sent over stated", ratio, "x"),
            ),
            formula="callers send = sum of rate x share x per_request over all callers",
            remedy=remedy,
        )


def _describe_mismatch(sent_text: str, *, sends_more: bool, is_measured: bool, is_certain: bool) -> str:
    """Return the text that follows "'api' declares a peak load of 10/s", and says what its callers send instead."""
    if not sends_more:
        return f", but its known callers send only {sent_text}, so some callers are missing from the manifest"
    if is_measured:
        return f" (measured), but its callers in the manifest would send {sent_text}. Checks use the measured value"
    if is_certain:
        return f", but its callers send {sent_text}"
    return f", but its callers send up to {sent_text} if they peak at the same time"


def _rate_below_requests(publish: Publish, analyses: Analyses) -> Iterator[Finding]:
    """Yield a finding if a declared publish `rate` is below the rate that `share` and `per_request` imply."""
    rate = publish.spec.rate
    publisher = publish.publisher
    if not rate or not has_rate_and_share(publish):
        return
    requests = analyses.load.at_least(publisher)
    sent = analyses.load.traffic.known_rate_of_requests(publish, requests)
    tolerated_rate = MORE * rate
    if sent <= tolerated_rate:
        return
    # Peaks at different times never arrive together, so only those known to coincide make the excess certain.
    sure_requests = stated(publisher.spec, "load.peak") or analyses.coinciding_peaks.certain(publisher)
    is_certain = True
    if requests:
        coinciding_share = min(1.0, sure_requests / requests)
        is_certain = sent * coinciding_share > rate
    rate_text = show(rate, "/s")
    sent_text = show(sent, "/s")
    yield Finding(
        at=publish,
        field="rate",
        severity=WARNING if is_certain else INFO,
        message=(
            f"'{publisher.label}' declares a publish rate of {rate_text} to '{publish.name}', "
            f"but `share` and `per_request` imply {sent_text}. Checks use the declared rate"
        ),
        summary=f"'{publisher.label}' declares {rate_text} but publishes {sent_text}",
        exposure=sent / rate if is_certain else None,
        evidence=(Evidence("requests publish", sent, "/s"), Evidence("stated rate", rate, "/s")),
        formula="publish rate = requests x share x per_request",
        remedy=either("Remove `rate` to derive it from the request rate", "Correct `share` and `per_request`"),
    )


def _is_contradicted(component: Component, measured: float, part: str) -> bool:
    """Return whether hand-written values, rather than imported or default ones, contradict a measured load.

    They do if a flow has a higher hand-written `peak`, or every call has a hand-written `share` or `per_request`.
    `part` selects the calls: "total", "reads" or "writes".
    """
    for flow in component.entered_by:
        if is_typed(flow, "peak") and need(flow, "peak") > measured:
            return True
    calls = list(component.incoming_calls)
    if part == "writes":
        calls = [call for call in calls if call.may_write]
    elif part == "reads":
        calls = [call for call in calls if not call.may_write]
    if not calls:
        return False
    return all(is_typed(call, "share") or is_typed(call, "per_request") for call in calls)


def _remedy_for_measured_load(component: Component, field: str, ratio: float) -> Remedy:
    """Return the fix for a measured load that differs from its callers' load. `ratio` is sent / measured."""
    if ratio < LESS:
        return f"Add the missing callers of '{component.label}', or raise the rates of the declared ones."
    if component.entered_by:
        return either("Lower the `peak` of its flows", f"Remove `{field}` to plan for the peak of its flows")
    return (
        f"Correct the `share` of the calls to '{component.label}'. "
        f"The measured load is only {show(1 / ratio, 'fraction')} of what they would send."
    )


def _loads_from_callers(component: Component, analyses: Analyses) -> Iterator[tuple[str, float]]:
    """Yield each load field that the component sets, with the rate that its callers send for it."""
    load = getattr(component.spec, "load", None)
    if load is None or isinstance(component, Topic | Client):
        return
    if getattr(load, "peak", None) is not None and not _catches_up(component, analyses):
        derived = analyses.load.derived(component)
        if not isinstance(derived, Exception):
            yield "load.peak", derived.value
    for part in ("reads", "writes"):
        if getattr(load, part, None) is not None:
            derived = analyses.load.derived_part(component, part)
            if not isinstance(derived, Exception):
                yield f"load.{part}", derived.value


def _catches_up(component: Component, analyses: Analyses) -> bool:
    """Return whether the service only consumes messages, and its declared peak covers their mean rate.

    The messages of a higher peak wait in the queue.
    """
    if not isinstance(component, Service) or not analyses.load.only_consumes(component):
        return False
    mean_rate, _exact_rate = analyses.load.to_keep_up_with(component)  # the first is a lower bound
    return bool(0 < mean_rate <= need(component, "load.peak"))
