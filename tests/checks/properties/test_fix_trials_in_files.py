"""In a deployment file too, a fix removes its finding, adds none, and has the cautions that a manifest gets."""

from __future__ import annotations

import json
from collections.abc import Iterator

import pytest
import yaml

from archlint.engine.findings.results import ReportedAlternative, ReportedFinding
from archlint.engine.live import relocation
from archlint.engine.running import profiles
from archlint.fix import Precaution
from archlint.plugin import WARNING, Element
from tests.support.checks.fix_trials import CHECK_FOLDERS, CHECKS, FIXTURES, Fixture, Sample, samples_in_folder
from tests.support.checks.listed_fixes import SeenFix, listed_fixes, table_mismatches
from tests.support.deployments.printed_fixes import with_fix
from tests.support.deployments.resource_starts import LIVE, starts

UNAPPLIED_FIXES = "unapplied_fixes.tsv"
FILE_NAMES = {"cloudformation": "template.yaml", "kubernetes": "deploy/all.yaml", "compose": "compose.prod.yaml"}


def fixtures_with_one_file() -> Iterator[tuple[str, str]]:
    for source, file_name in FILE_NAMES.items():
        for path in sorted((FIXTURES / "imports" / source).glob("*.*")):
            if ".draft" not in path.suffixes:
                yield f"{source}: {path.name}", f"{LIVE}--- # {file_name}\n{path.read_text('utf-8')}"
    for path in sorted(CHECKS.glob("KUB*/risky*.yaml")):
        text = path.read_text("utf-8")
        if text.count("--- # ") == 1:
            yield f"kubernetes: {path.parent.name}/{path.name}", text


SAMPLES = dict((*starts(), *fixtures_with_one_file()))


def faults_of(before: Fixture, finding: ReportedFinding, alternative: ReportedAlternative, text: str) -> Iterator[str]:
    after = Fixture(Sample("", text))
    for other in after.report.unsuppressed:
        if other.fingerprint == finding.fingerprint and other.severity >= min(finding.severity, WARNING):
            yield f"{finding.selector} stays: {alternative.text}"
    # The gate decides what is new. A fix may name a finding as its next step, or in a caution.
    for risk in before.new_in(after.request, after.source):
        if risk.severity >= WARNING and risk.code not in alternative.full_text:
            yield f"{finding.selector} adds {risk.selector}: {alternative.text} ({risk.message})"


def all_faults(name: str) -> list[str]:
    """Apply each fix of a sample, and return its faults. A fix that can't be applied must be listed."""
    before = Fixture(Sample(name, SAMPLES[name]))
    faults = []
    fixes = []
    for finding in before.report.unsuppressed:
        for alternative in finding.alternatives:
            text = with_fix(SAMPLES[name], finding, alternative)
            fixes.append(SeenFix(finding.code, finding.path, alternative.text, is_tried=text is not None))
            if text is not None:
                faults += faults_of(before, finding, alternative, text)
    return [*faults, *table_mismatches(UNAPPLIED_FIXES, name, fixes)]


@pytest.mark.tier("ci", one_in=8)
@pytest.mark.parametrize("name", SAMPLES)
def test_a_printed_fix_removes_its_finding_and_adds_none(name):
    faults = all_faults(name)
    assert not faults, "\n".join(faults)


@pytest.mark.tier("ci")
@pytest.mark.parametrize("words", ["availability_zone", "AvailabilityZone", "MYSQL", "fixed name and port, overloaded"])
def test_a_fix_without_its_companions_is_noticed(monkeypatch, words):
    name = next(name for name in SAMPLES if words in name)
    assert all_faults(name) == []
    monkeypatch.setattr(relocation, "with_companions", lambda fix, *_: fix)
    assert any("adds OPS117" in fault for fault in all_faults(name))


def test_the_sample_of_each_unapplied_fix_exists():
    assert [row for row in listed_fixes(UNAPPLIED_FIXES) if row.sample not in SAMPLES] == []


def cautions(fixture: Fixture) -> dict[tuple[str, str], list[Precaution]]:
    return {
        (finding.selector, finding.path): [item for way in finding.alternatives for item in way.precautions]
        for finding in fixture.report.findings
    }


def is_same_caution(first: Precaution, second: Precaution) -> bool:
    """A format can have its own wording, or edit a setting in place of the field."""
    return first.text == second.text or (first.path, first.harm) == (second.path, second.harm)


def lost_cautions(of_manifest: Fixture, of_files: Fixture) -> list[tuple]:
    expected = cautions(of_manifest)
    return [
        (key, caution.text)
        for key, found in cautions(of_files).items()
        for caution in expected.get(key, ())
        if not any(is_same_caution(caution, other) for other in found)
    ]


@pytest.mark.tier("ci", one_in=8)
@pytest.mark.parametrize("name", SAMPLES)
def test_a_deployment_file_has_the_cautions_of_its_manifest(name):
    of_files = Fixture(Sample(name, SAMPLES[name]))
    data = json.loads(json.dumps(of_files.linked.files[0].document.data))
    data.pop("from", None)
    of_manifest = Fixture(Sample(name, yaml.safe_dump(data, sort_keys=False)))
    assert of_manifest.report.summary.components == of_files.report.summary.components
    assert lost_cautions(of_manifest, of_files) == []


@pytest.mark.tier("ci", one_in=8)
@pytest.mark.parametrize("folder", CHECK_FOLDERS, ids=lambda folder: folder.name)
def test_no_check_drops_a_caution_for_an_imported_component(folder):
    for sample in samples_in_folder(folder, slow=False):
        declared = Fixture(sample)
        if any(cautions(declared).values()):
            with pytest.MonkeyPatch.context() as patch:
                patch.setattr(Element, "is_imported", True)
                patch.setattr(Element, "has_imported", lambda *_: True)
                patch.setattr(profiles, "_is_only_question", lambda _: False)  # it reads the real import
                assert lost_cautions(declared, Fixture(sample)) == [], sample.name
