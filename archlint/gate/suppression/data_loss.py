"""Limits each ignore comment that a change adds to the data loss of one datastore or topic."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterator
from functools import cached_property

from archlint.engine.findings.needed_ignores import WITHOUT_HASH_COMMENTS
from archlint.engine.findings.priority import loses_stored_data, store_of
from archlint.engine.suppression.admission import name_in_its_file, pattern_of, subject_name
lazy from archlint.engine.findings.results import Report, ReportedFinding, Suppressed
lazy from archlint.engine.live.ignore_comments import component_origin
lazy from archlint.gate.deciding.new_findings import NewFindings

Line = tuple[str, int]
_Store = tuple[str, str]


class NewLosses:
    """The new findings that risk stored data.

    A comment is for the store that its reason names first. If it names none, it must match only one store's findings.
    """

    def __init__(self, report: Report, new_findings: NewFindings) -> None:
        self._report = report
        self._new_findings = new_findings
        self._change = new_findings.change

    @cached_property
    def _losses(self) -> list[ReportedFinding]:
        hidden = (finding for finding in self._report.subsumed if finding.hidden_by)
        losses = filter(loses_stored_data, (*self._report.findings, *hidden))
        return [loss for loss in losses if loss.elsewhere or self._new_findings.is_new(loss)]

    def is_for_other_stores(self, comment: Suppressed, finding: ReportedFinding, acts_on: Line | None = None) -> bool:
        """Return whether the finding is a data loss that this comment can't accept.

        `acts_on` is the line of a comment that only the gate applies.
        """
        if comment.by != "inline" or not loses_stored_data(finding):
            return False
        reached = self._stores_by_line[acts_on] if acts_on else self._stores_by_comment[comment.comment]
        if named := self.named_in(comment.reason or ""):
            return store_of(finding) not in named
        return comment.is_extended or not reached <= {store_of(finding)}

    def named_in(self, reason: str) -> set[_Store]:
        """Return the stores with the first name in a reason. Several projects may each have a store of that name."""
        stores_by_position = defaultdict(set)
        for loss in self._losses:
            has_subject = loss.elsewhere or loss.code in self._change.codes_of_changes
            names = name_in_its_file(loss), subject_name(loss) if has_subject else ""
            if match := pattern_of(names).search(reason):
                stores_by_position[match.start()].add(store_of(loss))
        return stores_by_position[min(stores_by_position, default=0)]

    def is_shared(self, finding: ReportedFinding, line: Line) -> bool:
        """Return whether the finding is a data loss, and a comment on this line would reach another store's too."""
        return loses_stored_data(finding) and not self._stores_by_line[line] <= {store_of(finding)}

    def own_line(self, loss: ReportedFinding) -> Line | None:
        """Return a line in a deployment file that declares this store and no other, or None."""
        return next((line for line in self._declarations(loss) if not self.is_shared(loss, line)), None)

    def _declarations(self, loss: ReportedFinding) -> Iterator[Line]:
        """Yield the lines of the store's module call and of its name, if an ignore comment works there."""
        draft = self._change.matching.pair(loss.system).head_draft
        if draft is None or loss.elsewhere or loss.code in self._change.codes_of_changes:
            return
        if loss.module_call:
            yield loss.module_call
        origin = component_origin(draft, loss)
        if origin is not None and not origin.file.name.endswith(WITHOUT_HASH_COMMENTS):
            yield origin.file.name, origin.place.line

    @cached_property
    def _stores_by_line(self) -> defaultdict[Line, set[_Store]]:
        stores = defaultdict(set)
        for loss in self._losses:
            for line in ((loss.file, loss.place.line), *loss.ignorable_at, *self._declarations(loss)):
                stores[line].add(store_of(loss))
        return stores

    @cached_property
    def _stores_by_comment(self) -> defaultdict[Line, set[_Store]]:
        stores = defaultdict(set)
        for loss in self._losses:
            for match in loss.suppressed.with_others if loss.suppressed else ():
                if not match.is_extended:
                    stores[match.comment].add(store_of(loss))
        return stores
