"""Finds the cited values whose code a change edits, and whether the author has updated or confirmed each."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from msgspec import Struct
from msgspec.structs import replace

from archlint.gate.code.implied import ImpliedValues, implied_by
from archlint.gate.code.values import field_in_head, fields_citing, has_same_value
from archlint.manifest.origins import place_of_origin
from archlint.manifest.pasted.origin_lines import origin_line
from archlint.production.blind_spots import OriginsLine
from archlint.source_code.citations.citing import citation_for
from archlint.source_code.citations.following import FollowedSpan
from archlint.source_code.citations.locating import OriginalCode
from archlint.source_code.citations.numbers import declared_numbers, shows
lazy from archlint.gate.code.manifests import CitingManifest, CitingManifests
lazy from archlint.gate.snapshots.values import FieldValue
lazy from archlint.manifest.citations import CitedValue
lazy from archlint.source_code.citations.audit import AuditedCitation, audited_citation
lazy from archlint.source_code.citations.spans import CodeSpan
lazy from archlint.source_code.citations.touched import EditedCitation

_PLACEHOLDER = "FILE:LINE"


class EditedCitedValue(Struct, frozen=True):
    """A `field` of the head revision whose cited code is edited. `origin_line` would confirm it.

    `confirmation` is the new citation with which the author has done so. `is_updated` means that the value changes
    too, or that the code returns to it. `why_watched` says why a verified value is only watched after the confirmation.
    """

    touched: EditedCitation
    field: FieldValue
    implied: ImpliedValues | None
    is_updated: bool
    confirmation: CitedValue | None
    origin_line: OriginsLine
    why_watched: str


class NewPlace(Struct, frozen=True):
    """A `span` of code that replaces the base citation `value`, or is appended to it if `is_added`.

    If `span` is None, the user gets a placeholder to fill in.
    """

    value: CitedValue
    span: CodeSpan | None
    is_added: bool = False


def edited_values(
    all_touched: Sequence[EditedCitation], base: CitingManifest, manifests: CitingManifests
) -> Iterator[EditedCitedValue]:
    for touched in all_touched:
        yield from _values_citing(touched, _new_places(touched, all_touched), base, manifests)


def _values_citing(
    touched: EditedCitation, places: Sequence[NewPlace], base: CitingManifest, manifests: CitingManifests
) -> Iterator[EditedCitedValue]:
    """Yield each field that cited the edited code and still exists, even if the change deletes its origin."""
    for base_field in fields_citing(touched.value, base.snapshot):
        head_field = field_in_head(base_field, manifests.change.edits.pairing)
        if head_field is None:
            continue
        now_cited = manifests.now_citing(head_field)
        head = manifests.head.get(head_field.snapshot.name)
        confirmation = _confirmation(touched, base.values_covering(base_field), now_cited, head)
        yield EditedCitedValue(
            touched,
            head_field,
            implied_by(touched, base_field, head_field),
            is_updated=not has_same_value(base_field, head_field) or _restores_number(touched, head_field),
            confirmation=confirmation,
            origin_line=confirming_line(touched.value, places, head_field, base, now_cited),
            why_watched=_why_now_watched(touched.value, base, confirmation, head) if confirmation and head else "",
        )


def _why_now_watched(old: CitedValue, base: CitingManifest, confirmation: CitedValue, head: CitingManifest) -> str:
    """Return why a confirmed origin is only watched, or "" if it is verified or never was."""

    def audited(origin: CitedValue, citing: CitingManifest) -> Iterator[AuditedCitation]:
        values = (value for value in citing.locator.values if value.origin_path == origin.origin_path)
        return (audited_citation(value, citing.locator) for value in values)

    reasons = [citation.why_watched for citation in audited(confirmation, head) if citation.protection == "watched"]
    return reasons[0] if reasons and all(citation.protection == "verified" for citation in audited(old, base)) else ""


def _confirmation(
    touched: EditedCitation,
    was_cited: Sequence[CitedValue],
    now_cited: Sequence[CitedValue],
    head: CitingManifest | None,
) -> CitedValue | None:
    """Return the first citation that the author adds to a field to confirm its edited code, or None."""
    if head is None:
        return None
    base_citations = {value.citation.unnamed for value in was_cited}
    drops_base_citation = all(value.citation.unnamed != touched.value.citation.unnamed for value in now_cited)
    for value in now_cited:
        is_added = value.citation.unnamed not in base_citations
        if is_added and _confirms(value, head, touched, drops_base_citation=drops_base_citation):
            return value
    return None


def _restores_number(touched: EditedCitation, field: FieldValue) -> bool:
    """Return whether the edit restores the originally cited code, which contains the declared number."""
    span = touched.followed.new
    if span is None or touched.verdict or span.signature != touched.cited.signature:
        return False
    return any(shows(span, number) for number in declared_numbers(field.path, field.data))


def _confirms(added: CitedValue, head: CitingManifest, touched: EditedCitation, *, drops_base_citation: bool) -> bool:
    """Return whether a new citation points at the edited code, or replaces the base citation with another place.

    `drops_base_citation` means that the field no longer has the base citation.
    """
    located = head.locator.locate(added)
    if not isinstance(located, FollowedSpan) or not located.is_same or located.new is None:
        return False
    if not head.locator.is_exact(added):
        return False
    if touched.evidence is not None and located.new.overlaps(touched.evidence):
        return True
    # Citing the value's own line again says nothing about an edit elsewhere, such as in a helper.
    if touched.verdict and touched.verdict.span and located.new.overlaps(touched.verdict.span):
        return False
    # The fingerprint of deleted code may match identical code elsewhere, so also require history or the exact line.
    written = head.locator.written(added)
    has_history = isinstance(written, OriginalCode) and bool(written.commit)
    is_at_cited_line = added.citation.first - 1 in located.new.lines  # spans count lines from 0
    if not has_history and not is_at_cited_line:
        return False

    is_same_code = located.new.signature == touched.followed.old.signature
    repeats_base_citation = is_same_code and (
        bool(touched.verdict) or added.citation.place == touched.value.citation.place
    )
    return drops_base_citation and not repeats_base_citation


def _new_places(touched: EditedCitation, all_touched: Sequence[EditedCitation]) -> list[NewPlace]:
    """Return the edited places of one origin. A pasted line replaces the whole origin, so it has to cover them all."""
    same_origin = (other for other in all_touched if other.value.origin_path == touched.value.origin_path)
    return [
        NewPlace(other.value, other.evidence, is_added=other.is_related)
        for other in same_origin
        if other is touched or other.evidence is not None
    ]


def confirming_line(
    value: CitedValue,
    places: Sequence[NewPlace],
    field: FieldValue,
    base: CitingManifest,
    now_cited: Sequence[CitedValue],
) -> OriginsLine:
    """Return the `origins` line that points the origin of `value` at its new `places`.

    `now_cited` are the field's citations in the head revision.
    """
    current = {other.citation.place: other for other in reversed(now_cited)}
    # Build on the head's origin if it still cites that place, and otherwise on the base's.
    if origin := current.get(value.citation.place):
        holder = origin.holder
        route = origin.route
    else:
        origin = value
        holder, route = place_of_origin(field.path, field.snapshot.merged)
    text = _text_with_new_places(origin, places, current, base)
    return OriginsLine(origin_line(holder, route, text), field.snapshot.document.name)


def _text_with_new_places(
    origin: CitedValue, places: Sequence[NewPlace], current: dict[str, CitedValue], base: CitingManifest
) -> str:
    """Return an origin's text with each `FILE:LINE` in it updated. `current` has the head's citations by place."""
    replacements: dict[CitedValue, str] = {}
    for place in places:
        cited = current.get(place.value.citation.place, place.value)
        replacement = str(citation_for(place.span, place.value, base.locator)) if place.span else _PLACEHOLDER
        if place.is_added and place.span:
            replacement = f"{replacements.get(cited, cited.citation)}, {replacement}"
        is_in_this_origin = cited.text == origin.text
        if is_in_this_origin:
            replacements[cited] = replacement
    text = origin.text
    # Replace from right to left, so that the offsets of the remaining citations stay valid.
    for cited in sorted(replacements, key=lambda cited: -cited.start):
        text = replace(cited, text=text).citing(replacements[cited])
    return text
