"""Describes a flow's SLO results, for `archlint slo`, the HTML report and pull request comments."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence

from msgspec import Struct

from archlint.analysis.formulas.thresholds import exceeds
from archlint.common.phrases import listed, listed_fields
from archlint.common.time_units import THIRTY_DAYS
from archlint.plugin import show
from archlint.queries.latency import Latency
from archlint.queries.slo import FlowSloResult
from archlint.report.analysis.availability import (
    DEFAULT_TARGET,
    RoundedAvailability,
    chance_text,
    nines,
    round_interval,
    round_up_availability,
)
from archlint.report.analysis.table import Cell
from archlint.report.analysis.words import rough_time

MISSED = Cell("Missed", "error")
UNCERTAIN = Cell("Uncertain", "warning")
LACKS_DATA = Cell("Uncertain", "info")
"""Nothing suggests a miss, but a value that decides the verdict isn't set."""
LIKELY = Cell("Likely", "help")
MET = Cell("Met", "help")
NO_SLO = Cell("No SLO", "faint")
VERDICTS = {False: MISSED, None: UNCERTAIN, True: MET}
SUMMARIES = {
    MISSED: ("misses its SLO", "miss their SLOs"),
    UNCERTAIN: ("may miss its SLO", "may miss their SLOs"),
    LACKS_DATA: ("needs more data for an SLO verdict", "need more data for an SLO verdict"),
    LIKELY: ("is likely to meet its SLO", "are likely to meet their SLOs"),
    MET: ("meets its SLO", "meet their SLOs"),
    NO_SLO: ("has no SLO", "have no SLO"),
}
"""For each verdict, the worst first: the predicate for one flow, and for several."""

NO_FLOWS = "No flows are declared. Add one, such as `flows: {buy: {entry: NAME, slo: 99.9%}}`."
UNKNOWN = "unknown"

_MAX_NAMED = 3
_NEGLIGIBLE_RANGE = 1e-6
_WIDEST_CHANCE = 0.2
_WIDEST_RATIO = 2.0
"""The widest ranges that are shown: the difference between two chances, and the ratio of downtimes or outage rates."""


class SloRow(Struct, frozen=True):
    """One row of a flow's results. Only rows for a target have a verdict."""

    label: str
    detail: str
    verdict: Cell | None = None


def worst_verdict(flow: FlowSloResult) -> Cell:
    verdicts = [result.verdict for result in (availability_result(flow), *target_results(flow))]
    if flow.saturated:
        verdicts.append(UNCERTAIN)
    # `SUMMARIES` lists the verdicts from worst to best.
    return next((verdict for verdict in SUMMARIES if verdict in verdicts), NO_SLO)


def verdict_reason(flow: FlowSloResult) -> str:
    """Return in a few words what decides the flow's worst verdict, or "" if its availability estimate does."""
    if flow.saturated:
        return "overloaded at peak"
    worst = worst_verdict(flow)
    verb = {MISSED: "misses", UNCERTAIN: "may miss", LACKS_DATA: "needs data for"}.get(worst)
    targets = [result.label.lower() for result in target_results(flow) if result.verdict == worst]
    if verb and targets:
        return f"{verb} {listed(targets)}"
    return uncounted_risk(flow) if worst == UNCERTAIN else ""


def has_unknown_parts(flow: FlowSloResult) -> bool:
    """Return whether missing values affect the availability. Its upper end counts those components as perfect."""
    return bool(flow.missing) and flow.expected[1] - flow.expected[0] > _NEGLIGIBLE_RANGE


def uncounted_risk(flow: FlowSloResult) -> str:
    """Return in a few words the main reason why requests may fail beyond the estimate, or "" if none is known."""
    risks = {
        "overload at peak": flow.saturated or flow.throttled,
        "weaker dependency SLOs": flow.promising_less,
        "hung instances": flow.hanging,
        "timeouts": flow.timing_out,
        "failing requests": flow.finding_on("availability"),
        "overload after a failure": flow.overloading,
    }
    return next((name for name, found in risks.items() if found), "")


def _lacks_availability_data(flow: FlowSloResult) -> bool:
    """Return whether missing values affect the availability, and no estimate or known risk suggests a miss."""
    return has_unknown_parts(flow) and flow.rests_on is None and not uncounted_risk(flow)


def _informative_range(ends: tuple[float, float], target: float | None) -> tuple[float, float] | None:
    """Return the part of an availability range that is worth showing, or None if it tells nothing.

    A range is too wide if its worst downtime is far above both its best downtime and the error budget. Then only an
    upper end that misses the target is kept, with a lower end of 0.
    """
    lowest, highest = ends
    allowed = 1 - (target or DEFAULT_TARGET)
    if not exceeds(1 - lowest, _WIDEST_RATIO * max(1 - highest, allowed)):
        return ends
    return (0.0, highest) if exceeds(1 - highest, allowed) else None


def _rounded(ends: tuple[float, float], target: float | None) -> RoundedAvailability | None:
    shown = _informative_range(ends, target)
    return None if shown is None else round_interval(shown, target)


def rounded_estimate(flow: FlowSloResult) -> RoundedAvailability | None:
    """Return the expected availability, or None if its range tells nothing."""
    return _rounded(flow.expected, flow.availability)


def unknown_text(missing: Sequence[str], most: int = 6) -> str:
    """Return what replaces a range that tells nothing: the missing values, of which up to `most` are named."""
    return f"{UNKNOWN} without {listed_fields(missing, most)}" if missing else UNKNOWN


def rounded_at_slas(flow: FlowSloResult) -> RoundedAvailability | None:
    """Return the availability if providers only meet their published SLAs, or None unless it is below the estimate."""
    return _lower_range(flow.at_slas, flow.expected, flow.availability)


def _lower_range(
    ends: tuple[float, float] | None, expected: tuple[float, float], target: float | None
) -> RoundedAvailability | None:
    """Return the range `ends` rounded, or None unless it is still below `expected` after rounding."""
    if ends is None or (ends[0] >= expected[0] and ends[1] >= expected[1]):
        return None
    rounded = _rounded(ends, target)
    return None if rounded == _rounded(expected, target) else rounded


def _verdict(met: bool | None, *, lacks_data: bool, is_estimate: bool = False) -> Cell:
    if met is None and lacks_data:
        return LACKS_DATA
    return LIKELY if met and is_estimate else VERDICTS[met]


def availability_result(flow: FlowSloResult) -> SloRow:
    is_estimate = flow.uses_default_rates or flow.finding_on("error budget") is not None
    verdict = _verdict(flow.met, lacks_data=_lacks_availability_data(flow), is_estimate=is_estimate)
    basis = "expected"
    if flow.met is None and (risk := uncounted_risk(flow)):
        basis = f"excluding {risk}"
    elif (flow.met and flow.uses_default_rates) or flow.rests_on == "default failure rates":
        basis = "from default failure rates"
    estimate = rounded_estimate(flow)
    detail = unknown_text(flow.missing) if estimate is None else f"{estimate.text} {basis}"
    if flow.availability is None:
        return SloRow("Availability", detail, NO_SLO)
    return SloRow("Availability", f"{detail} (SLO {nines(flow.availability)})", verdict)


def sla_result(flow: FlowSloResult) -> SloRow:
    at_slas = rounded_at_slas(flow)
    return SloRow("At provider SLAs", "" if at_slas is None else at_slas.text)


def budget_result(flow: FlowSloResult) -> SloRow:
    """Return the expected and the allowed downtime in one SLO window."""
    window = flow.window or THIRTY_DAYS
    period = "month" if _is_month(window) else rough_time(window)
    allowed = _allowed_downtime(flow)
    limit = "" if allowed is None else f"{_minutes(allowed, precise=True)} allowed"
    shown = _informative_range(flow.expected, flow.availability)
    if shown is None:
        return SloRow("Error budget", limit and f"{limit} per {period}")
    lowest, highest = shown
    most = (1 - lowest) * window
    least = (1 - highest) * window
    # Rounding must not make a narrow miss or pass look like a tie.
    precise = allowed is not None and _minutes(allowed) in (_minutes(least), _minutes(most))
    if lowest:
        expected = _format_range(_minutes(end, precise=precise) for end in (least, most))
    else:
        expected = f"at least {_minutes(least, precise=precise)}"
    detail = f"{expected} of downtime expected per {period}"
    return SloRow("Error budget", f"{detail}, {limit}" if limit else detail)


def _allowed_downtime(flow: FlowSloResult) -> float | None:
    if flow.availability is None or flow.window is None:
        return None
    return (1 - flow.availability) * flow.window


def _minutes(seconds: float, *, precise: bool = False) -> str:
    minutes = seconds / 60
    decimals = 0
    if minutes < 1:
        decimals = 2
    elif minutes < 10:
        decimals = 1
    if precise:
        decimals += 1
    return f"{round(minutes, decimals):,}".removesuffix(".0") + "m"


def _is_month(window: float) -> bool:
    return abs(window / THIRTY_DAYS - 1) < 0.05


def target_results(flow: FlowSloResult) -> Iterator[SloRow]:
    """Yield the results for the flow's targets other than availability."""
    for latency in flow.latencies:
        may_be_slow = flow.saturated or latency.default_over_target or latency.mean
        lacks_data = latency.most is None and not may_be_slow
        verdict = _verdict(latency.met, lacks_data=lacks_data, is_estimate=latency.is_sum_of_calls)
        yield SloRow(f"{latency.quantile} latency", _latency_text(latency, flow), verdict)
    if flow.full_answers is not None and flow.full is not None:
        estimate = _rounded(flow.full, flow.full_answers)
        detail = unknown_text(flow.full_missing) if estimate is None else f"{estimate.text} expected"
        if at_slas := _lower_range(flow.full_at_slas, flow.full, flow.full_answers):
            detail += f", {at_slas.text} at provider SLAs"
        lacks_data = _lacks_availability_data(flow) and not flow.finding_on("full answers")
        verdict = _verdict(flow.full_met, lacks_data=lacks_data, is_estimate=flow.full_uses_default_rates)
        yield SloRow("Full responses", f"{detail} (SLO {nines(flow.full_answers)})", verdict)
    if completion := flow.completion:
        detail = f"{completion.reason} (SLO {show(completion.target, 's')})"
        yield SloRow("Completion", detail, _verdict(completion.met, lacks_data=completion.lacks_data))


def _latency_text(latency: Latency, flow: FlowSloResult) -> str:
    target = f"(SLO {show(latency.target, 's')})"
    if flow.saturated and latency.met is None:
        return f"no estimate while '{flow.saturated[0].component}' is saturated {target}"
    if typical := latency.default_over_target:
        return f"cross-region round trips typically take {show(typical, 's')} {target}"
    if latency.most is None and not latency.least:
        unknown = f"{UNKNOWN} without `latency.{latency.quantile}` on the entry point"
        known = unknown if latency.mean is None else f"the mean is at least {show(latency.mean, 's')}"
        return f"{known} {target}"
    if latency.most is None:
        expected = f"at least {show(latency.least, 's')}"
    else:
        expected = _format_range(show(end, "s") for end in (latency.least, latency.most))
    names = [call.name for call in latency.spenders]
    waits = []
    for call in latency.spenders[:_MAX_NAMED]:
        repeats = f"{call.calls} x " if call.calls > 1 else ""
        caller = f" from {call.caller}" if names.count(call.name) > 1 else ""
        scope = "" if call.is_in_every_request else " in some requests"
        waits.append(f"{call.name} {repeats}{show(call.seconds, 's')}{caller}{scope}")
    return f"{expected} expected {target}" + (
        f"; slowest calls ({latency.quantile} of each): {', '.join(waits)}" if waits else ""
    )


def outage_results(flow: FlowSloResult) -> Iterator[SloRow]:
    """Yield how often the flow stays within its error budget, and its outages. The detail is empty if unknown."""
    yield SloRow("Within budget", _windows_text(flow))
    yield SloRow("Outages", " to ".join(_outage_cases(flow)))


def improvement_result(flow: FlowSloResult) -> SloRow:
    return SloRow("To meet the SLO", "; ".join(_improvements(flow)))


def _improvements(flow: FlowSloResult) -> Iterator[str]:
    """Yield which single improvement would meet each target, or that none would."""
    source = next((spender for spender in flow.spenders if spender.needs is not None), None)
    if source is not None and source.needs is not None and source.works is not None:
        # This isn't an instruction, because nobody can raise a provider's availability.
        needs = ("at least " if flow.missing else "") + nines(round_up_availability(source.needs))
        yield f"{source.quoted_name} needs {needs} availability (currently {nines(source.works)})"
    elif flow.met is False:
        yield "improve several components, or lower the SLO"
    for latency in flow.latencies:
        for call in latency.spenders:
            if call.needs is not None and not latency.default_over_target:
                yield f"{call.quoted_name} must respond within {show(call.needs, 's')} at {latency.quantile}"


def windows_met_text(flow: FlowSloResult) -> str:
    """Return the share of windows in which the flow meets its target, or "" if it is unknown or too wide a range."""
    if flow.kept is None or _is_chance_too_wide(flow) or rounded_estimate(flow) is None:
        return ""
    low, high = map(chance_text, flow.kept)
    lowest_availability, _ = flow.expected
    has_no_lower_bound = not lowest_availability or (low == "0%" and high != "0%")
    if has_no_lower_bound:
        return f"at most {high}"
    has_no_upper_bound = high == chance_text(1.0)
    if low != high and has_no_upper_bound:
        return f"at least {low}"
    return _format_range((low, high))


def _is_chance_too_wide(flow: FlowSloResult) -> bool:
    if flow.kept is None:
        return False
    lowest, highest = flow.kept
    return highest - lowest > _WIDEST_CHANCE


def _is_outage_rate_too_wide(flow: FlowSloResult) -> bool:
    fewest_per_year, most_per_year = flow.breaks
    return flow.spends is not None and most_per_year > _WIDEST_RATIO * fewest_per_year


def missing_recovery_times(flow: FlowSloResult) -> list[str]:
    """Return the fields that would narrow the ranges that are too wide to show, the most effective first."""
    is_too_wide = _is_chance_too_wide(flow) or _is_outage_rate_too_wide(flow)
    if not is_too_wide or rounded_estimate(flow) is None:  # without an estimate, other values are needed first
        return []
    return list(dict.fromkeys(spender.repair_field for spender in flow.spenders if spender.repair_field))


def _windows_text(flow: FlowSloResult) -> str:
    share = windows_met_text(flow)
    if flow.window is None or not share or uncounted_risk(flow):
        return ""
    windows = "months" if _is_month(flow.window) else f"{rough_time(flow.window)} windows"
    return f"{share} of {windows}" + (", excluding provider incidents" if rounded_at_slas(flow) else "")


def _outage_cases(flow: FlowSloResult) -> list[str]:
    """Return the outage rate and average length. Without recovery times: few long outages, and many short ones."""
    allowed = _allowed_downtime(flow)
    fewest_per_year, most_per_year = flow.breaks
    if allowed is None or flow.spends is None or not most_per_year:
        return []
    if has_unknown_parts(flow) or _is_outage_rate_too_wide(flow):
        return []
    # `spends` is the length of an average outage, as a multiple of the allowed downtime.
    shortest, longest = flow.spends
    few_long = f"{_format_outage_rate(fewest_per_year)} (average {_minutes(longest * allowed)})"
    many_short = f"{_format_outage_rate(most_per_year)} (average {_minutes(shortest * allowed)})"
    return [few_long] if few_long == many_short else [few_long, many_short]


def downtime_sources(flow: FlowSloResult) -> SloRow:
    shares = ", ".join(f"{name} {share:.0%}" for name, share in _largest_shares(flow))
    scope = " (of the known downtime)" if shares and has_unknown_parts(flow) else ""
    return SloRow("Downtime from", shares + scope)


def _largest_shares(flow: FlowSloResult) -> list[tuple[str, float]]:
    """Return the largest sources of downtime with their shares, each source once."""
    shares: dict[str, float] = {}
    # A datastore may cause downtime both as a whole and through its leader.
    for spender in flow.spenders:
        shares[spender.title] = shares.get(spender.title, 0.0) + spender.share
    largest = sorted(shares.items(), key=lambda pair: -pair[1])[:_MAX_NAMED]
    return [(name, share) for name, share in largest if share >= 0.005]


def _format_outage_rate(per_year: float) -> str:
    if per_year < 0.01:
        return "under 1 in 100 years"
    if per_year <= 0.5:
        return f"1 in {_format_count(1 / per_year)} years"
    return f"{_format_count(per_year)}/year"


def _format_count(value: float) -> str:
    return f"{value:,.0f}" if value >= 9.95 else f"{value:.2g}"


def _format_range(ends: Iterable[str]) -> str:
    """Return "a to b", or only "a" if the ends are equal."""
    return " to ".join(dict.fromkeys(ends))
