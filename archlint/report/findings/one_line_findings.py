"""The findings that the `text` format does not show whole: one line for each, or for each check if they are many."""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Callable, Iterable, Iterator, Sequence

from archlint.common.phrases import first_few
from archlint.plugin import INFO, Severity
from archlint.report.findings.folding import (
    MOST_PLACES,
    Fold,
    advice_mark,
    fold_repeats,
    place_of,
    separate_repeats,
    subject_of,
    subjects_by_place,
)
from archlint.report.findings.ranking import UNKNOWN_TECHNOLOGY
from archlint.report.style import paint, wrapped
lazy from archlint.engine.findings.results import ReportedFinding
lazy from archlint.report import RenderOptions

MOST_LISTED = 20
"""How many findings get a line of their own."""
_INDENT = "  "
_MOST_REPEAT_LINES = 10
_FEWEST_REPEAT_LINES = 3
"""The limit below an `info` finding, and in a crowded list."""


def short_lines(findings: Sequence[ReportedFinding], options: RenderOptions) -> Iterator[str]:
    """Yield a summary line for each ranked finding, followed by any repeats and advice on suppressing it."""
    is_crowded = sum(1 + len(finding.repeats) for finding in findings if finding.severity > INFO) > MOST_LISTED
    for first, *others in _groups(findings):
        yield from _entry(first, sum(1 + len(other.similar) for other in others), options)
        limit = _FEWEST_REPEAT_LINES if is_crowded or first.severity == INFO else _MOST_REPEAT_LINES
        yield from repeat_lines([first, *others], _INDENT * 2, options, limit)
        for hint in filter(None, dict.fromkeys(finding.how_to_accept for finding in (first, *others))):
            lines = wrapped(hint, options.columns, _INDENT * 2, _INDENT * 2)
            yield from (paint(line, "help", options.color) for line in lines)


def repeat_lines(
    findings: Sequence[ReportedFinding],
    indent: str,
    options: RenderOptions,
    limit: int = _MOST_REPEAT_LINES,
    details: Callable[[ReportedFinding], Iterable[str]] = lambda _: (),
) -> Iterator[str]:
    """Yield the other places of the first finding's mistake, then a line for each repeat that may need its own fix.

    Above the limit, the last line counts the rest.
    """
    first = findings[0]
    # Every printed ignore must belong to a finding that is shown.
    shows_all = _needs_extra_ignores(findings)
    if first.similar:
        yield from wrapped(f"Also at {_places(first.similar, shows_all)}.", options.columns, indent, indent + _INDENT)
    repeats = _repeats(findings)
    shown = repeats if shows_all or len(repeats) <= limit else repeats[: limit - 1]
    summaries = Counter(map(_in_short, (first, *(fold.finding for fold in shown))))
    for fold in shown:
        repeat = fold.finding
        summary = _in_short(repeat)
        if summaries[summary] > 1 and (subject := subject_of(repeat)):
            summary += f" ({subject})"
        severity = "" if repeat.severity == first.severity else f" ({repeat.severity.label})"
        text = f"Also {repeat.selector}{severity} at {repeat.file}:{repeat.place.line}: {summary}"
        if fold.others:
            text += f", and the same at {_places(fold.others, shows_all)}"
        yield from wrapped(text, options.columns, indent, indent + _INDENT)
        yield from details(repeat)
    if rest := sum(1 + len(fold.others) for fold in repeats[len(shown) :]):
        yield f"{indent}Also {rest:,} more (`--format json` lists all)"


def _repeats(findings: Sequence[ReportedFinding]) -> list[Fold]:
    """Return the repeats of the findings that share an entry, and of those that are similar to them."""
    first, *others = [member for finding in findings for member in (finding, *finding.similar)]
    if first.similar:
        return fold_repeats(Fold(first, tuple(others)))
    return [Fold(repeat) for repeat in separate_repeats([first, *others])]


def _places(findings: Sequence[ReportedFinding], shows_all: bool) -> str:
    """Return the places of the findings with their subjects. Above the limit, the rest are counted."""
    places = [f"{place} ({names})" if names else place for place, names in subjects_by_place(findings).items()]
    if shows_all or len(places) <= MOST_PLACES:
        return ", ".join(places)
    return f"{first_few(places, MOST_PLACES)} (`--format json` lists all)"


def _needs_extra_ignores(findings: Sequence[ReportedFinding]) -> bool:
    """Return whether the ignore comments name more rules than one per finding."""
    ignores = [ignore for finding in findings for ignore in finding.needed_ignores]
    rule_count = sum(len(ignore.selectors) for ignore in ignores)
    return rule_count > len(findings)


def _groups(findings: Sequence[ReportedFinding]) -> Iterator[list[ReportedFinding]]:
    """Yield the groups of findings that share an output line, the most severe first.

    Each finding gets its own line until a severity takes the total above `MOST_LISTED`. From that severity on, findings
    are grouped by rule.
    """
    count = 0
    for severity in reversed(Severity):
        of_severity = [finding for finding in findings if finding.severity == severity]
        count += len(of_severity)
        if count <= MOST_LISTED:
            yield from ([finding] for finding in of_severity)
            continue
        by_rule: defaultdict[str, list[ReportedFinding]] = defaultdict(list)
        for finding in of_severity:
            by_rule[finding.selector].append(finding)
        yield from by_rule.values()


def _entry(finding: ReportedFinding, others: int, options: RenderOptions) -> list[str]:
    """Return the place, the rule and the summary of a finding. Only a long summary takes a second line."""
    place = f"{place_of(finding)}:"
    title = f"{finding.severity.label} {finding.selector}{advice_mark(finding)}"
    text = _in_short(finding) + (f" (and {others:,} more like this)" if others else "")
    # The start is never broken, so that an editor finds the place.
    start = f"{_INDENT}{place} {title}"
    first, *rest = wrapped(text, options.columns, start, _INDENT * 2)
    painted = f"{_INDENT}{paint(place, 'strong', options.color)} {paint(title, finding.severity.label, options.color)}"
    return [painted + first.removeprefix(start), *rest]


def _in_short(finding: ReportedFinding) -> str:
    # This finding is never shown in full, and only its message suggests the correct name.
    if finding.code == UNKNOWN_TECHNOLOGY:
        return finding.message
    return finding.summary or finding.message
