"""Keeps each ignore comment attached to the findings that it suppressed before an edit.

An ignore acts on a line. An edit can move a finding off that line, or bring another one onto it.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Callable, Hashable, Iterator, Mapping, Sequence
from itertools import combinations

from archlint.common.notes import Note
from archlint.editing.comment_edits import comment_above, ignore_removal, line_breaks, with_names
from archlint.editing.edits import Edit, with_edits
from archlint.engine.findings.results import IgnoreUse, Report, ReportedFinding
from archlint.engine.suppression.ignores import manifest_line
from archlint.engine.suppression.reach import reach_of_file
from archlint.files.discovery import Source
from archlint.manifest.text.comments import commented_line, directives
from archlint.manifest.text.problems import Place
from archlint.manifest.text.reader import read

RunChecks = Callable[[Sequence[Source]], Report]

_IDENTITIES: tuple[Callable[[ReportedFinding], Hashable], ...] = (
    lambda finding: finding.fingerprint,
    lambda finding: (finding.code, finding.subject, finding.rule, finding.key),
    lambda finding: (finding.code, finding.subject, finding.rule, finding.path),
)
"""What makes two findings the same risk, strictest first. An answer can change the field that one points at."""


def with_ignores_kept(old: Report, edited: Sequence[Source], check: RunChecks) -> tuple[list[Source], list[Note]]:
    """Move ignore comments so that they still cover the findings of `old`. Return the manifests and notes."""
    if not old.ignore_uses:
        return list(edited), []
    # 1. An ignore covers a whole line, so first put the findings that it must not cover on other lines.
    breaks = list(_SuppressionComparison(old, check(edited), edited).separating_breaks())
    separated = [_with_layout_edits(source, breaks) for source in edited]
    # 2. Move the comments.
    comparison = _SuppressionComparison(old, check(separated), separated)
    edits = [*comparison.additions(), *comparison.removals()]
    moved = [_with_layout_edits(source, edits) for source in separated]
    # 3. Report the moves, and each ignore that still covers more than before.
    changed = {after.name for before, after in zip(separated, moved, strict=True) if before != after}
    notes = [note for note in comparison.notes_on_moves() if note.file in changed]
    notes += _SuppressionComparison(old, check(moved), moved).notes_on_widening()
    return moved, list(dict.fromkeys(notes))


def _with_layout_edits(source: Source, edits: Sequence[Edit]) -> Source:
    """Return the source with the edits applied, unless they change a value."""
    edited = with_edits(source, edits)
    if edited is source:
        return source
    before = read(source.content, source.name)
    after = read(edited.content, source.name)
    return edited if (after.data, after.extensions) == (before.data, before.extensions) else source


class _SuppressionComparison:
    """What the ignores suppressed before an edit, and what they suppress in the edited `sources`."""

    def __init__(self, old: Report, new: Report, sources: Sequence[Source]) -> None:
        self._old = old
        self._new = new
        self._documents = {source.name: read(source.content, source.name) for source in sources}
        successors = _successors(old, new)
        self._accepted = [
            (use, successors[finding.fingerprint])
            for use, finding in _suppressed_findings(old)
            if finding.fingerprint in successors
        ]
        self._accepted_fingerprints = {finding.fingerprint for _, finding in self._accepted}
        self._lost = list(self._lost_suppressions())

    def _lost_suppressions(self) -> Iterator[tuple[IgnoreUse, ReportedFinding, tuple[str, int]]]:
        """Yield (ignore, finding, (file, line)) for each finding that its ignore comment no longer covers."""
        still_suppressed = {
            (use.name, use.reason, finding.fingerprint) for use, finding in _suppressed_findings(self._new)
        }
        moved_causes: set[Hashable] = set()
        for use, finding in self._accepted:
            line = self._line_of(finding)
            if (
                line is None
                or (use.name, use.reason, finding.fingerprint) in still_suppressed
                or self._is_for_one_production(use)
            ):
                continue
            # One comment covers all findings with the same cause, so other elements only need it once for each cause.
            causes = {(use.comment_id, cause) for cause in finding.causes}
            if finding.subject == use.finding.subject or moved_causes.isdisjoint(causes):
                moved_causes |= causes
                yield use, finding, line

    def _is_for_one_production(self, use: IgnoreUse) -> bool:
        """Return whether the ignore is in an environment's own file, so moving it to the manifest would widen it."""
        site = self._old.scope.sites.get(use.finding.system)
        if site is None or use.file in self._documents or not site.other_productions:
            return False
        return bool(reach_of_file(use.file, site).productions)

    def _line_of(self, finding: ReportedFinding) -> tuple[str, int] | None:
        """Return the manifest and the line at which an ignore acts on the finding."""
        if finding.file in self._documents:
            return finding.file, finding.place.line
        for name, document in self._documents.items():
            if line := manifest_line(document, depth=None, finding=finding):
                return name, line
        return None

    def separating_breaks(self) -> Iterator[Edit]:
        """Yield line breaks between a suppressed finding and the others of its check on the same line."""
        # Only break the lines that will get a moved ignore, or whose ignore now covers too much.
        risky_lines = {line for _, _, line in self._lost}
        risky_lines |= {(use.finding.file, use.finding.place.line) for use in self._widened_uses()}
        by_line_and_check = defaultdict(list)
        for finding in self._new.with_subsumed:
            if finding.file in self._documents and (finding.file, finding.place.line) in risky_lines:
                by_line_and_check[finding.file, finding.place.line, finding.code].append(finding)

        places_to_separate: dict[tuple[str, int], list[tuple[Place, Place]]] = defaultdict(list)
        for (file, line, _), findings in by_line_and_check.items():
            for first, second in combinations(findings, 2):
                if self._was_suppressed(first) != self._was_suppressed(second):
                    places_to_separate[file, line].append((first.place, second.place))
        for (file, line), places in places_to_separate.items():
            yield from line_breaks(self._documents[file], line, places)

    def _was_suppressed(self, finding: ReportedFinding) -> bool:
        return finding.fingerprint in self._accepted_fingerprints

    def _widened_uses(self) -> Iterator[IgnoreUse]:
        """Yield each case of an existing ignore suppressing a finding that wasn't suppressed before the edit."""
        in_use = {(use.name, use.reason) for use in self._old.ignore_uses}
        shown = {finding.fingerprint for finding in self._new.findings}
        for use in self._new.ignore_uses:
            is_added = use.finding.fingerprint in shown and not self._was_suppressed(use.finding)
            if is_added and (use.name, use.reason) in in_use:
                yield use

    def additions(self) -> Iterator[Edit]:
        """Yield edits that add an ignore comment above each finding that lost its suppression."""
        names: dict[tuple[str, int, str], dict[str, None]] = defaultdict(dict)
        for use, _, (file, line) in self._lost:
            names[file, line, use.text][use.name] = None
        for (file, line, text), moved in names.items():
            yield comment_above(self._documents[file], line, f"# {with_names(text, moved)}")

    def removals(self) -> Iterator[Edit]:
        """Yield the edits that take each moved name out of its old comment, unless it is still needed there."""
        needed = {(use.file, use.place, use.name) for use in self._new.ignore_uses if self._was_suppressed(use.finding)}
        moved = defaultdict(set)
        for use, _, _ in self._lost:
            moved[use.comment_id].add(use.name)
        for file, document in self._documents.items():
            for comment in directives(document):
                line = commented_line(comment, document)
                path = document.spans.path_on(line) if line else None
                comment_id = file, f"{comment.mark} {comment.text}", path or ()
                names = moved.get(comment_id, set())
                if unused := {name for name in names if (file, comment.place, name) not in needed}:
                    yield ignore_removal(document, comment.place, unused)

    def notes_on_moves(self) -> Iterator[Note]:
        for use, finding, (file, _) in self._lost:
            source = "" if use.file == file else f" from {use.file}"
            yield Note(f"{_quoted(use)}{source} follows its finding to `{finding.path}`", file)

    def notes_on_widening(self) -> Iterator[Note]:
        for use in self._widened_uses():
            finding = use.finding
            yield Note(f"{_quoted(use)} now also suppresses this finding: {finding.message}", use.file)


def _quoted(use: IgnoreUse) -> str:
    return f"`{f'ignore[{use.name}] {use.reason}'.rstrip()}`"


def _suppressed_findings(report: Report) -> Iterator[tuple[IgnoreUse, ReportedFinding]]:
    """Yield each ignore with the findings on its line, and then with those that only share their cause."""
    yield from ((use, use.finding) for use in report.ignore_uses)
    uses = {(use.finding.code, use.reason): use for use in report.ignore_uses}
    for finding in report.findings:
        suppression = finding.suppressed
        if not suppression or not suppression.is_extended:
            continue
        if use := uses.get((finding.code, suppression.reason or "")):
            yield use, finding


def _successors(old: Report, new: Report) -> Mapping[str, ReportedFinding]:
    """Map each old finding's fingerprint to the new finding for the same risk, if there is one."""
    successors: dict[str, ReportedFinding] = {}
    unmatched = {finding.fingerprint: finding for finding in new.with_subsumed}
    for identity in _IDENTITIES:
        candidates = defaultdict(list)
        for finding in unmatched.values():
            candidates[identity(finding)].append(finding.fingerprint)
        for finding in old.with_subsumed:
            if finding.fingerprint not in successors and (same := candidates[identity(finding)]):
                successors[finding.fingerprint] = unmatched.pop(same.pop(0))
    return successors
