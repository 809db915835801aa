"""Every technology has a manifest that breaches one of its limits, and one that is just inside of it.

    fixtures/technologies/<slug>/risky.yaml, risky.expected.yaml, safe.yaml

`findings` of the expected file lists every finding on limits that `archlint check FILE` reports, in its order.
LIM006 is compared only where the file lists it, and so is a finding that names no limit.
Where a specific check reports other figures than the general check that it replaces, `replaced` may keep those.
"""

from __future__ import annotations

import json
import math
from pathlib import Path
from typing import Any

import pytest

from archlint.analysis.analyses import Analyses
from archlint.engine.findings.manifest_errors import MANIFEST_ERRORS
from archlint.engine.findings.results import ReportedFinding
from archlint.knowledge.catalogue import Catalogue
from archlint.manifest.loading import load
from archlint.system.workspace import link
from archlint.testing import TODAY, Mismatch, lint
from tests.support.checks.expected_findings import NEEDED, expected_of, report_of

FIXTURES = Path(__file__).parents[2] / "fixtures" / "technologies"
CATALOGUE = Catalogue()
SLUGS = CATALOGUE.slugs()

NAMED = (
    "kafka", "pulsar", "rabbitmq", "nats", "redis", "memcached", "postgresql", "mysql", "vitess", "cockroachdb",
    "cassandra", "scylladb", "mongodb", "elasticsearch", "opensearch", "clickhouse", "etcd", "zookeeper", "consul",
    "kubernetes", "envoy", "istio", "nginx", "haproxy", "grpc", "linux", "dns", "pgbouncer", "jvm", "debezium",
    "dynamodb", "kinesis", "sqs", "sns", "eventbridge", "lambda", "api-gateway", "alb", "step-functions", "s3",
    "rds", "aurora", "elasticache", "msk", "ecs", "eks", "cloudfront", "route53", "pubsub", "spanner", "bigtable",
    "firestore", "cloud-run", "gcs", "cloud-sql", "gke", "service-bus", "event-hubs", "cosmos-db",
    "azure-functions", "azure-blob", "azure-sql", "aks",
)  # fmt: skip
"""What the catalogue must at least hold, each with its fixtures."""

RISKY = sorted(FIXTURES.glob("*/risky*.yaml"), key=str)
RISKY = [path for path in RISKY if not path.name.endswith(".expected.yaml")]
SAFE = sorted(FIXTURES.glob("*/safe*.yaml"), key=str)
WITH_REPLACED = [
    file.with_name(file.name.replace(".expected", ""))
    for file in sorted(FIXTURES.glob("*/risky*.expected.yaml"), key=str)
    if "\nreplaced:" in file.read_text("utf-8")
]

GENERAL_CHECKS = tuple(f"LIM00{number}" for number in (1, 2, 3, 4, 5, 7, 8, 9))
OLD_DOCUMENT = "LIM006"


def name_of(path: Path) -> str:
    return f"{path.parent.name}-{path.stem}"


def is_compared(finding: ReportedFinding) -> bool:
    """Return whether a finding is about a limit, or is an error of the manifest."""
    if finding.code == OLD_DOCUMENT:  # it reports the age of a source, and no breach
        return False
    names_a_limit = finding.source is not None and bool(finding.source.limit)
    return names_a_limit or finding.code.startswith("LIM") or finding.code in MANIFEST_ERRORS


def general_findings(path: Path) -> tuple[ReportedFinding, ...]:
    """Return the findings of the general checks of limits, when no specific check runs that replaces them."""
    report = lint(path.read_bytes(), name=path.name, select=GENERAL_CHECKS)
    assert report.faults == ()
    return report.findings


def close(have: object, want: object) -> bool:
    if isinstance(have, int | float) and isinstance(want, int | float):
        return math.isclose(have, want, rel_tol=1e-3, abs_tol=1e-12)
    return have == want


def assert_findings(found: list[ReportedFinding], wanted: list[dict[str, Any]]) -> None:
    assert [(f.code, f.path, f.place.line, f.severity.label) for f in found] == [
        (want["code"], want["route"], want["line"], want["severity"]) for want in wanted
    ]
    for finding, want in zip(found, wanted, strict=True):
        assert_details(finding, want)


def assert_details(finding: ReportedFinding, want: dict[str, Any]) -> None:
    assert want["message"] in finding.full_message
    assert finding.place.column == want.get("column", finding.place.column)
    assert close(finding.exposure, want.get("exposure")), f"the `exposure` of {finding.code} is {finding.exposure}"
    evidence = {row.name: row.value for row in finding.evidence}
    wanted = want.get("evidence", evidence)
    assert evidence.keys() == wanted.keys()
    assert all(close(evidence[name], wanted[name]) for name in wanted), evidence


def cites_a_limit(finding: ReportedFinding, slug: str) -> bool:
    """Return whether the message names a limit of the technology, with its source and year."""
    citations = [f"({limit.name}; {limit.source.title}, {limit.source.year}" for limit in CATALOGUE.limits(slug)]
    citations = [citation + ending for citation in citations for ending in (")", ", unverified)")]
    return any(citation in finding.full_message for citation in citations)


def breached(slug: str) -> set[str]:
    """Names of the limits that the risky manifests of a technology breach, as the findings' messages give them."""
    messages = [f.full_message for path in RISKY if path.parent.name == slug for f in report_of(path).findings]
    return {limit.name for limit in CATALOGUE.limits(slug) for text in messages if f"({limit.name};" in text}


@pytest.mark.parametrize("path", RISKY, ids=name_of)
def test_a_breached_limit_gets_its_finding(path: Path) -> None:
    wanted = expected_of(path)
    report = report_of(path)
    assert report.faults == ()
    codes = {want["code"] for want in wanted}
    assert_findings([finding for finding in report.findings if is_compared(finding) or finding.code in codes], wanted)


@pytest.mark.parametrize("path", WITH_REPLACED, ids=name_of)
def test_a_replaced_finding_is_reported_when_only_the_general_checks_run(path: Path) -> None:
    wanted = expected_of(path, "replaced")
    assert wanted
    found = [f for f in general_findings(path) if any(want["message"] in f.full_message for want in wanted)]
    assert_findings(found, wanted)
    assert not {f.full_message for f in found} & {f.full_message for f in report_of(path).findings}


@pytest.mark.parametrize("path", RISKY, ids=name_of)
def test_a_finding_names_the_limit_with_its_value_source_and_year(path: Path) -> None:
    slug = path.parent.name
    assert any(cites_a_limit(finding, slug) for finding in report_of(path).findings)
    # A specific check may have its own word for the value, such as `lease`.
    rows = {row.name for finding in general_findings(path) if cites_a_limit(finding, slug) for row in finding.evidence}
    assert rows & {"limit", "limit (default)"}


@pytest.mark.parametrize("path", SAFE, ids=name_of)
def test_a_near_miss_is_judged_and_silent(path: Path) -> None:
    report = report_of(path)
    assert report.faults == ()
    assert [f"{f.code} {f.message}" for f in report.findings if is_compared(f)] == []
    assert [f"{f.code} {f.message}" for f in general_findings(path)] == []
    loaded = load(path.read_bytes(), path.name)
    systems = link([loaded]).systems
    analyses = Analyses(systems, CATALOGUE, TODAY)
    components = [component for system in systems.values() for component in system.components.values()]
    judged = [found for component in components if (found := analyses.measures.compare(component)) is not None]
    held = {breach.bound.limit.name for found in judged for breach in found.compared}
    assert held & breached(path.parent.name), "none of the limits that the risky manifest breaches is judged here"


@pytest.mark.parametrize("slug", sorted({path.parent.name for path in RISKY}))
def test_a_technology_with_a_breach_has_a_near_miss(slug: str) -> None:
    assert any(path.parent.name == slug for path in SAFE), f"fixtures/technologies/{slug}/safe.yaml is missing"


FINDING = {"code": "LIM001", "route": "caches.a", "line": 3, "severity": "error", "message": "allows"}
MALFORMED = {
    **{f"has no `{key}`": {"findings": [{k: v for k, v in FINDING.items() if k != key}]} for key in NEEDED},
    "has no `findings`": {},
    "has the unknown key `select`": {"select": ["LIM"], "findings": [FINDING]},
    "has the unknown key `exposur`": {"findings": [{**FINDING, "exposur": 2}]},
}


@pytest.mark.parametrize("error", MALFORMED)
def test_an_error_names_the_expected_file_and_the_key(tmp_path: Path, error: str) -> None:
    (tmp_path / "risky.expected.yaml").write_text(json.dumps(MALFORMED[error]), "utf-8")
    with pytest.raises(Mismatch, match=rf"risky\.expected\.yaml: .*{error}"):
        expected_of(tmp_path / "risky.yaml")


def test_an_error_names_an_expected_file_that_is_missing_or_no_yaml(tmp_path: Path) -> None:
    with pytest.raises(Mismatch, match=r"risky\.expected\.yaml: is missing"):
        expected_of(tmp_path / "risky.yaml")
    (tmp_path / "risky.expected.yaml").write_text("findings:\n- message: too large: refused\n", "utf-8")
    with pytest.raises(Mismatch, match=r"risky\.expected\.yaml: is not valid YAML"):
        expected_of(tmp_path / "risky.yaml")


def test_each_technology_that_is_named_has_a_file_a_breach_and_a_near_miss() -> None:
    risky, safe = ({path.parent.name for path in paths} for paths in (RISKY, SAFE))
    lacks = {
        "a file": [slug for slug in NAMED if slug not in SLUGS],
        "a breach": [slug for slug in NAMED if slug not in risky],
        "a near miss": [slug for slug in NAMED if slug not in safe],
    }
    assert {what: slugs for what, slugs in lacks.items() if slugs} == {}


def test_the_catalogue_is_as_large_as_it_is_said_to_be() -> None:
    assert len(SLUGS) >= 70
    assert sum(len(CATALOGUE.limits(slug)) for slug in SLUGS) >= 600


def test_fixtures_are_of_technologies() -> None:
    assert {path.name for path in FIXTURES.iterdir()} <= set(SLUGS)


THREE = {
    "stores": (
        "datastores: {a: {technology: etcd@3.5}, b: {technology: postgresql@16}, c: {technology: etcd}}\n"
        "brokers: {k: {technology: kafka, topics: {t: {partitions: 3}}}}\n",
        ["etcd.yaml", "kafka.yaml", "postgresql.yaml"],
    ),
    "under a promise, on a cluster": (
        "services:\n  cluster: {technology: eks, replicas: 3}\n"
        "  a: {technology: lambda, calls: [{to: d, access: write, timeout: 1s}]}\n"
        "  b: {replicas: 2, runs_on: [cluster], calls: [{to: a, access: read, timeout: 1s}]}\n"
        "datastores: {d: {technology: dynamodb}}\n"
        "flows: {f: {entry: b, slo: {availability: 99.9%}}}\n",
        ["dynamodb.yaml", "eks.yaml", "lambda.yaml"],
    ),
}


@pytest.mark.parametrize("name", THREE)
@pytest.mark.usefixtures("nothing_read")
def test_a_manifest_of_three_technologies_opens_three_files(monkeypatch: pytest.MonkeyPatch, name: str) -> None:
    opened: list[str] = []
    read_text = Path.read_text

    def counted(self: Path, encoding: str | None = None, errors: str | None = None) -> str:
        if self.parent.name == "technologies":
            opened.append(self.name)
        return read_text(self, encoding, errors)

    monkeypatch.setattr(Path, "read_text", counted)
    text, files = THREE[name]
    lint("archlint: 1\nsystem: {name: shop}\n" + text)
    assert sorted(opened) == files
