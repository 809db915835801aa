"""`archlint headroom` as text."""

from __future__ import annotations

import math
from collections.abc import Iterator, Sequence

from archlint.analysis.formulas.utilisation import BUSY
from archlint.analysis.limits.forecasts import Forecast
from archlint.common.phrases import listed, listed_fields, listed_names, upper_first
from archlint.manifest.field_paths import item_route, route_below, split_route
from archlint.plugin import show
from archlint.queries.assumed_loads import assumes_line
from archlint.queries.bottlenecks import CapacityLimit
from archlint.queries.bottlenecks.capacity_limit import format_multiple
from archlint.queries.headroom import FillingDisk, Headroom
from archlint.report import RenderOptions
from archlint.report.analysis.layout import (
    PLAIN,
    TRUNCATED_ROWS,
    assumption_notes,
    bullets,
    omitted_lines,
    paragraph,
    screen,
    section,
    shown,
)
from archlint.report.analysis.table import Cell, Column, Row, table

MESSAGES_CAN_WAIT = (
    "Queues absorb peaks, so a consumer builds a backlog before its max load. That is based on its sustained usage: "
    "the rate it needs for its average load, allowed lag or queue length"
)
_COLUMNS = (
    Column("Resource"),
    Column("Max load", is_numeric=True),
    Column("Usage at peak"),
    Column("Projected"),
    Column("Setting"),
)


def headroom_text(headroom: Headroom, options: RenderOptions = PLAIN, *, every: bool = False) -> str:
    """Return the first bottleneck, a table of the limits, and notes. With `every`, a long table isn't truncated."""
    result, others = _headline(headroom, options)
    limits = headroom.limits if every else shown(headroom.limits)
    disks = headroom.disks if every else shown(headroom.disks)
    lines = table(_COLUMNS, _rows(limits, disks, headroom), options)
    if not every:
        lines += omitted_lines(headroom.limits, options) + omitted_lines(headroom.disks, options)
    return screen(
        paragraph(result, options, _result_role(headroom)),
        lines,
        section("Also", bullets(others, options), options),
        section("Not checked (these may saturate earlier)", bullets(_unchecked_limits(headroom), options), options),
        section("Notes", bullets(_notes(headroom, limits), options), options),
    )


def _headline(headroom: Headroom, options: RenderOptions) -> tuple[str, list[str]]:
    """Return as much of the verdict as fits on two lines, and the sentences that it leaves out."""
    verdict = list(verdict_sentences(headroom))
    # Each choice is (headline sentences, omitted sentences), from the longest headline to the shortest.
    choices = [(verdict[:count], verdict[count:]) for count in range(len(verdict), 0, -1)]
    if summary := _short_verdict(headroom):
        choices.append(([summary], verdict))
    for sentences, omitted in choices:
        headline = " ".join(f"{sentence}." for sentence in sentences)
        if len(paragraph(headline, options)) <= 2:
            return headline, omitted
    return headline, omitted  # none fits, so use the shortest


def _short_verdict(headroom: Headroom) -> str:
    """Return the verdict in a few words, or "" if no limit is known."""
    if any(_zone_outage_sentences(headroom)):
        return "A zone loss takes down part of the system"
    if headroom.exceeded_today or (headroom.other_limits and not headroom.limits):
        return "Over a limit"
    if not headroom.limits:
        return ""
    first = headroom.limits[0]
    assumes_zone_loss = bool(headroom.after)
    zone = " without a zone" if assumes_zone_loss else ""
    return f"'{first.component}' saturates first{zone} (max load: {full_at_text(first)})"


def _result_role(headroom: Headroom) -> str:
    """Return the verdict's colour role: that of the worst limit, or error if something fails at any load."""
    if headroom.other_limits or headroom.zone_outages:
        return "error"
    return next(filter(None, map(_limit_role, headroom.limits)), "strong")


def _limit_role(limit: CapacityLimit) -> str:
    """Return a limit's colour role: error if today's peak reaches it, warning if its utilisation is above `BUSY`."""
    if limit.at <= 1:
        return "error"
    return "warning" if limit.at * BUSY < 1 else ""


def verdict_sentences(headroom: Headroom) -> Iterator[str]:
    """Yield what is already over its limit and the first bottleneck, or why that is unknown."""
    yield from _zone_outage_sentences(headroom)
    if headroom.exceeded_today:
        yield f"Over a limit: {listed(headroom.exceeded_today, most=3)}"
    if headroom.limits:
        yield _first_limit_text(headroom)
    elif not headroom.loaded:
        yield "Headroom is unknown because no load is declared. Set `peak` on each flow"
    elif not headroom.is_complete and not headroom.checked:
        yield "Headroom is unknown"
    elif not headroom.is_complete:
        yield f"No known bottleneck in {listed_names(headroom.checked, most=3)} at up to {headroom.to:g}x peak load"
    elif not headroom.other_limits:
        yield f"No declared resource is saturated at up to {headroom.to:g}x peak load"
    if headroom.exceeded_at_full_scale:
        yield upper_first(listed(headroom.exceeded_at_full_scale, most=3))
    yield from _lagging_consumers(headroom)


def _zone_outage_sentences(headroom: Headroom) -> Iterator[str]:
    """Yield what each zone's loss stops, unless the saturated rows already show why."""
    saturated = {limit.component for limit in headroom.limits if limit.is_saturated}
    zones_by_effect: dict[str, list[str]] = {}
    for outage in headroom.zone_outages:
        if not outage.overloaded or not saturated.issuperset(outage.overloaded):
            zones_by_effect.setdefault(outage.effect, []).append(outage.zone)
    for effect, zones in zones_by_effect.items():
        yield f"Losing zone {listed_names(zones, 'or', most=3)} {effect}"


def _lagging_consumers(headroom: Headroom) -> Iterator[str]:
    """Yield the first three consumers that fall behind before any limit is reached."""
    first_limit_at = min((limit.at for limit in headroom.limits), default=headroom.to)
    # `at` is a multiple of peak load. Below 1, a consumer already lags today.
    lagging = [group for group in headroom.behind if group.at < max(first_limit_at, 1)]
    for group in lagging[:3]:
        when = "at peak" if group.at < 1 else f"from {format_multiple(group.at)} peak load"
        rates = f"it receives {show(group.peak, '/s')} at peak and can handle {show(group.handled, '/s')}"
        if group.is_uneven:
            rates += " before its busiest consumer is saturated"
        yield f"'{group.component}' builds a backlog {when} ({rates})"


def _first_limit_text(headroom: Headroom) -> str:
    """Return the resources that are saturated at peak, or otherwise those that saturate first."""
    first = headroom.limits[0]
    multiple = full_at_text(first)
    saturated = [limit for limit in headroom.limits if limit.is_saturated]
    limits = saturated or [limit for limit in headroom.limits if full_at_text(limit) == multiple]
    names = (f"'{limit.component}' {limit.resource_title}{_while_up(limit, headroom)}" for limit in limits)
    resources = listed(list(dict.fromkeys(names)), most=3)
    zone = " if each component loses its largest zone" if headroom.after else ""
    if saturated:
        # An assumed load is no proof, so it doesn't fail `--fail-on error` either.
        verdict = "May be saturated" if all(limit.estimated for limit in saturated) else "Saturated"
        fits_peak = [limit.fits_at_peak_only for limit in saturated]
        when = "below" if all(fits_peak) else "at"
        if any(fits_peak) and not all(fits_peak):
            when = "at or below"
        return f"{verdict} {when} today's peak load{zone}: {resources}"
    label = "First bottleneck" if headroom.is_complete else "First known bottleneck"
    return f"{label}{zone}: {resources}, at {full_at_text(first, below='under ')} peak load"


def _while_up(limit: CapacityLimit, headroom: Headroom) -> str:
    """Return a qualifier for the limit of a component that a zone loss can take down, or ""."""
    return " (while up)" if limit.component in headroom.stopped else ""


def merge_by_date(
    limits: Sequence[CapacityLimit], disks: Sequence[FillingDisk]
) -> Iterator[CapacityLimit | FillingDisk]:
    """Yield the capacity limits in their order, and each disk before the first limit that is reached later."""
    waiting = list(disks)
    for limit in limits:
        while waiting and limit.month is not None and waiting[0].month < limit.month:
            yield waiting.pop(0)
        yield limit
    yield from waiting


def _rows(limits: Sequence[CapacityLimit], disks: Sequence[FillingDisk], headroom: Headroom) -> list[Row]:
    """Return a table row for each limit and filling disk: resource, max load, usage, projected date and setting."""
    by_date = list(merge_by_date(limits, disks))
    has_dates = any(entry.month for entry in by_date)
    shares = [*(limit.used_at_peak or 0 for limit in limits), *(disk.used for disk in disks)]
    percent_width = len(_format_percent(max(shares, default=0)))
    rows: list[Row] = []
    for entry in by_date:
        if isinstance(entry, FillingDisk):
            used = _format_percent(entry.used).rjust(percent_width)
            rows.append((f"{entry.component} disk", "-", used, forecast_text(entry.forecast), "disk.size"))
        else:
            resource = f"{entry.component} {entry.resource_title}{_while_up(entry, headroom)}"
            max_load = Cell(full_at_text(entry), _limit_role(entry))
            reached = when_passed(entry) if has_dates else ""
            usage = usage_text(entry, percent_width) + (" (assumed)" if entry.estimated else "")
            rows.append((resource, max_load, usage, reached, how_to_raise(entry)))
    return rows


def _unchecked_limits(headroom: Headroom) -> Iterator[str]:
    """Yield the limits that have no row because a value is missing."""
    without_load: dict[str, list[str]] = {}
    for limit in headroom.open:
        if limit.loaded:
            yield f"'{limit.component}' is saturated if {limit.condition}"
        else:
            without_load.setdefault(limit.condition, []).append(limit.component)
    for condition, components in without_load.items():
        names = dict.fromkeys(components)
        subject = "It" if len(names) == 1 else "Each"
        yield f"The load on {listed_names(names, most=3)} is unknown. {subject} is saturated if {condition}"
    yield from headroom.not_compared
    if headroom.unknown:
        pronoun = "them" if len(headroom.unknown) > 1 else "it"
        yield f"Set `capacity` on {listed_names(headroom.unknown, most=TRUNCATED_ROWS)} to include {pronoun}"


def _notes(headroom: Headroom, limits: Sequence[CapacityLimit]) -> Iterator[str]:
    yield from limit_notes(limits)
    yield from projection_notes((*limits, *headroom.disks))
    if any(limit.by_replicas and limit.by_load and limit.at > 1 for limit in limits):
        yield "A max load with `<` is an upper bound, because every added replica opens more connections"
    if headroom.after and limits:
        yield "Rows show usage after automatic failovers. For overloads until then, run `archlint impact --zone NAME`"
    if headroom.autoscaled:
        yield f"The capacity of {listed_names(headroom.autoscaled, most=4)} is counted at `replicas.max`"
    for name, used in headroom.near_limit.items():
        yield (
            f"'{name}' is at {_format_percent(used)} of its limit at peak, but its callers don't send enough "
            f"to exceed it at up to {headroom.to:g}x peak load. Check it again before you scale them"
        )
    yield from _bottlenecks_by_flow(headroom)
    if headroom.behind:
        yield MESSAGES_CAN_WAIT
    if headroom.partly_known:
        names = listed_names(headroom.partly_known, most=4)
        yield f"{names} may saturate earlier, because only part of the peak load is known"
    yield from assumes_line(headroom.assumed_loads)
    yield from assumption_notes(headroom.assumptions)
    if headroom.missing and not headroom.limits and not headroom.unknown:
        yield f"To check more limits, set {listed_fields(headroom.missing[:3])}"
    if any(limit.enough for limit in limits):
        yield "For values to set, run `archlint check --format full`"


def _bottlenecks_by_flow(headroom: Headroom) -> Iterator[str]:
    """Yield each flow's first bottleneck, unless it is the same for all flows."""
    first_limits: dict[str, CapacityLimit] = {}
    for limit in headroom.limits:
        for flow in filter(limit.is_bottleneck_of, limit.flows):
            first_limits.setdefault(flow, limit)
    if len({limit.component for limit in first_limits.values()}) > 1:
        descriptions = [
            f"'{limit.component}' for '{flow}' ({full_at_text(limit)})" for flow, limit in first_limits.items()
        ]
        yield f"First {'' if headroom.is_complete else 'known '}bottleneck per flow: {listed(descriptions, most=5)}"


def limit_notes(limits: Sequence[CapacityLimit]) -> list[str]:
    """Return the notes that explain these rows."""
    notes = list(dict.fromkeys(limit.note for limit in limits if limit.note))
    if names := dict.fromkeys(limit.component for limit in limits if _is_nonlinear(limit)):
        notes.append(
            f"Usage of {listed_names(names, most=4)} isn't proportional to peak load, "
            "because of autoscaling, fixed usage or a limit upstream"
        )
    return notes


def _is_nonlinear(limit: CapacityLimit) -> bool:
    """Return whether a row's max load isn't the inverse of its usage, and no other note says why."""
    if limit.used is None or limit.by_replicas or not limit.by_load or limit.fits_at_peak_only:
        return False
    return not math.isclose(limit.used * limit.at, 1, rel_tol=0.01)


def full_at_text(limit: CapacityLimit, *, below: str = "<") -> str:
    """Return the multiple of today's peak at which a limit is reached, such as "2.5x", or "exceeded" at any load."""
    if not limit.by_load:
        return "exceeded"
    # Replicas are added before the old ones are full, so a resource that they fill is full earlier.
    return (below if limit.by_replicas and limit.at > 1 else "") + format_multiple(limit.at)


def usage_text(limit: CapacityLimit, percent_width: int = 0) -> str:
    """Return how much of a limit is used today, such as "40% of 100"."""
    if limit.used is None:
        return "the limit is 0"
    peak = _format_percent(limit.used_at_peak or 0.0)
    text = peak.rjust(percent_width)
    # The amount is the whole group's, so the busiest consumer's usage isn't a share of it.
    if limit.amount and not limit.is_of_busiest:
        text += f" of {limit.amount}"
    sustained = _format_percent(limit.used)
    return text if sustained == peak else f"{text} ({sustained} sustained)"


def _format_percent(used: float) -> str:
    return f"{100 * used:.0f}%"


def forecast_text(forecast: Forecast) -> str:
    """Return the table cell for a forecast: "now", "Mar 2027" or "in more than 2 years"."""
    if not forecast.months:
        return "now"
    return forecast.when(f"{forecast.date:%b %Y}" if forecast.date else "")


def projection_notes(limits: Sequence[CapacityLimit | FillingDisk]) -> Iterator[str]:
    """Yield the date of the values that the table shows and projects from, unless they are today's."""
    forecasts = filter(None, (limit.forecast for limit in limits))
    if dates := sorted({str(forecast.since) for forecast in forecasts if forecast.as_of}):
        yield f"Usage is as of {listed(dates)}, and dates are projected from then at the declared growth"


def when_passed(limit: CapacityLimit) -> str:
    """Return "now", the month in which the load reaches the limit, or "" if that is unknown."""
    if limit.at <= 1:
        return "now"
    return "" if limit.forecast is None else forecast_text(limit.forecast)


def how_to_raise(limit: CapacityLimit) -> str:
    """Return the field that raises a limit in short form. A quota's field is preferred.

    For example, `services.api.calls[db].pool.size` gives `pool.size` in the row of 'api', and `api pool.size` in the
    row of 'db'.
    """
    route = limit.quota or limit.field
    # Drop the section and the component's name, then whatever else the row already shows.
    field = route_below(route, 2)
    if not field:
        return limit.field
    _, component, *keys = split_route(route)
    _, _, topic_name = limit.component.rpartition("/")  # a topic's row is named `broker/topic`
    if keys[:2] == ["topics", topic_name]:
        field = route_below(field, 2) or field
    # Shorten `calls[db].pool.size` to `pool.size`. A ceiling keeps its name.
    if not keys[0].startswith("ceilings"):
        field = field.removeprefix(f"{item_route(field)}.")
    return field if component in limit.component.split("/") else f"{component} {field}"
