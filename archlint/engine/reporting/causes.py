"""Merges findings that have the same cause: the worst finding is shown, and names the others as repeats.

Findings are merged when a report is read, after ignores, waivers and baselines have acted on each one. So each keeps
its own place and fingerprint, and a repeat is shown again as soon as the finding that named it is gone.
`suppression/one_cause.py` says which repeats are accepted with it.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable, Iterable, Iterator, Sequence

from msgspec.structs import replace

from archlint.common.phrases import abridged
from archlint.engine.findings.priority import by_urgency
from archlint.engine.findings.results import Cause, FindingRemark, RelatedPlace, ReportedFinding, Summary
from archlint.manifest.field_paths import field_of, item_of, item_route, route_below
from archlint.plugin import Broker, Call, Component, Consume, Element, MismatchFinding, Publish, Severity, Topic
from archlint.production.identity import KUBERNETES
lazy from archlint.engine.findings.places import Located, concrete_path, route_of
lazy from archlint.engine.registry.registry import is_built_in
lazy from archlint.engine.running.outcomes import Raised
lazy from archlint.manifest.text.problems import Place
lazy from archlint.production.naming import name_address

_TARGET_CAUSE_PREFIX = "target."
"""Starts the causes that all callers of one dependency share. They pass from a repeat to its main finding."""
_TIMEOUT_CAUSE = "call.timeout"
"""The cause of all findings on one call's timeout. It passes to the main finding too, so they stay together."""
_VALUE_CAUSE_PREFIX = "value."
"""Starts the causes that name a value which each component sets for itself, such as a runtime."""
_PROBES_CAUSE_PREFIX = "probes."
"""Starts the cause of the findings which say that a component lacks a probe or a health check."""
_MISMATCH_CAUSE = "live.mismatch"
"""The cause that all differences between a live manifest and its deployment files share."""
_SYSTEM_WIDE_FIELDS = frozenset({"failover.proven"})
"""Things that a team does for all components or for none. If they are unset, that is one gap."""
_FALLBACK_FIELDS = frozenset({"settings", "limits", "ceilings", "calls", "to"})
"""Fields that are the place of findings which have no exact field."""
_ITEM_LABELS = {
    "calls": "call to",
    "consumes": "messages from",
    "publishes": "messages to",
    "depends_on": "dependency on",
}

MAX_NAMED_REPEATS = 4
"""How many repeats a message names."""
MAX_RELATED_REPEATS = 20
"""How many repeats are listed with their places. The `json` format has all."""

_Repeats = dict[int, list[ReportedFinding]]
"""The repeats of each finding that has some, by its `id`."""
_RepeatFilter = Callable[[ReportedFinding, ReportedFinding], bool]
"""A test of a finding and one of its repeats."""


def causes_of(raised: Raised, located: Located) -> tuple[Cause, ...]:
    """Return the keys of the causes that a finding may share with other findings."""
    check = raised.check
    finding = raised.finding
    system = finding.at.system.name
    if isinstance(finding, MismatchFinding):
        return ((system, _MISMATCH_CAUSE),)
    stated_cause = finding.caused_by
    causes: list[Cause] = (
        [(stated_cause.at.system.name, route_of(stated_cause.at, stated_cause.field))] if stated_cause else []
    )
    if raised.unproven or not check.harm:
        return tuple(causes)
    # The checks of plug-ins and rule files share only the causes that they declare.
    if not is_built_in(check):
        return (*causes, *_declared_causes(raised))
    causes += _causes_by_location(raised, located)
    if finding.unstated in _SYSTEM_WIDE_FIELDS:
        causes.append((system, check.code, finding.unstated))
    return (*causes, *_declared_causes(raised))


def _causes_by_location(raised: Raised, located: Located) -> list[Cause]:
    """Return cause keys for the finding's field or link, and for each line that supplies its value."""
    finding = raised.finding
    system = finding.at.system
    causes: list[Cause] = []
    is_exact_place = field_of(located.path) not in _FALLBACK_FIELDS and not finding.stands_in
    is_field_or_link = finding.field or len(finding.at.path) > 2  # two steps are only a whole component
    if is_exact_place and is_field_or_link:
        causes.append((system.name, located.path))

    places = [source.place for source in located.related]
    spans = system.document.spans
    if finding.field and (written_place := spans.written_place(concrete_path(finding.at, finding.field), "value")):
        places.append(written_place)
    return causes + [source_line_cause(raised.check.code, finding.key, located.file, place) for place in places]


def source_line_cause(code: str, key: str, file: str, place: Place) -> Cause:
    """Return the cause key for a default, an anchor or a template line that gives many components one risk."""
    return code, key, file, place.line, place.column


def causes_with_source_line(finding: ReportedFinding, file: str, place: Place) -> tuple[Cause, ...]:
    """Return the finding's causes, plus the line of a deployment file that sets its field."""
    if not finding.causes:
        return ()
    causes = [*finding.causes, source_line_cause(finding.code, finding.key, file, place)]
    # A key may name the component or its zone, and then differs for each use of a module or template.
    if finding.key and (finding.system, finding.path) in finding.causes:
        causes.append(source_line_cause(finding.selector, field_of(finding.path), file, place))
    return tuple(causes)


def is_source_line_cause(cause: Cause) -> bool:
    """Return whether the key comes from `source_line_cause`, the only kind that ends with a number."""
    return isinstance(cause[-1], int)


def is_mismatch(finding: ReportedFinding) -> bool:
    """Return whether the finding is a difference between a live manifest and its deployment files."""
    return (finding.system, _MISMATCH_CAUSE) in finding.causes


def is_cause_of_target(cause: Cause) -> bool:
    """Return whether all callers of one dependency share the cause."""
    return str(cause[-1]).startswith(_TARGET_CAUSE_PREFIX)


def is_about_a_timeout(finding: ReportedFinding) -> bool:
    """Return whether the timeout of the finding's call is among its causes."""
    return any(cause[-1] == _TIMEOUT_CAUSE for cause in finding.causes)


def is_missing_probe(finding: ReportedFinding) -> bool:
    return any(str(cause[-1]).startswith(_PROBES_CAUSE_PREFIX) for cause in finding.causes)


def shared_value(cause: Cause) -> str:
    """Return the text after `value.` for a cause that is a common value, such as a runtime, or otherwise ""."""
    name = str(cause[-1])
    return name.removeprefix(_VALUE_CAUSE_PREFIX) if name.startswith(_VALUE_CAUSE_PREFIX) else ""


def shared_value_cause(finding: ReportedFinding) -> Cause | None:
    return next(filter(shared_value, finding.causes), None)


def _declared_causes(raised: Raised) -> Iterator[Cause]:
    """Yield the keys of the causes that the check lists in `causes` and the finding lists in `shares`."""
    element = raised.finding.at
    # Each team fixes a shared cause for its own components, so such findings only merge within a team.
    team = element.system.name, getattr((element.component or element).spec, "owner", None) or ""
    for cause in raised.check.causes:
        kind = cause.partition(".")[0]
        owner = _element_of_cause(kind, raised)
        if owner is None:
            continue
        key = owner.system.name, *owner.path, cause
        if kind in ("broker", "system"):
            yield *team, *key
        elif kind == "target":
            yield element.system.name, *key
        else:
            yield key
    for shared_cause in raised.finding.shares:
        yield *team, shared_cause


def _element_of_cause(kind: str, raised: Raised) -> Element | None:
    """Return the element that a cause of this kind belongs to, such as a call's target; None if there is none."""
    element = raised.finding.at
    match kind, element:
        case "component", _:
            return raised.subject if isinstance(raised.subject, Component) else element.component
        case "system", _:
            return element.system
        case ("call", _) | ("broker", Broker()):
            return element
        case "target", Call(target=target):
            return target
        case "publisher", Publish(publisher=publisher):
            return publisher
        case "broker", (Topic() as topic) | Publish(topic=Topic() as topic) | Consume(topic=Topic() as topic):
            return topic.broker
    return None


def merge_repeats(
    findings: Sequence[ReportedFinding], in_remarks: _RepeatFilter | None = None
) -> tuple[ReportedFinding, ...]:
    """Return the findings in their order, with each repeat moved into the worst finding of the same cause.

    Suppressed findings stay as they are. A repeat must share a cause with the finding that names it, not only with
    another repeat: causes do not chain, except for those of a dependency and a call's timeout.

    A format that lists repeats itself passes `in_remarks`, to choose those that the remarks still name.
    """
    repeats = repeats_by_main_finding(findings)
    return tuple(
        _with_repeats(finding, repeats[id(finding)], in_remarks) if id(finding) in repeats else finding
        for finding in _without_repeats(findings, repeats)
    )


def distinct_findings(
    findings: Iterable[ReportedFinding], in_remarks: _RepeatFilter | None = None
) -> tuple[ReportedFinding, ...]:
    """Return the findings that the user sees: one for each cause, and none that is suppressed."""
    return merge_repeats([finding for finding in findings if finding.suppressed is None], in_remarks)


def recount_findings(summary: Summary, findings: Sequence[ReportedFinding]) -> Summary:
    """Return the summary with the counts of these findings: the `distinct_findings` by severity, and the suppressed."""
    unsuppressed = [finding for finding in findings if finding.suppressed is None]
    distinct = _without_repeats(unsuppressed, repeats_by_main_finding(unsuppressed))
    counts = Counter(finding.severity for finding in distinct)
    return replace(
        summary,
        error=counts[Severity.ERROR],
        warning=counts[Severity.WARNING],
        info=counts[Severity.INFO],
        suppressed=len(findings) - len(unsuppressed),
        advice=len([finding for finding in distinct if finding.fails_at_most is None and finding.is_advice]),
    )


def repeats_by_main_finding(findings: Sequence[ReportedFinding]) -> _Repeats:
    """Group findings by cause, and map the `id` of each group's worst finding to the others, its repeats."""
    candidates = [finding for finding in findings if finding.causes and finding.suppressed is None]
    root_causes = {finding.causes[0] for finding in candidates if finding.is_consequence}

    def precedence(finding: ReportedFinding) -> tuple[object, ...]:
        """Return a sort key that puts the most severe findings first, and among them the root causes."""
        is_root = (finding.system, finding.path) in root_causes or finding.covers
        # Advice never hides a warning that blocks.
        can_block = finding.fails_at_most is not None and finding.severity > Severity.INFO
        return not can_block, -finding.severity, not is_root, by_urgency(finding)

    candidates.sort(key=precedence)
    main_by_cause: dict[Cause, ReportedFinding] = {}
    repeats: _Repeats = {}
    for finding in candidates:
        known_causes = (cause for cause in finding.causes if cause in main_by_cause)
        closest_cause = min(known_causes, key=lambda cause: cause[-1] != _TIMEOUT_CAUSE, default=None)
        main_finding = None if closest_cause is None else main_by_cause[closest_cause]
        if main_finding is None:
            main_by_cause.update(dict.fromkeys(finding.causes, finding))
        else:
            repeats.setdefault(id(main_finding), []).append(finding)
            for cause in finding.causes:
                if is_cause_of_target(cause) or cause[-1] == _TIMEOUT_CAUSE:
                    main_by_cause.setdefault(cause, main_finding)
    return repeats


def _without_repeats(findings: Sequence[ReportedFinding], repeats: _Repeats) -> list[ReportedFinding]:
    repeat_ids = {id(finding) for group in repeats.values() for finding in group}
    return [finding for finding in findings if id(finding) not in repeat_ids]


def _with_repeats(
    finding: ReportedFinding, repeats: list[ReportedFinding], in_remarks: _RepeatFilter | None
) -> ReportedFinding:
    """Return the finding with its repeats attached, and named in its remarks and related places."""
    others = [repeat for repeat in repeats if (repeat.message, repeat.place) != (finding.message, finding.place)]
    named = [repeat for repeat in others if in_remarks is None or in_remarks(finding, repeat)]
    related = (place_of_repeat(repeat, finding) for repeat in others[:MAX_RELATED_REPEATS])
    return replace(
        finding,
        remark_records=(*finding.remark_records, *map(FindingRemark, _same_cause_remarks(finding, named))),
        related=tuple(dict.fromkeys((*finding.related, *related))),
        repeats=tuple(repeats),
    )


def place_of_repeat(repeat: ReportedFinding, finding: ReportedFinding) -> RelatedPlace:
    """Return the place of a repeat with its code and message, and its remedy unless `finding` has the same one."""
    remedy = f". {repeat.remedy.removesuffix('.')}" if repeat.remedy not in finding.remedy else ""
    return RelatedPlace(repeat.file, repeat.place, f"{repeat.code}, same cause: {repeat.full_message}{remedy}")


def _same_cause_remarks(finding: ReportedFinding, repeats: list[ReportedFinding]) -> Iterator[str]:
    """Yield one sentence that names the other places with the same risk, and one that names the other risks."""
    places: dict[str, None] = {}
    risks: dict[str, None] = {}
    for repeat in repeats:
        if (repeat.code, repeat.key) == (finding.code, finding.key) and (
            place := _name_place_of_repeat(repeat, finding)
        ):
            places[place] = None
        elif (repeat.summary or repeat.message) != (finding.summary or finding.message):
            risks[repeat.summary or repeat.message] = None
    if places:
        yield f"Also applies to {abridged(list(places), MAX_NAMED_REPEATS)}"
    if risks:
        yield f"Same cause: {abridged(list(risks), MAX_NAMED_REPEATS, '; ')}"


def _name_place_of_repeat(repeat: ReportedFinding, finding: ReportedFinding) -> str:
    """Return where a repeat is: an address, a component, or an item such as "its call to 'ledger'".

    Return "" if that is also the place of the finding.
    """
    if repeat.address is not None and (repeat.address.format != KUBERNETES or not repeat.component):
        return "" if repeat.address == finding.address else name_address(repeat.address)
    if repeat.component != finding.component:
        return f"'{repeat.component}'" if repeat.component else ""
    item = item_route(repeat.path)
    if finding.path.startswith(item):
        return ""
    route_in_component = route_below(item, 2)
    link = item_of(route_in_component, _ITEM_LABELS)
    if link is None or link.step != route_in_component:
        return route_in_component
    # An imported queue is a broker with one topic of the same name.
    target = "/".join(dict.fromkeys(f"{link.name}{link.twin}".split("/")))
    return f"its {_ITEM_LABELS[link.list_key]} '{target}'"
