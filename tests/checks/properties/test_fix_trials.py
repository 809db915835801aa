"""Every Fix on all fixtures: its edits give a valid manifest, remove the finding, and add none that stops the gate.

A Fix is tried as a run shows it, with the second change that the run adds. There is one test for each folder, so
`-k LAW137` tries the fixtures of that check. The slow tests add the near misses and audits of checks.
`fixtures/sweeps/fix_exceptions.tsv` lists each trial that fails, with its reason.
`fixtures/sweeps/fixes_without_edits.tsv` lists the fixes with a number that can't be tried.
"""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Iterator
from operator import attrgetter
from pathlib import Path
from typing import NamedTuple

import pytest
from msgspec.structs import replace

from archlint.engine.findings.results import ReportedAlternative, ReportedFinding
from archlint.plugin import INFO
from tests.support.checks.fix_trials import (
    CHECK_FOLDERS,
    FOLDERS,
    FailedTrial,
    Fault,
    Fixture,
    exceptions,
    is_stated,
    samples_in_file,
    samples_in_folder,
    with_dates,
)
from tests.support.checks.listed_fixes import SeenFix, listed_fixes, table_mismatches
from tests.support.paths import ROOT

pytestmark = pytest.mark.tier("ci")


FIXES_WITHOUT_EDITS = "fixes_without_edits.tsv"
FIGURE = re.compile(r"(?<![\w./@-])\d+(?:,\d{3})*(?:\.\d+)?[A-Za-z%]*(?:/[a-z]+)?")
STATEMENT = re.compile(r"`[\w.-]+: [^`]+`")
NO_CONFIGURATION = re.compile(r"\.(ordering|rpo|mean|max_lag|per_request|share|per_instance)$")
"""Fields that relax a target, or describe the workload or the speed of the code."""
PROMISES_LESS = re.compile(r"(?i)(lower|relax) the ('[^']+' )?(SLO|guarantee)|choose an SLO|remove \w+ from `requires`")


def needs_edits(fixture: Fixture, finding: ReportedFinding) -> bool:
    # A Fix for a deployment file has that file's keys, and tests/engine/live/test_fixes.py follows it there.
    return finding.harm > 0 and not fixture.has_files


def faults_of_alternative(fixture: Fixture, finding: ReportedFinding, way: ReportedAlternative) -> Iterator[Fault]:
    assert not way.is_guessed
    names_a_value = FIGURE.search(way.text) or STATEMENT.search(way.text)
    if way.edits:
        yield from fixture.faults_of(finding, with_dates(fixture, finding, way))
    elif names_a_value and needs_edits(fixture, finding) and not way.is_manual:
        yield Fault("untried", "it names a value, and has neither an edit nor a `manual_step`")


def failed_trials(fixture: Fixture) -> Iterator[tuple[FailedTrial, str]]:
    """Try each alternative of each finding. Yield those that fail, each with what happened."""
    for finding in fixture.report.unsuppressed:
        for number, alternative in enumerate(finding.alternatives, 1):
            for fault in faults_of_alternative(fixture, finding, alternative):
                trial = FailedTrial(fixture.sample.name, finding.code, finding.path, str(number), fault.kind)
                yield trial, f"{alternative.sentence} -> {fault.detail}"


def is_harmless_remedy(alternative: ReportedAlternative) -> bool:
    """Return whether the alternative needs no precaution, and removes the risk by configuration alone."""
    if alternative.precautions or "accept" in alternative.text:
        return False
    return any(not NO_CONFIGURATION.search(edit.path) for edit in alternative.edits)


def faults_of_wording(fixture: Fixture, finding: ReportedFinding) -> Iterator[str]:
    remedy = finding.remedy
    first, *others = finding.alternatives
    if not (remedy[:1].isupper() and remedy.endswith((".", "?"))):
        yield "is no sentence"
    if others and not first.text.endswith("."):
        yield "has two alternatives in one sentence"
    if len(others) > 1:
        yield "has more than one alternative"
    if any(". Or " in alternative.text for alternative in finding.alternatives) and not fixture.has_files:
        yield "has two alternatives in one text"
    if PROMISES_LESS.search(first.text):
        yield "starts by promising less"
    if first.precautions and any(map(is_harmless_remedy, others)):
        yield "starts with the more disruptive alternative"
    if any(int(seconds) % 60 == 0 for seconds in re.findall(r"\b(\d{3,})s\b", remedy)):
        yield "counts whole minutes in seconds"
    # The screen marks a stated field in its line.
    names_a_field = "`" in remedy or finding.advised or fixture.has_files or is_stated(fixture, finding.path)
    if finding.severity > INFO and not names_a_field:
        yield "names no field"


class Results(NamedTuple):
    """What the trials of some samples show."""

    excused: list[FailedTrial]
    """The rows of the exceptions for these samples."""
    failed: list[tuple[FailedTrial, str]]
    notes: list[str]
    """What the runs say of trials that they refused, or had no budget for."""
    wording: list[str]
    mismatches: list[str]
    """Where the samples disagree with the list of fixes without edits."""


def fixes_with_a_figure(fixture: Fixture) -> Iterator[SeenFix]:
    """Yield each alternative that has a figure. Those of precautions don't count, as they aren't advised values."""
    for finding in fixture.report.unsuppressed:
        for alternative in finding.alternatives:
            sentence = replace(alternative, precautions=()).sentence
            if needs_edits(fixture, finding) and FIGURE.search(sentence):
                yield SeenFix(finding.code, finding.path, alternative.text, is_tried=bool(alternative.edits))


def results_of(folder: Path, *, slow: bool) -> Results:
    samples = samples_in_folder(folder, slow=slow)
    names = {sample.name for sample in samples}
    results = Results([trial for trial in exceptions() if trial.sample in names], [], [], [], [])
    for fixture in map(Fixture, samples):
        results.failed.extend(failed_trials(fixture))
        results.notes.extend(f"{fixture.sample.name}: {note}" for note in fixture.notes_of_trials)
        fixes = fixes_with_a_figure(fixture)
        results.mismatches.extend(table_mismatches(FIXES_WITHOUT_EDITS, fixture.sample.name, fixes))
        for finding in fixture.report.unsuppressed:
            if finding.alternatives and finding.harm and not finding.code.startswith("MAN"):
                faults = faults_of_wording(fixture, finding)
                results.wording.extend(f"{finding.code} {fault}: {finding.remedy}" for fault in faults)
    return results


def assert_only_the_exceptions_fail(results: Results) -> None:
    not_excused = ["\t".join((*trial, detail)) for trial, detail in results.failed if trial not in results.excused]
    assert not not_excused, "\n".join(not_excused)
    # Each row excuses exactly one fault.
    assert Counter(trial for trial, _ in results.failed) == Counter(results.excused)
    assert results.notes == []
    assert not results.mismatches, "\n".join(results.mismatches)


@pytest.mark.tier("ci", one_in=16)
@pytest.mark.parametrize("folder", FOLDERS, ids=attrgetter("name"))
def test_each_fix_is_short_removes_its_finding_and_adds_none(folder) -> None:
    results = results_of(folder, slow=False)
    assert_only_the_exceptions_fail(results)
    assert results.wording == []


@pytest.mark.tier("ci", one_in=40)
@pytest.mark.parametrize("folder", CHECK_FOLDERS, ids=attrgetter("name"))
def test_each_fix_of_near_misses_and_audits_removes_its_finding_and_adds_none(folder) -> None:
    assert_only_the_exceptions_fail(results_of(folder, slow=True))


def assert_sample_is_swept(name: str) -> None:
    file = ROOT / name.partition(": ")[0]
    assert [sample.name for sample in samples_in_file(file)].count(name) == 1, name
    assert any(map(file.is_relative_to, FOLDERS))


def test_the_sample_of_each_fix_without_edits_exists() -> None:
    for row in listed_fixes(FIXES_WITHOUT_EDITS):
        assert_sample_is_swept(row.sample)


def test_each_exception_has_a_sample_and_a_reason_and_leaves_a_valid_manifest() -> None:
    for trial, reason in exceptions().items():
        assert_sample_is_swept(trial.sample)
        assert reason
        assert trial.fault != "invalid"
