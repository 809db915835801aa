"""Advice fits who runs a technology: nobody is told to count, stop or log in to a node that they cannot see."""

import json
import re

import pytest

from archlint.analysis.machines import can_stop_a_node, machines_of
from archlint.analysis.orchestration import PLATFORMS
from archlint.cli.main import main
from archlint.engine.loading import load_workspace
from archlint.engine.request import Request
from archlint.knowledge.catalogue import Catalogue
from archlint.plugin import WARNING
from archlint.testing import lint
from tests.support.analyses import TODAY
from tests.support.manifests import shop

CATALOGUE = Catalogue()
TECHNOLOGIES = [CATALOGUE.technology(slug) for slug in CATALOGUE.slugs()]
# On a rented cluster, the team runs its pods.
MANAGED = [part for part in TECHNOLOGIES if part.machines != "own" and part.slug not in PLATFORMS]
HEAD = "archlint: 1\nsystem: {name: shop}\n"

NEEDS_A_SHELL = r"kube_pod|kubectl|rabbitmqctl|pg_wal|kill the 'part' primary|isolate one 'part' node"
NEEDS_A_NODE_TO_STOP = (
    r"(?<!not )promote|fail over ('part' )?manually|(start|kill) (only that (instance|node)|(one instance of )?'?part)"
)
NEEDS_NODES = r"part\.(topics\.\w+\.)?(nodes|replicas|voters|disk\.size|replication\w*|capacity\.per_replica)\b"


def answer(capsys, *arguments):
    assert main([*arguments, "--format", "json"]) in (0, 1)
    return json.loads(capsys.readouterr().out)


def all_advice(capsys):
    """Return all that the commands say of `part`, as one text."""
    report = answer(capsys, "check", "--show-unknown")
    texts = [finding["remedy"] for finding in report["findings"] if ".part" in finding["path"]]
    texts += [
        f"{question['path']} {question['found_in']}" for question in report["questions"] if ".part" in question["path"]
    ]
    texts += [claim["method"] for claim in answer(capsys, "obligations")["obligations"] if "part" in claim["method"]]
    texts += answer(capsys, "impact", "--down", "part")["first"]
    (page,) = answer(capsys, "runbook", "--of", "part")["pages"]
    return "\n".join([*texts, *(json.dumps(page[key]) for key in ("looks", "steps", "avoid"))])


def test_each_technology_says_who_runs_it_and_each_broker_where_its_dead_letters_go():
    assert [technology.slug for technology in TECHNOLOGIES if technology.machines is None] == []
    brokers = [CATALOGUE.as_run(CATALOGUE.running(part.slug)) for part in TECHNOLOGIES if "broker" in part.kinds]
    assert [broker.slug for broker in brokers if broker.dead_letters is None] == []


@pytest.mark.tier("ci", one_in=12)
@pytest.mark.parametrize("is_spread", [False, True], ids=["bare", "spread"])
@pytest.mark.parametrize("technology", MANAGED, ids=lambda technology: technology.slug)
def test_nothing_impossible_is_said_of_a_managed_technology(technology, is_spread, tmp_path, monkeypatch, capsys):
    monkeypatch.chdir(tmp_path)
    (tmp_path / "archlint.yaml").write_text(shop(technology, is_spread=is_spread))
    impossible = [NEEDS_A_SHELL]
    if technology.machines == "none" or not technology.node_can_be_stopped:
        impossible.append(NEEDS_A_NODE_TO_STOP)
    if technology.machines == "none":
        impossible.append(NEEDS_NODES)
    if "kafka" not in CATALOGUE.running(technology.slug).lineage:
        impossible.append(r"kafka-\w+ --")
    if technology.dead_letters is not None and technology.dead_letters.to != "topic":
        impossible.append("dead_letter: part/")
    assert re.findall(f".{{0,60}}(?:{'|'.join(impossible)}).{{0,60}}", all_advice(capsys)) == []


@pytest.mark.tier("ci")
def test_a_server_of_the_team_gets_the_advice_that_a_provider_does_not(tmp_path, monkeypatch, capsys):
    monkeypatch.chdir(tmp_path)
    said = ""
    for is_spread in (False, True):
        (tmp_path / "archlint.yaml").write_text(shop(CATALOGUE.technology("postgresql"), is_spread=is_spread))
        said += all_advice(capsys)
    assert all(re.search(pattern, said) for pattern in (NEEDS_A_SHELL, NEEDS_A_NODE_TO_STOP, NEEDS_NODES))


@pytest.mark.tier("ci", one_in=6)
@pytest.mark.parametrize(
    "technology", [part for part in MANAGED if part.machines == "none"], ids=lambda part: part.slug
)
def test_the_truth_about_the_failover_of_a_provider_adds_no_warning(technology):
    def warnings(is_spread):
        findings = lint(shop(technology, is_spread=is_spread)).findings
        return {finding.code for finding in findings if finding.severity >= WARNING}

    assert warnings(True) <= warnings(False)


def component(body, folders=()):
    request = Request(TODAY, ("-",), stdin=(HEAD + body).encode(), stdin_filename="shop.yaml", technologies=folders)
    return load_workspace(request).analyses.systems["shop"].components["part"]


@pytest.mark.parametrize(
    ("body", "machines", "can_stop"),
    [
        ("datastores: {part: {technology: postgresql}}", "own", True),
        ("datastores: {part: {technology: postgresql, settings: {managed_by: rds}}}", "rented", True),
        ("datastores: {part: {technology: spanner}}", "rented", False),
        ("datastores: {part: {model: object}}", "none", False),
        ("caches: {part: {technology: elasticache, mode: serverless}}", "none", False),
        ("datastores: {part: {technology: aurora, mode: serverless}}", "rented", True),
        ("services: {part: {technology: puma, runs_on: [paas]}, paas: {technology: heroku}}", "rented", True),
        ("services: {part: {runs_on: [cluster]}, cluster: {technology: gke}}", "own", True),
        ("externals: {part: {technology: postgresql}}", "none", False),
    ],
)
def test_who_runs_a_component(body, machines, can_stop):
    part = component(body)
    assert (machines_of(part), can_stop_a_node(part)) == (machines, can_stop)


@pytest.mark.parametrize(
    ("keys", "machines"),
    [("", "own"), ("variant_of: dynamodb", "none"), ("variant_of: postgresql\nmachines: rented", "rented")],
)
def test_the_file_of_an_organisation_may_leave_out_who_runs_it(keys, machines, tmp_path):
    (tmp_path / "tidepool.yaml").write_text(f"slug: tidepool\nname: Tidepool\nkinds: [datastore]\n{keys}\n")
    assert machines_of(component("datastores: {part: {technology: tidepool}}", (tmp_path,))) == machines


@pytest.mark.parametrize(
    ("name", "first"),
    [
        ("weaviate-cloud", "weaviate"),
        ("temporal-worker", "temporal"),
        ("heroku-router", "heroku"),
        ("heroku-kafka", "kafka"),
        ("our-cloud-sql-proxy", "cloud-sql"),
        ("tidepool-server", None),
    ],
)
def test_a_name_suggests_the_technology_that_it_contains(name, first):
    assert next(iter(CATALOGUE.similar(name)), None) == first


@pytest.mark.tier("ci")
@pytest.mark.parametrize(("nodes", "has_standby"), [(1, False), (2, True)])
def test_a_restore_makes_the_stated_standby_again(nodes, has_standby, tmp_path, monkeypatch, capsys):
    monkeypatch.chdir(tmp_path)
    store = f"{{technology: rds-postgresql, nodes: {nodes}, backup: {{every: 1d, point_in_time: 5m}}}}"
    (tmp_path / "archlint.yaml").write_text(f"{HEAD}datastores: {{db: {store}}}\n")
    (page,) = answer(capsys, "runbook")["pages"]
    (restore,) = [step["command"] for step in page["steps"] if "restore" in step["command"]]
    assert ("--multi-az" in restore) == has_standby
