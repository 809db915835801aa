"""The baseline: findings that existed when a team adopted archlint, accepted at their exposure of that time."""

from __future__ import annotations

from collections.abc import Iterable, Mapping

from msgspec import Struct, field
from msgspec.structs import replace

from archlint.engine.findings.results import ReportedFinding
from archlint.engine.suppression.raised_severities import SEVERITIES, as_measured_by, is_raised_by_release
from archlint.engine.suppression.worsened_findings import AcceptedLevel
from archlint.files.discovery import shown_path
from archlint.plugin import Severity

DEFAULT_FILE = ".archlint-baseline.json"
_DIGITS = 6
"""Significant digits of a stored exposure. Later digits depend on the order of a sum."""

Identity = tuple[str, str, str, str]
"""A fingerprint, a project, a production and a file. Two places may have a finding with the same fingerprint."""


class Entry(Struct, frozen=True):
    """One accepted finding. `route` is for readers: it may hold an index, which the fingerprint does not.

    `project` and `file` are paths from the root of the repository. An entry of an earlier release has neither.
    `production`, `source` and `objective` are as in `Site`.
    """

    fingerprint: str
    code: str
    system: str
    route: str
    severity: Severity
    exposure: float | None = None
    reason: str | None = None
    release: int = SEVERITIES
    """The release that wrote it, as `SEVERITIES` counts them."""
    key: str = ""
    """For an entry by address: the check's key. With the route, it finds an object whose address has changed."""
    limit: float | None = None
    """As in `AcceptedLevel`."""
    project: str = ""
    production: str = ""
    source: str = ""
    objective: str = ""
    file: str = ""
    may_have_risen: bool = False
    """Whether a release has raised findings of its check from its severity. Only then does a file store `release`."""

    @property
    def identity(self) -> Identity:
        return self.fingerprint, self.project, self.production, self.file

    @property
    def accepted(self) -> AcceptedLevel:
        """Return the severity, exposure and limit at which the finding was accepted."""
        return AcceptedLevel(self.severity, self.exposure, self.limit)

    def outgrown_by(self, finding: ReportedFinding) -> bool:
        """Return whether the finding is worse than this entry accepts.

        A severity or exposure that a release raised is not worse.
        """
        is_raised = is_raised_by_release(finding, self.severity, self.exposure, self.release)
        severity = finding.severity if is_raised else self.severity
        return AcceptedLevel(severity, self.exposure, self.limit).outgrown_by(as_measured_by(self.release, finding))

    @property
    def order(self) -> tuple[str, ...]:
        """Return the sort key for the baseline file."""
        return (self.project, self.production, self.system, self.code, self.route, self.fingerprint, self.file)


class Baseline(Struct, frozen=True):
    """The entries of a baseline file. With `manifests`, it accepts only findings of their systems."""

    entries: Mapping[Identity, Entry] = field(default_factory=dict)
    file: str = DEFAULT_FILE
    manifests: frozenset[str] | None = None

    @property
    def name(self) -> str:
        """Return the name of the file as messages show it."""
        return shown_path(self.file)

    def with_known_places(self) -> Baseline:
        """Return the baseline without the entries of earlier releases, which name no project or production."""
        return replace(self, entries={identity: entry for identity, entry in self.entries.items() if entry.project})


def baseline_of(entries: Iterable[Entry], file: str = DEFAULT_FILE) -> Baseline:
    """Return a baseline with these entries, sorted as in its file."""
    return Baseline({entry.identity: entry for entry in sorted(entries, key=lambda entry: entry.order)}, file)


def round_exposure(exposure: float | None) -> float | None:
    """Return the exposure with 6 significant digits, or None for None, NaN and infinity, which JSON cannot hold."""
    if exposure is None or exposure != exposure or exposure in (float("inf"), float("-inf")):
        return None
    return float(f"{exposure:.{_DIGITS}g}")
