"""A proxy or gateway gets the same verdict in whichever section it is written, and whoever passes it."""

from __future__ import annotations

from pathlib import Path

import pytest

from archlint.knowledge.catalogue import Catalogue
from archlint.plugin import WARNING
from archlint.testing import lint, whole

CATALOGUE = Catalogue()
FILES = sorted((Path(__file__).resolve().parents[3] / "archlint" / "knowledge" / "technologies").glob("*.yaml"))
PROXIES = [file.stem for file in FILES if "network" in CATALOGUE.technology(file.stem).kinds]
MANAGED = [
    *("alb", "api-gateway", "application-gateway", "azure-front-door", "azure-load-balancer", "cloud-load-balancing"),
    *("cloudflare", "cloudfront", "elb", "fastly", "global-accelerator", "nlb", "rds-proxy", "waf"),
]

SITE = "site: {replicas: 4, zones: [a, b, c], latency: {p99: 2h}}"
FLOW_PASSES = "flows: {buy: {entry: site, through: [gate], slo: 99.9%}}"
CLIENTS_PASS = "flows: {buy: {entry: site, slo: 99.9%}}\nclients: {apps: {calls: [{to: site, through: [gate]}]}}"
FLOW_ENTERS = "flows: {buy: {entry: gate, slo: 99.9%}}"
CLIENTS_CALL = "flows: {buy: {entry: site, slo: 99.9%}}\nclients: {apps: {calls: [gate]}}"


def spellings(technology, instances=None):
    nodes = "" if instances is None else f", nodes: {instances}"
    replicas = "" if instances is None else f", replicas: {instances}"
    network = f"networks: {{gate: {{technology: {technology}{nodes}}}}}\nservices: {{{SITE}}}"
    service = f"services: {{gate: {{technology: {technology}{replicas}}}, {SITE}}}"
    router = f"services: {{gate: {{technology: {technology}{replicas}, calls: [site]}}, {SITE}}}"
    ways = [(FLOW_PASSES, network), (CLIENTS_PASS, network), (FLOW_PASSES, service), (CLIENTS_PASS, service)]
    ways += [(FLOW_ENTERS, router), (CLIENTS_CALL, router)]
    return [whole(f"{users}\n{components}") for users, components in ways]


def verdict(manifest):
    report = lint(manifest, select=("LAW120", "LIM180", "MAN010"))
    assert not report.faults
    return {(finding.code, finding.severity) for finding in report.findings if finding.severity >= WARNING}


@pytest.mark.tier("ci")
@pytest.mark.parametrize("technology", PROXIES)
def test_one_instance_before_a_slow_service_gets_one_verdict(technology):
    first, *others = map(verdict, spellings(technology, instances=1))
    assert others == [first] * len(others)


@pytest.mark.parametrize(
    ("technology", "codes"), [("haproxy", {"LAW120"}), ("nginx", {"LAW120", "LIM180"}), ("api-gateway", {"LIM180"})]
)
def test_that_verdict_has_the_single_point_and_the_timeout(technology, codes):
    assert {code for code, _ in verdict(spellings(technology, instances=1)[0])} == codes


@pytest.mark.parametrize("technology", [*MANAGED, "haproxy"])
def test_only_a_proxy_that_the_team_runs_is_asked_for_its_instances(technology):
    as_network, *_, as_service, _ = spellings(technology)
    for manifest in (as_network, as_service):
        questions = lint(manifest, select=("LAW120", "LAW121", "LAW020", "LAW130")).questions
        paths = [path for question in questions for path in (question.path, *question.other_paths)]
        of_instances = (".gate.nodes", ".gate.replicas", ".gate.zones", ".gate.capacity.per_replica")
        assert any(path.endswith(of_instances) for path in paths) is (technology not in MANAGED), paths


def test_a_network_that_only_some_clients_pass_stops_no_flow():
    manifest = f"""
flows: {{buy: {{entry: site, slo: 99.9%}}}}
clients: {{apps: {{calls: [site]}}, partners: {{calls: [{{to: site, through: [gate]}}]}}}}
networks: {{gate: {{technology: haproxy, nodes: 1}}}}
services: {{{SITE}}}"""
    (finding,) = lint(whole(manifest), select=("LAW120",)).findings
    assert (finding.severity, finding.message) == (WARNING, "'gate' has only 1 node. Each failure takes 'gate' offline")
