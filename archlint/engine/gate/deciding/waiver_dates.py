"""Finds the waivers that a change prolongs, and those that have expired."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from typing import TYPE_CHECKING, Any

from archlint.engine.findings.results import DatedWaiver, Report, ReportedFinding
from archlint.engine.reporting.building import system_name_in
from archlint.files.discovery import Source
from archlint.manifest.field_paths import format_route
from archlint.manifest.text.credentials import without_credentials
from archlint.manifest.text.decoding import decode
from archlint.manifest.text.reader import Document, read
from archlint.records import replace

if TYPE_CHECKING:
    from archlint.engine.gate.deciding.change import JudgedChange


class WaiverDates:
    """The ends of the waivers on both sides of a change."""

    def __init__(self, change: JudgedChange) -> None:
        report = change.after.report
        self._codes = {rule.definition.name: rule.definition.code for rule in report.rules}
        older: dict[str, list[DatedWaiver]] = {}
        for waiver in _waivers_in(change.before.written, change.before.report):
            system = change.matching.pairing.new_name(waiver.system)
            older.setdefault(system, []).append(waiver)
        newer = list(_waivers_in(change.after.written, report))
        self.prolonged: list[DatedWaiver] = []
        self._replaced: list[DatedWaiver] = []
        for waiver in newer:
            old = self._predecessor(waiver, older.get(waiver.system, []), newer)
            if old is not None and old.until < waiver.until:
                self.prolonged.append(replace(waiver, until_before=old.until))
                self._replaced.append(old)
        self.expired = [waiver for waiver in newer if waiver.until < report.today.isoformat()]

    def is_about_prolonged(self, old: ReportedFinding) -> bool:
        """Return whether a finding of the older revision is about the end of a waiver that the change prolongs."""
        return any((old.system, old.path) == (waiver.system, waiver.route) for waiver in self._replaced)

    def _predecessor(
        self, waiver: DatedWaiver, older: Sequence[DatedWaiver], newer: Sequence[DatedWaiver]
    ) -> DatedWaiver | None:
        """Return the older waiver that this one was, or takes the place of. None if it is new or has the same end."""
        related = [old for old in older if self._code(old) == self._code(waiver)]
        same_path = [old for old in related if old.path == waiver.path]
        if same := [old for old in same_path if old.productions == waiver.productions]:
            return None if any(old.until == waiver.until for old in same) else max(same, key=lambda old: old.until)
        # The change may also correct the path, or name productions.
        kept = {(self._code(new), new.path, new.productions) for new in newer if new.system == waiver.system}
        removed = (old for old in related if (self._code(old), old.path, old.productions) not in kept)
        successors = (old for old in removed if _overlap(old.path, waiver.path) or old.reason == waiver.reason)
        return max(successors, key=lambda old: old.until, default=None)

    def _code(self, waiver: DatedWaiver) -> str:
        """Return the code of the waiver's check, whether it names the code, the slug or a rule."""
        name = waiver.check.partition("/")[0]
        return self._codes.get(name, name if name.isupper() else waiver.check)


def _overlap(first: str, second: str) -> bool:
    """Return whether one route is the other, or leads to it."""
    outer, inner = sorted((first, second), key=len)
    return not outer or inner == outer or inner.startswith((f"{outer}.", f"{outer}["))


def _waivers_in(sources: Sequence[Source], report: Report) -> Iterator[DatedWaiver]:
    """Yield the waivers with an end in the own, valid manifests."""
    for source in sources:
        if source.is_other or "waivers" not in decode(source.content)[0]:  # a cached run parses no manifest
            continue
        document = read(source.content, source.name)
        system = system_name_in(document.data)
        if document.data is None or system is None or system not in report.scope.codes_of:
            continue
        for number, fields in enumerate(document.data.get("waivers", ())):
            if "until" in fields:
                yield _dated_waiver(document, system, number, fields)


def _dated_waiver(document: Document, system: str, number: int, fields: Mapping[str, Any]) -> DatedWaiver:
    path = ("waivers", number, "until")
    return DatedWaiver(
        file=document.name,
        line=document.spans.nearest(path)[1].line,
        system=system,
        route=format_route(path, document.data),
        check=str(fields["check"]),
        path=str(fields.get("path", "")),
        productions=tuple(sorted(fields.get("productions", ()))),
        owner=str(fields.get("owner", "")),
        reason=without_credentials(str(fields.get("reason", ""))),
        until=str(fields["until"]),
    )
