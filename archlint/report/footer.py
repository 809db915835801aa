"""How reports end: assumptions, faults, counts, what was not checked, and whether the run has passed."""

from __future__ import annotations

from collections.abc import Iterator

from archlint.common.phrases import as_sentence, counted, listed, listed_names
from archlint.plugin import ERROR, INFO, WARNING
from archlint.report.comment_heading import NO_FINDINGS_IN
from archlint.report.style import paint, visible, wrapped, wrapped_line
lazy from archlint.engine.findings.results import Fault, Report, Summary
lazy from archlint.plugin import Severity
lazy from archlint.report import RenderOptions
lazy from archlint.report.findings.changed_files import unchecked_file_lines, unused_lines
lazy from archlint.report.findings.code_notes import stale_origin_lines
lazy from archlint.report.findings.gate_summary import change_lines, code_lines, headline
lazy from archlint.report.findings.not_checked import HEADING, missing_field_lines, not_checked_line
lazy from archlint.report.inventory import full_lines, unread_production_lines, without_unread_productions
lazy from archlint.report.verdict import leaves_out_production, verdict_of

_SYSTEMS_NAMED = 12


def footer(report: Report, options: RenderOptions, *, wraps: bool = False) -> str:
    """Return the last lines of the text formats that list all findings. Only with `wraps` are long lines wrapped."""

    def lines_of(*texts: str) -> Iterator[str]:
        for text in texts:
            yield from wrapped_line(text, options.columns) if wraps else [visible(text)]

    faults = [paint(line, "error", options.color) for line in lines_of(*map(fault_line, report.faults))]
    if options.quiet:
        return "".join(f"{line}\n" for line in faults)
    summary = report.summary
    # Without these counts, "Passed" would seem to contradict the findings above it.
    counts = severity_counts(summary) + advice_suffix(summary.advice) if summary.advice else ""
    verdict = " ".join([*verdict_of(report, options.fail_on).sentences(counts), *offer_to_fix(options)])
    lines = [
        *lines_of(*(f"assumed: {assumption}" for assumption in report.assumptions)),
        *faults,
        *lines_of(*other_system_lines(report), *origin_audit_lines(report), *_change_lines(report)),
    ]
    if report.summary.no_verdict:
        lines += lines_of(counts_line(report.summary))
    elif report.since is None or not report.since.is_same or report.unsuppressed:
        # The counts are left out only for an empty change without findings.
        lines.append(counts_line(report.summary, options.color, has_existing=bool(_existing_count(report))))
    lines += not_checked_lines(report, options)
    lines += lines_of(*inventory_lines(report), *production_lines(report), scope_line(report), verdict)
    return "\n".join(lines) + "\n"


def offer_to_fix(options: RenderOptions) -> list[str]:
    """Return the sentence that offers `--fix`, or nothing if it would correct no error."""
    count = options.fixable_errors
    return [f"`archlint check --fix` can fix {counted(count, 'error')}."] if count else []


def _change_lines(report: Report) -> list[str]:
    """Return the summary of the change, if the run compares two revisions."""
    if report.since is None:
        return []
    return [
        *code_lines(report, lists_all=True),
        *change_lines(report, report.since),
        *unused_lines(report),
        *unchecked_file_lines(report),
        headline(report, report.since),
    ]


def origin_audit_lines(report: Report, *, lists_all: bool = True) -> list[str]:
    """Return the lines on the stale origins of an audit."""
    if report.origin_audit is None:
        return []
    return list(stale_origin_lines(report.origin_audit, lists_all=lists_all))


def inventory_lines(report: Report) -> list[str]:
    """Return which environment and files were read and which were not, if a repository was searched."""
    step = [f"{report.exclude_step}."] if report.exclude_step else []
    if report.inventory is None:
        return step
    contents = report.inventory if report.since else without_unread_productions(report.inventory)
    return [*full_lines(contents), *step]


def production_lines(report: Report) -> list[str]:
    """Return the lines on the production environments that an audit left out, with the runs that check them."""
    if report.inventory is None or not leaves_out_production(report):
        return []
    live_systems = sum(bool(site.paths) for site in report.scope.own_sites.values())
    return list(unread_production_lines(report.inventory, live_systems))


def other_system_lines(report: Report) -> Iterator[str]:
    """Yield the lines on other teams' systems: those read, those not read, and the risks that they accept."""
    with_notes = [f"'{system.name}' ({system.note})" for system in report.other_systems if system.note]
    plain = [f"'{system.name}'" for system in report.other_systems if not system.note]
    if report.other_systems:
        yield f"Other systems read: {listed([*with_notes, *plain], most=len(with_notes) + _SYSTEMS_NAMED)}."
    yield from unread_system_lines(report)
    own_systems = report.scope.own_sites
    accepted_by_others = [risk for risk in report.accepted if risk.system != risk.accepted_in]
    risks = [risk for risk in accepted_by_others if risk.is_found and risk.system in own_systems]
    if risks:
        teams = listed_names(sorted({risk.owner or risk.accepted_in for risk in risks}), most=4)
        systems = listed_names(sorted({risk.system for risk in risks}), most=4)
        yield f"{teams} accepted {counted(len(risks), 'risk')} in {systems} (see `archlint check --show-accepted`)."


def system_caveat_lines(report: Report) -> Iterator[str]:
    """Yield the lines on other teams' systems that were not read, or whose copy is old or incomplete."""
    if with_notes := [f"'{system.name}' ({system.note})" for system in report.other_systems if system.note]:
        yield f"Other systems read: {listed(with_notes)}."
    yield from unread_system_lines(report)


def unread_system_lines(report: Report) -> Iterator[str]:
    for unread in report.unread_systems[:_SYSTEMS_NAMED]:
        yield f"Not read: {unread.name} ({unread.reason}). {as_sentence(unread.advice)}"
    if rest := report.unread_systems[_SYSTEMS_NAMED:]:
        yield f"Also not read: {', '.join(unread.name for unread in rest)}."


def all_notes(report: Report) -> list[str]:
    """Return the report's notes and the notes of its closing lines, for formats without closing lines."""
    # The reason for "Incomplete" comes first, because a comment cuts a long list.
    notes = [*production_lines(report), *report.notes, *other_system_lines(report), *unused_lines(report)]
    return [*notes, *origin_audit_lines(report), *uncompared_lines(report), *inventory_lines(report)]


def fault_line(fault: Fault) -> str:
    origin = f" from {fault.distribution}" if fault.distribution else ""
    kind = "plugin" if fault.kind == "plug-in" else fault.kind
    return visible(f"fault: {kind} {fault.name}{origin} failed: {fault.message}")


def severity_count(severity: Severity, count: int) -> str:
    """Return a count with its severity, such as "2 errors" or "3 info"."""
    return f"{count:,} info" if severity.label == "info" else counted(count, severity.label)


def severity_counts(summary: Summary, color: bool = False) -> str:
    """Return text such as `1 error, 2 warnings`, or "" without findings."""
    by_severity = (ERROR, summary.error), (WARNING, summary.warning), (INFO, summary.info)
    return ", ".join(
        paint(severity_count(severity, count), severity.label, color) for severity, count in by_severity if count
    )


def advice_suffix(count: int, separator: str = "; ") -> str:
    """Return text such as "; 2 as advice" to follow the counts of findings, or "" if none is advice."""
    return f"{separator}{count:,} as advice" if count else ""


def counts_line(
    summary: Summary, color: bool = False, *, reason_label: str = "no verdict: ", has_existing: bool = False
) -> str:
    """Return the numbers of findings, files and components, or why there is no verdict.

    `has_existing` means that the base of a change has findings which don't count.
    """
    findings = severity_counts(summary, color)
    if summary.no_verdict:
        return f"{findings}{'; ' if findings else ''}{reason_label}{summary.no_verdict}"
    files = counted(summary.files, "file")
    if summary.read_share < 1 and not findings:
        files = f"what could be read: {files}"
    without_findings = "no new findings in " if has_existing else NO_FINDINGS_IN
    start = f"{findings} in " if findings else without_findings
    return f"{start}{files}, {counted(summary.components, 'component')}"


def environment_suffix(report: Report) -> str:
    """Return " for 'staging'" if the run read a named environment other than production, and "" otherwise."""
    inventory = report.inventory
    if inventory is None or inventory.is_production or not inventory.environments:
        return ""
    return f" for {listed_names(inventory.environments)}"


def scope_line(report: Report) -> str:
    """Return the date of the run, and the numbers of checks, of existing findings and of suppressed ones."""
    parts = [f"Ran {counted(report.summary.checks, 'check')} as of {report.today.isoformat()}"]
    if existing := _existing_count(report):
        parts.append(counted(existing, "existing finding"))
    if suppressed := report.summary.suppressed - existing:
        parts.append(f"{counted(suppressed, 'finding')} suppressed")
    return f"{'; '.join(parts)}."


def _existing_count(report: Report) -> int:
    """Return how many findings don't count only because they aren't new."""
    if report.since is None:
        return 0
    return sum(finding.suppressed is not None and finding.suppressed.by == "new-since" for finding in report.findings)


def not_checked_lines(report: Report, options: RenderOptions) -> list[str]:
    """Return a summary of what was not checked, or with `show_unknown` the missing fields of each component."""
    entries = missing_field_lines(report) if options.show_unknown else []
    if entries:
        return [f"{HEADING}:", *(line for entry in entries for line in wrapped(entry, options.columns, "  ", "    "))]
    summary = not_checked_line(report)
    return wrapped(summary, options.columns, "", "  ") if summary else []


def uncompared_lines(report: Report) -> list[str]:
    """Return the lines that name the limits which are not known, and those that were not compared with the load."""
    # The limits of an unchanged system do not concern a change.
    if report.since is not None:
        return []
    names_by_heading = {
        "Not checked (no known limits)": report.without_limits,
        "Not checked against the load": report.uncompared_ceilings,
    }
    return [f"{heading}: {listed(names, most=6)}." for heading, names in names_by_heading.items() if names]
