"""Turns the unset fields of a draft that most checks need into questions."""

from __future__ import annotations

import datetime
import re
from collections.abc import Iterable

from msgspec import Struct, field
from msgspec.structs import replace

from archlint.engine.findings.results import Report, ReportedFinding
from archlint.engine.linting import check_linked, load_catalogue
from archlint.engine.registration import load_registry
from archlint.engine.request import Request, settings_finder
from archlint.engine.running.profiles import is_beyond_sources
from archlint.engine.session import run
from archlint.engine.suppression.admission import admit_all
from archlint.engine.trials import link_files
from archlint.manifest.field_paths import FieldPathError, parse_route, split_route
from archlint.manifest.layers import Layers
from archlint.manifest.loading import load_document
from archlint.manifest.matching import DraftNode
from archlint.manifest.models import SECTIONS
from archlint.manifest.text.credentials import without_credentials
from archlint.manifest.text.reader import read
from archlint.plugin import INFO, Check, Severity

_NAMED_SECTIONS = frozenset(name for name, section in SECTIONS.items() if section.shape == "named")
_UNUSED_COMPONENT = "MAN010"
_LISTS = ("calls", "depends_on", "publishes", "consumes")
_SIMPLE_ROUTE = re.compile(r"([a-z]+)\.[A-Za-z0-9_-]+\.((?!topics\.|operations\.)[a-z_]+(?:\.[a-z_]+)*)")
_ITEMS = re.compile(rf"\b({'|'.join(_LISTS)})(?:\.\*)?\.")


class Question(Struct, frozen=True):
    """An unset field. `components` are those that lack it, and `unlocks` counts the evaluations that need it.

    `route` is where to set it, with `*` for names if several components need it. `field` is the end of that route, as
    checks name it.
    """

    route: str
    field: str
    checks: tuple[str, ...]
    components: tuple[str, ...]
    unlocks: int


class _FieldDemand(Struct):
    """The checks and components that need one field of one kind of component."""

    name: str
    checks: set[str] = field(default_factory=set)
    components: dict[str, None] = field(default_factory=dict)
    routes: dict[str, None] = field(default_factory=dict)
    count: int = 0
    weight: float = 0.0


def questions_of(report: Report) -> tuple[Question, ...]:
    """Return the unset fields that checks need, the most useful first.

    An evaluation that needs several fields is split between them, so a field that is enough by itself ranks higher.
    """
    demands: dict[str, _FieldDemand] = {}
    for group in report.not_evaluated:
        for name in group.needs:
            for component in group.components:
                route = _route(component, name)
                needs = demands.setdefault(_route_with_wildcards(route), _FieldDemand(name))
                needs.checks.add(group.code)
                needs.components[component] = None
                needs.routes[route] = None
                needs.count += 1
                needs.weight += 1 / len(group.needs)
    questions = []
    for pattern in sorted(demands, key=lambda pattern: (-demands[pattern].weight, pattern)):
        needs = demands[pattern]
        route = next(iter(needs.routes)) if len(needs.routes) == 1 else pattern
        questions.append(Question(route, needs.name, tuple(sorted(needs.checks)), tuple(needs.components), needs.count))
    return tuple(questions)


def _route(component: str, field: str) -> str:
    """Return the route at which to set a field that a check needs for a component."""
    # Some checks name the field from the top level.
    route = field if split_route(field)[0] in SECTIONS else f"{component}.{field}"
    # A field of list items gets a wildcard: `calls.timeout` becomes `calls[*].timeout`.
    return _ITEMS.sub(r"\1[*].", route)


def _route_with_wildcards(route: str) -> str:
    """Return the route with `*` in place of the names of components, topics, operations and list items."""
    match = _SIMPLE_ROUTE.fullmatch(route)
    if match is not None and match[1] in _NAMED_SECTIONS:  # a fast path for `services.web.replicas`
        section, field_path = match.groups()
        return f"{section}.*.{field_path}"
    try:
        parts = parse_route(route.replace("[*]", '["*"]'))
    except FieldPathError:
        return route
    words: list[str] = []
    for part in parts:
        is_after_list = bool(words) and words[-1] in _LISTS
        is_after_section = len(words) == 1 and words[0] in _NAMED_SECTIONS
        if is_after_list and part.bracketed:
            words[-1] += "[*]"
        elif is_after_section or words[-1:] in (["topics"], ["operations"]):
            words.append("*")
        else:
            words.append(part.name or "*")
    return ".".join(words)


def ask(text: str, name: str, today: datetime.date) -> tuple[Question, ...]:
    """Check the text of a drafted manifest, and return the questions that it leaves open."""
    return questions_of(run(Request(today=today, paths=("-",), stdin=text.encode(), stdin_filename=name)))


def check_draft(text: str, name: str, today: datetime.date) -> Report:
    """Check the text of a drafted manifest, and return the report."""
    return run(Request(today=today, paths=("-",), stdin=text.encode(), stdin_filename=name))


def first_questions(report: Report, limit: int = 8) -> list[str]:
    """Return the report's first questions as lines of a field and a question, one of each kind."""
    lines: dict[str, str] = {}
    for question in report.questions:
        if len(lines) < limit:
            lines.setdefault(question.kind, f"  {question.path}: {question.in_full}")
    return list(lines.values())


def with_gaps_accepted(
    text: str, checked_text: str, report: Report, configured: frozenset[str], ignored: Iterable[ReportedFinding] = ()
) -> str:
    """Return the draft with an ignore comment for each finding that is due only to a gap in the sources.

    `text` is `checked_text` with a longer heading. `ignored` are findings that the sources accept: these stay accepted.
    """
    reasons_by_line: dict[int, dict[str, str]] = {}
    severities = _severities_as_imported(checked_text, report, configured)
    reasons_of = {
        (accepted.code, accepted.path, accepted.key): accepted.suppressed.reason
        for accepted in ignored
        if accepted.suppressed
    }
    for finding in report.findings:
        if (identity := (finding.code, finding.path, finding.key)) in reasons_of:
            reason = without_credentials(reasons_of[identity] or "ignored in the deployment file")
            reasons_by_line.setdefault(finding.place.line, {})[finding.selector] = reason
        elif finding.code == _UNUSED_COMPONENT:
            reasons_by_line.setdefault(finding.place.line, {})[finding.code] = (
                "the imported files don't show what uses it"
            )
        elif finding.severity <= severities.get(finding.fingerprint, INFO):
            # The deployment files give the same finding, so it is no gap of the import.
            continue
        elif is_beyond_sources(finding.unstated, finding.component, configured):
            reason = f"`{finding.unstated}` can't be imported, so set it by hand and remove this line"
            reasons_by_line.setdefault(finding.place.line, {})[finding.selector] = reason
        else:
            reason = "the imported files don't confirm this finding; remove this line if it applies"
            reasons_by_line.setdefault(finding.place.line, {})[finding.selector] = reason
    extra_heading_lines = text.count("\n") - checked_text.count("\n")
    return _with_ignore_comments(text, reasons_by_line, extra_heading_lines)


def _with_ignore_comments(text: str, reasons_by_line: dict[int, dict[str, str]], extra_heading_lines: int) -> str:
    """Return the text with an ignore above each of these lines, whose reasons are given by selector."""
    lines = text.split("\n")
    for number, reasons in reasons_by_line.items():
        line = lines[extra_heading_lines + number - 1]
        margin = line[: len(line) - len(line.lstrip())]
        comment = f"# archlint: ignore[{', '.join(reasons)}] {'; '.join(reasons.values())}"
        lines[extra_heading_lines + number - 1] = f"{margin}{comment}\n{line}"
    return "\n".join(lines)


def _severities_as_imported(text: str, report: Report, configured: frozenset[str]) -> dict[str, Severity]:
    """Return the severity that `check --from` gives each finding, by fingerprint.

    Only the checks that warn in `report` are run again.
    """
    check_codes = {rule.definition.code for rule in report.rules if isinstance(rule.definition, Check)}
    codes = tuple(sorted({finding.code for finding in report.findings if finding.severity > INFO} & check_codes))
    unchanged = {finding.fingerprint: finding.severity for finding in report.findings if finding.code not in codes}
    if not codes:
        return unchanged
    request = Request(today=report.today, select=codes)
    registry = load_registry(deferred=True)
    document = read(text.encode(), "draft")
    # Mark every value as imported, so that the checks treat the text like deployment files, and not like a manifest.
    drafted = {path: path for path, _ in DraftNode.of(document.data).walk()}
    draft = load_document(replace(document, layers=Layers(drafted, configured=configured)))
    linked = link_files([draft], request, load_catalogue(request))
    direct, _ = check_linked(linked, request, settings_finder(request, registry), registry, admit_all)
    return unchanged | {finding.fingerprint: finding.severity for finding in direct.findings}
