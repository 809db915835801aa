"""Asks for the unset facts whose typical answer gives a warning with a change, but not without it."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from functools import cached_property

from msgspec.structs import replace

from archlint.engine.findings.fingerprint import Route, route_steps
from archlint.engine.findings.places import route_of
from archlint.engine.linting import answer_trials
from archlint.engine.questions.gaps import CandidateAnswer, GapFinder
from archlint.gate.asking.touched import touched_elements
from archlint.gate.diff.declared_values import replaced_routes
from archlint.gate.diff.fields import ChangedField, rollback_of
from archlint.gate.matching.finding_keys import key_of
from archlint.gate.snapshots.rewriting import rewritten
from archlint.knowledge.questions import ordinary_answers
from archlint.manifest.field_paths import format_route
from archlint.plugin import WARNING
from archlint.system.elements import Call, Element, Item
lazy from archlint.engine.findings.results import Question, Report
lazy from archlint.engine.findings.scope import Unevaluated
lazy from archlint.gate.matching.systems import SystemPair
lazy from archlint.gate.revision_pair import RevisionPair
lazy from archlint.manifest.text.problems import Path
lazy from archlint.manifest.text.reader import Document


class TypicalAnswers:
    """Tries typical answers where the `edits` touch one system."""

    def __init__(self, pair: SystemPair, edits: Sequence[ChangedField], change: RevisionPair) -> None:
        self._pair = pair
        self._edits = edits
        self._change = change
        self._system = change.head.analyses.systems[pair.name]
        self._touched = touched_elements(edits, self._system)
        self._edits_by_path = {element.path: edit for element, edit in self._touched.items()}
        added = (edit.route for edit in edits if edit.head and (edit.head.is_whole or edit.head.is_list))
        self._new_routes = {*added, *replaced_routes(edits)}

    def questions(self, report: Report) -> Iterator[tuple[Question, ChangedField]]:
        """Yield a question for each unset field whose typical value would block the change, with the nearest edit."""
        change = self._change
        document = self._system.document
        trials = answer_trials(report, lambda _: document, change.head.analyses.knowledge, change.context.settings_of)
        # These trials decide the verdict, so they have no budget. The table of answers bounds their number.
        for candidate, is_new in self._candidates():
            # For an existing element, an answer only counts if it gives no warning with the edits reverted.
            revert_edits = None if is_new else self._reverted
            for path, question in trials.blocking(candidate, revert_edits).items():
                yield question, self._edit_near(path)

    def _candidates(self) -> Iterator[tuple[CandidateAnswer, bool]]:
        """Yield the answers to try, and whether they count whatever the base had. Those come first."""
        finder = GapFinder(
            self._system,
            self._unevaluated(),
            self._change.head.analyses,
            self._change.context.settings_of(self._system.document.name).checks,
            unused=(),
            draft=self._pair.head_draft,
            only=self._touched,
        )
        candidates = finder.typical_risks()
        guesses = self._links_without_questions()
        for is_new in (True, False):
            for candidate in candidates:
                askable = (path for path in candidate.paths if _link_around(path) not in guesses)
                if paths := tuple(path for path in askable if self._always_counts(path) == is_new):
                    yield replace(candidate, paths=paths), is_new

    def _links_without_questions(self) -> set[Path]:
        """Return the paths of the unconfirmed links, and of the vague ones that the change neither adds nor edits."""
        edited = {_link_around(edit.head.path) for edit in self._edits if edit.head}
        old = {path for path in _vague_links(self._touched) if path not in edited and not self._is_new(path)}
        return old | {path for path, origin in self._system.inferred_links.items() if origin.may_not_exist}

    def _unevaluated(self) -> Unevaluated:
        """Return the touched elements that lack fields, by check code and missing fields.

        Only checks that a typical answer can trigger count. Elements are found by route, as a cached report has no
        more.
        """
        codes = {code for answer in ordinary_answers() if answer.is_typical_risk for code in answer.codes}
        by_route = {route_of(element): element for element in self._touched if element.system is self._system}
        return {
            (group.code, group.needs): [by_route[route] for route in group.components if route in by_route]
            for group in self._change.head.report.not_evaluated
            if group.code in codes
        }

    def _always_counts(self, path: Path) -> bool:
        """Return whether the field is on something new, or decides whether a base finding is fixed."""
        return self._is_new(path) or self._route_of(path) in self._deciding_routes

    @cached_property
    def _deciding_routes(self) -> set[Route]:
        """Return the unset fields that a check asks for where it reported a warning or error in the base."""
        matching = self._change.matching
        gone = [
            finding
            for finding in matching.unmatched_base
            if finding.severity >= WARNING and matching.pair_of(finding).name == self._pair.name
        ]
        routes = set()
        for (code, needs), elements in self._unevaluated().items():
            subjects = {key_of(finding, self._pair).subject for finding in gone if finding.code == code}
            for element in elements:
                if route_steps(route_of(element)) in subjects:
                    routes |= {route_steps(route_of(element, need)) for need in needs}
        return routes

    def _route_of(self, path: Path) -> Route:
        return route_steps(format_route(path, self._system.document.data))

    def _is_new(self, path: Path) -> bool:
        """Return whether the path lies inside something that the change adds or replaces."""
        route = self._route_of(path)
        return any(route[:length] in self._new_routes for length in range(len(route)))

    def _reverted(self, document: Document) -> Document:
        rollbacks = (rollback_of(edit, self._pair) for edit in self._edits if edit.head_location)
        return replace(document, data=rewritten(document.data or {}, rollbacks))

    def _edit_near(self, path: Path) -> ChangedField:
        """Return the edit that touches the innermost element around this path."""
        owners = (path[:length] for length in range(len(path), 0, -1))
        return next(self._edits_by_path[owner] for owner in owners if owner in self._edits_by_path)


def _vague_links(elements: Iterable[Element]) -> Iterator[Path]:
    """Yield the paths of the imported links that don't say what they do: calls without `access`, and dependencies."""
    for link in elements:
        if not isinstance(link, Item) or not link.is_imported:
            continue
        has_no_access = isinstance(link, Call) and link.spec.access is None
        if has_no_access or "depends_on" in link.path[2:]:
            yield link.path


def _link_around(path: Path) -> Path:
    """Return the path of the outermost list item, such as a call, that the path leads into, or ()."""
    index = next((position for position, step in enumerate(path) if isinstance(step, int)), None)
    return () if index is None else path[: index + 1]
