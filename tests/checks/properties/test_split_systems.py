"""Equal facts, equal findings: a system gets the same whether it is written whole, or is half in deployment files."""

import json
from pathlib import Path
from random import Random

import pytest
from msgspec.structs import replace

from archlint.engine.configuration.settings import uniform_settings
from archlint.engine.findings.manifest_errors import MANIFEST_ERRORS
from archlint.engine.linting import check_sources
from archlint.engine.registration import load_registry
from archlint.engine.request import Imports, Request
from archlint.engine.running.subjects import is_subject
from archlint.files.discovery import Source
from archlint.importers.drafting.data import FinishedDraft
from archlint.importers.importing import SourceRequest, import_sources
from archlint.importers.reading.files import ParsedFile
from archlint.manifest.field_paths import item_name
from archlint.manifest.loading import load
from archlint.manifest.matching import DraftNode, components_of
from archlint.manifest.text.reader import read
from archlint.manifest.text.tree import NAMING
from archlint.production.parts import Origin
from archlint.testing import TODAY
from tests.support.fixture_cases import all_cases

pytestmark = pytest.mark.tier("ci")

ROOT = Path(__file__).parents[3]
REGISTRY = load_registry()
OF_MANIFESTS = [check for check in REGISTRY.checks if check.code[:3] != "MAN" and is_subject(check.subject)]
NOTHING = import_sources([])
CASES = [case for case in all_cases() if case.fires and case.code not in MANIFEST_ERRORS and not case.has_files]
"""`make test` takes one of so many cases."""

NO_DEFAULT = "the configuration of a managed Kafka is kept elsewhere, so of a drafted one no default is assumed"
UNCLEAN = 'settings["unclean.leader.election.enable"]'
UNASKED = "the platform runs a drafted ingress whose instances no file shows, so a draft does not ask where it runs"
UNREACHED = "a draft shows only some calls, so its single replica is information although no flow reaches it"
UNSEEN_ZOOKEEPER = "a drafted Kafka may use a ZooKeeper that no file shows, so its nodes are not assumed to vote"
UNSEEN_SENTINELS = "a draft may not count Sentinels that run apart, so the data nodes are not assumed to vote"
EXCEPTIONS = {
    ("CAP010-risky-durable-write-kafka", "LAW152", "brokers.events.zones"): UNSEEN_ZOOKEEPER,
    ("LAW130-risky-network", "LAW120", "networks.edge.nodes"): UNASKED,
    ("LAW130-risky-network", "LAW121", "networks.edge.zones"): UNASKED,
    ("LIM010-risky-above-the-usual", "LIM104", "brokers.bus"): NO_DEFAULT,
    ("LIM010-risky-above-the-usual", "LIM104", f"brokers.bus.{UNCLEAN}"): NO_DEFAULT,
    ("LIM101-risky", "LAW120", "brokers.events.nodes"): UNSEEN_ZOOKEEPER,
    ("LIM101-risky-offsets", "LIM104", "brokers.events"): NO_DEFAULT,
    ("LIM101-risky-offsets", "LIM104", f"brokers.events.{UNCLEAN}"): NO_DEFAULT,
    ("LIM102-risky", "LAW152", "brokers.events.zones"): UNSEEN_ZOOKEEPER,
    ("LIM102-risky-never", "LAW152", "brokers.events.zones"): UNSEEN_ZOOKEEPER,
    ("LIM102-risky-two-copies", "LAW152", "brokers.events.zones"): UNSEEN_ZOOKEEPER,
    ("LIM103-risky", "LAW152", "brokers.events.zones"): UNSEEN_ZOOKEEPER,
    ("LIM103-risky-by-default", "LAW152", "brokers.events.zones"): UNSEEN_ZOOKEEPER,
    ("LIM103-risky-setting", "LAW152", "brokers.events.zones"): UNSEEN_ZOOKEEPER,
    ("LIM104-risky", "LAW152", "brokers.events.zones"): UNSEEN_ZOOKEEPER,
    ("LIM104-risky-topic", "LAW152", "brokers.events.zones"): UNSEEN_ZOOKEEPER,
    ("LIM107-risky", "LAW152", "brokers.events.zones"): UNSEEN_ZOOKEEPER,
    ("LIM107-risky-hot-partition", "LAW152", "brokers.log.zones"): UNSEEN_ZOOKEEPER,
    ("LIM107-risky-near", "LAW152", "brokers.events.zones"): UNSEEN_ZOOKEEPER,
    ("LIM107-risky-settings", "LAW152", "brokers.events.zones"): UNSEEN_ZOOKEEPER,
    ("OPS014-risky", "LAW120", "services.reports.replicas"): UNREACHED,
    ("PRM112-risky_replicas_flushed", "LAW152", "caches.prices.failover"): UNSEEN_SENTINELS,
}
"""By case, check and route, why the two forms get different findings. This list must shrink."""


def findings(data, imports=None, name="archlint.yaml", today=TODAY):
    source = Source(name, json.dumps(data).encode())
    request = Request(today, imports=imports or Imports(), check_timeout=0)
    report = check_sources([source], request, uniform_settings(OF_MANIFESTS, "strict"), REGISTRY)
    assert not report.faults
    found = (own for own in report.findings if not own.is_doubted)
    return sorted((own.code, own.path, own.key, own.severity, round(own.exposure or 0, 6)) for own in found)


def halves(fields, random):
    """Each field goes to one side. Edges with one name each are cut further, and name their target on both."""
    files, manifest = {}, {}
    for key, value in fields.items():
        names = [item_name(item) for item in value] if key in ("calls", "publishes", "consumes") else [None]
        if None in names or len(set(names)) < len(names) or "operations" in fields or key == "consumes":
            is_the_teams = key in ("origins", "operations", "calls", "depends_on", "publishes", "consumes")
            (manifest if is_the_teams or random.random() < 0.5 else files)[key] = value
            continue
        for item in value:
            drafted = {name: part for name, part in item.items() if name in NAMING or random.random() < 0.5}
            files.setdefault(key, []).append(drafted)
            manifest.setdefault(key, []).append(
                {name: item[name] for name in item if name in NAMING or name not in drafted}
            )
    return files, manifest


@pytest.mark.tier("ci", one_in=20)
@pytest.mark.parametrize("case", CASES, ids=str)
def test_a_fixture_cut_in_two(case):
    whole = read(case.manifest.read_bytes(), "whole").data
    random = Random(str(case))
    live = whole | {"from": "auto"}
    draft = {"archlint": 1, "system": {"name": "files"}}
    for section, name, fields in components_of(whole):
        # An origin is of the side that states the figure.
        files, own = ({}, fields) if "origins" in fields else halves(fields, random)
        draft.setdefault(section, {})[name] = files
        live[section] = live[section] | {name: own}
    file = ParsedFile("deploy.yaml", "name: all\n")
    origins = {path: Origin(file, 0, 4) for path, _ in DraftNode.of(draft).walk()}
    imported = replace(
        NOTHING, finished=FinishedDraft(draft, origins), loaded=load(json.dumps(draft).encode(), "draft")
    )
    joined = findings(live, Imports(last={"archlint.yaml": imported}, may_read=False), today=case.today)
    differing = set(joined) ^ set(findings(whole, today=case.today))
    excused = {(code, route) for name, code, route in EXCEPTIONS if name == str(case)}
    assert {finding[:2] for finding in differing} == excused, sorted(differing)


def test_each_exception_names_a_case():
    assert {name for name, _, _ in EXCEPTIONS} <= set(map(str, CASES))


IMPORTS = ("compose/bookshop", "kubernetes/shop", "terraform", "cloudformation", "kustomize", "kamal", "serverless")
FOLDERS = [ROOT / "examples" / "bookshop", *(ROOT / "fixtures" / "imports" / name for name in IMPORTS)]


@pytest.mark.tier("ci", one_in=3)
@pytest.mark.parametrize("folder", FOLDERS, ids=lambda path: f"{path.parent.name}/{path.name}")
def test_real_files_with_the_load_and_some_of_their_fields_in_the_manifest(folder):
    whole = read(import_sources([SourceRequest("auto", (str(folder),))]).body.encode(), "whole").data
    random = Random(folder.name)
    live = {"archlint": 1, "from": "auto", "system": {"name": whole["system"]["name"]}}
    for section, name, fields in components_of(whole):
        told = {"tier": "critical"} if section != "clients" else {}
        told |= {"load": {"peak": "900/s"}} if section == "services" and "load" not in fields else {}
        read_ones = [
            key for key in fields if key != "origins" and not any(key in own for own in fields.get("origins", ()))
        ]
        moved = {key: fields[key] for key in read_ones if random.random() < 0.3}
        live.setdefault(section, {})[name] = moved | told | {"misread": list(moved)}
        fields.update(told)
    assert findings(live, name=str(folder / "archlint.yaml")) == findings(whole)
