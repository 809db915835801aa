"""Flows that share the work get the answers that each gets by itself, in random systems."""

import datetime
from random import Random

import pytest
from msgspec import to_builtins

from archlint.analysis.cascades import answers, minimal_sets
from archlint.analysis.cascades.cascade import Loss
from archlint.engine.loading import load_workspace
from archlint.engine.request import Request
from archlint.queries.impact import impact
from archlint.queries.ranking import ranking

pytestmark = pytest.mark.tier("ci")

SERVICES, FLOWS = 9, 4


def analyses_of(text):
    found = load_workspace(Request(today=datetime.date(2026, 12, 1), paths=("-",), stdin=text.encode()))
    assert not found.mistakes.findings
    return found.analyses


def random_system(seed):
    """Without cycles; with timeouts that expire, fallbacks, shares, and calls for some flows."""
    random = Random(seed)

    def call(caller, target):
        other = random.randrange(caller + 1, SERVICES)
        alternate = f", fallback: {{use: alternate, to: s{other}}}" if other != target else ""
        instead = random.choice(["", "", alternate, ", fallback: {use: cached, max_age: 1h}", ", required: false"])
        some = random.choice(["", "", "", ", share: 50%", f", in: [f{random.randrange(FLOWS)}]"])
        return f"{{to: s{target}, timeout: {random.choice([50, 100, 900])}ms{instead}{some}}}"

    def service(number):
        ahead = range(number + 1, SERVICES)
        calls = ", ".join(call(number, target) for target in random.sample(ahead, min(len(ahead), 2)))
        size = f"replicas: 2, zones: [{random.choice(['a', 'a, b'])}], capacity: {{concurrency: 8}}"
        return f"s{number}: {{{size}, calls: [{calls}]}}"

    services = ", ".join(map(service, range(SERVICES)))
    flows = ", ".join(f"f{n}: {{entry: s{random.randrange(3)}, peak: 20/s, slo: 99.9%}}" for n in range(FLOWS))
    return f"archlint: 1\nsystem: {{name: s}}\nservices: {{{services}}}\nflows: {{{flows}}}\n"


def rounded(value):
    if isinstance(value, dict):
        return {name: rounded(one) for name, one in value.items()}
    if isinstance(value, tuple):
        return list(map(rounded, value))
    return round(value, 7) if type(value) is float else value


@pytest.mark.tier("ci", one_in=5)
@pytest.mark.parametrize("seed", range(25))
def test_the_impact_of_a_loss(seed, monkeypatch):
    def impacts():
        analyses = analyses_of(random_system(seed))
        last = list(analyses.systems["s"].components.values())[-3:]
        return [
            rounded(to_builtins(impact(analyses, Loss((one,), slow=slow)))) for one in last for slow in (False, True)
        ]

    apart = impacts()
    monkeypatch.setattr(answers, "APART", 0)
    assert impacts() == apart


@pytest.mark.tier("ci", one_in=5)
@pytest.mark.parametrize("seed", range(25))
def test_the_ranking(seed, monkeypatch):
    monkeypatch.setattr(minimal_sets, "SHARES", 0)  # as in a large system
    analyses = analyses_of(random_system(seed))

    def rows(*flow):
        return {(one.lost, stopped) for one in ranking(analyses, *flow).sets for stopped in one.flows}

    assert rows() == set().union(*map(rows, analyses.systems["s"].flows.values()))


def test_an_entry_is_too_late_by_its_own_calls_and_not_by_those_of_another():
    def front(name):
        instead = f"{name}-mid: {{calls: [{{to: x, timeout: 2s, fallback: {{use: default}}}}]}}"
        return f"{name}: {{calls: [{{to: {name}-mid, timeout: 1s}}]}}, {instead}"

    analyses = analyses_of(f"archlint: 1\nsystem: {{name: s}}\nservices: {{{front('a')}, {front('b')}, x: {{}}}}\n")
    found = impact(analyses, Loss((analyses.systems["s"].components["x"],), slow=True))
    assert {one.flow: one.reason for one in found.flows} == {
        "a": "'a-mid' takes 2s to respond, but 'a' times out after 1s",
        "b": "'b-mid' takes 2s to respond, but 'b' times out after 1s",
    }
