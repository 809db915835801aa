"""Reports the edits of cited code: as a finding if a trial shows harm, and otherwise as a note."""

from __future__ import annotations

from collections.abc import Hashable, Iterator, Sequence

from msgspec.structs import replace

from archlint.analysis.technology import technology_of
from archlint.engine.findings.code_notes import CodeNote, CodeNoteKind
from archlint.engine.findings.fingerprint import fingerprint
from archlint.engine.findings.results import FindingRemark, ReportedFinding, with_remarks
from archlint.gate.change_checks.runs import ChangeCheckRun, run_change_checks
from archlint.gate.code.trials import CodeTrials
from archlint.gate.code.values import citing_value
from archlint.gate.diff.owners import ends_of, owner_of
from archlint.gate.snapshots.values import FieldValue, as_text, element_at
from archlint.knowledge.retries import retry_facts
from archlint.manifest.pasted.origin_lines import value_line
from archlint.plugin import Component, Trait
from archlint.production.blind_spots import OriginsLine
from archlint.production.cited_code import ChangedCode, Stake
from archlint.system.build import COMPONENT_SECTIONS
lazy from archlint.gate.code.edited import EditedCitedValue
lazy from archlint.gate.code.manifests import CitingManifests


def report_edits(edited: Sequence[EditedCitedValue], manifests: CitingManifests) -> Iterator[ChangeCheckRun | CodeNote]:
    """Yield one run of the checks, or a note, for each place and kind of edit."""
    groups: dict[Hashable, dict[str, EditedCitedValue]] = {}
    for value in edited:
        # If the manifest was updated to match the code, the regular checks cover the new value.
        still_contradicts_code = value.implied and not value.confirmation
        if value.is_updated and not still_contradicts_code:
            continue
        values_by_path = groups.setdefault(_group_key(value), {})
        values_by_path.setdefault(citing_value(value.field).path, value)
    trials = CodeTrials(manifests.new_findings, manifests.report)
    for group in groups.values():
        yield from _report(list(group.values()), manifests, trials)


def _group_key(value: EditedCitedValue) -> Hashable:
    """Return a key shared by the values that are reported together: same line, system and kind of edit."""
    followed = value.touched.followed
    place = followed.file.path, followed.line, value.field.snapshot.name
    if _is_confirmed(value):
        return *place, "confirmed"
    return (*place, value.implied.edit, value.implied.numbers, value.implied.given) if value.implied else place


def _report(
    group: Sequence[EditedCitedValue], manifests: CitingManifests, trials: CodeTrials
) -> Iterator[ChangeCheckRun | CodeNote]:
    """Yield findings if the manifest values that the edited code implies would add a risk, and otherwise a note."""
    first = group[0]
    is_checked = manifests.is_checked(ChangedCode, first.field.snapshot)
    if first.confirmation or first.implied is None:
        if is_checked:
            yield _note(group, manifests)
        return
    rewrites = [rewrite for value in group if value.implied for rewrite in value.implied.rewrites]
    findings = trials.new_findings(rewrites, first.implied.given)
    if findings and is_checked:
        yield _run_on_edit(group, findings[0], manifests)
    # If `select` leaves out the check of code, an edit only needs a review if a selected check may be at stake.
    elif is_checked or findings is None or findings:
        yield replace(_note(group, manifests), is_untried=findings is None)


def _note(group: Sequence[EditedCitedValue], manifests: CitingManifests) -> CodeNote:
    """Return the note on one edit of cited code. `group` are the manifest values that cite it."""
    first = group[0]
    followed = first.touched.followed
    code_still_exists = followed.new is not None
    needs_confirmation = code_still_exists and not _is_confirmed(first)
    value_lines = _value_lines(group) if needs_confirmation else ()
    why_unreadable = followed.file.problem or ""
    return CodeNote(
        _kind_of_note(first),
        manifests.shown(followed.file.path),
        line=1 if why_unreadable else followed.line,
        values=tuple(citing_value(value.field) for value in group),
        detail="" if first.confirmation else why_unreadable,
        numbers=first.implied.numbers if first.implied and needs_confirmation else (),
        origin_lines=value_lines or tuple(dict.fromkeys(value.origin_line for value in group if needs_confirmation)),
        happening="" if first.confirmation else _happening(group),
        updates_value=bool(value_lines),
        why_watched=next(filter(None, map(_why_watched, group)), ""),
    )


def _why_watched(value: EditedCitedValue) -> str:
    return value.why_watched if value.confirmation else value.touched.why_watched


def _is_confirmed(value: EditedCitedValue) -> bool:
    """Return whether the author's word settles it. Against a verified number, it only ends the block."""
    has_other_number = bool(value.touched.verdict and value.implied and value.implied.numbers)
    return value.confirmation is not None and not has_other_number


def _happening(group: Sequence[EditedCitedValue]) -> str:
    """Return what the edit does to the verified values, unless two numbers say that."""
    verdicts = (value.touched.verdict for value in group if not (value.implied and value.implied.numbers))
    return " and ".join(dict.fromkeys(verdict.happening for verdict in verdicts if verdict))


def _value_lines(group: Sequence[EditedCitedValue]) -> tuple[OriginsLine, ...]:
    """Return the lines that give the manifest the code's new numbers."""
    lines = (
        OriginsLine(value_line(rewrite.location.path, rewrite.data, snapshot.merged), snapshot.document.name)
        for implied, snapshot in ((value.implied, value.field.snapshot) for value in group)
        if implied and implied.numbers
        for rewrite in implied.rewrites
    )
    return tuple(dict.fromkeys(lines))


def _kind_of_note(value: EditedCitedValue) -> CodeNoteKind:
    followed = value.touched.followed
    if _is_confirmed(value):
        return "confirmed"
    if followed.file.problem:
        return "unreadable"
    if followed.new is None:
        return "removed"
    return "replaced" if value.implied and value.implied.numbers else "changed"


def _run_on_edit(
    group: Sequence[EditedCitedValue], worst: ReportedFinding, manifests: CitingManifests
) -> ChangeCheckRun:
    """Run the checks on one edit of cited code. `worst` is the most severe finding that its trial adds."""
    first = group[0]
    implied = first.implied
    assert implied is not None
    followed = first.touched.followed
    snapshot = first.field.snapshot
    values = [citing_value(value.field) for value in group]
    rewrites = [rewrite for value in group if value.implied for rewrite in value.implied.rewrites]
    settings = (f"{'.'.join(owner_of(rewrite.location.path).keys)}: {as_text(rewrite.data)}" for rewrite in rewrites)
    subject = ChangedCode(
        at=manifests.origin_at(followed.file.path, followed.line),
        edit=implied.edit,
        values=tuple(value.label for value in values),
        declared_at=tuple(dict.fromkeys(f"{value.file}:{value.line}" for value in values)),
        stake=Stake(
            worst.selector,
            worst.severity.label,
            message="" if implied.may_be_secret else worst.message,
            duplicate=_what_happens_twice(first.field) if Trait.DUPLICATE_WRITE in worst.traits else "",
        ),
        settings=() if implied.may_be_secret else tuple(dict.fromkeys(settings)),
        origin_lines=tuple(dict.fromkeys(value.origin_line for value in group)),
        is_gone=first.touched.evidence is None,
        happening=_happening(group),
        value_lines=_value_lines(group),
        numbers=implied.numbers,
    )
    path = values[0].path
    component = str(first.field.path[1]) if first.field.path[0] in COMPONENT_SECTIONS else ""
    run = run_change_checks(manifests.change, (subject,), snapshot.name, snapshot.document.name, path)
    key = first.touched.value.citation.file
    remark = FindingRemark(
        f"Updating the manifest would report {worst.selector} ({worst.severity.label})", is_detail=True
    )
    placed = (
        replace(
            finding, path=path, component=component, fingerprint=fingerprint(finding.code, snapshot.name, path, key)
        )
        for finding in run.findings
    )
    return run.with_findings(with_remarks(finding, remark) for finding in placed)


def _what_happens_twice(safeguard: FieldValue) -> str:
    """Return the clause on what a call or a consumer may repeat without this safeguard, or "" for any other owner."""
    owner = owner_of(safeguard.path)
    if owner.kind == "consumes":
        return "a redelivered message may be processed twice"
    if owner.kind != "calls" or owner.keys[:1] != ("idempotency",):
        return ""
    snapshot = safeguard.snapshot
    targets = (element_at(snapshot, ("externals", target)) for _, target in ends_of(owner, snapshot))
    technologies = {
        (technology_of(target) or "").partition("@")[0] for target in targets if isinstance(target, Component)
    }
    is_payment = any(provider.id in technologies for provider in retry_facts().providers)
    return "a retry may charge twice" if is_payment else "a retry may apply the write twice"
