"""Reports the writes that a change lets a retry duplicate, unless another finding or the manifest has them."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from typing import TYPE_CHECKING

from archlint.citations.citing import path_from_manifest
from archlint.engine.findings.code_notes import CodeNote
from archlint.engine.gate.change_checks.runs import ChangeCheckRun, run_change_checks
from archlint.plugin import WARNING
from archlint.production.cited_code import UncitedPayment

if TYPE_CHECKING:
    from archlint.citations.new_retries import LocatedWrite
    from archlint.engine.gate.code.edited import EditedCitedValue
    from archlint.engine.gate.code.manifests import CitingManifest, CitingManifests
    from archlint.engine.gate.snapshots.values import FieldValue
    from archlint.production.parts import Origin
    from archlint.source_code.retries.detector import RetriedWrite

_SAFEGUARDS = frozenset({"idempotency", "dedupe", "guard"})


def report_retried_writes(
    head: CitingManifest, manifests: CitingManifests, settled: Sequence[EditedCitedValue]
) -> Iterator[ChangeCheckRun | CodeNote]:
    """Yield a run for each new retried write, or a note if it is doubtful.

    `settled` edits of cited code are blocked, confirmed or declared.
    """
    exclude = manifests.change.context.request.exclude
    reported: set[tuple[str, int]] = set()
    keys: list[str] = []
    for located in manifests.code.new_retried_writes(head.locator, manifests.own_names, exclude):
        write = located.write
        is_settled = any(_is_about(value, located) for value in settled)
        if write.place in reported or is_settled or _is_declared(located, manifests) or _is_drafted(located, manifests):
            continue
        reported.add(write.place)
        path, line = write.place
        if write.doubt:
            yield CodeNote("new-work", manifests.shown(path), line + 1, detail=write.doubt)
            continue
        # An ignore comment names this key and shifts the lines, so it has none.
        cited_path = path_from_manifest(path, head.locator)
        name = "/".join(filter(None, (cited_path, write.function)))
        keys.append(name)
        key = f"{name}/{keys.count(name)}" if keys.count(name) > 1 else name
        subject = _subject(located, f"{cited_path}:{line + 1}", manifests)
        yield run_change_checks(manifests.change, (subject,), head.snapshot.name, head.snapshot.document.name, key)


def _subject(located: LocatedWrite, citation: str, manifests: CitingManifests) -> UncitedPayment:
    def origin_of(place: tuple[str, int]) -> Origin:
        path, line = place
        return manifests.origin_at(path, line + 1)

    write = located.write
    return UncitedPayment(
        at=origin_of(write.place),
        citation=citation,
        does=write.does,
        key=write.provider.key if write.provider else "",
        reason=write.reason,
        retried_at=origin_of(write.retried_at),
        renewed_at=origin_of(write.renewed_at) if write.renewed_at else None,
        outlasted_lifetime=_outlasted_lifetime(write),
    )


def _outlasted_lifetime(write: RetriedWrite) -> float | None:
    """Return the seconds for which the provider keeps a key, if a job's retries take longer, and otherwise None."""
    from archlint.analysis.duplicates.key_windows import key_lifetime
    from archlint.analysis.timing.backoff import time_of_retries
    from archlint.knowledge.catalogue import catalogue_with

    lifetime = key_lifetime([catalogue_with().technology(write.provider.id)]) if write.provider else None
    library = catalogue_with().technology(write.backoff_of)
    seconds = time_of_retries(library, write.retries, write.delay)
    return lifetime.amount if lifetime and seconds > lifetime.amount else None


def _is_safeguard(field: FieldValue) -> bool:
    return not _SAFEGUARDS.isdisjoint((*field.path, *field.inner))


def _is_about(value: EditedCitedValue, located: LocatedWrite) -> bool:
    """Return whether the edited code was a safeguard of this write."""
    statement = located.statement
    followed = value.touched.followed
    target = value.touched.verdict.target if value.touched.verdict else None
    places = [(followed.file.path, followed.line - 1), *filter(None, [target])]
    is_in_write = any(path == statement.file.path and line in statement.lines for path, line in places)
    return _is_safeguard(value.field) and (is_in_write or located.write.renewed_at in places)


def _is_declared(located: LocatedWrite, manifests: CitingManifests) -> bool:
    """Return whether the change declares how the write is protected, so that the other checks decide."""
    if located.write.renewed_at and not located.write.doubt:
        return False  # whoever declares that key hasn't noticed that it changes
    for span, fields in manifests.new_citations():
        if span.overlaps(located.statement) and any(map(_is_safeguard, fields)):
            return True
    return False


def _is_drafted(located: LocatedWrite, manifests: CitingManifests) -> bool:
    """Return whether an importer has read the write, and its finding blocks the change."""
    file = manifests.shown(located.statement.file.path)
    for finding in manifests.report.with_subsumed:
        places = [(finding.file, finding.place), *((related.file, related.place) for related in finding.related)]
        is_on_write = any(name == file and place.line - 1 in located.statement.lines for name, place in places)
        if is_on_write and finding.severity >= WARNING and manifests.new_findings.is_new(finding):
            return True
    return False
