"""The findings that the `text` format does not show whole: one line for each, or for each check if they are many."""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Callable, Hashable, Iterable, Iterator, Sequence
from functools import partial

from msgspec.structs import replace

from archlint.common.phrases import first_few, listed
from archlint.engine.findings.grouping import summary_key
from archlint.plugin import INFO, Severity
from archlint.report.findings.folding import (
    MOST_PLACES,
    Fold,
    advice_mark,
    fold_by,
    lines_of,
    place_of,
    repeats_of_missing_probes,
    repeats_of_timeouts,
    same_cause_sentence,
    separate_repeats,
    subject_beside,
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
    for first, *others in _groups(_told_apart(findings)):
        yield from _entry(first, sum(1 + len(other.similar) for other in others), options)
        limit = _FEWEST_REPEAT_LINES if is_crowded or first.severity == INFO else _MOST_REPEAT_LINES
        yield from repeat_lines([first, *others], _INDENT * 2, options, limit)
        for hint in filter(None, dict.fromkeys(finding.how_to_accept for finding in (first, *others))):
            lines = wrapped(hint, options.columns, _INDENT * 2, _INDENT * 2)
            yield from (paint(line, "help", options.color) for line in lines)


def _told_apart(findings: Sequence[ReportedFinding]) -> list[ReportedFinding]:
    """Return the findings, without the summaries of those whose lines would otherwise be the same."""

    def line_of(finding: ReportedFinding) -> Hashable:
        return finding.file, finding.place, finding.selector, finding.summary

    counts = Counter(map(line_of, findings))
    return [replace(finding, summary="") if counts[line_of(finding)] > 1 else finding for finding in findings]


def repeat_lines(
    findings: Sequence[ReportedFinding],
    indent: str,
    options: RenderOptions,
    limit: int = _MOST_REPEAT_LINES,
    details: Callable[[ReportedFinding], Iterable[str]] | None = None,
) -> Iterator[str]:
    """Yield the other places of the first finding's mistake, then a line for each repeat that may need its own fix.

    Without `details`, repeats that read alike share a line. Above the limit, the last line counts the rest.
    """
    first = findings[0]
    members = [member for finding in findings for member in (finding, *finding.similar)]
    # Every printed ignore must belong to a finding that is shown.
    shows_all = _needs_extra_ignores(findings)
    if first.similar:
        places = _places(first.similar, first, shows_all)
        yield from wrapped(f"Also at {places}.", options.columns, indent, indent + _INDENT)
    shows_fixes = details is not None
    repeats = separate_repeats(members, shows_fixes=shows_fixes)
    folds = [Fold(repeat) for repeat in repeats] if shows_fixes else _fold_alike(repeats)
    shown = folds if shows_all or len(folds) <= limit else folds[: limit - 1]
    summaries = Counter(map(_in_short, (first, *(fold.finding for fold in shown))))
    for fold in shown:
        text = _repeat_text(fold, first, is_ambiguous=summaries[_in_short(fold.finding)] > 1)
        yield from wrapped(text, options.columns, indent, indent + _INDENT)
        yield from details(fold.finding) if details else ()
    if rest := sum(1 + len(fold.others) for fold in folds[len(shown) :]):
        yield f"{indent}Also {rest:,} more (`--format json` lists all)"
    if not shows_fixes and (of_probes := repeats_of_missing_probes(members)):
        rules = listed(list(dict.fromkeys(repeat.selector for repeat in of_probes)))
        yield from wrapped(f"Same cause: {rules}.", options.columns, indent, indent + _INDENT)
    if sentence := same_cause_sentence(repeats_of_timeouts(members, shows_fixes=shows_fixes)):
        yield from wrapped(sentence, options.columns, indent, indent + _INDENT)


def _fold_alike(repeats: Iterable[ReportedFinding]) -> list[Fold]:
    """Return the repeats in their order. Those of one severity whose summaries differ only in names are one fold."""
    return fold_by(repeats, lambda repeat: (summary_key(repeat), repeat.severity))


def _repeat_text(fold: Fold, first: ReportedFinding, *, is_ambiguous: bool) -> str:
    """Return the line for repeats of `first` that read alike. `is_ambiguous` means that another has their summary."""
    repeat = fold.finding
    members = (repeat, *fold.others)
    summary = _in_short(repeat)
    severity = "" if repeat.severity == first.severity else f" ({repeat.severity.label})"
    start = f"Also {repeat.selector}{severity} at"
    if fold.others and summary_key(repeat) == summary_key(first):
        return f"{start} {lines_of(members, partial(subject_beside, first=first))}"
    if any(_in_short(other) != summary for other in fold.others):
        others = lines_of(fold.others, partial(subject_beside, first=repeat))
        return f"{start} {lines_of([repeat])}: {summary}, and the same at {others}"
    if is_ambiguous and not fold.others and (subject := subject_of(repeat)):
        summary += f" ({subject})"
    return f"{start} {lines_of(members)}: {summary}"


def _places(findings: Sequence[ReportedFinding], first: ReportedFinding, shows_all: bool) -> str:
    """Return the places of the findings that are like `first`, with their subjects. The last are only counted."""
    subject = partial(subject_beside, first=first)
    if first.severity == INFO and not shows_all and len(findings) > _FEWEST_REPEAT_LINES:
        return lines_of(findings, subject, most=_FEWEST_REPEAT_LINES)
    subjects = subjects_by_place(findings, subject=subject)
    places = [f"{place} ({names})" if names else place for place, names in subjects.items()]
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
