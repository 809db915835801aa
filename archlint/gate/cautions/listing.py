"""Lists the cautions of a change, without those whose edit a finding already explains."""

from __future__ import annotations

from collections.abc import Iterable, Iterator

from archlint.analysis.precautions.table import may_have_row
from archlint.engine.findings.fingerprint import route_steps
from archlint.engine.findings.results import Caution, Report, ReportedFinding
from archlint.gate.diff.fields import SETTINGS, ChangedField, overlap
from archlint.gate.diff.owners import owner_of
from archlint.knowledge.keys import plain
from archlint.plugin import Trait
lazy from archlint.fix import Precaution
lazy from archlint.gate.cautions.fields import field_precautions
lazy from archlint.gate.cautions.keys import key_precautions
lazy from archlint.gate.diff.classified_edits import ClassifiedEdit
lazy from archlint.gate.matching.systems import SystemPair
lazy from archlint.gate.revision_pair import RevisionPair


def cautions_of(change: RevisionPair, report: Report) -> tuple[Caution, ...]:
    """Return a caution for each risky edit of an existing component, in file order."""
    on_change = [finding for finding in report.findings if finding.code in change.codes_of_changes]
    cautions: list[Caution] = []
    for pair in change.edits.pairs:
        if pair.base is not None and pair.head is not None:
            candidates = [*_cautions_on_fields(pair, change), *_cautions_on_keys(pair, change)]
            cautions += _unexplained(candidates, [finding for finding in on_change if finding.system == pair.name])
    return tuple(sorted(cautions, key=lambda caution: (caution.file, caution.line)))


def precautions_for(edits: Iterable[ClassifiedEdit]) -> Iterator[tuple[Precaution, ChangedField]]:
    """Yield each precaution for these edits of fields, with the value behind it."""
    candidates: list[ChangedField] = []
    for edit in edits:
        keys = owner_of(edit.change.location.path).keys
        if keys and may_have_row(keys[0]) and not edit.former_owner:
            candidates += edit.change.leaves()
    if candidates:
        yield from field_precautions(candidates)


def _cautions_on_fields(pair: SystemPair, change: RevisionPair) -> Iterator[Caution]:
    """Yield the cautions on edited fields, except where a variable hides the old or the new value."""
    for precaution, field in precautions_for(change.edits.of(pair)):
        caution = Caution(precaution, *change.edit_list.line_of(field))
        if pair.revisions and (change.causes(pair.name).was_hidden(field) or _is_now_hidden(field, caution, change)):
            continue
        yield caution


def _is_now_hidden(field: ChangedField, caution: Caution, change: RevisionPair) -> bool:
    """Return whether a setting is no longer imported although its line still sets it, as with a variable."""
    if field.head is not None or SETTINGS not in field.route:
        return False
    lines = change.context.file(caution.file).head[caution.line - 1 : caution.line]
    return any(plain(field.route[-1]) in plain(line.partition("#")[0]) for line in lines)


def _cautions_on_keys(pair: SystemPair, change: RevisionPair) -> Iterator[Caution]:
    if pair.revisions is None or not pair.revisions.changes:
        return
    for key in key_precautions(pair):
        deleted_at = (
            change.context.file(key.base.file.name).deleted.get(key.base.place.line) if key.is_removed else None
        )
        if deleted_at:
            yield Caution(key.precaution, key.base.file.name, deleted_at)
        else:
            yield Caution(key.precaution, key.head.file.name, key.head.place.line)


def _unexplained(cautions: list[Caution], findings: list[ReportedFinding]) -> list[Caution]:
    """Return the first caution with each text, unless a finding on the change explains one of its edits."""
    by_text: dict[str, list[Caution]] = {}
    for caution in cautions:
        by_text.setdefault(caution.precaution.text, []).append(caution)
    return [
        same_text[0]
        for same_text in by_text.values()
        if not any(_explains(finding, caution) for finding in findings for caution in same_text)
    ]


def _explains(finding: ReportedFinding, caution: Caution) -> bool:
    """Return whether the finding is about the same edit as the caution."""
    if caution.precaution.harm == "data-loss" and Trait.LOSES_DATA not in finding.traits:
        return False  # the finding names another harm, and may not block
    edited = route_steps(caution.precaution.path)
    reported = route_steps(finding.path)
    if finding.address is None:
        return overlap(reported, edited)
    if (finding.file, finding.place.line) == (caution.file, caution.line):
        return True
    # A finding on a deployed resource names no field. A replacement or a rejected update covers all its edits.
    covers_resource = Trait.LOSES_DATA in finding.traits or Trait.REJECTED_UPDATE in finding.traits
    return covers_resource and overlap(reported, edited)
