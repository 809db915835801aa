"""`archlint headroom` as text: one screen."""

from __future__ import annotations

import datetime
from collections.abc import Iterable, Iterator, Sequence

from archlint.phrases import listed
from archlint.plugin import show
from archlint.queries.headroom import Filling, Headroom
from archlint.queries.walls import CapacityLimit
from archlint.report.answers.words import WIDTH, columns, wrapped
from archlint.report.style import visible

ROWS = 12
OPEN_ROWS = 3
DISKS = 3
NOTES = 2
SCREEN = 24
MESSAGES_CAN_WAIT = "Messages can wait: consumers are full by their mean load, lag or queue length"
RAISE = "to raise it"


def headroom_text(headroom: Headroom, *, every: bool = False, width: int = WIDTH) -> str:
    """Return the output of `archlint headroom`, cut to fit one screen. With `every`, list all limits."""
    if every:
        return _screen(headroom, headroom.walls, headroom.disks, len(headroom.open), width)
    # Open ceilings give way first, then the last rows of the table.
    sizes = [(ROWS, open_rows) for open_rows in range(OPEN_ROWS, 0, -1)]
    sizes += [(rows, 0) for rows in range(ROWS, ROWS // 2 - 1, -1)]
    disks = headroom.disks[:DISKS]
    texts = [_screen(headroom, headroom.walls[:rows], disks, open_rows, width) for rows, open_rows in sizes]
    return next((text for text in texts if text.count("\n") <= SCREEN), texts[-1])


def _screen(
    headroom: Headroom, walls: Sequence[CapacityLimit], disks: Sequence[Filling], open_rows: int, width: int
) -> str:
    """Return the verdict, a table of these limits and disks, and the notes, with at most `open_rows` open ceilings."""
    lines = [*_sentence_lines(verdict_sentences(headroom)), *_table_lines(walls, disks, width)]
    if len(walls) < len(headroom.walls):
        lines.append(f"and {len(headroom.walls) - len(walls)} more: --to {headroom.to:g}x lists all")
    lines += _sentence_lines((*_notes(headroom), *_doubts(headroom, open_rows)))
    return "\n".join(lines) + "\n"


def _sentence_lines(sentences: Iterable[str]) -> list[str]:
    return [line for sentence in sentences for line in wrapped(f"{sentence}.", indent="  ")]


def verdict_sentences(headroom: Headroom) -> Iterator[str]:
    """Yield what is over its limit, or what is full first, or why that is not known."""
    if headroom.other_limits:
        yield f"Over a limit, whatever the load: {listed(headroom.other_limits, most=3)}"
    if headroom.walls:
        yield _first_limit_text(headroom)
    elif not headroom.loaded:
        yield "No load is stated, so there is nothing to multiply: state `peak` of each flow"
    elif not headroom.is_complete:
        yield "The room to grow is not known"
    elif not headroom.other_limits:
        yield f"No load up to {headroom.to:g}x of today's fills a resource that the manifest states"
    yield from _behind_sentences(headroom)


def _behind_sentences(headroom: Headroom) -> Iterator[str]:
    """Yield which consumers fall behind before the first limit, and what the rows of consumers count."""
    first = min((wall.at for wall in headroom.walls), default=headroom.to)
    for group in [group for group in headroom.behind if group.at < max(first, 1)][:1]:
        when = "at the peak" if group.at < 1 else f"from {_format_multiple(group.at)} the peak"
        rates = f"it gets {show(group.peak, '/s')} at peak and handles {show(group.handled, '/s')}"
        yield f"{group.component} falls behind {when}: {rates}"
    if headroom.behind:
        yield MESSAGES_CAN_WAIT


def _first_limit_text(headroom: Headroom) -> str:
    """Return which components are full at the stated peak, or else which are full first."""
    first = headroom.walls[0]
    multiple = full_at_text(first)
    walls = (wall for wall in headroom.walls if wall.at <= 1 or full_at_text(wall) == multiple)
    names = list(dict.fromkeys(wall.component for wall in walls))
    subject = f"{listed(names, most=3)} {'is' if len(names) == 1 else 'are'}"
    zone = ", if each component loses its fullest zone" if headroom.after else ""
    if first.at <= 1:
        return f"{subject} full at the stated peak{zone}"
    scope = "" if headroom.is_complete else "Of the limits that are known, "
    return f"{scope}{subject} full first, at {multiple.replace('<', 'under ')} the stated peak{zone}"


def _table_lines(walls: Sequence[CapacityLimit], disks: Sequence[Filling], width: int) -> Iterator[str]:
    """Yield the table of limits. If it is wider than `width`, the field of each row gets a line of its own."""
    rows = [_table_row(limit) for limit in merge_by_date(walls, disks)]
    if not rows:
        return
    table = [("full at", "resource", "used today", "when", RAISE), *rows]
    if not disks and all(wall.month is None or wall.at <= 1 for wall in walls):
        table = [(*row[:3], row[4]) for row in table]  # no month is known
    lines = list(columns(table, ""))
    if max(map(len, lines)) <= width:
        yield from lines
        return
    head, *short_lines = columns([row[:-1] for row in table], "")
    yield head
    for line, row in zip(short_lines, rows, strict=True):
        yield line
        yield f"{' ' * head.index('resource')}  {RAISE}: {visible(row[-1])}"


def merge_by_date(walls: Sequence[CapacityLimit], disks: Sequence[Filling]) -> Iterator[CapacityLimit | Filling]:
    """Yield the capacity limits in their order, and each disk before the first limit that is reached later."""
    waiting = list(disks)
    for wall in walls:
        while waiting and wall.month is not None and waiting[0].month < wall.month:
            yield waiting.pop(0)
        yield wall
    yield from waiting


def _table_row(limit: CapacityLimit | Filling) -> tuple[str, ...]:
    """Return the cells for a capacity limit, or for a disk that fills up."""
    if isinstance(limit, Filling):
        return "", f"{limit.component} disk", _format_percent(limit.used), format_month(limit.month), "disk.size"
    return (
        full_at_text(limit),
        f"{limit.component} {limit.resource_name}",
        usage_text(limit),
        _when_full(limit),
        how_to_raise(limit),
    )


def _doubts(headroom: Headroom, open_rows: int) -> Iterator[str]:
    """Yield what may be full earlier than the table shows, what is assumed, and what to state next."""
    loaded = [limit for limit in headroom.open if limit.loaded]
    for limit in loaded[:open_rows]:
        yield f"Not known yet: {limit.component} is full if {limit.condition}"
    if hidden := loaded[open_rows:]:
        yield f"Limits that are not known yet, and not shown: {len(hidden)} (--to {headroom.to:g}x lists all)"
    if idle := [limit for limit in headroom.open if not limit.loaded]:
        names = list(dict.fromkeys(limit.component for limit in idle if limit.condition == idle[0].condition))
        subject = "It" if len(names) == 1 else "Each"
        yield f"No load is known of {listed(names, most=3)}. {subject} is full if {idle[0].condition}"
    if headroom.not_compared:
        yield f"Not checked, so something else may be full first: {listed(headroom.not_compared, most=3)}"
    if headroom.partly_known:
        yield f"May be full earlier, because the peak is not fully known: {listed(headroom.partly_known, most=4)}"
    if headroom.assumed_loads:
        yield f"Assumes: {listed(headroom.assumed_loads, most=3)}"
    if headroom.assumptions:
        yield f"Assumed: {', '.join(headroom.assumptions)}"
    if headroom.unknown:
        yield f"To see more, state the `capacity` of {listed(headroom.unknown, most=4)}"
    elif headroom.missing and not headroom.walls:
        yield f"To see more, state {listed([f'`{field}`' for field in headroom.missing[:3]])}"


def _notes(headroom: Headroom) -> Iterator[str]:
    """Yield what the table does not show: a note on the first limits, the limit of each flow, and lost zones."""
    yield from wall_notes(headroom.walls[:ROWS])
    first_limits: dict[str, CapacityLimit] = {}
    for wall in headroom.walls:
        for flow in wall.flows:
            first_limits.setdefault(flow, wall)
    if len({wall.component for wall in first_limits.values()}) > 1:
        limits = [f"{wall.component} for {flow} ({full_at_text(wall)})" for flow, wall in first_limits.items()]
        yield f"{'Full first' if headroom.is_complete else 'Full first, as far as known'}: {listed(limits, most=5)}"
    if headroom.stopped:
        yield f"Lost with one zone, at any load: {listed(headroom.stopped, most=5)}"


def wall_notes(walls: Sequence[CapacityLimit]) -> list[str]:
    """Return the notes of the first limits that have one."""
    return list(dict.fromkeys(wall.note for wall in walls if wall.note))[:NOTES]


def full_at_text(wall: CapacityLimit) -> str:
    """Return the multiple of today's peak at which a limit is full, such as "2.5x", or "any"."""
    if not wall.by_load:
        return "any"
    # Replicas are added before the old ones are full, so a resource that they fill is full earlier.
    return ("<" if wall.by_replicas and wall.at > 1 else "") + _format_multiple(wall.at)


def usage_text(wall: CapacityLimit) -> str:
    """Return how much of a limit is used today, such as "40% of 100"."""
    limit = wall.limit.partition(" (")[0]
    if wall.used is None:
        return "its limit is 0"
    return _format_percent(wall.used) + (f" of {limit}" if limit else "")


def _format_multiple(value: float) -> str:
    if 0.99 < value < 1.1:  # two digits would hide on which side of today it is
        return f"{value:.3g}x"
    return f"{value:.2g}x" if value < 10 else f"{value:.0f}x"


def _format_percent(used: float) -> str:
    return f"{100 * used:.0f}%"


def format_month(text: str) -> str:
    """Return "2027-03" as "Mar 2027"."""
    return datetime.date.fromisoformat(f"{text}-01").strftime("%b %Y")


def _when_full(wall: CapacityLimit) -> str:
    return "full today" if wall.at == 1 else when_passed(wall)


def when_passed(wall: CapacityLimit) -> str:
    """Return "over today", the month in which the load passes the limit, or "" if that is not known."""
    if wall.at < 1:
        return "over today"
    return "" if wall.month is None else format_month(wall.month)


def how_to_raise(wall: CapacityLimit) -> str:
    """Return the short name of the field that raises a limit, with a value that is enough if one is known.

    The field's component is named if it is not the component of the limit.
    """
    component, _, field = (wall.quota or wall.field).partition(".")[2].partition(".")
    if not field:
        return wall.field
    field = field if field.startswith("ceilings") else field.rpartition("].")[2]
    field = field.removeprefix(f"topics.{wall.component.rpartition('/')[2]}.")
    if component != wall.component.rpartition("/")[2] and not wall.component.startswith(component):
        field = f"{component} {field}"
    return f"{field}: {wall.enough}" if wall.enough and not wall.quota else field
