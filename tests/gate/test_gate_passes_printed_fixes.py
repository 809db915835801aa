"""The gate passes archlint's own fixes: each printed fix of each fixture is applied to a repository and gated.

`fixtures/sweeps/fix_exceptions.tsv` lists the fixes that really add another risk.
"""

from __future__ import annotations

import json
import re
from collections.abc import Iterator
from pathlib import Path

import pytest

from archlint.engine.findings.results import ReportedAlternative, ReportedFinding
from archlint.testing import _NEXT_FILE, EXPECTED
from tests.support.checks.fix_trials import FOLDERS, Fixture, Sample, excused_codes, samples_in_file, with_dates
from tests.support.deployments.printed_fixes import with_fix
from tests.support.gate.repository import commit, git, write
from tests.support.gate.running import blocking_findings, without_questions
from tests.support.paths import ROOT

pytestmark = pytest.mark.usefixtures("repository")

FILES = [
    file
    for folder in FOLDERS
    for file in sorted(folder.rglob("*.yaml"))
    if not file.stem.endswith(EXPECTED) and not file.name.startswith("safe") and file.parent.name != "audit"
]
TRADE_OFFS = {
    ("fixtures/checks/LAW013/risky-standby.yaml", "LAW013"): "LAW120",  # no replica is recent enough to promote
    ("fixtures/blocks/cache-speaks.archlint.yaml", "CAP010"): "LAW120",  # a shorter TTL no longer hides an outage
    ("fixtures/technologies/bedrock/risky.yaml", "LIM002"): "PRM092",  # a hung call now waits longer
    ("fixtures/technologies/elasticache/risky.yaml", "LIM002"): "LAW120",  # each unreplicated node holds more
    ("fixtures/technologies/redis/risky.yaml", "LIM004"): "LAW120",  # the same
    ("fixtures/checks/LIM180/risky-any-gateway.yaml", "LIM180"): "CHG091",  # the lower latency isn't measured
}
"""What rightly blocks a fix. Most of these samples have no SLO, so the risk only counts with the gate's default."""


def files_of(sample: str) -> dict[str, str]:
    manifest, *rest = (piece and piece.decode() for piece in _NEXT_FILE.split(sample.encode()))
    return {"archlint.yaml": manifest, **dict(zip(rest[::3], rest[2::3], strict=True))}


def fixed_sample(fixture: Fixture, finding: ReportedFinding, fix: ReportedAlternative) -> str | None:
    """Return the sample with the fix applied, if it is a manifest or has one deployment file."""
    if not fixture.has_files:
        return fixture.text_with(finding, with_dates(fixture, finding, fix))
    has_one_file = len(_NEXT_FILE.findall(fixture.sample.text.encode())) == 1
    return with_fix(fixture.sample.text, finding, fix) if has_one_file else None


def expected_codes(sample: Sample, finding: ReportedFinding, number: int) -> set[str]:
    """Return the codes that may block this alternative of a fix, counted from 1."""
    fix = finding.alternatives[number - 1]
    named_next_steps = set(re.findall(r"\b[A-Z]{3}\d{3}\b", fix.text))
    # Applied in place, a table's new key replaces the table. Its fix says to migrate the data first.
    replaces_table = finding.path.endswith(".partition_key") and any(
        item.harm == "data-loss" for item in fix.precautions
    )
    trade_off = TRADE_OFFS.get((sample.name, finding.code))
    return {
        *named_next_steps,
        *excused_codes(sample.name, finding, number),
        *(["CHG001"] if replaces_table else []),
        *([trade_off] if trade_off else []),
    }


def blocked_fixes(sample: Sample, archlint) -> Iterator[str]:
    """Yield each fix of the sample that the gate blocks, with the findings that block it."""
    fixture = Fixture(sample)
    fixes: dict[str, tuple[ReportedFinding, int]] = {}
    for finding in fixture.report.unsuppressed:
        for number, fix in enumerate(finding.alternatives, 1):
            if text := fixed_sample(fixture, finding, fix):
                fixes.setdefault(text, (finding, number))
    if fixes:
        git("rm", "-rf", "--ignore-unmatch", ".")
        commit(files_of(sample.text))
    options = ("--extend-select", sample.code) if sample.code else ()
    for text, (finding, number) in fixes.items():
        write(files_of(text))
        result = archlint("gate", "HEAD", "--format", "json", *options)
        blocking = blocking_findings(json.loads(result.out)) if result.code else []
        expected = expected_codes(sample, finding, number)
        unexpected = [f"{found['code']}: {found['message']}" for found in blocking if found["code"] not in expected]
        if unexpected or (result.code and not blocking):
            yield f"{sample.name}: fix {number} of {finding.code} at {finding.path}: {unexpected}"


@pytest.mark.tier("ci", one_in=64)
@pytest.mark.parametrize("file", FILES, ids=lambda file: file.relative_to(ROOT).as_posix())
def test_each_printed_fix_passes(file: Path, archlint, monkeypatch) -> None:
    blocked = []
    # The gate doesn't use the strict profile, in which an unset field is a finding.
    for sample in (sample for sample in samples_in_file(file) if not sample.is_slow and sample.profile != "strict"):
        monkeypatch.setenv("ARCHLINT_TODAY", str(sample.today))
        with without_questions():
            blocked += blocked_fixes(sample, archlint)
    assert not blocked, "\n".join(blocked)
