"""A runbook page as data. `known` marks general facts of the technology; all else comes from the manifest."""

from __future__ import annotations

from typing import ClassVar

from msgspec import Struct

from archlint.queries.recovery.step import RecoveryStep


class RunbookLine(Struct, frozen=True):
    """A sentence in a runbook. If `field` is set, the sentence asks the user to set that field.

    `answers` is "who", "time", "cause" or "load" for the lines that a page begins with.
    `is_untested` marks a drill without a date.
    """

    text: str
    known: bool = False
    field: str = ""
    answers: str = ""
    is_untested: bool = False


class DiagnosticQuery(Struct, frozen=True):
    """A PromQL query for diagnosis. `wrong` describes an unhealthy result, and `limit` is its threshold.

    `query` is for people to read. `measured` is for alerts, with all alternatives, and `fires` is the alert's
    condition, if there is one. It `is_optional` if a well-monitored component may have no data for it. `shows`
    identifies it in JSON and in the name of its alert, so it must not change. People read `title`.
    """

    shows: str
    query: str
    wrong: str
    known: bool = True
    limit: float | None = None
    is_above: bool = True
    fires: str = ""
    measured: str = ""
    is_optional: bool = False
    title: str = ""
    _unit: str = ""
    _is_status: bool = False

    @property
    def is_status(self) -> bool:
        """Return whether the query gives 1 if the component is healthy, and 0 if not."""
        return self._is_status

    @property
    def is_rule_of_thumb(self) -> bool:
        """Return whether the limit is a typical value, not one from the manifest or a plain "above 0" or "below 1"."""
        counts_things = self._unit in ("", "/s")
        means_any_or_none = counts_things and self.limit == (0 if self.is_above else 1)
        is_from_manifest = not self.known
        return not is_from_manifest and not means_any_or_none


class RunbookPage(Struct, frozen=True):
    """One component's runbook. A section without information names the field that would fill it.

    `seen` is what users see when it fails, `symptoms` what logs say. `rank` orders the pages: 0 is the one
    whose loss `impact` ranks first.
    """

    JSON_KEYS: ClassVar[dict[str, str]] = {"diagnostics": "looks"}

    name: str
    system: str
    runs: str
    owner: RunbookLine
    file: str
    line: int
    meaning: tuple[RunbookLine, ...]
    impact: tuple[RunbookLine, ...]
    diagnostics: tuple[DiagnosticQuery, ...]
    steps: tuple[RecoveryStep, ...]
    avoid: tuple[RunbookLine, ...]
    limits: tuple[RunbookLine, ...]
    drills: tuple[RunbookLine, ...]
    symptoms: tuple[str, ...]
    risks: tuple[RunbookLine, ...] = ()
    seen: tuple[str, ...] = ()
    contact: str = ""
    rank: int = 0
