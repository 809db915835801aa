"""Finds the waivers that a change prolongs, and those that have expired."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from msgspec.structs import replace

from archlint.engine.findings.results import DatedWaiver, Report, ReportedFinding
from archlint.engine.reporting.building import system_name_in
from archlint.files.discovery import Source
from archlint.manifest.field_paths import format_route
from archlint.manifest.text.credentials import without_credentials
from archlint.manifest.text.decoding import decode
from archlint.manifest.text.reader import Document, read
lazy from archlint.gate.revision_pair import RevisionPair


class WaiverDates:
    """Compares the expiry dates of the waivers in the base and in the head."""

    def __init__(self, change: RevisionPair) -> None:
        report = change.head.report
        self._code_by_slug = {rule.definition.name: rule.definition.code for rule in report.rules}
        base_waivers: dict[str, list[DatedWaiver]] = {}
        for waiver in _waivers_in(change.base.written, change.base.report):
            system = change.matching.pairing.head_name(waiver.system)
            base_waivers.setdefault(system, []).append(waiver)
        head_waivers = list(_waivers_in(change.head.written, report))
        self.prolonged: list[DatedWaiver] = []
        self._replaced: list[DatedWaiver] = []
        for waiver in head_waivers:
            earlier = self._predecessor(waiver, base_waivers.get(waiver.system, []), head_waivers)
            if earlier is not None and earlier.until < waiver.until:
                self.prolonged.append(replace(waiver, until_before=earlier.until))
                self._replaced.append(earlier)
        self.expired = [waiver for waiver in head_waivers if waiver.until < report.today.isoformat()]

    def is_about_prolonged(self, earlier: ReportedFinding) -> bool:
        """Return whether a finding of the base revision is about the end of a waiver that the change prolongs."""
        return any((earlier.system, earlier.path) == (waiver.system, waiver.route) for waiver in self._replaced)

    def _predecessor(
        self, waiver: DatedWaiver, base_waivers: Sequence[DatedWaiver], head_waivers: Sequence[DatedWaiver]
    ) -> DatedWaiver | None:
        """Return the base waiver that `waiver` continues, or None if it is new or its expiry date is unchanged."""
        same_check = [earlier for earlier in base_waivers if self._code(earlier) == self._code(waiver)]
        same_scope = [
            earlier
            for earlier in same_check
            if (earlier.path, earlier.productions) == (waiver.path, waiver.productions)
        ]
        if same_scope:
            if any(earlier.until == waiver.until for earlier in same_scope):
                return None
            return max(same_scope, key=lambda earlier: earlier.until)

        # The change may also have edited `path` or `productions`, so look for a similar waiver that was removed.
        same_system = [current for current in head_waivers if current.system == waiver.system]
        scopes_in_head = {(self._code(current), current.path, current.productions) for current in same_system}
        candidates = []
        for earlier in same_check:
            if (self._code(earlier), earlier.path, earlier.productions) in scopes_in_head:
                continue
            if _overlap(earlier.path, waiver.path) or earlier.reason == waiver.reason:
                candidates.append(earlier)
        return max(candidates, key=lambda earlier: earlier.until, default=None)

    def _code(self, waiver: DatedWaiver) -> str:
        """Return the code of the waiver's check, whether it names the code, the slug or a rule."""
        name = waiver.check.partition("/")[0]
        is_code = name.isupper()
        return self._code_by_slug.get(name, name if is_code else waiver.check)


def _overlap(first: str, second: str) -> bool:
    """Return whether one route is the other, or leads to it."""
    outer, inner = sorted((first, second), key=len)
    return not outer or inner == outer or inner.startswith((f"{outer}.", f"{outer}["))


def _waivers_in(sources: Sequence[Source], report: Report) -> Iterator[DatedWaiver]:
    """Yield the waivers that have an expiry date, from the team's own valid manifests."""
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
