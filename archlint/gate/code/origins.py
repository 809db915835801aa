"""Reports the origins that a change adds or deletes, and those whose changed code can't be checked."""

from __future__ import annotations

import posixpath
from collections.abc import Container, Iterator, Sequence

from msgspec.structs import replace

from archlint.common.phrases import listed
from archlint.engine.findings.code_notes import CodeNote, CodeNoteKind
from archlint.engine.findings.results import FileVerdict
from archlint.files.git import FETCH_ALL
from archlint.gate.code.edited import NewPlace, confirming_line
from archlint.gate.code.values import citing_value, field_in_head, fields_citing, has_same_value
from archlint.production.blind_spots import OriginsLine, how_to_paste
from archlint.production.cited_code import ChangedCode
from archlint.source_code.citations.locating import LostReason
from archlint.source_code.citations.missing import verification_of
from archlint.source_code.citations.spans import cited_span
lazy from archlint.gate.code.manifests import CitingManifest, CitingManifests
lazy from archlint.gate.snapshots.values import FieldValue
lazy from archlint.manifest.citations import CitedValue, CodeCitation
lazy from archlint.source_code.citations.touched import UnlocatedCitation

_MISSING_NAMED = 5
_REASONS = {
    LostReason.NO_HISTORY: "the manifest only has a line number, and this clone lacks the commit that wrote it",
    LostReason.NOT_IN_HISTORY: (
        "the manifest only has a line number, and git has no version of the file from when it was written"
    ),
    LostReason.NO_MATCH: "the code that the manifest points to can't be found",
}


def wrong_new_origins(
    head: CitingManifest, manifests: CitingManifests, confirming: Container[CitedValue]
) -> Iterator[CodeNote]:
    """Yield a note for each new citation that points at no code, or at code without the declared number."""
    for value in filter(manifests.is_new, head.locator.values):
        fields = fields_citing(value, head.snapshot)
        if fields and value not in confirming and (kind := _mistake_in(value, head)):
            if _may_be_verified(value, head, manifests):
                continue
            file = head.locator.file_of(value)
            values = tuple(map(citing_value, fields))
            yield CodeNote(
                kind, manifests.shown_citation(value, file), value.citation.first, values, file.problem or ""
            )


def _may_be_verified(value: CitedValue, head: CitingManifest, manifests: CitingManifests) -> bool:
    """Return whether a citation that looks wrong as text is right, as when its number comes from a constant."""
    if manifests.code.edits_source_code:
        verification = verification_of(value, head.locator)
        return verification is not None and verification.holds
    # A change without source code parses nothing. `--fix` only writes a name after verifying the value.
    name = value.citation.short_name
    return bool(name) and name in head.locator.file_of(value).text


def _mistake_in(value: CitedValue, head: CitingManifest) -> CodeNoteKind | None:
    """Return the kind of note that a new citation needs, or None if nothing is known to be wrong with it."""
    written = head.locator.written(value)
    if not isinstance(written, LostReason):
        if written.is_outdated:
            return "no-code"
        # A `# from` comment of `archlint import` may cite a computed number, which the code doesn't contain.
        is_import_comment = bool(value.comment_line)
        if not is_import_comment and head.locator.lacks_number(value, written.span):
            return "no-number"
        return None
    if written is LostReason.UNREADABLE:
        return "unreadable"
    return "no-code" if written in (LostReason.NO_CODE, LostReason.NO_MATCH) else None


def missing_code(manifests: CitingManifests, reported: Container[str]) -> Iterator[CodeNote]:
    """Yield one note for all existing citations whose code is missing, except the places that are `reported`."""
    if not any(manifests.code.missing(base.locator) for base in manifests.base):
        return
    missing = [
        (value, head)
        for head in manifests.head.values()
        if manifests.is_checked(ChangedCode, head.snapshot)
        for value in manifests.code.missing(head.locator)
        if value.citation.place not in reported and not manifests.is_new(value) and fields_citing(value, head.snapshot)
    ]
    if not missing:
        return
    values = tuple(citing_value(field) for value, head in missing for field in fields_citing(value, head.snapshot))
    places = list(dict.fromkeys(value.citation.place for value, _ in missing))
    names = {posixpath.basename(head.locator.file_of(value).path) for value, head in missing}
    is_unrelated = names.isdisjoint(map(posixpath.basename, manifests.code.changed))
    first, head = missing[0]
    file = manifests.shown_citation(first, head.locator.file_of(first))
    detail = listed(places, most=_MISSING_NAMED)
    yield CodeNote("missing", file, first.citation.first, values, detail, is_unrelated=is_unrelated)


def dropped_origins(
    base: CitingManifest, manifests: CitingManifests, reported: Container[CitedValue]
) -> Iterator[CodeNote]:
    """Yield a note for each value that stays, and no longer has an origin."""
    pairing = manifests.change.edits.pairing
    values = base.locator.values if base.snapshot.name in pairing.base_systems else ()
    for value in values:
        if value in reported:
            continue
        for base_field in fields_citing(value, base.snapshot):
            head_field = field_in_head(base_field, pairing)
            if (
                head_field is None
                or not has_same_value(base_field, head_field)
                or head_field.snapshot.is_drafted(head_field.path)
            ):
                continue
            has_origin = head_field.origin is not None or any(leaf.origin for _, leaf in head_field.leaves())
            if not has_origin and not manifests.now_citing(head_field):
                file = manifests.shown_citation(value, base.locator.file_of(value))
                yield CodeNote("dropped", file, value.citation.first, (citing_value(head_field),))


def report_unchecked_citations(
    citations: Sequence[UnlocatedCitation], base: CitingManifest, manifests: CitingManifests
) -> Iterator[CodeNote | FileVerdict]:
    """Yield notes and "not checked" verdicts for the citations that can't be located in a changed file."""
    lines_by_file: dict[tuple[str, LostReason], list[OriginsLine]] = {}
    for lost in citations:
        file = manifests.shown(lost.file.path)
        for base_field in fields_citing(lost.value, base.snapshot):
            head_field = field_in_head(base_field, manifests.change.edits.pairing)
            if head_field is None:
                continue
            if citation := _usable_new_citation(base_field, head_field, base, manifests):
                yield CodeNote("confirmed", file, citation.first, (citing_value(head_field),))
            elif lost.why is LostReason.UNREADABLE:
                yield CodeNote("unreadable", file, 1, (citing_value(head_field),), lost.file.problem or "")
            else:
                # Suggest an `origins` line for whatever code is now at the cited line numbers.
                by_line_only = replace(lost.value.citation, fingerprint="")
                span = cited_span(manifests.code.head_files(lost.file.path), by_line_only)
                line = confirming_line(
                    lost.value, [NewPlace(lost.value, span)], head_field, base, manifests.now_citing(head_field)
                )
                lines_by_file.setdefault((file, lost.why), []).append(line)
    for (file, why), lines in lines_by_file.items():
        yield FileVerdict(file, "not-judged", _REASONS[why], _how_to_follow(why, lines))


def _usable_new_citation(
    base_field: FieldValue, head_field: FieldValue, base: CitingManifest, manifests: CitingManifests
) -> CodeCitation | None:
    """Return a citation that the change gives the field, and that points at code."""
    base_citations = {value.citation.unnamed for value in base.values_covering(base_field)}
    for value in manifests.now_citing(head_field):
        locator = manifests.head[head_field.snapshot.name].locator
        if value.citation.unnamed not in base_citations and locator.is_exact(value):
            return value.citation
    return None


def _how_to_follow(why: LostReason, lines: Sequence[OriginsLine]) -> str:
    if why is LostReason.NO_HISTORY:
        return f"{FETCH_ALL}. To keep using shallow clones, run `archlint check --fix` once in a full clone"
    return f"if those lines are still right, {how_to_paste(lines)}. Otherwise point to the right ones"
