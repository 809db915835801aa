"""`none`, 0 and figures beyond every scale stand in manifests: no check fails on them.

No check runs on a manifest that the schema refuses, and it refuses half of these values. So only changes that it
accepts are made together, and the others have a test of their own.
"""

import datetime
import json
import math
import re
from pathlib import Path

import pytest

from archlint.engine.request import Request
from archlint.engine.running import visiting
from archlint.engine.session import run
from archlint.manifest.absent import NONE, NotApplicable
from archlint.manifest.models import SECTIONS
from archlint.manifest.text.reader import read
from tests.support.edge_values import changed, is_valid

pytestmark = pytest.mark.tier("ci")

SYSTEMS = sorted((Path(__file__).resolve().parents[3] / "fixtures" / "systems").glob("*.archlint.yaml"))
CHECKS = SYSTEMS[0].parents[1] / "checks"
FAMILIES = sorted({folder.name.rstrip("0123456789") for folder in CHECKS.iterdir()})


@pytest.fixture(autouse=True)
def as_for_users(monkeypatch):
    monkeypatch.setattr(visiting, "NOTHING_TO_COMPUTE", (OverflowError,))


def document_in(file):
    """Return the tree of a manifest, or None if the file is none or has deployment files too."""
    return read(file.read_bytes(), "a.yaml").data


def fixtures(pattern):
    return [file for file in sorted(CHECKS.glob(pattern)) if "expected" not in file.name]


def variants(value):
    yield "none"
    if isinstance(value, int | float) and not isinstance(value, bool):
        yield from (0, 10**15)
    elif isinstance(value, str) and (quantity := re.fullmatch(r"[0-9.]+[kMGT]?(.*)", value)):
        yield from (f"0{quantity[1]}", f"{'9' * 12}{quantity[1]}")


def changes_of(tree, path=()):
    """Yield the path of each field with each of its extreme values."""
    if isinstance(tree, dict | list):
        for key in tree if isinstance(tree, dict) else range(len(tree)):
            yield from (((*path, key), other) for other in variants(tree[key]))
            yield from changes_of(tree[key], (*path, key))


class Sweep:
    """The changes of one manifest that the schema accepts."""

    def __init__(self, file):
        self.document = document_in(file)
        self._known = {}
        self.changes = [change for change in changes_of(self.document) if is_valid(self.with_one(change), self._known)]

    def with_one(self, change):
        return changed(self.document, *change)

    def in_groups(self, count):
        """Yield valid manifests, each with its changes. Every change is in one, far from the others in it."""
        for start in range(count):
            waiting = self.changes[start::count]
            while waiting:
                document, made = self._with_those_that_fit(waiting)
                yield document, made
                waiting = [change for change in waiting if change not in made]

    def _with_those_that_fit(self, changes):
        document = self.document
        made = []
        for path, value in changes:
            # A block comes before what is in it.
            if any(path[: len(earlier)] == earlier for earlier, _ in made):
                continue
            candidate = changed(document, path, value)
            if is_valid(candidate, self._known):
                document = candidate
                made.append((path, value))
        return document, made


def report_of(document, *select):
    text = json.dumps(document, default=str).encode()
    today = datetime.date(2026, 11, 20)
    return run(Request(today=today, paths=("-",), stdin=text, stdin_filename="a.yaml", select=select))


def faults(document, *select):
    return [f"{fault.name}: {fault.message}" for fault in report_of(document, *select).faults]


def faults_in_groups(sweep, count):
    """Return each fault with the changes that gave it."""
    return {fault: made for document, made in sweep.in_groups(count) for fault in faults(document)}


def test_no_check_fails_where_many_fields_are_none_or_extreme():
    sweep = Sweep(SYSTEMS[-1])
    assert len(sweep.changes) > 300
    for document, made in sweep.in_groups(30):
        report = report_of(document)
        assert report.faults == (), made
        assert report.not_evaluated, "the checks have run"


def test_no_check_fails_on_a_flow_without_load():
    document = document_in(CHECKS / "PRF011" / "risky.yaml")
    assert faults(changed(document, ("flows", "buy", "peak"), "0/s")) == []


@pytest.mark.tier("ci", one_in=4)
@pytest.mark.parametrize("family", FAMILIES)
def test_no_check_fails_on_its_own_fixture_where_what_it_reads_is_none_or_extreme(family):
    """The last risky fixture of each check, with every third change at once."""
    last = {file.parent: file for file in fixtures(f"{family}[0-9]*/risky*.yaml")}
    found = {file: faults_in_groups(Sweep(file), 3) for file in last.values()}
    assert {file: failed for file, failed in found.items() if failed} == {}


@pytest.mark.tier("ci", one_in=50)
@pytest.mark.parametrize(
    "code", sorted(folder.name for family in FAMILIES for folder in CHECKS.glob(f"{family}[0-9]*"))
)
def test_no_check_fails_where_a_field_of_a_fixture_is_none_or_extreme(code):
    """The check of the fixture gets each change alone. All checks get each together with three others."""
    found = {}
    for file in fixtures(f"{code}/*.yaml"):
        sweep = Sweep(file)
        found[file] = faults_in_groups(sweep, math.ceil(len(sweep.changes) / 4))
        for change in sweep.changes:
            found[file].update(dict.fromkeys(faults(sweep.with_one(change), file.parent.name), change))
    assert {file: failed for file, failed in found.items() if failed} == {}


@pytest.mark.tier("ci", one_in=7)
@pytest.mark.parametrize("file", SYSTEMS, ids=lambda file: file.name.partition(".")[0])
def test_no_check_fails_where_a_field_of_a_system_is_none_or_extreme(file):
    """Eight changes at once, most of them in different components."""
    sweep = Sweep(file)
    assert faults_in_groups(sweep, math.ceil(len(sweep.changes) / 8)) == {}


def field_of(path):
    """Return the path without the name of its element and the numbers of items."""
    is_named = path[0] in SECTIONS and SECTIONS[path[0]].shape == "named"
    steps = (path[0], 0, *path[2:]) if is_named and len(path) > 1 else path
    return tuple(step if isinstance(step, str) else None for step in steps)


@pytest.mark.parametrize("one_in", [8, pytest.param(1, marks=pytest.mark.tier("all"))])
def test_each_field_that_refuses_an_extreme_value_says_so(one_in):
    """What the schema says of a value does not depend on the element, so each field gets each kind of value once."""
    tried = set()
    refused = 0
    for file in [*fixtures("*/*.yaml"), *SYSTEMS]:
        document = document_in(file)
        for path, value in changes_of(document):
            if (field_of(path), value) not in tried:
                tried.add((field_of(path), value))
                if len(tried) % one_in == 0 and not is_valid(other := changed(document, path, value)):
                    report = report_of(other)
                    assert report.faults == (), (file, path, value)
                    assert any(finding.code.startswith("MAN00") for finding in report.findings), (file, path, value)
                    refused += 1
    assert refused > 1000 / one_in


def test_nothing_can_be_computed_with_what_is_absent():
    for compute in (
        lambda: NONE * 2,
        lambda: 1 / NONE,
        lambda: 3 - NONE,
        lambda: min(3, NONE),
        lambda: sum([1, NONE]),
        lambda: NONE + NONE,
        lambda: float(NONE),
        lambda: f"{NONE:g}",
        lambda: NONE.size > 1,
    ):
        with pytest.raises(NotApplicable):
            compute()
    assert (NONE, f"{NONE}", sorted(["z", NONE, "a"])) == ("none", "none", ["a", "none", "z"])
