"""Saying more never hides one of the three risks.

Each field of the schema and each ordinary neighbour is added to each case that fires. The worst finding of the risk at
each component must stay as severe; a question replaces none. Only a protection of the check may take it away (`facts`
in archlint/analysis/protections/). fixtures/sweeps/mitigations.tsv lists the exceptions.

Most fields change nothing, so they are added in groups. A group that changes a word or a figure of a finding is halved,
down to single fields. One field might exactly undo another, so each is in a second group, with none of the first.
"""

from __future__ import annotations

import datetime
import math
from collections.abc import Iterator
from functools import cached_property
from itertools import groupby
from pathlib import Path
from typing import NamedTuple

import pytest
import yaml
from msgspec.structs import replace

from archlint.analysis.protections.listing import BY_RISK, protections_of
from archlint.engine.configuration.settings import uniform_settings
from archlint.engine.registration import load_registry
from archlint.engine.request import Request
from archlint.engine.running.outcomes import Raised
from archlint.engine.system_checks import SystemChecker
from archlint.engine.trials import link_files
from archlint.knowledge.catalogue import Catalogue
from archlint.manifest.loading import load_document
from archlint.manifest.text.reader import read
from archlint.manifest.text.tree import TreeCopy
from archlint.manifest.validation import Known
from archlint.plugin import ERROR, INFO, WARNING
from archlint.testing import TODAY, whole
from tests.support.checks.additions import (
    OF_STRUCTURE,
    SCHEMA,
    SPECS,
    Addition,
    elements_of,
    fields_of,
    new_fields,
    new_neighbours,
    with_additions,
)
from tests.support.fixture_cases import all_cases

pytestmark = pytest.mark.tier("ci")

SWEEPS = Path(__file__).parents[3] / "fixtures" / "sweeps"
CHECKS = {check.code: check for check in load_registry().checks}
CATALOGUE = Catalogue()
GROUP_SIZE = 16

RISKS = {
    "ceiling": "LAW020 LAW041 LAW080 LAW082 LAW083 LAW130 LAW133 LIM002 LIM009 LIM105 LIM106 LIM160 LIM170",
    "single": "LAW120 LAW121 LAW123 LAW124 LAW152",
    "duplicate": "LAW160 OPS082 PRM070 PRM071 PRM072 PRM073 PRM074",
}
RELATED = " LAW022 LIM001 LIM004"
"""Checks of more general limits, to which a finding may move."""
RISK_OF = {code: risk for risk, codes in RISKS.items() for code in codes.split()}

NOTHING = 0
LEFT = {"nothing": NOTHING, "info": INFO, "warning": WARNING}

Severities = dict[str, int]
"""The highest severity at each component."""


class Case(NamedTuple):
    name: str
    code: str
    text: str
    today: datetime.date = TODAY


def _cases() -> Iterator[Case]:
    for seed in yaml.load((SWEEPS / "seeds.yaml").read_text("utf-8"), yaml.CSafeLoader):
        yield Case(seed["name"], seed["fires"], whole(seed["manifest"]))
    for case in all_cases():
        if case.code in RISK_OF and case.fires and case.profile == "standard" and not case.has_files:
            yield Case(str(case), case.code, case.manifest.read_text("utf-8"), case.today)


def _read_exceptions() -> dict[tuple[str, str], int]:
    """Return, by check and fact, the severity that must be left."""
    exceptions = {}
    for line in (SWEEPS / "mitigations.tsv").read_text("utf-8").splitlines():
        if not line.startswith("#"):
            code, fact, left, reason = line.split("\t")
            assert reason, line
            assert (code, fact) not in exceptions, line
            exceptions[code, fact] = LEFT[left]
    return exceptions


CASES = list(_cases())
EXCEPTIONS = _read_exceptions()
KNOWN_FAULTS = (
    ("LAW124", "calls.fallback.automatic=false"),  # a manual fallback counts as none, so its shared image is not seen
    ("LAW160", "networks.retries.failed=2026-11-01"),  # one failed test counts as never retrying
)
"""Rare cases whose result is wrong. Each is a strict expected failure."""
PROTECTING = {code: {fact for protection in protections_of(code) for fact in protection.facts} for code in RISK_OF}


def _states(addition: Addition, facts: set[str]) -> bool:
    """Return whether the addition states one of the facts. One without a value means each value but `none`."""
    for fact in addition.facts:
        field, _, value = fact.partition("=")
        if fact in facts or (field in facts and value != "none"):
            return True
    return False


def _ends_requests(addition: Addition) -> bool:
    """Return whether the addition states that a call is made on a timer or in another phase, and not for requests."""
    field, _, value = addition.facts[0].partition("=")
    return field in ("calls.every", "calls.rate", "calls.phase") and value != "runtime"


class Sweep:
    def __init__(self, case: Case) -> None:
        self.case = case
        self.document = read(case.text.encode(), "shop.yaml")
        self.validated: Known = {}
        raised = self.raised(self.document.data, case.code)
        self.before = _worst(raised)
        self.words_before = _words(raised)

    @cached_property
    def fields(self) -> list[Addition]:
        return [field for element in elements_of(self.document.data) for field in new_fields(*element)]

    @cached_property
    def neighbours(self) -> list[Addition]:
        elements = elements_of(self.document.data)
        return [neighbour for kind, route, _ in elements for neighbour in new_neighbours(kind, route)]

    def raised(self, data: dict, codes: str) -> list[Raised] | None:
        """Return what the checks find, or None if the manifest is not valid."""
        loaded = load_document(replace(self.document, data=data), known=self.validated)
        if loaded.manifest is None:
            return None
        analyses = link_files([loaded], Request(self.case.today), CATALOGUE).analyses
        checks = [CHECKS[code] for code in codes.split()]
        checker = SystemChecker(analyses.systems.values(), uniform_settings(checks, "standard"), analyses, 0, {})
        outcomes = checker.run(checks)
        assert not outcomes.faults, data
        return [*outcomes.raised, *outcomes.subsumed]

    def hides(self, addition: Addition, left: int) -> bool:
        """Return whether the addition makes a finding milder than it was, and milder than `left`."""
        least = {place: min(severity, left) for place, severity in self.before.items()}
        if _ends_requests(addition):
            without_call = self.without(addition.route[:-1])
            least = {place: min(severity, without_call.get(place, NOTHING)) for place, severity in least.items()}
        data = with_additions(self.document.data, [addition])
        for codes in (self.case.code, RISKS[RISK_OF[self.case.code]] + RELATED):
            raised = self.raised(data, codes)
            if raised is None:
                return False
            after = _worst(raised, also_named=True)
            if all(after.get(place, NOTHING) >= severity for place, severity in least.items()):
                return False
        return True

    def without(self, call: tuple) -> Severities:
        """Return what is found without a call. That much must stay if requests do not make it."""
        tree = TreeCopy(self.document.data)
        tree.remove(call)
        return _worst(self.raised(tree.data, self.case.code))

    def must_leave(self, addition: Addition) -> int:
        code = self.case.code
        if _states(addition, PROTECTING[code]) or any((code, fact) in KNOWN_FAULTS for fact in addition.facts):
            return NOTHING
        return min(EXCEPTIONS.get((code, fact), ERROR) for fact in addition.facts)

    def suspects(self, group: list[Addition]) -> Iterator[Addition]:
        """Yield the fields that must be added alone: all but those that together leave each finding as it is."""
        if len(group) <= 1:
            yield from group
            return
        raised = self.raised(with_additions(self.document.data, group), self.case.code)
        if raised is None or _words(raised) != self.words_before:
            yield from self.suspects(group[::2])
            yield from self.suspects(group[1::2])

    def faults(self) -> Iterator[str]:
        fields = [field for field in self.fields if self.must_leave(field) != NOTHING]
        alone = [neighbour for neighbour in self.neighbours if self.must_leave(neighbour) != NOTHING]
        for group in _groups(fields):
            alone += self.suspects([field for field in group if field not in alone])
        for addition in alone:
            if self.hides(addition, self.must_leave(addition)):
                yield " ".join(addition.facts)


def _worst(raised: list[Raised], *, also_named: bool = False) -> Severities:
    worst = {}
    for entry in sorted(raised, key=lambda entry: entry.severity):
        finding = entry.finding
        named = (finding.at, *finding.concerns, *(related.at for related in finding.related)) if also_named else ()
        for element in (entry.subject, *named):
            worst[".".join(element.path[:2])] = entry.severity
    return worst


def _words(raised: list[Raised]) -> list[tuple]:
    return [(entry.subject.path, entry.severity, entry.finding.message, entry.finding.exposure) for entry in raised]


def _groups(fields: list[Addition]) -> Iterator[list[Addition]]:
    """Yield each field in two groups. Two fields meet at most once, and never if they are parts of the same field."""
    # The parts of a field follow each other, so a step that is longer than their number keeps them apart.
    most_parts = max(len(list(parts)) for _, parts in groupby(fields, _whole_field))
    step = max(GROUP_SIZE, math.ceil(len(fields) / GROUP_SIZE), most_parts)
    for count in (step, step + 1):
        for first in range(count):
            yield fields[first::count]


def _whole_field(addition: Addition) -> list[str]:
    """Return the kind of the element, and its field that the addition states, or states a part of."""
    return addition.facts[0].partition("=")[0].split(".")[:2]


def _is_needed(codes: tuple[str, ...], fact: str, left: int) -> bool:
    """Return whether the fact leaves less than `left` of a finding, in some case of these checks."""
    for case in CASES:
        if case.code in codes:
            sweep = Sweep(case)
            additions = (addition for addition in (*sweep.fields, *sweep.neighbours) if _states(addition, {fact}))
            if any(sweep.hides(addition, left) for addition in additions):
                return True
    return False


@pytest.mark.tier("ci", one_in=12)
@pytest.mark.parametrize("case", CASES, ids=lambda case: case.name)
def test_no_addition_hides_a_finding(case: Case) -> None:
    sweep = Sweep(case)
    assert sweep.before
    assert sorted(set(sweep.faults())) == []


@pytest.mark.parametrize(("code", "fact"), EXCEPTIONS)
def test_each_exception_is_needed(code: str, fact: str) -> None:
    assert {fact, fact.partition("=")[0]}.isdisjoint(PROTECTING[code]), "that is a protection"
    assert _is_needed((code,), fact, EXCEPTIONS[code, fact] + 1), "remove the row, or let it leave more"


@pytest.mark.xfail(strict=True, raises=AssertionError, reason="a known fault")
@pytest.mark.parametrize(("code", "fact"), KNOWN_FAULTS)
def test_a_known_fault_is_mended(code: str, fact: str) -> None:
    assert not _is_needed((code,), fact, ERROR)


@pytest.mark.parametrize("risk", BY_RISK)
def test_each_fact_of_a_protection_takes_a_finding_away(risk: str) -> None:
    facts = [(protection.checks, fact) for protection in BY_RISK[risk] for fact in protection.facts]
    assert [fact for codes, fact in facts if not _is_needed(codes, fact, ERROR)] == []


@pytest.mark.parametrize("kind", SPECS)
def test_each_field_has_an_ordinary_value(kind: str) -> None:
    fields = SCHEMA["$defs"][SPECS[kind]]["properties"].keys() - OF_STRUCTURE
    assert {leaf[0] for leaf, _ in fields_of(kind)} == fields
