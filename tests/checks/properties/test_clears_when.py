"""What a finding says would clear it does, and the value just short of it does not, or leaves no headroom."""

from __future__ import annotations

import random
import re
from decimal import Decimal

import pytest
from msgspec.structs import replace

from archlint.engine.configuration.settings import uniform_settings
from archlint.engine.findings.results import ClearRow, Report, ReportedFinding
from archlint.engine.linting import check_sources
from archlint.engine.registration import load_registry
from archlint.engine.request import Request
from archlint.files.discovery import Source
from archlint.knowledge.catalogue import Catalogue
from archlint.plugin import Severity
from archlint.testing import TODAY, Case, lint
from tests.support.fixture_cases import all_cases

REGISTRY = load_registry()

_QUANTITY = re.compile(r"([0-9]+(?:\.[0-9]+)?)([^0-9]*)")


NO_HEADROOM = ("LIM003", "LAW130")
"""What reports a value that only just fits its limit."""

ABOUT_OTHER_CHECKS = ("MAN014", "MAN020")
"""These find nothing when they run alone."""


def report_of(case: Case, *overrides: str, codes: tuple[str, ...] = ()) -> Report:
    """The report of the fixture's check; only that one runs, so that no other takes a finding's place."""
    request = Request(today=case.today, overrides=overrides, check_timeout=0)
    checks = [check for check in REGISTRY.checks if check.code in (codes or (case.code,))]
    source = Source(case.manifest.name, case.manifest.read_bytes())
    return check_sources([source], request, uniform_settings(checks, case.profile), REGISTRY)


def is_left(case: Case, finding: ReportedFinding, clear: ClearRow, value: str) -> bool:
    """Whether the finding stands at the severity that the value is to clear, or above."""
    level = Severity[clear.severity.upper()]
    return any(
        (found.code, found.component, found.key) == (finding.code, finding.component, finding.key)
        and found.severity >= level
        for found in report_of(case, f"{clear.path}={value}").findings
    )


def tight(case: Case, clear: ClearRow, value: str) -> int:
    """How many figures have no headroom."""
    return len(report_of(case, f"{clear.path}={value}", codes=NO_HEADROOM).findings)


def neighbours(text: str) -> list[str]:
    """The values one step of the last digit below and above, where the text is a number with its unit."""
    quantity = _QUANTITY.fullmatch(text)
    if quantity is None:
        return []
    number = Decimal(quantity[1])
    step = Decimal(1).scaleb(int(number.as_tuple().exponent))
    return [f"{value}{quantity[2]}" for value in (number - step, number + step) if value >= 0]


def verify_clear(case: Case, finding: ReportedFinding, clear: ClearRow) -> None:
    assert not is_left(case, finding, clear, clear.value), clear
    short = neighbours(clear.value)
    if str(case) == "LAW100-risky-technology":  # a narrow miss by published SLAs alone is a question, and no pass
        assert not report_of(case, f"{clear.path}={clear.value}").not_evaluated
        (asked,) = report_of(case, f"{clear.path}={short[-1]}").not_evaluated
        assert "measured.availability" in asked.needs
    else:
        is_least = not short or any(is_left(case, finding, clear, value) for value in short)
        assert is_least or any(tight(case, clear, value) > tight(case, clear, clear.value) for value in short), clear


@pytest.mark.tier("ci")
@pytest.mark.parametrize("case", [case for case in all_cases() if case.fires], ids=str)
def test_a_clear_takes_the_finding_away_and_the_value_short_of_it_does_not(case: Case) -> None:
    findings = report_of(case).findings
    assert findings or case.code in ABOUT_OTHER_CHECKS
    for finding in findings:
        for clear in finding.clears_when:
            verify_clear(case, finding, clear)


def values_that_fail(manifest: bytes, request: Request, profile: str = "standard") -> list[str]:
    """Set each printed value of every check's findings, and describe those that are rejected or leave the finding."""
    source = Source("archlint.yaml", manifest)

    def findings(checks, *overrides):
        edited = replace(request, overrides=overrides, check_timeout=0)
        return check_sources([source], edited, uniform_settings(checks, profile), REGISTRY).findings

    failures = []
    for finding in filter(lambda finding: finding.clears_when, findings(REGISTRY.checks)):
        own_check = [check for check in REGISTRY.checks if check.code == finding.code]
        keys_before = {found.key for found in findings(own_check) if found.path == finding.path}
        for clear in finding.clears_when:
            level = min(Severity[clear.severity.upper()], finding.severity)
            for left in findings(own_check, f"{clear.path}={clear.value}"):
                is_same = (left.component, left.key) == (finding.component, finding.key)
                takes_its_place = left.path == finding.path and left.key not in keys_before
                if left.code != finding.code or ((is_same or takes_its_place) and left.severity >= level):
                    failures.append(f"{finding.code} {clear.path}={clear.value}: {left.message}")
    return failures


@pytest.mark.tier("ci", one_in=32)
@pytest.mark.parametrize("scale", [None, "3x"])
@pytest.mark.parametrize("case", all_cases(), ids=str)
def test_the_values_of_all_checks_clear_their_findings_in_each_fixture(case: Case, scale: str | None) -> None:
    request = Request(today=case.today, scale_load=scale)
    assert values_that_fail(case.manifest.read_bytes(), request, case.profile) == []


SYSTEM = """
archlint: 1
system: {name: shop, growth: <0%|9%>/month}
as_of: <2026-03-01|2026-11-01>
flows: {buy: {entry: web, peak: <70|430|2900|17000>/s, slo: <99.9%|99.99%><|, surge: 3x>}}
"""
CALLER = """
services:
  web:
    replicas: <3|41>
    calls: [{to: it, access: <read|write>, timeout: <1s|20m>, payload: <3kB|700kB|13MB>, pool: {size: <7|130>}}]
"""
KEY = "partition_key: {name: tenant, hottest: <7%|23%|61%><||, cardinality: 9|, split: 2>}"
STORE = "<|, shards: 3|, shards: 14><|, capacity: {reads: 3100/s, writes: 1300/s}>, " + KEY
PIPELINE = """
services:
  web: {replicas: 3, publishes: [{to: it/jobs, size: <300B|7kB|3MB><|, share: 100%|, share: 100%>}]}
  worker:
    replicas: <1|3|14>
    <|capacity: {per_replica: 170/s}>
    consumes: [{from: it/jobs<|, per_instance: 90/s|, per_instance: 1100/s><|, processing: {mean: 7ms}>}]
"""
SERVICE = "  it: {technology: NAME, replicas: <1|3|41>, capacity: {per_replica: <70|900>/s}}"
TEMPLATES = {
    "datastore": CALLER
    + "datastores: {it: {technology: NAME, size: <70GB|9TB>, growth: <9|700>GB/month<|, disk: {size: 1TB}>"
    + STORE
    + "}}",
    "cache": CALLER + "caches: {it: {technology: NAME" + STORE + "}}",
    "broker": PIPELINE + "brokers: {it: {technology: NAME, topics: {jobs: {partitions: <1|3|14>, " + KEY + "}}}}",
    "external": CALLER + "externals: {it: {technology: NAME<|, rate_limit: 130/s>}}",
    "network": CALLER + "networks: {it: {technology: NAME}}",
    "service": CALLER + SERVICE,
    "runtime": CALLER + SERVICE,
}
"""A system around one component, by the kind of its technology. Each `<a|b>` is a random choice."""

CATALOGUE = Catalogue()


def random_system(slug: str, seed: int) -> str:
    choices = random.Random(f"{slug}-{seed}")
    template = SYSTEM + TEMPLATES[choices.choice(CATALOGUE.technology(slug).kinds)].replace("NAME", slug)
    return re.sub("<(.*?)>", lambda options: choices.choice(options[1].split("|")), template)


@pytest.mark.tier("ci", one_in=16)
@pytest.mark.parametrize(("seed", "scale"), [(0, None), (1, None), (2, "3x")])
@pytest.mark.parametrize("slug", CATALOGUE.slugs())
def test_the_values_clear_their_findings_with_each_technology(slug: str, seed: int, scale: str | None) -> None:
    manifest = random_system(slug, seed)
    assert {finding.code for finding in lint(manifest, select=("LAW080",)).findings} <= {"LAW080"}, manifest  # valid
    assert values_that_fail(manifest.encode(), Request(today=TODAY, scale_load=scale)) == [], manifest
