"""Finds the risks that a change only documents, by checking the base commit with the blanks that it fills in."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from functools import cache, cached_property
from typing import TYPE_CHECKING

from archlint.engine.gate.edits.blanks import filled_blanks, newly_set_fields
from archlint.engine.gate.edits.fields import ChangedField
from archlint.engine.gate.loading.rewriting import Rewrite
from archlint.engine.gate.matching.findings import Matching
from archlint.production.blind_spots import how_to_paste
from archlint.records import replace

if TYPE_CHECKING:
    from archlint.engine.findings.results import ReportedFinding
    from archlint.engine.gate.edits.edited_sides import Sides
    from archlint.engine.gate.matching.systems import Pair
    from archlint.engine.request import Request

_ATTEMPTS = ("retries", "attempts")


class DocumentedRisks:
    """The findings that follow from filled-in blanks. The `changes` start from `sides.before_with_new_facts`."""

    def __init__(self, sides: Sides, changes: Mapping[Pair, Sequence[ChangedField]], request: Request) -> None:
        self._sides = sides
        self._request = request
        self._changes = changes
        self._matching_with = cache(self._match_with)

    def __contains__(self, finding: ReportedFinding) -> bool:
        return self._existed_with(self._blanks, finding)

    def with_origin_advice(self, finding: ReportedFinding) -> ReportedFinding:
        """Return a blocking finding with the `origins` that document it, if newly declared retries cause it."""
        lines = {(edit.file, edit.line) for edit in finding.edits}
        attempts = self._first_attempts
        causes = [value for value in attempts if value.either.version.line_of(value.either.path) in lines]
        if not causes or not self._existed_with((*self._blanks, *attempts), finding):
            return finding
        from archlint.engine.gate.edits.origin_lines import measured_origin_lines

        origins = measured_origin_lines(causes, self._request.today)
        advice = f"If production already retries this way, {how_to_paste(origins)}"
        return replace(finding, remarks=(*finding.remarks, advice))

    @cached_property
    def _blanks(self) -> tuple[ChangedField, ...]:
        pairs = filter(self._may_document, self._changes)
        return tuple(blank for pair in pairs for blank in filled_blanks(self._changes[pair], pair.pairing))

    def _may_document(self, pair: Pair) -> bool:
        """Return whether blanks pass: in a live manifest, or if the author could suppress the finding anyway."""
        return pair.new_draft is not None or self._request.allow_new_ignores

    @cached_property
    def _first_attempts(self) -> tuple[ChangedField, ...]:
        fields = (field for changes in self._changes.values() for field in newly_set_fields(changes))
        return tuple(value for field in fields for value in _attempts_in(field) if value not in self._blanks)

    def _existed_with(self, values: tuple[ChangedField, ...], finding: ReportedFinding) -> bool:
        # A finding without harm is a mistake in the manifest, which production can't have had.
        matching = self._matching_with(values) if finding.harm else None
        return matching is not None and matching.existed_before(finding)

    def _match_with(self, values: tuple[ChangedField, ...]) -> Matching | None:
        rewrites = [Rewrite(value.old_spot, value.either.data) for value in values if value.old_spot]
        before = self._sides.before_with(rewrites)
        return Matching(before, self._sides.after) if before else None


def _attempts_in(field: ChangedField) -> Iterator[ChangedField]:
    for value in field.leaves():
        is_declared = value.new is not None and not value.new.version.is_drafted(value.new.path)
        if is_declared and value.route[-2:] == _ATTEMPTS and value.either.is_number:
            yield value
