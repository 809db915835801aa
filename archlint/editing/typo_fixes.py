"""Corrects the errors of manifests that have one right answer. Each result is read back before it is used."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Iterator, Sequence

from msgspec import Struct, field

from archlint.editing.corrections import edit_for
from archlint.editing.edits import Edit, with_edits
from archlint.editing.reading_back import loses_nothing
from archlint.engine.findings.manifest_errors import MANIFEST_ERRORS
from archlint.engine.live.drafts import Drafts
from archlint.engine.request import Request
from archlint.engine.texts import load_sources
from archlint.files.discovery import Source
from archlint.manifest.spelling import only_spelling
from archlint.manifest.text.problems import Correction, Place, Problem
from archlint.manifest.text.reader import Document, read
from archlint.manifest.text.tree import ABSENT, value_at
from archlint.manifest.text.writing import scalar
from archlint.system.workspace import link

_MAX_ROUNDS = 100
"""A correction may reveal the next error, and of edits that overlap, a round makes one."""


class Typo(Struct):
    """One edit of the text, with the corrections that it makes and the places of the errors that it removes.

    An edit under an anchor makes one correction for each alias.
    """

    edit: Edit
    corrections: list[Correction] = field(default_factory=list)
    places: list[Place] = field(default_factory=list)


class Proofread(Struct, frozen=True):
    """A manifest as it is written, its errors, and the edits for those that have one right answer."""

    source: Source
    document: Document
    errors: list[Problem]
    typos: list[Typo]

    def can_fix(self, typos: Sequence[Typo]) -> bool:
        """Return whether these edits, made together, lose nothing."""
        corrections = dict.fromkeys(correction for typo in typos for correction in typo.corrections)
        return loses_nothing(self.document, [typo.edit for typo in typos], corrections)


def proofread(sources: Iterable[Source], request: Request) -> list[Proofread]:
    """Return each manifest with its errors and typos."""
    sources = list(sources)
    files, _ = load_sources(sources, request, Drafts())
    link_problems = link(files).problems
    manifests = []
    for source, loaded in zip(sources, files, strict=True):
        # The tree of a live manifest also has the values from its deployment files.
        document = loaded.document if loaded.document.layers is None else read(source.content, source.name)
        errors = [error for error in (*loaded.problems, *link_problems[source.name]) if error.code in MANIFEST_ERRORS]
        manifests.append(Proofread(source, document, errors, _typos(errors, document)))
    return manifests


def without_typos(sources: Iterable[Source], request: Request) -> list[Source]:
    """Return the sources with all typos corrected, so that a second call changes nothing."""
    return [manifest.source for manifest in _corrected(proofread(sources, request), request)]


def count_fixable_errors(sources: Iterable[Source], request: Request) -> int:
    """Return how many errors of these manifests `without_typos` removes."""
    before = proofread(sources, request)
    return (_error_counts(before) - _error_counts(_corrected(before, request))).total()


def _error_counts(manifests: Iterable[Proofread]) -> Counter[tuple[str, str]]:
    return Counter((manifest.source.name, error.message) for manifest in manifests for error in manifest.errors)


def _corrected(manifests: list[Proofread], request: Request) -> list[Proofread]:
    """Return the manifests as they are once no typo is left that can be corrected safely."""
    for _ in range(_MAX_ROUNDS):
        sources = list(map(_after_one_round, manifests))
        if sources == [manifest.source for manifest in manifests]:
            break
        manifests = proofread(sources, request)
    return manifests


def _after_one_round(manifest: Proofread) -> Source:
    safe = _with_safe_typos([], manifest.typos, manifest)
    return with_edits(manifest.source, [typo.edit for typo in safe])


def _with_safe_typos(chosen: list[Typo], candidates: Sequence[Typo], manifest: Proofread) -> list[Typo]:
    """Return `chosen` and those candidates whose edits lose nothing together with them."""
    # Verifying parses the whole file again, so try all edits at once, and only bisect if that fails.
    separate = list(_without_overlaps(candidates, chosen[-1].edit.end if chosen else 0))
    if not separate or manifest.can_fix([*chosen, *separate]):
        return [*chosen, *separate]
    if len(candidates) == 1:
        return chosen
    half = len(candidates) // 2
    return _with_safe_typos(_with_safe_typos(chosen, candidates[:half], manifest), candidates[half:], manifest)


def _without_overlaps(typos: Iterable[Typo], start: int) -> Iterator[Typo]:
    """Yield each typo whose edit begins at or after `start`, and after the end of the edit before it."""
    for typo in typos:
        if typo.edit.start >= start:
            start = typo.edit.end
            yield typo


def _typos(errors: Iterable[Problem], document: Document) -> list[Typo]:
    """Return the edits of the errors whose correction is certain, in the order of the text."""
    if document.data is None:
        return []
    typos: dict[Edit, Typo] = {}
    for error in errors:
        correction = error.correction or _reference_correction(error, document)
        if correction is None or not correction.is_certain or value_at(document.data, correction.path) is ABSENT:
            continue
        if edit := edit_for(correction, document):
            typo = typos.setdefault(edit, Typo(edit))
            typo.corrections.append(correction)
            typo.places.append(error.place or document.spans.place_of(error.path, error.on))
    return [typos[edit] for edit in sorted(typos)]


def _reference_correction(problem: Problem, document: Document) -> Correction | None:
    """Return the correction of a misspelt reference if exactly one known name is close, else None."""
    word = problem.path[-1] if problem.on == "key" and problem.path else value_at(document.data, problem.path)
    spelling = only_spelling(word, problem.known) if isinstance(word, str) else None
    if spelling is None:
        return None
    if problem.on != "key":
        return Correction(problem.path, "value", scalar(spelling), is_certain=True)
    is_taken = spelling in value_at(document.data, problem.path[:-1])
    return None if is_taken else Correction(problem.path, "key", spelling, is_certain=True)
