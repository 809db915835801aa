"""Strangers change nothing: a system gets the same findings alone and beside unrelated ones, small and large.

Systems are related by a reference, and by what they state of something that they name alike: an account, or a place of
their `topology`. The strangers here share only the names of zones, hosts, providers, flows and teams.
"""

from __future__ import annotations

import hashlib
import random
import re
from collections import defaultdict
from functools import cache
from pathlib import Path

import pytest

from archlint.cli.main import main
from archlint.engine.configuration.settings import uniform_settings
from archlint.engine.findings.manifest_errors import MANIFEST_ERRORS
from archlint.engine.findings.results import Report
from archlint.engine.linting import check_sources
from archlint.engine.loading import load_workspace
from archlint.engine.registration import load_registry
from archlint.engine.request import Request
from archlint.files.discovery import Source
from archlint.knowledge.metrics.mapping import built_in_mapping
from archlint.plugin import Severity
from archlint.queries.review import review
from archlint.queries.runbook.pages import pages
from archlint.queries.slo import objectives
from archlint.testing import TODAY
from tests.support.fixture_cases import all_cases

FIXTURES = Path(__file__).parents[3] / "fixtures"
REGISTRY = load_registry()
CHECKS = [check for check in REGISTRY.checks if check.default]
NOBODY = "archlint: 1\nsystem: {name: nobody}\n"
"""In the run that is called alone, so that labels name their system in both."""


def lint(*texts: str) -> Report:
    sources = [Source(f"{hashlib.sha256(text.encode()).hexdigest()[:16]}.yaml", text.encode()) for text in texts]
    request = Request(today=TODAY, check_timeout=0)
    report = check_sources(sources, request, uniform_settings(CHECKS, "standard"), REGISTRY)
    assert not report.faults
    return report


Said = tuple[list[object], set[object]]
"""The findings of a system in full, and what could not be judged of it."""


def said_by_system(report: Report) -> defaultdict[str, Said]:
    said: defaultdict[str, Said] = defaultdict(lambda: ([], set()))
    for finding in report.findings:
        findings, _ = said[finding.system]
        findings.append(finding)
    for (code, fields), elements in report.scope.unevaluated.items():
        for element in elements:
            _, unjudged = said[element.system.name]
            unjudged.add((code, fields, element.path))
    return said


def said_of(system: str, report: Report) -> Said:
    return said_by_system(report)[system]


@cache
def fixtures() -> dict[str, str]:
    """By the name that each is given. Accounts are told apart too."""
    files = [case.manifest for case in all_cases() if case.code not in MANIFEST_ERRORS and not case.has_files]
    found = {}
    for number, file in enumerate([*files, *sorted((FIXTURES / "systems").glob("*.archlint.yaml"))]):
        text = file.read_text("utf-8")
        name = f"{file.parent.name}-{file.name.partition('.')[0]}-{number}".lower()
        text, renamed = re.subn(r"^(system:\s+\{?name: )[\w-]+", rf"\g<1>{name}", text, flags=re.MULTILINE)
        if renamed == 1:
            found[name] = re.sub(r"\b(account: )([\w-]+)", rf"\g<1>\g<2>-{number}", text)
    return found


FAR_AWAY = """\
archlint: 1
system: {name: far-away, surge: 3}
topology:
  regions: {north: {zones: [north-a, north-b]}, south: {zones: [south-a]}}
  links: [{between: [north, south], rtt: 90ms}, {between: [north-a, north-b], price: 0.01 USD/GB}]
services: {web: {replicas: 3, zones: [north-a, north-b, south-a], calls: [{to: db, in: [buy]}]}}
datastores: {db: {technology: dynamodb, provider: aws}}
flows: {buy: {entry: web, peak: 10/s, slo: 99.9999%}, use: {entry: web, peak: 10/s, surge: 5}}
"""


@pytest.mark.tier("ci")
@pytest.mark.parametrize("size", [40, pytest.param(None, marks=pytest.mark.tier("all"))])
def test_fixtures_get_the_same_findings_alone_and_side_by_side(size: int | None) -> None:
    without_topology = sorted(name for name, text in fixtures().items() if "topology:" not in text)
    names = random.Random(1).sample(without_topology, size or len(without_topology))
    together = said_by_system(lint(FAR_AWAY, *(fixtures()[name] for name in names)))
    assert [name for name in names if together[name] != said_of(name, lint(fixtures()[name], NOBODY))] == []


@pytest.mark.tier("ci")
@pytest.mark.parametrize("size", [15, pytest.param(None, marks=pytest.mark.tier("all"))])
def test_fixtures_with_a_topology_get_the_same_findings_beside_other_places(size: int | None) -> None:
    with_topology = sorted(name for name, text in fixtures().items() if "topology:" in text)
    for name in random.Random(1).sample(with_topology, size or len(with_topology)):
        text = fixtures()[name]
        assert said_of(name, lint(FAR_AWAY, wiki(2), text)) == said_of(name, lint(text, NOBODY)), name


def shop(providers: int) -> str:
    """Each provider loses 0.0015% behind a service of its own: 90 of them lose more than 0.1%."""
    numbers = range(providers)
    services = [f"front: {{own: {{availability: 100%}}, calls: [{', '.join(f's{n}' for n in numbers)}]}}"]
    services += (f"s{n}: {{own: {{availability: 100%}}, calls: [p{n}]}}" for n in numbers)
    externals = (f"p{n}: {{measured: {{availability: 99.9985%}}}}" for n in numbers)
    return (
        f"archlint: 1\nsystem: {{name: shop}}\nservices: {{{', '.join(services)}}}\n"
        f"externals: {{{', '.join(externals)}}}\nflows: {{buy: {{entry: front, slo: 99.9%}}}}\n"
    )


def wiki(flows: int) -> str:
    """Flows with calls of their own and cached answers, in one zone."""
    calls = (f"{{to: store, in: [f{n}], fallback: {{use: cached, max_age: {n + 1}m}}}}" for n in range(flows))
    entries = (f"f{n}: {{entry: pages, slo: 99.9%}}" for n in range(flows))
    return (
        f"archlint: 1\nsystem: {{name: wiki}}\n"
        f"services: {{pages: {{replicas: 2, zones: [a], calls: [{', '.join(calls)}]}}}}\n"
        f"datastores: {{store: {{nodes: 1, zones: [a]}}}}\nflows: {{{', '.join(entries)}}}\n"
    )


@pytest.mark.tier("ci")
@pytest.mark.parametrize("flows", [1, 130])
def test_a_large_flow_keeps_its_error_beside_a_stranger(flows: int) -> None:
    alone = said_of("shop", lint(shop(200), NOBODY))
    assert said_of("shop", lint(wiki(flows), shop(200))) == alone
    (finding,) = (finding for finding in alone[0] if finding.code == "LAW100")
    assert (finding.severity, finding.evidence[0].value) == (Severity.ERROR, pytest.approx(0.999985**200))


@pytest.mark.parametrize(
    ("followed", "severity", "words"),
    [(10, Severity.INFO, "its 99.9% SLO can't be verified"), (80, Severity.ERROR, "at most 99.88%")],
)
def test_a_flow_that_was_cut_short_says_so(monkeypatch, followed: int, severity: Severity, words: str) -> None:
    for name in ("ONE_BY_ONE", "FEWEST_FOLLOWED", "SMALL"):
        monkeypatch.setattr(f"archlint.analysis.availability.flow_availability.{name}", followed)
    (finding,) = (finding for finding in lint(shop(90)).findings if finding.code == "LAW100")
    assert finding.severity == severity
    assert "too large to analyse fully" in finding.message
    assert words in finding.message


def in_one_zone(name: str, calls: str = "") -> str:
    return (
        f"archlint: 1\nsystem: {{name: {name}}}\nservices: {{api: {{replicas: 3, zones: [a], calls: [{calls}]}}}}\n"
        "flows: {use: {entry: api, slo: 99.99%}}\n"
    )


def test_each_system_in_a_zone_has_its_own_finding_which_names_the_flows_that_need_it() -> None:
    report = lint(in_one_zone("shop", "bank/api"), in_one_zone("bank"), in_one_zone("wiki"))
    found = {finding.system: finding.message for finding in report.findings if finding.code == "LAW121"}
    assert "takes down the 'use' flow." in found["shop"]
    assert "takes down the 'use' flow." in found["wiki"]
    assert "takes down the flows 'shop/use' and 'use'." in found["bank"]


FALLS_BACK = """\
archlint: 1
system: {name: films}
services:
  home: {replicas: 3, calls: [{to: personal, share: 50%, fallback: {use: alternate, to: popular}}, {to: a, share: 30%}]}
  a: {replicas: 3, calls: [{to: popular, share: 10%}]}
  personal: {replicas: 9, zones: [a], capacity: {per_replica: 150/s}}
  popular: {replicas: 2, capacity: {per_replica: 100/s}}
flows: {watch: {entry: home, peak: 900/s, slo: 99%}}
"""


def answers_of(system: str, folder: Path, *texts: str) -> dict[str, list[object]]:
    """What `slo`, `runbook` and `report` say of one system."""
    folder.mkdir()
    for number, text in enumerate(texts):
        (folder / f"{number}.archlint.yaml").write_text(text)
    request = Request(paths=(str(folder),), today=TODAY)
    analyses = load_workspace(request).analyses
    own = f"{system}/"
    found = review(analyses, lint(*texts), request)
    sets = ((one, [flow for flow in one.flows if flow.flow.startswith(own)]) for one in found.ranking.sets)
    return {
        "slo": [flow for flow in objectives(analyses, quick=True).flows if flow.flow.startswith(own)],
        "runbook": [page.impact for page in pages(analyses, request, built_in_mapping()) if page.system == system],
        "sets": sorted((one.lost, one.down, flows) for one, flows in sets if flows),
        "outages": [outage for outage in found.outages if outage.name.startswith(own)],
    }


@pytest.mark.tier("ci")
def test_answers_do_not_change_beside_a_large_stranger(tmp_path: Path, monkeypatch) -> None:
    """The budgets are enough for the small system, and far too small for both."""
    small = {"slo.LARGE": 10, "slo.WORK_OF_ONE": 0, "slo.NEAREST": 0, "slo.SHARES": 100, "review.WORK": 16}
    for name, value in {**small, "runbook.pages.WORK": 16}.items():
        monkeypatch.setattr(f"archlint.queries.{name}", value)
    monkeypatch.setattr("archlint.analysis.cascades.minimal_sets.WORK_BESIDE", 40)
    alone = answers_of("films", tmp_path / "alone", FALLS_BACK, NOBODY)
    assert answers_of("films", tmp_path / "beside", wiki(20), FALLS_BACK, shop(20)) == alone
    (flow,) = alone["slo"]
    assert ("films/personal", "films/popular") in [(one.lost, one.component) for one in flow.overloading]
    assert (flow.cut, flow.untried_losses, len(alone["outages"])) == (False, False, 4)


def test_a_flow_says_that_not_every_loss_was_tried(tmp_path: Path, monkeypatch, capsys) -> None:
    monkeypatch.setattr("archlint.analysis.cascades.minimal_sets.WORK_BESIDE", 0)
    (file := tmp_path / "archlint.yaml").write_text(FALLS_BACK.replace("replicas: 3,", "own: {availability: 100%},"))
    main(["slo", str(file)])
    assert "Not every failure was checked for overload" in capsys.readouterr().out


def test_systems_are_related_by_references_in_either_direction(tmp_path: Path) -> None:
    calls = {"shop": "bank/api", "wiki": "", "bank": "", "till": "{to: x/y, fallback: {use: alternate, to: bank/api}}"}
    for number, (name, call) in enumerate(calls.items()):
        (tmp_path / f"{number}.archlint.yaml").write_text(in_one_zone(name, call))
    analyses = load_workspace(Request(paths=(str(tmp_path),), today=TODAY)).analyses
    found = {name: list(analyses.among_related(system).systems) for name, system in analyses.systems.items()}
    assert found == {"wiki": ["wiki"], **{name: ["shop", "bank", "till"] for name in ("shop", "bank", "till")}}
