"""Shows what breaks first as load grows: each limit as a bar, on a scale of multiples of today's load."""

from __future__ import annotations

import math
from collections.abc import Iterator

from archlint.queries.assumed_loads import assumes_line
from archlint.queries.bottlenecks import CapacityLimit
from archlint.queries.headroom import MAX_MULTIPLE, FillingDisk
from archlint.queries.review import Review
from archlint.report.analysis.headroom_text import (
    MESSAGES_CAN_WAIT,
    forecast_text,
    full_at_text,
    how_to_raise,
    limit_notes,
    merge_by_date,
    projection_notes,
    usage_text,
    when_passed,
)
from archlint.report.analysis.words import rough_share
from archlint.report.html.markup import Html, tag
from archlint.report.html.words import notes, section, table

TICKS = (0.25, 0.5, 1, 2, 4, 8)
MIN_MULTIPLE = 0.2
SHOWN = 14


def limits(review: Review) -> Html | str:
    """Return the section on capacity limits and filling disks, or "" if there are none."""
    bottlenecks = review.headroom.limits
    disks = review.headroom.disks
    if not bottlenecks and not disks:
        return ""
    heads = (tag("td"), tag("td"), _axis_cell(), "Usage at peak", "Setting", "Projected")
    rows = [
        tuple(_limit_cells(limit) if isinstance(limit, CapacityLimit) else _disk_cells(limit))
        for limit in merge_by_date(bottlenecks[:SHOWN], disks)
    ]
    explanations = ["Each bar ends at the multiple of peak load that saturates the resource"]
    explanations += limit_notes(bottlenecks[:SHOWN])
    explanations += projection_notes((*bottlenecks[:SHOWN], *disks))
    if review.headroom.behind:
        explanations.append(MESSAGES_CAN_WAIT)
    explanations += assumes_line(review.headroom.assumed_loads)
    if omitted := len(bottlenecks[SHOWN:]):
        explanations.append(f"Run `archlint headroom` to see {omitted} more, up to {MAX_MULTIPLE:g}x peak load")
    return section("headroom", "Headroom and bottlenecks", "", table(heads, rows, "walls"), notes(explanations))


def _axis_cell() -> Html:
    """Return the header cell that labels the multiples of peak load above the bars."""
    labels = (
        tag("span", f"{tick:g}x", style=f"left:{_position(tick):.2f}%", class_="one" if tick == 1 else None)
        for tick in TICKS
    )
    return tag("td", labels, class_="bar")


def _position(multiple: float) -> float:
    """Return where a multiple of the load lies on the logarithmic scale, in percent from the left."""
    low = math.log(MIN_MULTIPLE)
    high = math.log(MAX_MULTIPLE * 1.2)
    return 100 * (math.log(min(max(multiple, MIN_MULTIPLE), MAX_MULTIPLE)) - low) / (high - low)


def _limit_cells(limit: CapacityLimit) -> Iterator[Html]:
    """Yield the table cells of a capacity limit."""
    # The bar runs between today's peak (1x) and the multiple of it that reaches the limit.
    left, right = sorted((_position(limit.at), _position(1)))
    exceeded_class = "past" if limit.at < 1 else None
    bar = tag("b", class_=exceeded_class, style=f"left:{left:.2f}%;width:{right - left:.2f}%")
    yield tag("td", full_at_text(limit), class_="n bad" if exceeded_class else "n")
    yield tag("th", limit.component, tag("span", f" {limit.resource_title}"), scope="row")
    yield tag("td", bar, class_="bar", style=f"--one:{_position(1):.2f}%")
    yield tag("td", usage_text(limit), class_="why")
    yield tag("td", tag("code", how_to_raise(limit), title=limit.field), class_="why")
    yield tag("td", when_passed(limit), class_="bad" if exceeded_class else None)


def _disk_cells(disk: FillingDisk) -> Iterator[Html]:
    """Yield the table cells of a filling disk. It has no bar, because data fills it, not load."""
    yield tag("td", class_="n")
    yield tag("th", disk.component, tag("span", " disk"), scope="row")
    yield tag("td", class_="bar", style=f"--one:{_position(1):.2f}%")
    yield tag("td", rough_share(disk.used), class_="why")
    yield tag("td", tag("code", "disk.size"), class_="why")
    yield tag("td", forecast_text(disk.forecast))
