"""Turns the findings that `--block` doesn't select into advice, and names the checks that then can't block."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence

from msgspec.structs import replace

from archlint.common.notes import SETUP, Note
from archlint.common.phrases import listed
from archlint.engine.findings.manifest_errors import MANIFEST_ERRORS
from archlint.engine.findings.results import FindingRemark, Report, ReportedFinding, with_remarks
from archlint.engine.registry.selection import ALL, CORE, best_selector_weight, selector_weight
from archlint.engine.reporting.causes import recount_findings
from archlint.plugin import WARNING, Check, Trait
lazy from archlint.engine.configuration.settings import Settings, SettingsOf
lazy from archlint.engine.registry.registry import Registry
lazy from archlint.engine.request import Request
lazy from archlint.files.discovery import Source

_FindingKey = tuple[str, str, str]
_MOST_NAMED = 4


def with_replaced_findings(report: Report) -> Report:
    """Return the report with each subsumed, unsuppressed finding attached to those that are shown in its place."""
    replaced: dict[_FindingKey, list[ReportedFinding]] = {}
    for hidden in report.subsumed:
        if hidden.suppressed is None and hidden.suppressed_if_shown is None:
            for key in hidden.replaced_by:
                replaced.setdefault(key, []).append(hidden)
    findings = (
        replace(finding, replaces=(*finding.replaces, *_replaced_by(finding, replaced))) for finding in report.findings
    )
    return replace(report, findings=tuple(findings))


def _replaced_by(
    finding: ReportedFinding, replaced: Mapping[_FindingKey, Sequence[ReportedFinding]]
) -> Iterator[ReportedFinding]:
    """Yield the findings that this one replaces, and those that they replace in turn."""
    remaining = dict(replaced)
    pending = [finding]
    while pending:
        current = pending.pop()
        hidden = remaining.pop((current.code, current.system, current.path), ())
        pending += hidden
        yield from hidden


def can_block(finding: ReportedFinding, check: Check | None, selectors: Sequence[str]) -> bool:
    """Return whether the selectors of `--block` cover a finding of this check."""
    if check is None or finding.code in MANIFEST_ERRORS:
        return True
    if Trait.GUESS in finding.traits:  # it only blocks for a team that has named its check
        selectors = [selector for selector in selectors if selector not in (ALL, CORE)]
    return best_selector_weight(check, selectors, finding.rule) is not None


def with_unselected_as_advice(report: Report, selectors: Sequence[str], registry: Registry) -> Report:
    """Return the report in which only manifest errors and the findings of the selected checks can fail the run."""

    def is_selected(finding: ReportedFinding) -> bool:
        return can_block(finding, registry.find(finding.code), selectors)

    def marked(finding: ReportedFinding) -> ReportedFinding:
        if is_selected(finding):
            return finding
        # A selected risk still blocks if the report shows another finding in its place.
        selected = list(filter(is_selected, finding.replaces))
        worst = max(selected, key=lambda replaced: replaced.severity, default=None)
        if worst is None or worst.severity < min(finding.severity, WARNING):
            return replace(finding, fails_at_most=None, needed_ignores=())
        remark = f"This blocks because it includes another risk: {worst.summary or worst.message} ({worst.selector})"
        return with_remarks(replace(finding, fails_at_most=worst.severity), FindingRemark(remark, is_detail=True))

    findings = tuple(map(marked, report.findings))
    return replace(report, findings=findings, summary=recount_findings(report.summary, findings))


def notes_on_block(
    request: Request, sources: Sequence[Source], settings_of: SettingsOf, registry: Registry
) -> Iterator[Note]:
    """Yield a note on the configured selectors that `--block` leaves out, and on blocking checks that don't run."""
    for setting in request.configurations.of_run().lists("block") if request.configurations else ():
        if left_out := [name for name in setting.texts if not _covers(request.block, name, registry)]:
            message = f"`--block` overrides {setting.file.name}, which also blocks on {listed(left_out)}"
            yield Note(f"{message}; remove the option to use that list", kind=SETUP)
    manifests_by_checks: dict[tuple[str, ...], list[str]] = {}
    manifests = [source.name for source in sources if not source.is_other]
    for group in _by_settings(manifests, settings_of):
        if checks := _unselected(request.block, settings_of(group[0]), registry):
            manifests_by_checks.setdefault(checks, []).extend(group)
    for checks, names in manifests_by_checks.items():
        where = "" if len(names) == len(manifests) else f" for {listed(names, most=_MOST_NAMED)}"
        verb = "isn't" if len(checks) == 1 else "aren't"
        message = f"{listed(checks, most=_MOST_NAMED)} would block, but {verb} selected{where}"
        yield Note(f"{message}; `--show-settings` shows the selection", kind=SETUP)


def _covers(selectors: Sequence[str], selector: str, registry: Registry) -> bool:
    """Return whether the selectors match every check and rule that the other selector matches."""
    return selector in selectors or all(
        best_selector_weight(check, selectors, rule) is not None for check, rule in _matches(selector, registry)
    )


def _matches(selector: str, registry: Registry) -> list[tuple[Check, str]]:
    """Return each check and rule that the selector matches. A check without rules has the empty one."""
    rules = ((check, rule) for check in registry.checks for rule in check.rules or ("",))
    return [(check, rule) for check, rule in rules if selector_weight(check, selector, rule) is not None]


def _by_settings(manifests: Sequence[str], settings_of: SettingsOf) -> list[list[str]]:
    groups: dict[int, list[str]] = {}
    for name in manifests:
        groups.setdefault(id(settings_of(name)), []).append(name)
    return list(groups.values())


def _unselected(selectors: Sequence[str], settings: Settings, registry: Registry) -> tuple[str, ...]:
    """Return the codes and rules that the selectors match, but that don't run."""
    names = set()
    for selector in set(selectors) - {ALL}:  # `ALL` asks for whatever runs
        matches = _matches(selector, registry)
        skipped = [(check, rule) for check, rule in matches if not settings.selects(check.code, rule)]
        # A group such as `LIM` doesn't ask for its optional checks, unless it has no others.
        runs_nothing = len(skipped) == len(matches)
        for check, rule in skipped:
            if check.default or runs_nothing:
                names.add(f"{check.code}/{rule}" if check.code in settings.codes else check.code)
    return tuple(sorted(names))
