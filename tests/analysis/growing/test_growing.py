"""Load at any multiple, solved once: against the arithmetic point by point, and against `--scale-load`."""

from __future__ import annotations

import datetime
import math
import random
from pathlib import Path

import pytest
from msgspec.structs import replace

from archlint.analysis.formulas.onset import crossing, onset
from archlint.analysis.formulas.polyline import Polyline
from archlint.analysis.growing.growing_analyses import GrowingAnalyses
from archlint.engine.loading import load_workspace
from archlint.engine.registration import load_registry
from archlint.engine.request import Request, settings_finder
from archlint.engine.running.runner import run_checks
from archlint.engine.trials import analyses_with_multiplier
from archlint.manifest.load_multiplier import LoadMultiplier
from archlint.manifest.text.reader import read
from archlint.manifest.validation import validate
from archlint.queries.bottlenecks import RESOURCES
from benchmarks.busy_manifests import busy

FIXTURES = Path(__file__).resolve().parents[3] / "fixtures"
CODES = sorted({*RESOURCES, "LAW022", "LAW027", "LAW125", "LAW133"})
HEAD = "archlint: 1\nsystem: {name: s}\n"


@pytest.mark.parametrize("seed", range(5))
def test_sums_and_caps_equal_those_of_the_values(seed):
    chance = random.Random(seed)
    xs = [chance.uniform(0, 10) for _ in range(20)]
    lines = [Polyline(chance.choice([0, 3]), chance.uniform(0, 5)) for _ in range(4)]
    values = [[line.start + line.slope * x for x in xs] for line in lines]
    for _ in range(40):
        one, other = (chance.randrange(len(lines)) for _ in range(2))
        factor = chance.random()
        level = chance.uniform(1, 60)
        lines.append(Polyline.sum([(lines[one], 1.0), (lines[other], factor)]).capped(level))
        values.append([min(level, a + factor * b) for a, b in zip(values[one], values[other], strict=True)])
        assert [lines[-1].at(x) for x in xs] == pytest.approx(values[-1])


def test_where_a_line_passes_a_level():
    line = Polyline.through([(1, 30), (2, 50), (4, 60), (5, 60)])
    assert [line.passes(level) for level in (5, 20, 55, 60)] == [-math.inf, 0.5, 3, math.inf]


@pytest.mark.parametrize(
    ("use", "at"),
    [
        (lambda m: m / 3, 3),
        (lambda m: min(m / 4, 0.5) + m / 10, 5),
        (lambda m: min(m / 2.5, 1.0), 2.5),
        (lambda m: m * m / 7, math.sqrt(7)),
        (lambda m: 0.0 if m < 6 else m / 6, 6),
        (lambda m: math.ceil(m * 3) / 10, 3),
    ],
    ids=["straight", "bent", "held at 1", "curved", "unknown below 1", "stairs"],
)
def test_a_crossing_is_the_first_multiple_that_is_over(use, at):
    assert crossing(use, 1, 10) == pytest.approx(at, rel=1e-4)


def test_an_overload_starts_at_the_lowest_load_that_is_over():
    """Steps at 0.5, 1.5 and 3 each double the limit."""

    def use(share):
        return lambda m: share * m / 2 ** sum(m > step for step in (0.5, 1.5, 3))

    assert onset(use(1.5), 0.001, 10, [0.5, 1.5, 3]) == pytest.approx(4 / 3)
    assert onset(use(2.5), 0.001, 10, [0.5, 1.5, 3]) == pytest.approx(0.4)  # it fits again from 0.5x to 0.8x
    assert onset(use(5.0), 0.001, 10, [0.5, 1.5, 3]) == pytest.approx(0.2)
    assert onset(use(3.99), 0.001, 10, [0.5, 1.5, 3]) == pytest.approx(1 / 3.99)
    assert onset(use(0.5), 0.001, 10, [0.5, 1.5, 3]) is None
    assert onset(lambda m: 2 + m, 0.001, 10) == 0


def test_loads_follow_the_dial_and_nothing_else_does():
    web = "{load: {peak: 1k/min, burst: 30/s}, capacity: {per_replica: 5/s}}"
    text = f"{HEAD}services: {{web: {web}, api: {{}}}}\ndefaults: {{service: {{load: {{mean: 2..4/s, burst: 3/s}}}}}}"
    document = read(text.encode(), "s.yaml")
    dial = LoadMultiplier()
    manifest = validate(document)[0]
    services = dial.attached(document, manifest).services
    web = services["web"]
    api = services["api"]
    with dial.at(3):
        assert (web.load.peak, web.load.burst, api.load.mean) == pytest.approx((50, 90, 12))
        assert (web.capacity.per_replica, manifest.services["api"].load.mean) == (5, 4)
    assert api.load.mean == 4


def both_ways(text, multiples):
    """The analyses of a real run with `--scale-load`, and the grown ones."""
    request = Request(today=datetime.date(2026, 12, 1), paths=("-",), stdin=text.encode(), select=tuple(CODES))
    dial = LoadMultiplier()
    checks = settings_finder(request, load_registry(deferred=True))("s").checks
    growing = GrowingAnalyses(analyses_with_multiplier(dial, load_workspace(request).analyses), dial, 10)
    for multiple in multiples:
        real = load_workspace(replace(request, scale_load=f"{multiple}x")).analyses
        with growing.at(multiple) as grown:
            yield real, grown, checks


def loads(analyses):
    load = analyses.load
    found = {}
    for one, amount in load.solution.arriving.items():
        for name in ("total", "reads", "writes"):
            found[one.name, name] = amount.part(name).value
            found[one.name, name, "known"] = float(amount.part(name).complete)
        found[one.name, "mean"] = getattr(load.mean_of(one), "value", -1.0)
    return found


def findings(analyses, checks):
    outcomes = run_checks(checks, analyses.systems.values(), analyses)
    assert not outcomes.faults
    found = ((one.check.code, one.finding) for one in outcomes.raised)
    return {(code, one.at.path, one.key): one.exposure or 0.0 for code, one in found}


def assert_same(text, multiples=(0.37, 2.3, 9.1)):
    for real, grown, checks in both_ways(text, multiples):
        assert loads(grown) == pytest.approx(loads(real), rel=1e-5, abs=1e-6)
        assert findings(grown, checks) == pytest.approx(findings(real, checks), rel=1e-5)


@pytest.mark.tier("ci", one_in=14)
@pytest.mark.parametrize("seed", range(40))
def test_random_systems_grow_as_with_scale_load(seed):
    assert_same(busy(40, seed, cycles=bool(seed % 2)))


@pytest.mark.parametrize(
    "services",
    [
        "a: {calls: [b]}, b: {rate_limit: 500/s, calls: [{to: a, share: 50%}, c]}",
        "a: {calls: [b]}, b: {rate_limit: 250/s, calls: [a, c]}",
        "a: {calls: [b]}, b: {calls: [a, c]}",
        "x: {calls: [a]}, a: {rate_limit: 300/s, calls: [c]}",
    ],
    ids=["a limit in a cycle", "a limit ends an endless cycle", "an endless cycle", "a limit makes a load known"],
)
def test_cycles_and_unknown_loads(services):
    assert_same(f"{HEAD}services: {{{services}, c: {{}}}}\nflows: {{f: {{entry: a, peak: 100/s}}}}")


@pytest.mark.tier("ci", one_in=10)
@pytest.mark.parametrize("folder", ["systems", "answers", *(f"checks/{code}" for code in CODES)])
def test_fixtures_grow_as_with_scale_load(folder):
    files = [file for file in sorted((FIXTURES / folder).glob("*.yaml")) if "expected" not in file.name]
    assert files
    for file in files:
        assert_same(file.read_text(), (0.37, 9.1))
