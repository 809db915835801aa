"""Finds what a change of the configuration or the rules no longer checks."""

from __future__ import annotations

from collections.abc import Container, Iterator, Sequence
from typing import NamedTuple

from archlint.common.phrases import listed
from archlint.engine.findings.fingerprint import fingerprint
from archlint.engine.findings.needed_ignores import PLACEHOLDER
from archlint.engine.findings.priority import priority
from archlint.engine.findings.results import FileVerdict, Report, ReportedFinding, Suppressed
from archlint.engine.registry.plugins import find_entry_points
from archlint.engine.running.subjects import CODE_SUBJECTS
from archlint.engine.suppression.marking import with_findings
from archlint.files.discovery import shown_path
from archlint.gate.configuration.disabled_checks import RelaxedCheck, find_relaxations
from archlint.gate.configuration.dropped_plugins import dropped_plugins, edited_configurations
from archlint.gate.suppression.diff import SuppressionDiff
from archlint.gate.suppression.existing_suppressions import suppressed_name
from archlint.manifest.text.credentials import without_credentials
from archlint.manifest.text.problems import Place
from archlint.plugin import WARNING, Check, Trait
lazy from archlint.files.revision import Revision
lazy from archlint.gate.context import GateContext
lazy from archlint.gate.result import EnvironmentResult
lazy from archlint.gate.revision_pair import RevisionPair


class ConfigurationChange(NamedTuple):
    """The report with a warning for each relaxed mandatory check, and sentences on all checks that are relaxed."""

    report: Report
    sentences: tuple[str, ...] = ()
    unchecked: tuple[FileVerdict, ...] = ()


def configuration_change(
    changed: Sequence[str], report: Report, compared: EnvironmentResult, context: GateContext[Revision]
) -> ConfigurationChange:
    """Return what the change no longer checks. `changed` are the configurations and rule files that differ."""
    request = context.request
    manifests = [source.name for source in compared.head.sources if not source.is_other]
    # A configuration whose plugin is missing does not load, and then counts as unchanged.
    changed = list(dict.fromkeys((*changed, *edited_configurations(context.revision))))
    if not changed:
        return ConfigurationChange(report)
    removed_plugins = dropped_plugins(context.revision, request.configurations) if request.configurations else []
    relaxed_checks = list(find_relaxations(manifests, context))
    relaxed_checks += (
        relaxation for plugin in removed_plugins for relaxation in _relaxations_of_plugin(plugin, report)
    )
    warnings = _warnings_on_mandatory_checks(relaxed_checks, changed, compared.change)
    # A waiver that suppresses one of these warnings is no longer unused.
    waived = {name for warning in warnings if warning.suppressed for name in (warning.code, warning.name)}
    remaining_findings = (finding for finding in report.findings if not _is_about_unused_waiver(finding, waived))
    unchecked: tuple[FileVerdict, ...] = ()
    if not_installed := set(removed_plugins).difference(entry.distribution for entry in find_entry_points()):
        reason = f"it removes {listed(sorted(not_installed))}, which isn't installed, so the lost checks are unknown"
        verdict = FileVerdict(shown_path(changed[0]), "not-judged", reason, "install the plugin to check this change")
        unchecked = (verdict,)
    report = with_findings(report, (*remaining_findings, *warnings))
    return ConfigurationChange(report, tuple(_sentences(relaxed_checks)), unchecked)


def _warnings_on_mandatory_checks(
    relaxed_checks: Sequence[RelaxedCheck], changed: Sequence[str], change: RevisionPair
) -> list[ReportedFinding]:
    """Return one warning for each mandatory check that is relaxed, sorted by code."""
    first_by_code: dict[str, RelaxedCheck] = {}
    for relaxed in relaxed_checks:
        if _is_required(relaxed) and relaxed.check:
            first_by_code.setdefault(relaxed.check.code, relaxed)
    return [_warning(first_by_code[code], changed, change) for code in sorted(first_by_code)]


def _is_required(relaxation: RelaxedCheck) -> bool:
    """Return whether the relaxed check is mandatory: it can't be ignored, and is severe enough to block a change."""
    check = relaxation.check
    if check is None:
        return False
    if relaxation.is_adopted:  # relaxed by a plugin's shared configuration that the change starts to extend
        return False
    # The checks of cited code take a confirmation in place of an ignore, and most manifests don't get them.
    return Trait.NOT_IGNORABLE in check.traits and check.severity >= WARNING and check.subject not in CODE_SUBJECTS


def _is_about_unused_waiver(finding: ReportedFinding, checks: Container[str]) -> bool:
    """Return whether the finding says that a waiver of one of these checks matches no finding."""
    is_of_waiver = Trait.UNUSED_ACCEPTANCE in finding.traits and finding.path.startswith("waivers")
    return is_of_waiver and suppressed_name(finding) in checks


def _sentences(relaxations: Sequence[RelaxedCheck]) -> Iterator[str]:
    """Yield one sentence without a period for each action, with all its checks."""
    selectors: dict[str, dict[str, None]] = {}
    for relaxation in relaxations:
        if relaxation.is_listed:
            selectors.setdefault(relaxation.action, {})[relaxation.selector] = None
    for action, names in selectors.items():
        yield "This change " + action.replace("{}", listed(list(names), most=len(names)))


def _relaxations_of_plugin(plugin: str, report: Report) -> Iterator[RelaxedCheck]:
    """Yield the relaxation for a plugin that is no longer required, and one for each of its checks."""
    yield RelaxedCheck(f"no longer requires the plugin '{plugin}'")
    for rule in report.rules:
        if rule.distribution == plugin and isinstance(check := rule.definition, Check):
            yield RelaxedCheck("no longer requires the plugin that provides {}", check, check.code, is_listed=False)


def _warning(relaxation: RelaxedCheck, changed: Sequence[str], change: RevisionPair) -> ReportedFinding:
    """Return the warning that a mandatory check is relaxed. It uses that check's code, so it is always reported."""
    check = relaxation.check
    assert check is not None
    file, line = _edited_line(changed, check, change)
    waiver = f"{{check: {check.code}, owner: TEAM, until: DATE, reason: {PLACEHOLDER}}}"
    system = next(iter(change.head.report.scope.own_sites), "")
    return ReportedFinding(
        code=check.code,
        name=check.name,
        severity=WARNING,
        message=f"This change {relaxation.text}, which is a mandatory check",
        summary=f"{check.code} is disabled or downgraded",
        file=file,
        place=Place(line, 1, line, 1),
        excerpt="",
        path="",
        component="",
        system=system,
        fingerprint=fingerprint(check.code, system, "", "switched off"),
        priority=priority(check.harm, check.when, 1),
        hint=f"Revert the change to {check.code}. Or, if its owners agree, add the waiver `{waiver}`.",
        traits=(Trait.NOT_IGNORABLE,),
        suppressed=_new_waiver(check, change),
    )


def _edited_line(paths: Sequence[str], check: Check, change: RevisionPair) -> tuple[str, int]:
    """Return the changed line that names the check, or else the first changed line."""
    places = []
    for name in (shown_path(path) for path in paths):
        file = change.context.file(name)
        for line in sorted({*file.replaced, *file.deleted.values()}):
            text = "".join(file.head[line - 1 : line])
            is_unrelated = check.code not in text and check.name not in text
            places.append((is_unrelated, name, line))
    _, name, line = min(places, key=lambda place: place[0], default=(True, shown_path(paths[0]), 1))
    return name, line


def _new_waiver(check: Check, change: RevisionPair) -> Suppressed | None:
    """Return the suppression by a waiver of the whole check that the change adds, or None."""
    if not change.context.options.allow_new_ignores:
        return None
    scope = change.head.report.scope
    for name in scope.own_sites:
        if name not in change.head.system_snapshots or name not in scope.systems:
            continue
        for waiver in change.analysis(SuppressionDiff).valid_new_waivers(name):
            if waiver["check"] in (check.code, check.name) and "path" not in waiver and "reason" in waiver:
                return Suppressed("waiver", without_credentials(waiver["reason"]), str(waiver["until"]), is_new=True)
    return None
