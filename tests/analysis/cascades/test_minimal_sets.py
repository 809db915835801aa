"""Minimal sets of failures: those of a public corpus, and the same single losses as the checks report."""

from __future__ import annotations

import datetime
import importlib.util
from itertools import combinations
from pathlib import Path
from typing import Any

import pytest

from archlint.analysis.analyses import Analyses
from archlint.analysis.availability.domains import Domain
from archlint.analysis.availability.losses import Instance
from archlint.analysis.cascades.answers import FailureRates
from archlint.analysis.cascades.cascade import Loss, cascade
from archlint.analysis.cascades.minimal_sets import failure_sets
from archlint.engine.request import Request
from archlint.engine.session import run
from archlint.knowledge.catalogue import Catalogue
from archlint.manifest.loading import load
from archlint.queries.impact import impact
from archlint.queries.ranking import entries, ranking
from archlint.system.elements import Component, Flow, Service
from archlint.system.workspace import link

ROOT = Path(__file__).resolve().parents[3]
SYSTEMS = sorted((ROOT / "fixtures" / "systems").glob("*.archlint.yaml"))
NO_DOMAIN_STOPS_A_FLOW = ("online-boutique.archlint.yaml", "sock-shop.archlint.yaml")
KNOWLEDGE = Catalogue()
TODAY = datetime.date(2026, 11, 15)

_spec = importlib.util.spec_from_file_location(
    "corpus", Path(__file__).parents[1] / "availability" / "test_flow_availability_of_fallback_chains.py"
)
assert _spec is not None
assert _spec.loader is not None
corpus: Any = importlib.util.module_from_spec(_spec)
_spec.loader.exec_module(corpus)


def opened(file: Path) -> Analyses:
    workspace = link([load(file.read_bytes(), file.name)])
    return Analyses(workspace.systems, KNOWLEDGE, TODAY)


def sets_of(calls: dict[str, Any]) -> set[frozenset[str]]:
    run = corpus.analyses_of(calls, 0.99)
    return {frozenset(one.lost) for one in ranking(run).sets}


def test_what_stops_the_systems_of_the_corpus() -> None:
    """The set of three of the homepage is not listed: sets go up to pairs."""
    assert sets_of(corpus.NETFLIX) == {
        *map(
            frozenset,
            [
                ["mobile-client"],
                ["api-gateway"],
                ["user-profile"],
                ["my-list"],
                ["ratings"],
                ["bookmarks", "trending"],
            ],
        )
    }
    assert sets_of(corpus.AUDIBLE) == {frozenset([name]) for name in corpus.AUDIBLE if name != "stats"}
    assert sets_of(corpus.EXPEDIA) == {frozenset(["api-gateway"]), frozenset(["review-ml", "review-time"])}
    assert sets_of(corpus.MAILCHIMP) == {frozenset(["load-balancer"]), frozenset(["app-server"])}


def minimal_sets(calls: dict[str, Any], *, fully: bool = False) -> set[frozenset[str]]:
    """All of them: every set of components is lost once, small ones first."""
    run = corpus.analyses_of(calls, 0.99)
    components = run.systems["corpus"].components
    (flow,) = run.promises.flows
    found: list[frozenset[str]] = []
    for size in range(1, len(calls) + 1):
        for names in map(frozenset, combinations(calls, size)):
            if any(known <= names for known in found):
                continue
            refused = {components[name]: 1.0 for name in names}
            answers = FailureRates(run.outages.losses, run.outages.parts, frozenset(), refused, fully=fully)
            if answers.failing(flow) > 0.5:
                found.append(names)
    return set(found)


@pytest.mark.parametrize(
    ("calls", "fully", "expected"),
    [
        (
            corpus.NETFLIX,
            False,
            "mobile-client; api-gateway; user-profile; my-list; ratings; bookmarks+trending; "
            "user-recommendations+global-recommendations+trending",
        ),
        (corpus.AUDIBLE, False, "; ".join(name for name in corpus.AUDIBLE if name != "stats")),
        (corpus.EXPEDIA, False, "api-gateway; review-ml+review-time"),
        (corpus.MAILCHIMP, False, "load-balancer; app-server"),
        (corpus.MAILCHIMP, True, "load-balancer; app-server; requestmapper; db-primary+db-secondary"),
    ],
    ids=["netflix", "audible", "expedia", "mailchimp", "mailchimp, full answers"],
)
def test_every_minimal_set_of_the_corpus(calls: dict[str, Any], fully: bool, expected: str) -> None:
    assert minimal_sets(calls, fully=fully) == {frozenset(one.split("+")) for one in expected.split("; ")}


def test_what_takes_the_full_answers() -> None:
    run = corpus.analyses_of(corpus.MAILCHIMP, 0.99)
    system = run.systems["corpus"]
    states = {
        names: impact(run, Loss(tuple(system.components[name] for name in names.split("+")))).flows[0].state
        for names in ("requestmapper", "db-primary", "db-primary+db-secondary", "app-server")
    }
    assert states == {
        "requestmapper": "degraded",
        "db-primary": "slower",
        "db-primary+db-secondary": "degraded",
        "app-server": "down",
    }


def test_the_loss_of_what_is_ignored_changes_nothing() -> None:
    run = corpus.analyses_of(corpus.NETFLIX, 0.99)
    found = impact(run, Loss((run.systems["corpus"].components["telemetry"],)))
    assert [flow.state for flow in found.flows] == ["untouched"]


@pytest.mark.tier("ci")
@pytest.mark.parametrize("file", SYSTEMS, ids=lambda file: file.name.partition(".")[0])
def test_single_losses_are_those_that_the_checks_know(file: Path) -> None:
    """LAW120 to LAW124 report from `single_failures`."""
    run = opened(file)
    known = run.single_failures
    flows = [entry for entry in entries(run) if not isinstance(entry, Flow) or entry in run.promises.flows]
    found = failure_sets(run.outages, flows)
    singles = {one.elements[0]: {stop.entry for stop in one.stops if stop.by is None} for one in found.sets}
    for element in known.elements:
        stopped = {hit.flow or hit.entry for point in known.points if point.element == element for hit in point.hits}
        node = element.of if isinstance(element, Instance) else element
        host = getattr(node, "broker", node)
        only = [
            one
            for one in run.outages.losses.components
            if isinstance(node, Domain) and node in run.outages.losses.shares(one)
        ]
        assert stopped & set(flows) <= singles.get(host, set()).union(*(singles.get(one, set()) for one in only))


@pytest.mark.parametrize("file", SYSTEMS, ids=lambda file: file.name.partition(".")[0])
def test_answers_after_one_loss_agree_with_single_failures(file: Path) -> None:
    run = opened(file)
    figures = run.outages
    domains = [element for element in run.single_failures.elements if isinstance(element, Domain)]
    assert bool(domains) == (file.name not in NO_DOMAIN_STOPS_A_FLOW)
    for domain in domains:
        answers = FailureRates(figures.losses, figures.parts, frozenset((domain,)), {})
        stopped = {flow for flow in run.promises.flows if answers.failing(flow) > 0}
        expected = {hit.flow for hit in run.single_failures._hits[domain] if hit.flow in run.promises.flows}
        assert stopped == expected, domain


SLOTS = """
archlint: 1
system: {name: shop}
services:
  checkout:
    replicas: 4
    load: {peak: 200/s}
    capacity: {concurrency: 32}
    calls: [{to: cards, access: write, share: 50%, timeout: 2s LIMIT}]
externals:
  cards: {provider: example}
flows:
  buy: {entry: checkout, peak: 200/s}
"""


@pytest.mark.parametrize(("limit", "fires"), [("", True), (", bulkhead: {max_concurrent: 16}", False)])
def test_slots_run_out_where_the_check_says_so(tmp_path: Path, limit: str, fires: bool) -> None:
    """100/s x 2s = 200 waiting requests; 4 replicas have 128 slots (LAW024)."""
    file = tmp_path / "shop.archlint.yaml"
    file.write_text(SLOTS.replace(" LIMIT", limit))
    report = run(Request(today=TODAY, paths=(str(file),), select=("LAW024",)))
    assert bool(report.findings) == fires
    analyses = opened(file)
    system = analyses.systems["shop"]
    found = impact(analyses, Loss((system.components["cards"],), slow=True))
    assert [(one.component, one.demand, one.capacity) for one in found.failed] == (
        [("checkout", 200, 128)] if fires else []
    )
    assert found.flows[0].failing == pytest.approx(1.0 if fires else 0.5)
    refused = impact(analyses, Loss((system.components["cards"],)))
    assert refused.flows[0].failing == pytest.approx(0.5)
    assert refused.flows[0].state == "partly down"


def test_the_loss_of_a_zone_overloads_what_the_check_names() -> None:
    """LAW125 of the risky payments system: the gateway refuses a quarter of its requests."""
    run = opened(ROOT / "fixtures" / "systems" / "payments-risky.archlint.yaml")
    found = cascade(run.outages, Loss(domains=frozenset((Domain("zone", "eu-central-1b"),))))
    names = {one.name for one in found.overloaded}
    assert names == {"gateway"}
    assert isinstance(next(iter(found.overloaded)), Service | Component)


FILMS = """
archlint: 1
system: {name: films}
services:
  home:
    load: {peak: 900/s}
    calls: [{to: personal, fallback: {use: alternate, to: popular}}]
  personal: {replicas: 9, capacity: {per_replica: 150/s}}
  popular: {replicas: COUNT, capacity: {per_replica: 300/s}}
flows:
  watch: {entry: home, peak: 900/s}
"""


@pytest.mark.parametrize(("count", "fires"), [(2, True), (3, False)])
def test_a_fallback_fails_in_turn_where_the_check_says_so(tmp_path: Path, count: int, fires: bool) -> None:
    """LAW137: 900/s for 2 or 3 x 300/s."""
    file = tmp_path / "films.archlint.yaml"
    file.write_text(FILMS.replace("COUNT", str(count)))
    report = run(Request(today=TODAY, paths=(str(file),), select=("LAW137",)))
    assert bool(report.findings) == fires
    analyses = opened(file)
    found = impact(analyses, Loss((analyses.systems["films"].components["personal"],)))
    assert [one.component for one in found.failed] == (["popular"] if fires else [])
    assert found.flows[0].state == ("down" if fires else "slower")
