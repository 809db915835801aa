"""Describes a change: the findings that it adds, accepts and fixes."""

from __future__ import annotations

from collections.abc import Hashable, Iterable, Iterator, Sequence
from itertools import filterfalse

from msgspec.structs import replace

from archlint.common.phrases import counted, listed, listed_names
from archlint.engine.findings.grouping import short_form_key, similarity_key
from archlint.engine.findings.priority import by_urgency
from archlint.engine.reporting.causes import distinct_findings
from archlint.plugin import Severity
from archlint.report.findings.folding import (
    Fold,
    affected_sentences,
    changed_values,
    fold_by,
    lines_of,
    needed_remarks,
    place_of,
    subject_of,
)
lazy from archlint.engine.findings.listed_edits import ListedEdit
lazy from archlint.engine.findings.results import Caution, DatedWaiver, Report, ReportedFinding, Since, Suppressed
lazy from archlint.report.findings.code_notes import change_note_lines, review_counts
lazy from archlint.report.findings.edit_blocks import Block
lazy from archlint.report.findings.edits import edit_line, first_edit_lines, removes_data, untold_edits

_DELETIONS_NAMED = 3
_CONFIRM_EXISTING = "Confirm that production already works this way."
NOT_BLOCKING = "Not blocking"


def change_counts(report: Report, since: Since, shown: Sequence[ReportedFinding]) -> list[str]:
    """Return the non-zero counts of a change, such as "2 new findings" and "1 fixed"."""
    worse = sum(finding.fingerprint in since.worse for finding in shown)
    counts = {
        "made worse": worse,
        "suppressed": len(accepted_by_change(report)),
        "fixed": len(since.fixed),
        "no longer checked": len(since.no_longer_judged),
    }
    new = len(shown) - worse
    parts = [counted(new, "new finding")] if new else []
    for state, count in counts.items():
        if count:
            parts.append(f"{count:,} {state}" if parts else f"{counted(count, 'finding')} {state}")
    if documented := documented_findings(since):
        parts.append(f"{counted(len(documented), 'existing risk')} to confirm")
    if since.code_notes:
        parts += review_counts(since.code_notes)
    if since.prolonged_waivers:
        parts.append(f"{counted(len(since.prolonged_waivers), 'waiver')} extended")
    if since.cautions:
        parts.append(counted(len(since.cautions), "caution"))
    return parts


def coverage_gaps(report: Report, since: Since) -> list[str]:
    """Return a phrase each for the unchecked files, the open questions, and a change that relaxes the checks."""
    gaps = [f"{counted(len(report.unchecked_files), 'file')} not checked"] if report.unchecked_files else []
    if report.open_questions:
        gaps.append(counted(len(report.open_questions), "open question"))
    if since.switched_off:
        gaps.append("this change relaxes the checks")
    return gaps


def headline(report: Report, since: Since, detail: str = "") -> str:
    """Return a summary such as `1 new finding and 2 fixed since main`. `detail` follows the revision."""
    counts = change_counts(report, since, distinct_findings(report.findings))
    findings = f"{listed(counts or ['no new findings'])} since {since.revision}{detail}"
    gaps = coverage_gaps(report, since)
    if gaps and counts:
        return "; ".join((findings, *gaps))
    if gaps:  # they come first, so that "no new findings" doesn't read as an all-clear
        return "; ".join((*gaps, findings))
    return f"no changes since {since.revision}" if since.is_same and not counts else findings


def accepted_by_change(report: Report) -> list[tuple[ReportedFinding, str]]:
    """Return the findings that the change itself accepts, one for each cause, with the author's reason."""
    reasons = {
        (finding.fingerprint, finding.order): _reason_with_end(finding.suppressed)
        for finding in report.newly_accepted
        if finding.suppressed
    }
    # `distinct_findings` drops suppressed findings, so clear that mark first.
    findings = distinct_findings(replace(finding, suppressed=None) for finding in report.newly_accepted)
    return [(finding, reasons[finding.fingerprint, finding.order]) for finding in findings]


def _reason_with_end(accepted: Suppressed) -> str:
    return f"{accepted.reason or ''} (until {accepted.until})" if accepted.until else accepted.reason or ""


def waiver_lines(report: Report, since: Since) -> Iterator[str]:
    return (line for _, line in noted_waivers(report, since))


def noted_waivers(report: Report, since: Since) -> Iterator[tuple[DatedWaiver, str]]:
    """Yield (waiver, text) for each waiver that the change extends, or that has expired without a finding."""
    for waiver in since.prolonged_waivers:
        dates = f"now expires on {waiver.until} instead of {waiver.until_before}"
        yield waiver, f"Extended: {_waiver_text(waiver)} {dates}. Reason: {waiver.reason or 'none'}"
    shown = {(finding.system, finding.path) for finding in report.unsuppressed}
    for waiver in since.expired_waivers:
        if (waiver.system, waiver.route) not in shown:
            owner = f" Ask '{waiver.owner}' to renew or remove it." if waiver.owner else ""
            yield waiver, f"Expired: {_waiver_text(waiver)} expired on {waiver.until}.{owner}"


def _waiver_text(waiver: DatedWaiver) -> str:
    """Return text such as `archlint.yaml:9: the LAW120 waiver for services.web in 'prod-us'`."""
    text = f"{waiver.file}:{waiver.line}: the {waiver.check} waiver"
    if waiver.path:
        text += f" for {waiver.path}"
    if waiver.productions:
        text += f" in {listed_names(waiver.productions)}"
    return text


def documented_findings(since: Since) -> list[ReportedFinding]:
    """Return the warnings and errors that pass because the change only documents them."""
    return _worst_first(since.documented)


def documented_line(finding: ReportedFinding) -> str:
    place = f"{finding.file}:{finding.place.line}"
    sentence = f"Existing risk: {finding.severity.label} {finding.selector} {finding.message} ({place})"
    text = " ".join([f"{'. '.join((sentence, *finding.remarks))}.", *_inferred_call_sentences(finding)])
    text = with_changed_values(text, finding)
    return f"{text} Fix: {finding.fix_text}" if finding.fix_text else text


def revealed_findings(since: Since) -> list[tuple[ReportedFinding, str]]:
    """Return the other existing warnings and errors that the change reveals, each with the reason why it is not new."""
    reasons = {finding.fingerprint: finding.suppressed.reason or "" for finding in since.revealed if finding.suppressed}
    documented = {finding.fingerprint for finding in since.documented}
    findings = _worst_first(finding for finding in since.revealed if finding.fingerprint not in documented)
    return [(finding, reasons[finding.fingerprint]) for finding in findings]


def _worst_first(revealed: Iterable[ReportedFinding]) -> list[ReportedFinding]:
    """Return one warning or error for each cause, the most urgent first, including suppressed ones."""
    serious = (replace(finding, suppressed=None) for finding in revealed if finding.severity >= Severity.WARNING)
    return sorted(distinct_findings(serious), key=by_urgency)


def not_shown_sentences(report: Report, since: Since) -> Iterator[str]:
    """Yield a sentence that counts the suppressed findings which the report doesn't list, if there are any."""
    revealed = sum(finding.severity >= Severity.WARNING for finding in since.revealed)
    count = report.summary.suppressed - len(report.newly_accepted) - revealed
    if count > 0:
        yield f"Not shown: {counted(count, 'existing or suppressed finding')}."


def code_lines(report: Report, *, lists_all: bool) -> list[str]:
    """Return the lines about a change's cited code, and then those about its new work."""
    if not report.code_notes:
        return []
    return change_note_lines(report, lists_all=lists_all)


def change_lines(
    report: Report, since: Since, blocks: Sequence[Block] | None = None, edits: Sequence[ListedEdit] | None = None
) -> Iterator[str]:
    """Yield what a reviewer decides on: cautions, removed data, accepted risks, weaker checks and notable edits.

    Next to the `blocks` of the edits, findings are shortened, and nothing that a block says is repeated.
    `edits` are listed in full, in place of the first few named edits.
    """
    is_brief = blocks is not None
    told_cautions = {caution for block in blocks or () for caution in block.cautions}
    yield from (caution_line(caution) for caution in since.cautions if caution not in told_cautions)
    data_edits, other_edits = _edit_lines(report, since, blocks or (), edits)
    yield from data_edits
    for finding, reason in accepted_by_change(report):
        yield f"Suppressed: {finding_line(finding, is_brief=is_brief)} Reason: {reason}"
    yield from waiver_lines(report, since)
    yield from (f"{sentence}." for sentence in since.switched_off)
    if documented := documented_findings(since):
        if is_brief:
            yield from map(_short_documented_line, _fold_documented(documented, since))
        else:
            yield from map(documented_line, documented)
        yield _CONFIRM_EXISTING
    yield from () if is_brief else (f"{NOT_BLOCKING}: {line}" for line in revealed_lines(since))
    yield from no_longer_checked_lines(since)
    yield from other_edits
    yield from deletion_lines(since)


def _edit_lines(
    report: Report, since: Since, blocks: Sequence[Block], edits: Sequence[ListedEdit] | None
) -> tuple[list[str], list[str]]:
    """Return the lines of the edits that remove data, and those of the other edits."""
    if not (since.named_edits if edits is None else edits):
        return [], []
    listed_edits = untold_edits(since.named_edits, report, blocks) if edits is None else edits
    others = list(filterfalse(removes_data, listed_edits))
    other_lines = first_edit_lines(others) if edits is None else map(edit_line, others)
    return [edit_line(edit) for edit in listed_edits if removes_data(edit)], list(other_lines)


def finding_line(finding: ReportedFinding, *, is_brief: bool) -> str:
    """Return a finding that doesn't block on one line, with its place."""
    if not is_brief:
        return f"{place_of(finding)} {finding.selector}: {finding.full_message}."
    text = f"{finding.file}:{finding.place.line}: {finding.summary or finding.message} [{finding.code}]"
    return _with_needed_remarks(text, finding)


def _fold_documented(findings: Iterable[ReportedFinding], since: Since) -> list[Fold]:
    """Return the existing risks in their order, with those that only differ in their workload as one fold."""
    # Merging adds remarks that name the repeats, so the findings are compared as they were before it.
    unmerged = {finding.fingerprint: finding for finding in since.documented}

    def key_of(finding: ReportedFinding) -> Hashable:
        plain = unmerged[finding.fingerprint]
        # The size of an outage or an overload is what a reviewer confirms.
        key = similarity_key(plain) if plain.lost or plain.exposure else short_form_key(plain)
        return key, plain.edits, plain.remarks, bool(plain.inferred_call)

    return fold_by(findings, key_of)


def _inferred_call_sentences(finding: ReportedFinding) -> list[str]:
    return [f"Assumes {finding.inferred_call}."] if finding.inferred_call else []


def _short_documented_line(fold: Fold) -> str:
    finding = fold.finding
    file, place = finding.annotated
    edit = f"{finding.edits[0].written.text}. " if finding.edits else ""
    text = f"Existing risk: {file}:{place.line}: {edit}{finding.message} [{finding.code}]"
    others = [f"Also at {lines_of(fold.others, subject_of)}."] if fold.others else []
    return " ".join([_with_needed_remarks(text, finding), *_inferred_call_sentences(finding), *others])


def _with_needed_remarks(text: str, finding: ReportedFinding) -> str:
    return " ".join([f"{text}.", *needed_remarks(finding), *affected_sentences([finding])])


def revealed_lines(since: Since) -> Iterator[str]:
    """Yield a line for each existing warning or error that the change reveals, with the reason why it isn't new."""
    for finding, reason in revealed_findings(since):
        line = f"{finding_line(finding, is_brief=False)} Not counted as new because {reason}."
        yield with_changed_values(line, finding)


def caution_line(caution: Caution) -> str:
    return f"{caution.precaution.sentence.removesuffix('.')} ({caution.file}:{caution.line})."


def with_changed_values(text: str, finding: ReportedFinding) -> str:
    """Return the text, followed by the edits that caused the finding if any are known."""
    return f"{text} {changed_values(finding)}" if finding.edits else text


def no_longer_checked_lines(since: Since) -> Iterator[str]:
    """Yield a line for each old finding that only disappeared because a value was deleted or relaxed."""
    for unchecked in since.no_longer_judged:
        if unchecked.edits:
            yield f"{unchecked.edits[0].file}:{unchecked.edits[0].line}: {unchecked.text}."


def deletion_lines(since: Since) -> Iterator[str]:
    """Yield one line, if the change deletes values that no check covers."""
    named = ", ".join(edit.text for edit in since.unread_deletions[:_DELETIONS_NAMED])
    rest = len(since.unread_deletions) - _DELETIONS_NAMED
    if named:
        more = f", and {rest:,} more" if rest > 0 else ""
        yield f"Deleted, and not covered by any check: {named}{more}."
