"""Finds the manifests of all fixtures, and tries fixes on them."""

from __future__ import annotations

import datetime
import re
from collections.abc import Iterator
from functools import cache, cached_property, partial
from itertools import product
from pathlib import Path
from typing import NamedTuple

import yaml
from msgspec.structs import replace

from archlint.editing.advice import quick_fixes
from archlint.editing.edits import edited
from archlint.engine.configuration.settings import uniform_settings
from archlint.engine.findings.manifest_errors import MANIFEST_ERRORS
from archlint.engine.findings.results import AdvisedValue, Report, ReportedAlternative, ReportedFinding
from archlint.engine.fixes.stage import with_tried_fixes
from archlint.engine.fixes.trials import with_values
from archlint.engine.linting import check_linked, load_and_link
from archlint.engine.registration import load_registry
from archlint.engine.registry.registry import Registry
from archlint.engine.reporting.causes import distinct_findings
from archlint.engine.request import Request
from archlint.engine.running.advised_values import UnfitValueError
from archlint.engine.suppression.admission import admit_all
from archlint.engine.suppression.worsened_findings import is_worse_for_gate
from archlint.engine.trials import TrialScope, link_files
from archlint.files.discovery import Source
from archlint.files.live_manifests import is_live
from archlint.gate.checking import check_uncached
from archlint.gate.context import GateContext
from archlint.gate.head_findings import compare
from archlint.gate.matching.finding_keys import is_milder_for_one_instance
from archlint.manifest.field_paths import FieldPathError, parse_route, resolve
from archlint.manifest.loading import Loaded
from archlint.manifest.text.reader import read
from archlint.plugin import WARNING
from archlint.testing import EXPECTED, TODAY, _InMemoryDifference, _load_case, _split_off_files, whole
from tests.support.paths import ROOT

FIXTURES = ROOT / "fixtures"
CHECKS = FIXTURES / "checks"
CHECK_FOLDERS = sorted(folder for folder in CHECKS.iterdir() if folder.is_dir())
OTHER_FOLDERS = sorted(folder for folder in FIXTURES.iterdir() if folder.is_dir() and folder != CHECKS)
FOLDERS = [*CHECK_FOLDERS, *OTHER_FOLDERS, ROOT / "examples"]

MANIFEST = re.compile(r"^archlint: 1", re.MULTILINE)
DATES = {"failover.proven": datetime.timedelta(0), "expires": datetime.timedelta(days=365)}
"""Fields that a Fix asks for and only the team can fill in, and how long after today a trial dates them."""


class Sample(NamedTuple):
    """The text of a manifest. `code` is the check that it is written for, which may be off by default.

    `name` is its file and, in a table, the name of its row.
    """

    name: str
    text: str
    code: str = ""
    today: datetime.date = TODAY
    profile: str = "standard"
    is_slow: bool = False


def rows_of(path: Path) -> list[dict]:
    return yaml.load(path.read_bytes(), yaml.CBaseLoader)


def samples_in_file(path: Path) -> Iterator[Sample]:
    """Yield the manifest of a file, or that of each row in a table."""
    name = path.relative_to(ROOT).as_posix()
    text = path.read_text("utf-8", errors="replace")
    if path.parent.parent == CHECKS:
        case = _load_case(path, None)
        yield Sample(name, text, case.code, case.today, case.profile, is_slow=not case.fires)
    elif MANIFEST.search(text):
        yield Sample(name, text)
    if path.match("checks/*/audit/systems.yaml"):
        for row in rows_of(path):
            manifest = row.get("reports") or row.get("informs") or row["passes"]
            yield Sample(f"{name}: {row['system']}", whole(manifest), path.parts[-3], is_slow=True)
    elif path.parent == FIXTURES / "protections":
        for row in rows_of(path):
            yield Sample(f"{name}: {row['protection']}", whole(yaml.dump(row["risky"]).replace("'", "")))
    elif path == FIXTURES / "sweeps" / "seeds.yaml":
        for row in rows_of(path):
            yield Sample(f"{name}: {row['name']}", whole(row["manifest"]))
    elif path == FIXTURES / "blocks" / "pairs.yaml":
        for row in rows_of(path):
            yield Sample(f"{name}: {row['block']}", whole(row["system"].replace("...", row["speaks"])))


def samples_in_folder(folder: Path, *, slow: bool) -> list[Sample]:
    files = [path for path in sorted(folder.rglob("*.yaml")) if not path.stem.endswith(EXPECTED)]
    return [sample for path in files for sample in samples_in_file(path) if sample.is_slow == slow]


class Fault(NamedTuple):
    kind: str
    """One of: invalid, stays, adds CODE, text (the text of the manifest differs from the trial), untried."""
    detail: str


@cache
def all_checks() -> Registry:
    return load_registry()


class Fixture:
    """One manifest with the checks that are on by default, and the check that it is written for."""

    def __init__(self, sample: Sample) -> None:
        self.sample = sample
        source, tree, _ = _split_off_files(Source("shop.archlint.yaml", sample.text.encode()))
        self.has_files = source.content != sample.text.encode()
        if not self.has_files and is_live(source):  # its deployment files are on the disk, next to it
            source = Source(str(ROOT / sample.name), source.content)
            self.has_files = True
        self.source = source
        self.request = Request(today=sample.today, tree=tree, profile=sample.profile, check_timeout=0, tries_fixes=True)
        self.registry = all_checks()
        checks = [check for check in self.registry.checks if check.default or check.code == sample.code]
        self.codes = {check.code for check in checks}
        self.settings = uniform_settings(checks, sample.profile)
        self._reports: dict[object, Report] = {}
        self.linked = load_and_link([source], self.request, self.registry)
        report = self.check(self.linked)
        self.report = with_tried_fixes(report, [source], self.request, registry=self.registry, linked=self.linked)
        self.notes_of_trials = self.report.notes[len(report.notes) :]

    def check(self, linked, trial: TrialScope | None = None) -> Report:
        report = check_linked(linked, self.request, self.settings, self.registry, admit_all, trial=trial)[0]
        assert not report.faults
        return report

    @cached_property
    def before(self) -> dict[str, ReportedFinding]:
        return {finding.fingerprint: finding for finding in (*self.report.subsumed, *self.report.findings)}

    def faults_of(self, finding: ReportedFinding, alternative: ReportedAlternative) -> Iterator[Fault]:
        try:
            (changed,) = [with_values(file, alternative.edits) for file in self.linked.files]
        except UnfitValueError as error:
            yield Fault("invalid", str(error))
            return
        report = self.report_of(changed, alternative, is_risk=finding.severity >= WARNING and not self.has_files)
        for other in report.findings:
            if other.code in MANIFEST_ERRORS and other.fingerprint not in self.before:
                yield Fault("invalid", other.message)
            if other.fingerprint == finding.fingerprint and other.severity >= min(finding.severity, WARNING):
                yield Fault("stays", other.message)
        text = self.text_with(finding, alternative)
        if text and read(text.encode(), "").data != changed.document.data:
            yield Fault("text", text)
        for risk in self.stopping_the_gate(finding, report, text):
            if risk.fingerprint != finding.fingerprint and not is_named_next_step(risk, alternative):
                yield Fault(f"adds {risk.code}", risk.message)

    def report_of(self, changed: Loaded, alternative: ReportedAlternative, *, is_risk: bool) -> Report:
        """Return the report of the changed manifest. Findings that ask for the same edits share it."""
        key = tuple((value.path, value.value) for value in alternative.edits), is_risk
        if key not in self._reports:
            linked = link_files([changed], self.request, self.linked.analyses.knowledge)
            # A trial is quicker, and reports no information.
            trial = TrialScope(self.codes, lambda _: True) if is_risk else None
            self._reports[key] = self.check(replace(linked, drafts=self.linked.drafts), trial)
        return self._reports[key]

    def text_with(self, finding: ReportedFinding, alternative: ReportedAlternative) -> str:
        """Return the manifest after the quick fix of an editor, or "" if it offers none."""
        document = self.linked.files[0].document
        fixes = () if document.layers else quick_fixes(replace(finding, alternatives=(alternative,)), document)
        return next((edited(document.text, fix.edits) for fix in fixes), "")

    def stopping_the_gate(self, fixed: ReportedFinding, report: Report, text: str) -> list[ReportedFinding]:
        """Return the new and worse findings. Where there are any, the gate itself decides."""
        suspects = {
            risk.fingerprint: risk
            for risk in distinct_findings(risk for risk in report.unsuppressed if risk.severity >= WARNING)
            if not self.is_only_strict(risk) and self.is_new_or_worse(risk, fixed)
        }
        if not (suspects and text):
            return list(suspects.values())
        return [risk for risk in self.new_for_the_gate(text) if risk.fingerprint in suspects]

    def new_for_the_gate(self, text: str) -> list[ReportedFinding]:
        """Return what the gate calls new when the manifest is changed to this text."""
        return self.new_in(self.request, replace(self.source, content=text.encode()))

    def new_in(self, request: Request, manifest: Source) -> list[ReportedFinding]:
        """Return what the gate calls new in the revision with this manifest and the request's files."""
        before = (replace(self.request, allow_empty=True), [self.source])
        difference = _InMemoryDifference(self.request.tree, request.tree)
        context = GateContext(difference, request, [manifest], self.settings, self.registry)
        head = compare(context, before, partial(check_uncached, context))
        return head.new_findings.among(head.report)

    def is_only_strict(self, risk: ReportedFinding) -> bool:
        """The strict profile asks for each figure and control that becomes relevant. The gate does not use it."""
        return self.sample.profile == "strict" and (risk.unproven or bool(risk.unstated))

    def is_new_or_worse(self, risk: ReportedFinding, fixed: ReportedFinding) -> bool:
        if risk.fingerprint not in self.before:
            return True
        # The gate cannot be asked about deployment files here.
        # tests/engine/fixes/test_fixes_are_followed.py shows that it lets this pass.
        return is_worse_for_gate(risk, self.before[risk.fingerprint]) and not is_milder_for_one_instance(risk, fixed)


def is_named_next_step(risk: ReportedFinding, alternative: ReportedAlternative) -> bool:
    """Return whether the Fix asks for the change that removes this risk too, and no edit can make that change."""
    if not risk.alternatives or risk.alternatives[0].edits:
        return False
    step = risk.alternatives[0].text.partition(". ")[0].removesuffix(".")
    return f"{step[1:]} ({risk.selector})" in alternative.text


class FailedTrial(NamedTuple):
    """What went wrong with one alternative, counted from 1, of one finding in one sample."""

    sample: str
    code: str
    path: str
    alternative: str
    fault: str


@cache
def exceptions() -> dict[FailedTrial, str]:
    """Return the reason for each trial that may fail."""
    lines = (FIXTURES / "sweeps" / "fix_exceptions.tsv").read_text("utf-8").splitlines()
    rows = [line.split("\t") for line in lines if not line.startswith("#")]
    reasons = {FailedTrial(*case): reason for *case, reason in rows}
    assert len(reasons) == len(rows)
    return reasons


def with_dates(fixture: Fixture, finding: ReportedFinding, alternative: ReportedAlternative) -> ReportedAlternative:
    """Return the alternative with the dates that it asks for next to its edits.

    A date that the manifest states is renewed only next to the field of the finding.
    """
    dates = {}
    for (field, ahead), value in product(DATES.items(), alternative.edits):
        holder = value.path.rpartition(".")[0]
        path = f"{holder}.{field.rpartition('.')[2]}"
        is_asked_for = f"`{field}`" in alternative.text and path.endswith(f".{field}")
        if is_asked_for and (finding.path.startswith(holder) or not is_stated(fixture, path)):
            dates[path] = AdvisedValue(path, str(fixture.sample.today + ahead), value.file)
    return replace(alternative, values=(*dates.values(), *alternative.values))


def is_stated(fixture: Fixture, path: str) -> bool:
    try:
        resolve(parse_route(path), fixture.linked.files[0].document.data)
    except FieldPathError:
        return False
    return True


def excused_codes(sample: str, finding: ReportedFinding, number: int) -> set[str]:
    """Return the codes of the findings that this alternative of a fix is known to add."""
    trials = (trial for trial in exceptions() if trial[:4] == (sample, finding.code, finding.path, str(number)))
    return {trial.fault.removeprefix("adds ") for trial in trials}
