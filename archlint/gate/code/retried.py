"""Reports the writes that a change lets a retry duplicate, unless another finding or the manifest has them."""

from __future__ import annotations

import os
import posixpath
from collections import Counter
from collections.abc import Iterator, Sequence

from archlint.engine.findings.code_notes import CodeNote
from archlint.engine.findings.needed_ignores import PLACEHOLDER
from archlint.gate.change_checks.repeated_findings import advice_among
from archlint.gate.change_checks.runs import ChangeCheckRun, run_change_checks
from archlint.gate.changed_code import retried_writes_of
from archlint.gate.suppression.diff import SuppressionDiff
from archlint.plugin import WARNING, Check
from archlint.production.cited_code import UncitedPayment
lazy from archlint.analysis.duplicates.key_windows import key_lifetime
lazy from archlint.analysis.timing.backoff import time_of_retries
lazy from archlint.gate.code.edited import EditedCitedValue
lazy from archlint.gate.code.manifests import CitingManifests
lazy from archlint.gate.snapshots.values import FieldValue
lazy from archlint.knowledge.catalogue import catalogue_with
lazy from archlint.production.parts import Origin
lazy from archlint.source_code.citations.new_retries import LocatedWrite
lazy from archlint.source_code.retries.detector import RetriedWrite

_SAFEGUARDS = frozenset({"idempotency", "dedupe", "guard"})
_MANIFEST_OF_RUN = "archlint.yaml"
"""A manifest in the current folder would have the configuration of the run."""
_NO_SYSTEM = "code"


class RetriedWriteReview:
    """The change's new retried writes. `settled` edits of cited code are blocked, confirmed or declared."""

    def __init__(self, manifests: CitingManifests, settled: Sequence[EditedCitedValue]) -> None:
        self._manifests = manifests
        self._context = manifests.change.context
        self._writes = [
            located
            for located in retried_writes_of(self._context.revision, self._context.sources, self._context.request)
            if not any(_is_about(value, located) for value in settled)
            and not _is_declared(located, manifests)
            and not _is_drafted(located, manifests)
        ]
        self.lines = [self._line_of(located) for located in self._writes]

    def results(self) -> Iterator[ChangeCheckRun | CodeNote]:
        """Yield a run for each write, or a note if it is doubtful."""
        keys: Counter[str] = Counter()
        for located in self._writes:
            write = located.write
            file, line = self._line_of(located)
            manifest, system = self._owner_of(file)
            if write.doubt:
                checks = self._checks_for(manifest)
                if checks and not self._is_ignored(file, line, checks):
                    yield CodeNote("new-work", file, line, detail=write.doubt)
                continue
            # An ignore comment names this key and shifts the lines, so it has none.
            path = write.place[0].removeprefix(f"{posixpath.dirname(self._manifests.code.path_of(manifest))}/")
            name = "/".join(filter(None, (path, write.function)))
            keys[name] += 1
            key = f"{name}/{keys[name]}" if keys[name] > 1 else name
            citation = f"{path}:{line}" if system in self._manifests.head else ""
            subject = _subject(located, citation, self._manifests)
            yield run_change_checks(self._manifests.change, (subject,), system, manifest, key)

    def _line_of(self, located: LocatedWrite) -> tuple[str, int]:
        write = located.write
        path, line = write.retried_at if write.options else write.place
        return self._manifests.shown(path), line + 1

    def _owner_of(self, file: str) -> tuple[str, str]:
        """Return the file and system name of the nearest manifest above a file, or else names for the run itself."""
        head = self._manifests.change.head
        above = [source for source in head.written if not source.is_other and _is_above(source.name, file)]
        if not above:
            return _MANIFEST_OF_RUN, _NO_SYSTEM
        # Of the manifests in one folder, one that selects the check is enough.
        nearest = max(above, key=lambda source: (len(_folder_of(source.name)), bool(self._checks_for(source.name))))
        return nearest.name, head.system_snapshot_of(nearest).name or _NO_SYSTEM

    def _checks_for(self, manifest: str) -> list[Check]:
        checks = self._context.settings_of(manifest).checks
        return [check for check in checks if check.subject == UncitedPayment.__name__]

    def _is_ignored(self, file: str, line: int, checks: Sequence[Check]) -> bool:
        """Return whether the change may and does add an ignore comment with a reason for one of the checks."""
        if not self._context.options.allow_new_ignores:
            return False
        names = {name for check in checks for name in (check.code, check.name)}
        ignores = self._manifests.change.analysis(SuppressionDiff).new_ignores(file)
        # An ignore skips a PHP attribute, which starts like a comment.
        on_line = (ignore for ignore in ignores if ignore.line <= line <= ignore.acts_on)
        return any(ignore.reason not in ("", PLACEHOLDER) and not names.isdisjoint(ignore.names) for ignore in on_line)


def _folder_of(name: str) -> str:
    return os.path.join(os.path.realpath(os.path.dirname(name)), "")


def _is_above(manifest: str, file: str) -> bool:
    return _folder_of(file).startswith(_folder_of(manifest))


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
    lifetime = key_lifetime([catalogue_with().technology(write.provider.id)]) if write.provider else None
    library = catalogue_with().technology(write.backoff_of)
    seconds = time_of_retries(library, write.retries, write.delay, write.duration)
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
            return not advice_among([finding], manifests.report, manifests.change.context.request.block)
    return False
