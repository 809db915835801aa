"""The gate passes archlint's own fixes: each printed fix of each fixture is applied to a repository and gated.

`fixtures/sweeps/fix_exceptions.tsv` lists the fixes that really add another risk.
"""

from __future__ import annotations

import json
from collections.abc import Iterator
from operator import attrgetter
from pathlib import Path

import pytest

from archlint.engine.findings.results import ReportedAlternative, ReportedFinding
from archlint.testing import _NEXT_FILE
from tests.support.checks.fix_trials import FOLDERS, Fixture, Sample, excused_codes, samples_in_folder, with_dates
from tests.support.deployments.printed_fixes import with_fix
from tests.support.gate.repository import commit, git, write
from tests.support.gate.running import without_questions

pytestmark = pytest.mark.usefixtures("repository")


def files_of(sample: str) -> dict[str, str]:
    manifest, *rest = (piece and piece.decode() for piece in _NEXT_FILE.split(sample.encode()))
    return {"archlint.yaml": manifest, **dict(zip(rest[::3], rest[2::3], strict=True))}


def fixed_sample(fixture: Fixture, finding: ReportedFinding, fix: ReportedAlternative) -> str | None:
    """Return the sample with the fix applied, if it is a manifest or has one deployment file."""
    if not fixture.has_files:
        return fixture.text_with(finding, with_dates(fixture, finding, fix))
    has_one_file = len(_NEXT_FILE.findall(fixture.sample.text.encode())) == 1
    return with_fix(fixture.sample.text, finding, fix) if has_one_file else None


def blocked_fixes(sample: Sample, archlint) -> Iterator[str]:
    """Yield each fix of the sample that the gate blocks, with the findings that block it."""
    fixture = Fixture(sample)
    fixes: dict[str, tuple[ReportedFinding, int, ReportedAlternative]] = {}
    for finding in fixture.report.unsuppressed:
        for number, fix in enumerate(finding.alternatives, 1):
            if text := fixed_sample(fixture, finding, fix):
                fixes.setdefault(text, (finding, number, fix))
    if fixes:
        git("rm", "-rf", "--ignore-unmatch", ".")
        commit(files_of(sample.text))
    options = ("--extend-select", sample.code) if sample.code else ()
    for text, (finding, number, fix) in fixes.items():
        write(files_of(text))
        result = archlint("gate", "HEAD", "--format", "json", *options)
        findings = json.loads(result.out)["findings"] if result.code else []
        excused = excused_codes(sample.name, finding, number)
        blocking = [found for found in findings if found["severity"] != "info" and not found["suppressed"]]
        # A fix may name a finding as its next step.
        unexpected = [found for found in blocking if found["code"] not in excused and found["code"] not in fix.text]
        if unexpected or (result.code and not blocking):
            messages = [f"{found['code']}: {found['message']}" for found in unexpected]
            yield f"{sample.name}: {finding.code} {finding.severity.label} at {finding.path}: {fix.text} -> {messages}"


@pytest.mark.tier("ci", one_in=32)
@pytest.mark.parametrize("folder", FOLDERS, ids=attrgetter("name"))
def test_each_printed_fix_passes(folder: Path, archlint, monkeypatch) -> None:
    blocked = []
    for sample in samples_in_folder(folder, slow=False):
        monkeypatch.setenv("ARCHLINT_TODAY", str(sample.today))
        with without_questions():
            blocked += blocked_fixes(sample, archlint)
    assert not blocked, "\n".join(blocked)
