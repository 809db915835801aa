"""A report says each thing once: no entry is repeated, a timeout gets one value, and a missing one is one finding."""

from __future__ import annotations

import datetime
import re
from collections import Counter, defaultdict

import pytest
import yaml

from archlint.engine.reporting.causes import distinct_findings, is_about_a_timeout
from archlint.manifest.field_paths import field_of, item_route
from archlint.plugin import INFO
from archlint.report import RenderOptions, render
from archlint.testing import lint
from tests.support.paths import ROOT
from tests.support.timeout_chains import timeout_chain

TODAY = datetime.date(2026, 11, 15)
MANIFESTS = [
    *sorted(ROOT.glob("fixtures/systems/*.archlint.yaml")),
    *sorted(ROOT.glob("tests/report/findings/screens/*.archlint.yaml")),
    *sorted(ROOT.glob("fixtures/checks/*/risky.yaml")),
]
UNWRAPPED = RenderOptions(columns=10_000)
HEADER_END = re.compile(r"(?<=[a-z])\n  (?=\S)(?!a\.yaml:|Also |Same cause)")
ENTRY = re.compile(r"\s*(?:\S+:\d+:\d+: |Also |Same cause)")
THREE_MISSING = """\
archlint: 1
system: {name: library}
flows:
  read: {entry: proxy, peak: 10/s, slo: 99.9%}
  save: {entry: proxy, peak: 1/s, slo: 99.9%}
services:
  proxy:
    replicas: 2
    calls:
      - {to: web, access: read, timeout: 60s, in: [read]}
      - {to: web, access: write, timeout: 60s, in: [save]}
  web:
    replicas: 4
    timeout: 420s
    calls:
      - {to: texts, access: read, per_request: 8, timeout: none, in: [read]}
      - {to: texts, access: write, timeout: none, in: [save]}
      - {to: users, access: read, share: 20%, timeout: none}
datastores: {texts: {nodes: 3}, users: {nodes: 3}}
"""
WITH_WORKERS = THREE_MISSING.replace("replicas: 4", "replicas: 4\n    capacity: {concurrency: 4}")


def report_of(text):
    return lint(text, today=TODAY, name="a.yaml")


def timeouts_with_several_values(report):
    values = defaultdict(set)
    for finding in report.findings:
        if finding.code.startswith("MAN"):  # a value with two readings is offered in both
            continue
        for value in finding.advised:
            if field_of(value.path).endswith("timeout"):
                values[value.file, value.path].add(value.value)
    return {field: advised for field, advised in values.items() if len(advised) > 1}


def repeated_lines(report):
    """Return the entries that a format prints twice, and the lines that one finding's block has twice."""
    repeated = []
    for format in ("text", "full", "concise"):
        text = render(report, format, UNWRAPPED).partition("Missing information")[0]
        text = HEADER_END.sub(" ", text)  # two findings may share a place and a check
        counts = Counter(line for line in text.splitlines() if ENTRY.match(line) and ":" in line)
        if format == "text":
            for block in text.split("\n\n"):
                counts |= Counter(line for line in block.splitlines() if not line.endswith("^"))
        repeated += [line for line, count in counts.items() if count > 1]
    return repeated


@pytest.mark.tier("ci", one_in=8)
@pytest.mark.parametrize("file", MANIFESTS, ids=lambda file: f"{file.parent.name}-{file.name.split('.')[0]}")
def test_a_fixture_has_no_line_twice_and_one_value_for_each_timeout(file):
    report = report_of(file.read_bytes())
    assert repeated_lines(report) == []
    assert timeouts_with_several_values(report) == {}


@pytest.mark.tier("ci", one_in=8)
@pytest.mark.parametrize("seed", range(80))
def test_a_chain_has_no_line_twice_and_one_finding_and_value_for_each_timeout(seed):
    report = report_of(yaml.safe_dump(timeout_chain(seed)))
    assert not report.faults
    assert repeated_lines(report) == []
    assert timeouts_with_several_values(report) == {}
    findings_by_call = Counter()
    for finding in distinct_findings(report.findings):
        members = filter(is_about_a_timeout, (finding, *finding.repeats))
        findings_by_call.update({item_route(member.path) for member in members})
    assert set(findings_by_call.values()) <= {1}


@pytest.mark.parametrize("format", ["text", "full", "markdown"])
def test_three_missing_timeouts_have_one_fix_with_one_value(format):
    report = report_of(THREE_MISSING)
    (finding,) = [finding for finding in distinct_findings(report.findings) if finding.severity > INFO]
    assert [value.value for value in finding.alternatives[0].values] == ["5s"] * 3
    text = render(report, format, UNWRAPPED)
    assert "Also " not in text
    assert "LAW064 at a.yaml:16, 17, 18" in text


def test_calls_that_tie_up_workers_get_no_second_entry_for_their_timeout():
    report = report_of(WITH_WORKERS)
    assert timeouts_with_several_values(report) == {}
    entries = [line for line in render(report, "text", UNWRAPPED).splitlines() if re.search(r"a\.yaml:1[789]", line)]
    assert len(entries) <= 4  # one for each call, and one that names the other checks


def test_accepting_one_check_shows_the_other():
    text = THREE_MISSING.replace("      - {to: texts", "      # archlint: ignore[LIM180] known\n      - {to: texts", 1)
    shown = [finding for finding in distinct_findings(report_of(text).findings) if finding.severity > INFO]
    assert "LAW064" in {finding.code for finding in shown}


def test_a_repeat_that_needs_another_fix_keeps_its_line():
    text = THREE_MISSING.replace("timeout: none, in: [save]", "timeout: 2m, in: [save]").replace(
        "share: 20%, timeout: none", "timeout: 1s"
    )
    assert re.search(r"Also LAW064 at a\.yaml:17", render(report_of(text), "text", UNWRAPPED))
