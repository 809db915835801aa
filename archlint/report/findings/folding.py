"""Folds many findings with one cause into one entry: the first finding, a count and the first places."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Callable, Container, Hashable, Iterable, Sequence

from msgspec import Struct
from msgspec.structs import replace

from archlint.common.phrases import abridged, first_few, listed
from archlint.engine.findings.grouping import cause_key, kind_of_fix, short_form_key, similarity_key
from archlint.engine.reporting.causes import (
    distinct_findings,
    is_about_a_timeout,
    is_missing_probe,
    is_source_line_cause,
    shared_value_cause,
)
from archlint.manifest.field_paths import item_of, item_route
from archlint.manifest.models import EDGE_KEYS
from archlint.report.findings.ranking import rank_findings, split_manifest_errors
from archlint.report.style import visible
from archlint.system.naming import name_flows
lazy from archlint.engine.findings.results import AdvisedValue, RelatedPlace, ReportedFinding

LARGEST_UNFOLDED = 10
PLACES_SHOWN = 5
_MOST_AFFECTED = 4
MOST_PLACES = 20
"""How many further places of a repeated mistake the `text` format lists."""


class Fold(Struct, frozen=True):
    """A finding that is shown, and the findings with the same cause that it represents."""

    finding: ReportedFinding
    others: tuple[ReportedFinding, ...] = ()

    @property
    def places(self) -> str:
        """Return `14 more with the same cause: shop.yaml:3:5, ...`, or "" if there are no others."""
        if not self.others:
            return ""
        shown = ", ".join(map(named_place, self.others[:PLACES_SHOWN]))
        rest = len(self.others) - PLACES_SHOWN
        more = f" and {rest:,} more" if rest > 0 else ""
        return f"{len(self.others):,} more with the same cause: {shown}{more}"


def place_of(finding: ReportedFinding | RelatedPlace) -> str:
    """Return the place of a finding as `file:line:column`."""
    return f"{visible(finding.file)}:{finding.place.line}:{finding.place.column}"


def advice_mark(finding: ReportedFinding) -> str:
    """Return " (advice)" for a warning or an error that can't fail the run, and otherwise ""."""
    return " (advice)" if finding.is_advice else ""


def subject_of(finding: ReportedFinding, *, is_quoted: bool = False) -> str:
    """Return the component or object of a finding, or a call such as `api -> stripe`."""
    owner = _short_name(finding.component) or str(finding.address or "")
    link = item_of(finding.path, EDGE_KEYS)
    names = filter(None, (owner, _short_name(link.name) if link else ""))
    arrow = " <- " if link and link.list_key == "consumes" else " -> "
    return visible(arrow.join(f"'{name}'" if is_quoted else name for name in names))


def subject_beside(finding: ReportedFinding, first: ReportedFinding) -> str:
    """Return the subject of a finding, without the component of a call if `first` has named it."""
    link = item_of(finding.path, EDGE_KEYS)
    if link is None or finding.component != first.component:
        return subject_of(finding)
    return visible(_short_name(link.name))


def _short_name(name: str) -> str:
    """Return `orders` for `orders/orders`, because an imported queue is a broker with one topic of the same name."""
    broker, _, topic = name.partition("/")
    return broker if broker == topic else name


def named_place(finding: ReportedFinding) -> str:
    """Return the place of a finding with its subject, such as `shop.yaml:3:5 (api)`."""
    subject = subject_of(finding)
    return f"{place_of(finding)} ({subject})" if subject else place_of(finding)


def subjects_by_place(
    findings: Iterable[ReportedFinding],
    place: Callable[[ReportedFinding], str] = place_of,
    subject: Callable[[ReportedFinding], str] = subject_of,
) -> dict[str, str]:
    """Return each place once with its subjects, such as `api, web` for a default that both use."""
    subjects: dict[str, list[str]] = {}
    for finding in findings:
        subjects.setdefault(place(finding), []).append(subject(finding))
    return {text: first_few(list(dict.fromkeys(filter(None, names))), PLACES_SHOWN) for text, names in subjects.items()}


def lines_of(
    findings: Iterable[ReportedFinding],
    subject: Callable[[ReportedFinding], str] = lambda _: "",
    most: int = MOST_PLACES,
) -> str:
    """Return the findings' lines with each file named once, such as `shop.yaml:3 (db), 9 (cache)`."""
    by_file: dict[str, list[ReportedFinding]] = {}
    for finding in findings:
        by_file.setdefault(finding.file, []).append(finding)
    places = []
    for file, in_file in by_file.items():
        subjects = subjects_by_place(in_file, lambda finding: str(finding.place.line), subject)
        first, *others = (f"{line} ({names})" if names else line for line, names in subjects.items())
        places += [f"{visible(file)}:{first}", *others]
    return abridged(places, most)


def fold_by(findings: Iterable[ReportedFinding], key: Callable[[ReportedFinding], Hashable]) -> list[Fold]:
    """Return the findings in their order, with those that have the same key as one fold."""
    groups: dict[Hashable, list[ReportedFinding]] = {}
    for finding in findings:
        groups.setdefault(key(finding), []).append(finding)
    return [Fold(first, tuple(others)) for first, *others in groups.values()]


def fold_findings(findings: Iterable[ReportedFinding]) -> tuple[Fold, ...]:
    """Return the unsuppressed findings in order, with each large group of one cause folded into its first."""
    return _folds(distinct_findings(findings))


def fold_worst_first(findings: Iterable[ReportedFinding]) -> tuple[Fold, ...]:
    """Return the findings folded by cause: manifest errors first, then the others from worst to mildest."""
    errors, others = split_manifest_errors(distinct_findings(findings, one_fix_resolves))
    return _folds([*errors, *rank_findings(others)])


def _folds(findings: Sequence[ReportedFinding]) -> tuple[Fold, ...]:
    """Return a fold for each finding, except that the first finding of a large group stands for the others."""
    keys = [cause_key(finding) for finding in findings]
    groups: defaultdict[Hashable, list[ReportedFinding]] = defaultdict(list)
    for finding, key in zip(findings, keys, strict=True):
        groups[key].append(finding)
    folds = []
    for finding, key in zip(findings, keys, strict=True):
        group = groups[key]
        if not _should_fold(group):
            folds.append(Fold(finding))
        elif finding is group[0]:
            folds.append(Fold(finding, tuple(group[1:])))
    return tuple(folds)


def fold_similar(findings: Iterable[ReportedFinding], worse: Container[str] = ()) -> list[Fold]:
    """Return the unsuppressed findings, the worst first. Those of one rule that differ only in names are one fold.

    `worse` has the fingerprints of those that a change made worse, which stay apart from new ones.
    """
    unsuppressed = [finding for finding in findings if finding.suppressed is None]
    # Merging adds remarks that name the repeats, so the findings are compared as they were before it.
    unmerged = {_identity(finding): finding for finding in unsuppressed}

    def key_of(finding: ReportedFinding) -> Hashable:
        return similarity_key(unmerged[_identity(finding)]), finding.fingerprint in worse

    groups: dict[Hashable, list[ReportedFinding]] = {}
    for finding in rank_findings(distinct_findings(unsuppressed, one_fix_resolves)):
        key = key_of(finding)
        copies = {id(repeat): repeat for repeat in finding.repeats if key_of(repeat) == key}
        in_remarks = {id(repeat) for repeat in finding.repeats if one_fix_resolves(finding, repeat)}
        if key in groups and not in_remarks.issubset(copies):
            key = id(finding)  # only its own remarks name these repeats, and a group shows those of its first
        if key not in groups:
            copies = {identity: repeat for identity, repeat in copies.items() if identity not in in_remarks}
        if copies:
            finding = replace(finding, repeats=tuple(repeat for repeat in finding.repeats if id(repeat) not in copies))
        groups.setdefault(key, []).extend((finding, *copies.values()))
    return [Fold(first, tuple(others)) for first, *others in groups.values()]


def _identity(finding: ReportedFinding) -> Hashable:
    return finding.fingerprint, finding.order, finding.message


def merge_similar(findings: Iterable[ReportedFinding]) -> list[ReportedFinding]:
    """Return one finding for each fold of similar ones, with the places and ignores of the others."""
    return [_with_others(fold) if fold.others else fold.finding for fold in fold_similar(findings)]


def merge_short_forms(findings: Iterable[ReportedFinding]) -> list[ReportedFinding]:
    """Return the findings for a list of summaries, with one for all components that have the same summary and fix."""
    groups: dict[Hashable, list[ReportedFinding]] = {}
    for finding in findings:
        key = short_form_key(finding)
        # Only their messages tell apart two findings on one subject.
        if any(subject_of(other) == subject_of(finding) for other in groups.get(key, ())):
            key = id(finding)
        groups.setdefault(key, []).append(finding)
    return [_with_others(Fold(first, tuple(others))) if others else first for first, *others in groups.values()]


def _with_others(fold: Fold) -> ReportedFinding:
    members = (fold.finding, *fold.others)
    similar = [member for other in fold.others for member in (other, *other.similar)]
    return replace(
        fold.finding,
        similar=(*fold.finding.similar, *similar),
        needed_ignores=tuple(dict.fromkeys(ignore for member in members for ignore in member.needed_ignores)),
    )


def fold_repeats(fold: Fold) -> list[Fold]:
    """Return the repeats that may need their own fix. Those that differ only in names are one fold if `fold` is one."""
    repeats = separate_repeats([fold.finding, *fold.others], shows_fixes=True)
    return fold_by(repeats, similarity_key if fold.others else id)


def one_fix_resolves(finding: ReportedFinding, repeat: ReportedFinding) -> bool:
    """Return whether both need the same fix at the same line, such as a default, an anchor or a template."""
    if repeat.selector != finding.selector:
        return False
    is_same_place = (repeat.file, repeat.place) == (finding.file, finding.place)
    shares_line = any(is_source_line_cause(cause) and cause in finding.causes for cause in repeat.causes)
    return (is_same_place or shares_line) and kind_of_fix(repeat) == kind_of_fix(finding)


def separate_repeats(findings: Sequence[ReportedFinding], *, shows_fixes: bool = False) -> list[ReportedFinding]:
    """Return the repeats that may need a fix of their own, the most severe first."""
    separate, _ = split_by_fix(findings, _unnamed_repeats(findings), shows_fixes=shows_fixes)
    if shows_fixes or not separate:
        return separate
    of_probes = set(map(id, repeats_of_missing_probes(findings)))
    return [repeat for repeat in separate if id(repeat) not in of_probes]


def repeats_of_timeouts(findings: Sequence[ReportedFinding], *, shows_fixes: bool = False) -> list[ReportedFinding]:
    """Return the repeats whose timeout is set by the fix of the findings, or of one of their separate repeats."""
    _, of_timeouts = split_by_fix(findings, _unnamed_repeats(findings), shows_fixes=shows_fixes)
    return of_timeouts


def repeats_of_missing_probes(findings: Sequence[ReportedFinding]) -> list[ReportedFinding]:
    """Return the repeats that only say again that a workload of one of the findings has no probes."""
    return [repeat for finding in findings for repeat in finding.repeats if _lacks_same_probes(finding, repeat)]


def _lacks_same_probes(finding: ReportedFinding, repeat: ReportedFinding) -> bool:
    is_same_line = (finding.path, finding.file, finding.place) == (repeat.path, repeat.file, repeat.place)
    return is_same_line and is_missing_probe(finding) and is_missing_probe(repeat)


def same_cause_sentence(repeats: Iterable[ReportedFinding]) -> str:
    """Return the sentence that names only the rules and lines of these repeats, or "" if there are none."""
    by_rule: dict[str, list[ReportedFinding]] = {}
    for repeat in sorted(repeats, key=lambda repeat: (repeat.file, repeat.place)):
        by_rule.setdefault(repeat.selector, []).append(repeat)
    rules_by_lines: dict[str, list[str]] = {}
    for selector, of_rule in by_rule.items():
        rules_by_lines.setdefault(lines_of(of_rule), []).append(selector)
    parts = [f"{listed(rules)} at {lines}" for lines, rules in rules_by_lines.items()]
    return f"Same cause: {'; '.join(parts)}." if parts else ""


def split_by_fix(
    shown: Iterable[ReportedFinding], others: Sequence[ReportedFinding], *, shows_fixes: bool
) -> tuple[list[ReportedFinding], list[ReportedFinding]]:
    """Return the `others` that need their own line, and those on a timeout that an earlier finding's fix sets.

    If the report `shows_fixes` of the others, one that needs a further change, such as a bulkhead, keeps its line.
    """
    if not any(map(is_about_a_timeout, others)):
        return list(others), []
    advised = {value for finding in shown for value in first_values(finding)}
    separate = []
    of_timeouts = []
    for finding in others:
        if is_about_a_timeout(finding) and _is_fixed_by(finding, advised, needs_whole_fix=shows_fixes):
            of_timeouts.append(finding)
        else:
            separate.append(finding)
            advised.update(first_values(finding))
    return separate, of_timeouts


def _is_fixed_by(finding: ReportedFinding, advised: set[AdvisedValue], *, needs_whole_fix: bool) -> bool:
    """Return whether the values include the finding's fix for its call, or if that is enough, the call's timeout."""
    call = item_route(finding.path)
    values = first_values(finding)
    # A fix also changes neighbouring calls, which have findings of their own if they matter.
    own_values = [value for value in values if item_route(value.path) == call] or values
    if own_values and advised.issuperset(own_values):
        return True
    return not needs_whole_fix and any(value.path == f"{call}.timeout" for value in advised)


def first_values(finding: ReportedFinding) -> list[AdvisedValue]:
    """Return the values of the finding's first fix that isn't a revert."""
    first = next((alternative for alternative in finding.alternatives if not alternative.is_revert), None)
    return [replace(value, is_named=False) for value in first.values] if first else []


def _unnamed_repeats(findings: Sequence[ReportedFinding]) -> list[ReportedFinding]:
    """Return the repeats that no remark of their finding names, the most severe first.

    Within a severity, each new kind of fix comes first, so that a shortened list still has it.
    """
    repeats = [repeat for finding in findings for repeat in finding.repeats if not one_fix_resolves(finding, repeat)]
    if not repeats:
        return []
    seen = {kind_of_fix(findings[0])}
    different: list[ReportedFinding] = []
    similar: list[ReportedFinding] = []
    for repeat in _once_per_shared_line(repeats):
        kind = kind_of_fix(repeat)
        (similar if kind in seen else different).append(repeat)
        seen.add(kind)
    return sorted([*different, *similar], key=lambda repeat: -repeat.severity)


def _once_per_shared_line(repeats: Iterable[ReportedFinding]) -> Iterable[ReportedFinding]:
    """Return the repeats, keeping only one for each line that supplies a shared value, such as a default."""
    first: dict[object, ReportedFinding] = {}
    for repeat in repeats:
        cause = shared_value_cause(repeat)
        # A repeat without a shared value gets a unique key, so it is always kept.
        first.setdefault((cause, repeat.file, repeat.place) if cause else id(repeat), repeat)
    return first.values()


def _should_fold(group: list[ReportedFinding]) -> bool:
    """Return whether the group has a cause and more than `LARGEST_UNFOLDED` findings."""
    return bool(group[0].cause) and len(group) > LARGEST_UNFOLDED


def changed_values(finding: ReportedFinding) -> str:
    """Return the sentence that lists the edits behind a finding."""
    return f"Changed: {'; '.join(edit.text for edit in finding.edits)}."


def needed_remarks(finding: ReportedFinding) -> list[str]:
    """Return the sentences that a short form of the finding must keep, such as a doubt."""
    return [f"{remark.text}." for remark in finding.remark_records if not remark.is_detail and not remark.is_way_out]


def affected_sentences(findings: Iterable[ReportedFinding]) -> list[str]:
    """Return the sentence that names the other systems at risk, their owners and the flows, if there are any."""
    remarks = [remark for finding in findings for remark in finding.remark_records]
    systems = list(dict.fromkeys(system for remark in remarks for system in remark.systems))
    flows = list(dict.fromkeys(flow for remark in remarks for flow in remark.flows))
    with_flows = f", and {name_flows(flows, _MOST_AFFECTED)}" if flows else ""
    return [f"Affects {listed(systems, most=_MOST_AFFECTED)}{with_flows}."] if systems else []
