"""A finding has one layout in the default output, the gate and `--format full`."""

from __future__ import annotations

import re
from functools import cache
from pathlib import Path

import pytest

from archlint.engine.findings.needed_ignores import NeededIgnore
from archlint.engine.findings.results import EvidenceRow, ReportedAlternative
from archlint.engine.reporting.alternatives import alternatives_of
from archlint.fix import Precaution, join_alternatives
from archlint.plugin import WARNING, Finding, Service, check
from archlint.report import RenderOptions, render
from archlint.testing import lint, whole
from tests.support.analyses import system_of

MANIFESTS = sorted((Path(__file__).parent / "screens").glob("*.archlint.yaml"))
HEADER = re.compile(r"\S+:\d+:\d+: (error|warning|info) ")
OTHER_PLACES = re.compile(r"  Also at .*(\n    .*)*")
RESTART = Precaution("datastores.db.connections", "outage", "this needs a restart.", "")


@cache
def report_of(manifest: Path):
    return lint(manifest.read_text(encoding="utf-8"))


@check("ACM001", "example", severity=WARNING)
def plugin_check(service: Service, analyses):
    """Stands for a plugin's check."""


def plugin_alternatives(remedy: str) -> list[ReportedAlternative]:
    service = system_of("services: {web: {}}").components["web"]
    return alternatives_of(Finding(at=service, message="Risky", remedy=remedy), plugin_check.check)


def blocks(report, format: str, columns: int = 100) -> list[list[str]]:
    text = render(report, format, RenderOptions(columns=columns))
    return [block.splitlines() for block in text.split("\n\n") if HEADER.match(block)]


@pytest.mark.parametrize("format", ["text", "full"])
@pytest.mark.parametrize(
    ("texts", "expected"),
    [
        (["Do a."], ["  Fix: Do a."]),
        (["Do a.", "do b.", "do c."], ["  Fix: Do a.", "  Or: Do b.", "  Or: Do c."]),
        (["Do a.", f"do {'b' * 190}."], ["  Fix: Do a.", "  Or: Do", f"    {'b' * 190}."]),
        (["Set a, b", "c."], ["  Fix: Set a, b, or c."]),
        (["Do a", "do b.", "do c."], ["  Fix: Do a, or do b.", "  Or: Do c."]),
    ],
)
def test_each_alternative_has_its_own_line(make_finding, make_report, format, texts, expected):
    waiver = NeededIgnore(("ABC001",), "a.yaml", waiver="x")
    finding = make_finding(
        alternatives=plugin_alternatives(join_alternatives(texts)), path="", needed_ignores=(waiver,)
    )
    (block,) = blocks(make_report(finding), format)
    assert block[4:] == [*expected, "  To suppress it at its current level, add this under `waivers` in a.yaml: `- x`."]


def test_a_caution_stays_with_its_alternative_and_reverting_comes_last(make_finding, make_report):
    fix = [ReportedAlternative("Lower the pool."), ReportedAlternative("raise the limit.", precautions=(RESTART,))]
    report = make_report(make_finding(alternatives=fix, rollback="revert the edit.", hint="Ask the owner."))
    assert blocks(report, "text")[0][4:] == [
        "  Fix: Lower the pool.",
        "  Or: Raise the limit.",
        "    Caution: this needs a restart.",
        "  Or: Revert the edit.",
        "  Ask the owner.",
    ]
    comment = render(report, "markdown", RenderOptions())
    assert "\n  - Raise the limit. Caution: this needs a restart.\n  - Revert the edit.\n- Ask the owner." in comment


def test_evidence_is_aligned_and_wrapped(make_finding, make_report):
    rows = [EvidenceRow("rate", 1, "", "5/s"), EvidenceRow("flows hit", "", "", "browse, search, checkout, refund")]
    (block,) = blocks(make_report(make_finding(evidence=rows)), "full", 40)
    assert block[-3:] == ["    rate:      5/s", "    flows hit: browse, search, checkout,", "               refund"]


@pytest.mark.parametrize("manifest", MANIFESTS, ids=lambda path: path.name)
def test_full_starts_with_the_same_finding_and_only_adds_lines(manifest):
    default = blocks(report_of(manifest), "text")
    full = blocks(report_of(manifest), "full")
    assert full[0][0] == default[0][0]
    by_header = {block[0]: block for block in full}
    for block in default:
        # Each place of a repeated mistake has its own entry there.
        places = OTHER_PLACES.search("\n".join(block))
        remaining = iter(by_header[block[0]])
        other_lines = places[0].splitlines() if places else []
        assert all(line in remaining for line in block if line not in other_lines)
        for place in re.findall(r"\S+:\d+:\d+", " ".join(other_lines)):
            assert any(header.startswith(f"{place}: ") for header in by_header)


@pytest.mark.parametrize("manifest", MANIFESTS, ids=lambda path: path.name)
def test_full_wraps_without_losing_a_word(manifest):
    narrow, wide = (render(report_of(manifest), "full", RenderOptions(columns=columns)) for columns in (80, 120))
    breakable = [line for line in narrow.splitlines() if " " in line.strip() and not HEADER.match(line)]
    assert max(map(len, breakable)) <= 80
    source_line = re.compile(r"(?m)^ +\d* ?\|.*$")
    assert source_line.sub("", narrow).split() == source_line.sub("", wide).split()


def test_declared_harm_comes_before_assumed_harm_on_a_more_important_flow():
    manifest = whole(
        "flows: {main: {entry: web, slo: 99.9%, retries: 1}}\n"
        "services: {web: {replicas: 3, calls: [{to: db, access: write}]}}\n"
        "jobs: {reminders: {every: 1d, restart: on-failure, calls: [{to: mail, access: write}]}}\n"
        "datastores: {db: {technology: rds}}\n"
        "externals: {mail: {technology: sendgrid, duplicates: harmful}}"
    )
    first, second = blocks(lint(manifest, select=("PRM070",)), "full")
    assert "  Field: jobs.reminders.calls[mail].idempotency" in first
    assert "  Field: services.web.calls[db].idempotency" in second
