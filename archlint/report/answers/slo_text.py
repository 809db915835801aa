"""`archlint slo` as text: one screen of plain sentences, each flow with its verdict first."""

from __future__ import annotations

import math
from collections.abc import Iterable, Iterator, Sequence

from archlint.analysis.formulas.thresholds import exceeds
from archlint.analysis.spending import Spender
from archlint.phrases import listed
from archlint.plugin import show
from archlint.queries.latency import Latency
from archlint.queries.slo import Objectives, Promised
from archlint.report.answers.words import rough_time, wrapped
from archlint.time_units import THIRTY_DAYS

LINES = 19
"""The most lines for flows that are shown in full. The remaining flows take up to four more."""
SPENDERS = 3
VERDICTS = {True: "Met", False: "Missed", None: "Not known yet"}
_SHORT_VERDICTS = {
    False: ("misses its target", "miss their targets"),
    None: ("may miss its target", "may miss their targets"),
    True: ("meets its target", "meet their targets"),
    "": ("has no target", "have no target"),
}
UNCERTAIN = 1e-6
"""If an interval is narrower than this, the missing figures would change nothing."""


def slo_text(objectives: Objectives) -> str:
    """Return the output of `archlint slo`: flows in full while they fit the screen, the rest in short."""
    if not objectives.flows:
        return "No flow is stated. Add one, such as `flows: {buy: {entry: NAME, slo: 99.9%}}`.\n"
    lines: list[str] = []
    for index, flow in enumerate(objectives.flows):
        flow_lines = list(_flow_lines(flow))
        if len(lines) + len(flow_lines) > LINES and index:
            lines += _short_verdict_lines(objectives.flows[index:])
            break
        lines += flow_lines
    if objectives.assumptions:
        lines += wrapped(f"Assumed: {', '.join(objectives.assumptions)}")
    return "\n".join(lines) + "\n"


def _short_verdict_lines(flows: Sequence[Promised]) -> Iterator[str]:
    """Yield a line for each verdict, with the names of the flows that have it."""
    for verdict, (singular, plural) in _SHORT_VERDICTS.items():
        if names := [flow.flow for flow in flows if _worst_verdict(flow) == verdict]:
            yield from wrapped(f"{listed(names, most=4)} {plural if names[1:] else singular}. Details: --of {names[0]}")


def _worst_verdict(flow: Promised) -> bool | str | None:
    """Return whether the flow meets all its objectives: None if not known, "" if it has none."""
    verdicts = [latency.met for latency in flow.latencies]
    verdicts += [flow.met] * (flow.availability is not None) + [flow.full_met] * (flow.full_answers is not None)
    verdicts += [flow.completion.met] if flow.completion else []
    if flow.saturated or False in verdicts:
        return False
    return None if None in verdicts else True if verdicts else ""


def _flow_lines(flow: Promised) -> Iterator[str]:
    """Yield the verdict of a flow, then its facts."""
    yield from wrapped(f"{flow.flow}: {_verdict(flow)}", indent="  ")
    for text in facts(flow):
        yield from wrapped(text, "  ", "    ")


def _verdict(flow: Promised) -> str:
    """Return the availability target of a flow, whether it is met, and the expected figure."""
    figure = expected_text(flow)
    misses = ", ".join(other_misses(flow))
    # Readers stop at the first verdict, so other missed objectives come before the availability.
    if flow.availability is None:
        start = f"{misses}. No" if misses else "no"
        return f"{start} availability target. Expect {figure}."
    start = f"{misses}. Availability target" if misses else "target"
    if _is_in_doubt_despite_figures(flow):
        figure += " without the risks below"
    elif flow.rests_on is not None:
        figure += f" by {flow.rests_on}"
    return f"{start} {nines(flow.availability)}. {_verdict_with_figure(flow.met, figure)}"


def _is_in_doubt_despite_figures(flow: Promised) -> bool:
    """Return whether the figures meet the target, and only a risk that they leave out keeps the verdict open."""
    has_risk = bool(flow.saturated) or any(_not_counted_facts(flow))
    return has_risk and flow.met is None and flow.availability is not None and flow.expected[0] >= flow.availability


def _verdict_with_figure(met: bool | None, figure: str) -> str:
    """Return a verdict with its figure, such as "Met: expect 99.95%."."""
    return f"{VERDICTS[met]}: {'' if met is None else 'expect '}{figure}."


def other_misses(flow: Promised) -> Iterator[str]:
    """Yield a phrase for overload, and for the latency and full-answer targets that are or may be missed."""
    if flow.saturated:
        yield "overloaded at peak"
    others = [
        (latency.quantile, latency.met)
        for latency in flow.latencies
        if latency.least or latency.mean or latency.most is not None
    ]
    if flow.full_answers is not None:
        others.append(("full answers", flow.full_met))
    if flow.completion is not None:
        others.append(("completion", flow.completion.met))
    for verdict, words in ((False, "misses"), (None, "may miss")):
        if names := [name for name, met in others if met is verdict]:
            yield f"{words} {' and '.join(names)}"


def _format_interval(ends: tuple[float, float], target: float | None) -> str:
    """Return an interval of availability in words, such as "between 99.9% and 99.95%"."""
    low, high = (_format_near_target(end, target) for end in ends)
    if not ends[0]:
        return f"at most {nines(ends[1]) if high.startswith('over') else high}"
    if low == high or low.startswith("over"):
        return low
    if "just under" in low + high:  # only a figure can be the end of a range
        low, high = (_format_figure_below(end, text) for end, text in zip(ends, (low, high), strict=True))
    return f"at least {low}" if high.startswith(("over", "100%")) else f"between {low} and {high}"


def _format_near_target(value: float, target: float | None) -> str:
    """Format an availability with one digit more than the target, or more if needed to tell them apart."""
    exact, goal = nines(value), nines(target or 0.999)
    # Assumed failure rates do not support more digits.
    for digits in range(max(2, _count_decimals(goal) + 1), _count_decimals(exact)):
        text = f"{100 * value:.{digits}f}".rstrip("0").rstrip(".") + "%"
        if text != goal:
            return f"over 99.{'9' * digits}%" if text == "100%" else text
    return f"just under {goal}" if target is not None and exact == goal and exceeds(1 - value, 1 - target) else exact


def _format_figure_below(value: float, text: str) -> str:
    """Return the text of an availability, with a figure that is rounded down in place of "just under 99.9%"."""
    if not text.startswith("just under"):
        return text
    digits = _count_decimals(text) + 3
    return f"{math.floor(value * 10 ** (digits + 2)) / 10**digits:.{digits}f}".rstrip("0") + "%"


def _count_decimals(percentage: str) -> int:
    return len(percentage.removesuffix("%").partition(".")[2])


def verdict_in_words(flow: Promised) -> str:
    """Return the worst verdict on the objectives of a flow, or "" if it has none."""
    verdict = _worst_verdict(flow)
    return "" if isinstance(verdict, str) else VERDICTS[verdict]


def expected_text(flow: Promised) -> str:
    """Return the expected availability of a flow in words."""
    return _format_interval(flow.expected, flow.availability)


def _has_unknown_parts(flow: Promised) -> bool:
    """Return whether parts that matter have no figures. The upper end of the availability counts them as perfect."""
    return bool(flow.missing) and flow.expected[1] - flow.expected[0] > UNCERTAIN


def windows_met_text(flow: Promised) -> str:
    """Return the share of windows in which the flow meets its target, or "" if not known."""
    if flow.kept is None:
        return ""
    return _format_range(map(_format_chance, flow.kept)) if flow.expected[0] else f"at most {100 * flow.kept[1]:.0f}%"


def facts(flow: Promised, *, with_shares: bool = True) -> Iterator[str]:
    """Yield sentences about a flow, the most urgent first. `with_shares` adds where the downtime comes from."""
    for overload in flow.saturated[:1]:
        load = show(overload.load, "/s")
        yield f"At peak {overload.component} gets {load}, and can serve {show(overload.capacity, '/s')}."
    yield from _not_counted_facts(flow)
    if flow.too_few_requests:
        names = listed(flow.too_few_requests, most=3)
        yield f"This is an estimate: {names} had no failure, but too few requests to tell."
    if flow.rests_on is not None:
        reason = "Providers usually deliver more" if flow.rests_on == "published SLAs" else "These rates are rough"
        name = _largest_shares(flow.spenders)[0][0]
        yield f"{reason}. To find out, state the availability that was measured, first of {name}."
    elif _has_unknown_parts(flow):
        decides = flow.met is None and flow.availability is not None and not _is_in_doubt_despite_figures(flow)
        yield f"{'To find out' if decides else 'For an exact figure'}, state {listed(flow.missing, most=3)}."
    yield from _window_facts(flow)
    yield from _outage_facts(flow)
    if with_shares:
        yield from _share_facts(flow)
    yield from _improvement_facts(flow)
    yield from _common_cause_facts(flow)
    yield from _accuracy_facts(flow)
    if flow.full_answers is not None and flow.full is not None:
        figure = _format_interval(flow.full, flow.full_answers)
        yield f"Full answers: target {nines(flow.full_answers)}. {_verdict_with_figure(flow.full_met, figure)}"
    for latency in flow.latencies:
        yield f"{latency.quantile}: target {show(latency.promised, 's')}. {_latency_text(latency, flow)}"
    if completion := flow.completion:
        yield f"Completion: target {show(completion.promised, 's')}. {VERDICTS[completion.met]}: {completion.reason}."


def _window_facts(flow: Promised) -> Iterator[str]:
    """Yield in how many of 100 windows the flow meets its target."""
    if flow.window is None or flow.kept is None:
        return
    if flow.met is None and _has_unknown_parts(flow):
        return  # the range would reach from almost no month to almost all
    low, high = (min(99, round(100 * end)) for end in flow.kept)
    has_only_upper_end = not flow.expected[0] or low == 0 < high
    count = f"at most {round(100 * flow.kept[1])}" if has_only_upper_end else _format_range(map(str, (low, high)))
    windows = "months" if abs(flow.window / THIRTY_DAYS - 1) < 0.05 else f"windows of {rough_time(flow.window)}"
    start = "Apart from that, the" if any(_not_counted_facts(flow)) else "The"
    yield f"{start} target is met in {'over 99' if flow.kept[0] > 0.995 else count} of 100 {windows}."


def _outage_facts(flow: Promised) -> Iterator[str]:
    """Yield how many outages to expect, and how much error budget each uses.

    If no repair time is stated, yield both cases: few long outages, and many short ones.
    """
    if flow.spends is None or not flow.breaks[1] or _has_unknown_parts(flow):
        return
    few, many = zip(
        map(_format_outage_rate, flow.breaks), map(_format_budget_share, reversed(flow.spends)), strict=True
    )
    if many == few:
        yield f"Expect {few[0]}. Each uses {few[1]}."
        return
    yield f"With slow repairs: {few[0]}, each {few[1]}."
    yield f"With quick repairs: {many[0]}, each {many[1]}."
    yield "To know which, state how long a repair takes: `own.repair` of each component."


def _largest_shares(spenders: Iterable[Spender]) -> list[tuple[str, float]]:
    """Return the names with the largest shares of the downtime, each name once."""
    shares: dict[str, float] = {}
    # A store may cause downtime both as a whole and by its leader.
    for spender in spenders:
        shares[spender.name] = shares.get(spender.name, 0.0) + spender.share
    largest = sorted(shares.items(), key=lambda pair: -pair[1])[:SPENDERS]
    return [(name, share) for name, share in largest if share >= 0.005]


def _share_facts(flow: Promised) -> Iterator[str]:
    """Yield where the downtime comes from."""
    shares = _largest_shares(flow.spenders)
    downtime = "known downtime" if _has_unknown_parts(flow) else "downtime"
    if len(shares) == 1 and shares[0][1] >= 0.995:
        yield f"All {downtime} comes from {shares[0][0]}."
    elif shares:
        yield f"The {downtime} comes from {listed([f'{name} ({share:.0%})' for name, share in shares])}."


def _improvement_facts(flow: Promised) -> Iterator[str]:
    """Yield which single part would be enough to meet the target, or that none is."""
    enough = next((spender for spender in flow.spenders if spender.needs is not None), None)
    if enough is not None and enough.needs is not None and enough.works is not None:
        # It is a need, not an instruction: nobody can raise the availability of a provider.
        needs = nines(_round_up_availability(enough.needs)) + (" or more" if flow.missing else "")
        yield f"To meet the target, {enough.name} needs {needs}; it has {nines(enough.works)}."
    elif flow.met is False:
        yield "No single change meets the target. Improve several parts, or promise less."


def _common_cause_facts(flow: Promised) -> Iterator[str]:
    """Yield the availability if some failures hit all copies at once, where that changes the figure."""
    figure = _format_near_target(flow.with_common_causes, flow.availability)
    if figure == _format_near_target(flow.expected[1], flow.availability) or figure.startswith("over"):
        return
    misses = ", which misses the target" if flow.met and flow.with_common_causes < (flow.availability or 0) else ""
    bound = "at most " if _has_unknown_parts(flow) else ""
    yield f"If 1 failure in 10 hits all copies: {bound}{figure}{misses}."


def _accuracy_facts(flow: Promised) -> Iterator[str]:
    """Yield why the figures are not exact: overlapping calls, or a system too large to compute in full."""
    if flow.overlapping and nines(flow.expected[0]) != nines(flow.expected[1]):
        yield f"Several calls with a `share` need {flow.overlapping[0]}. State their flows with `in`."
    if flow.cut:
        yield f"Only the nearest components were followed: --of {flow.flow} has exact figures."
    if flow.untried_losses and flow.met:
        yield "Not every loss was tried for overload: `archlint impact --down NAME` tries one."


def _not_counted_facts(flow: Promised) -> Iterator[str]:
    """Yield the reasons why a flow may miss its target although its figures meet it."""
    if flow.throttled:
        yield f"Not counted: the peak of {listed(flow.throttled, most=3)} is above a hard limit (see `archlint check`)."
    if flow.promising_less:
        yield f"Not counted: the `slo` of {listed(flow.promising_less, most=3)} allows more downtime than this target."
    if flow.hanging:
        yield f"Not counted: a hung instance of {listed(flow.hanging, most=3)} stays in rotation."
    if flow.timing_out:
        yield f"Not counted: the timeouts of {listed(flow.timing_out, most=3)}."
    if flow.overloading:
        first, more = flow.overloading[0], len(flow.overloading) - 1
        others = f". So {'does 1 other loss' if more == 1 else f'do {more} other losses'}" if more else ""
        fits = " The target holds even if such a loss is a whole outage." if flow.met else ""
        yield f"Not counted: losing {first.lost} overloads {first.component}{others}.{fits}"


def _format_outage_rate(count: float) -> str:
    """Return a number of outages a year in words, such as "one outage in 5 years"."""
    if count < 0.01:
        return "under one outage in 100 years"
    if count <= 0.5:
        return f"one outage in {_format_count(1 / count)} years"
    return f"{_format_count(count)} {'outage' if _format_count(count) == '1' else 'outages'} a year"


def _format_budget_share(value: float) -> str:
    if value >= 0.995:
        return f"{value:.1f} times the error budget"
    return f"{100 * value:.0f}% of the error budget" if value >= 0.01 else "under 1% of the error budget"


def _latency_text(latency: Latency, flow: Promised) -> str:
    """Return the verdict on a latency target, with the expected figure and what the flow waits for."""
    if flow.saturated:
        return f"No figure while {flow.saturated[0].component} is full."
    if typical := latency.default_over_target:
        network = f"round trips between its regions typically take {show(typical, 's')}"
        return f"{VERDICTS[None]}: {network}. Set `topology.links` to use your own times."
    if latency.most is None and not latency.least:
        if latency.mean is None and latency.met is None:
            return f"{VERDICTS[None]}: state the `latency` of its components."
        known = "no latency is stated" if latency.mean is None else f"the mean is {show(latency.mean, 's')} or more"
        advice = " State the `latency` of its components." if latency.met is None else ""
        return f"{VERDICTS[latency.met]}: {known}.{advice}"
    least, most = show(latency.least, "s"), "" if latency.most is None else show(latency.most, "s")
    figure = f"at least {least}" if not most else least if least == most else f"between {least} and {most}"
    parts = [_verdict_with_figure(latency.met, figure)]
    if latency.spenders:
        times = [
            f"{spender.name} ({f'{spender.calls} x ' if spender.calls > 1 else ''}{show(spender.seconds, 's')})"
            for spender in latency.spenders[:SPENDERS]
        ]
        parts.append(f"It waits for {listed(times)}.")
    if enough := [
        f"{spender.name} in {show(spender.needs, 's')}" for spender in latency.spenders if spender.needs is not None
    ]:
        parts.append(f"To meet it, get answers from {' or '.join(enough)}.")
    return " ".join(parts)


def _format_chance(value: float) -> str:
    return "over 99%" if value > 0.995 else f"{100 * value:.0f}%"


def _format_count(value: float) -> str:
    return f"{value:,.0f}" if value >= 9.95 else f"{value:.2g}"


def _round_up_availability(value: float) -> float:
    """Round an availability up to the digits that `nines` shows, so that the shown figure is enough."""
    digit = 10.0 ** (math.floor(math.log10(max(1 - value, 1e-12))) - 1)
    return 1 - math.floor((1 - value) / digit + 1e-6) * digit


def nines(value: float) -> str:
    """Format an availability with two digits of its distance from 100%: 99.95%, 99.9987%."""
    unavailability = 1 - value
    if unavailability <= 1e-12:
        return "100%"
    digits = max(0, 1 - math.floor(math.log10(unavailability)) - 2)
    return f"{100 * value:.{digits}f}".rstrip("0").rstrip(".") + "%" if digits else f"{100 * value:.0f}%"


def _format_range(ends: Iterable[str]) -> str:
    """Return "a to b", or only "a" if the ends are equal."""
    return " to ".join(dict.fromkeys(ends))
