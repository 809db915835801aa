"""The line of a comment that says what a change costs."""

from __future__ import annotations

from collections.abc import Iterable, Iterator

from archlint.common.phrases import listed, listed_names
from archlint.queries.cost_change import Bill, CostChange, PriceGap
from archlint.report.analysis.cost_text import usd

MAX_SYSTEMS = 10
MAX_NAMES = 3
LARGE_SHARE = 0.1


def cost_lines(changes: Iterable[CostChange]) -> list[str]:
    """Return a line for each system whose cost changes or may change, up to `MAX_SYSTEMS`."""
    lines = [" ".join(_sentences(change)) for change in changes if _is_worth_a_line(change)]
    if len(lines) <= MAX_SYSTEMS:
        return lines
    return [*lines[:MAX_SYSTEMS], f"Costs change in {len(lines):,} systems in total (see `archlint cost`)."]


def is_large_increase(change: CostChange) -> bool:
    """Return whether the minimum or maximum cost rises by more than `LARGE_SHARE`.

    A new system also counts, as does a cost that may only have fallen because a price is now missing.
    """
    before = change.before
    after = change.after
    if before is None or change.is_false_saving:
        return True
    ends = ((before.least, after.least), (before.most, after.most))
    return any(new - old > LARGE_SHARE * old for old, new in ends)


def _is_worth_a_line(change: CostChange) -> bool:
    """Return whether a system's cost is new, has changed, or has new parts without a price."""
    if change.before is None or not change.before.most:
        return bool(change.after.most)
    return bool(change.new_gaps) or _format_bill(change.before) != _format_bill(change.after)


def _sentences(change: CostChange) -> Iterator[str]:
    """Yield the monthly cost before and after a change, and which parts have no price."""
    title = f"Monthly cost of '{change.system}'" if change.system else "Monthly cost"
    after = "unknown" if change.is_false_saving else _total_text(change.after)
    if change.before is not None and _format_bill(change.before) == _format_bill(change.after):
        yield f"{title}: no price for {_gaps_text(change.new_gaps)}."
        return
    if change.before is None:
        yield f"{title}: {after}."
    elif change.new_gaps or change.closed_gaps:
        yield f"{title}: {_total_text(change.before)} → {after}."
    else:
        yield f"{title}: {_total_text(change.before)} → {after} ({_difference_text(change.before, change.after)})."
    if change.new_gaps:
        yield f"Unpriced after this change: {_gaps_text(change.new_gaps)}."
    named = {gap.name for gap in change.new_gaps}
    if closed := [gap for gap in change.closed_gaps if gap.name not in named]:
        yield f"Unpriced before this change: {_gaps_text(closed)}."
    if others := list(dict.fromkeys(gap.name for gap in change.after.gaps if gap.name not in named)):
        yield f"Not fully priced: {listed_names(others, most=MAX_NAMES + 1)}."


def _format_bill(bill: Bill) -> str:
    return usd(bill.least, bill.most)


def _total_text(bill: Bill) -> str:
    """Return the amount of a bill. If prices are missing, say "at least" or "unknown"."""
    if not bill.gaps:
        return _format_bill(bill)
    return f"at least {_format_bill(bill)}" if bill.most else "unknown"


def _difference_text(before: Bill, after: Bill) -> str:
    """Return text such as `+6,880 USD, mostly 'loans'`. For ranges, give the difference at each end."""
    max_change = after.most - before.most
    min_change_text = _signed_usd(after.least - before.least)
    max_change_text = _signed_usd(max_change)
    if min_change_text != max_change_text:
        ends = []
        if after.least - before.least:
            ends.append(f"{min_change_text} at minimum scale")
        if max_change:
            ends.append(f"{max_change_text} at maximum scale")
        return ", ".join(ends)
    shares_of_change = {
        name: (after.parts.get(name, 0) - before.parts.get(name, 0)) / max_change
        for name in (*after.parts, *before.parts)
    }
    largest = max(shares_of_change, key=shares_of_change.__getitem__)
    return f"{max_change_text}, mostly '{largest}'" if shares_of_change[largest] > 0.5 else max_change_text


def _signed_usd(amount: float) -> str:
    return f"{'-' if amount < 0 else '+'}{usd(abs(amount))}"


def _gaps_text(gaps: Iterable[PriceGap]) -> str:
    """Return the names of the parts without a price, each with its reason."""
    reasons: dict[str, str] = {}
    for gap in gaps:
        reasons.setdefault(gap.name, gap.reason)
    return listed([f"'{name}' ({reason})" for name, reason in reasons.items()], most=MAX_NAMES + 1)
