"""Every command gives the same downtime, whoever runs a component, and a redundancy fix never raises it."""

import datetime
import math
from pathlib import Path

import pytest

from archlint.analysis.analyses import Analyses
from archlint.common.time_units import YEAR
from archlint.engine.running.advised_values import fields_of, with_fields
from archlint.knowledge.catalogue import Catalogue
from archlint.manifest.loading import load
from archlint.manifest.text.reader import read
from archlint.manifest.text.writing import flow
from archlint.queries.ranking import ranking
from archlint.queries.slo import objectives
from archlint.system.workspace import link
from archlint.testing import lint

FIXTURES = Path(__file__).resolve().parents[3] / "fixtures"
CATALOGUE = Catalogue()

STORE_SHAPES = {
    "bare": "",
    "one": "nodes: 1, zones: [a]",
    "slow-recovery": "nodes: 1, zones: [a], rto: 2h",
    "one-zone": "nodes: 3, zones: [a], failover: {automatic: true, time: 1m}",
    "automatic": "nodes: 3, zones: [a, b, c], failover: {automatic: true, time: 1m}",
    "manual": "nodes: 2, zones: [a, b], failover: {automatic: false, time: 2h}",
    "no-failover": "nodes: 2, zones: [a, b], failover: none",
}
SERVICE_SHAPES = {"bare": "", "one": "replicas: 1, zones: [a]", "spread": "replicas: 4, zones: [a, b]"}
SHAPES = {
    "datastores": STORE_SHAPES | {"read-replica": STORE_SHAPES["manual"] + ", replication: async, reads_from: any"},
    "caches": STORE_SHAPES,
    "brokers": {name: STORE_SHAPES[name] for name in ("bare", "one", "one-zone", "automatic")},
    "services": SERVICE_SHAPES,
    "externals": {"bare": ""},
    "networks": {"bare": "", "one": "zones: [a]", "spread": "zones: [a, b]"},
}


def shop(section, technology, shape):
    use = "calls: [{to: part, access: write, timeout: 1s}]"
    fields = f"technology: {technology}, {SHAPES[section][shape]}"
    if section == "brokers":
        use = "publishes: [{to: part/jobs}]"
        fields = f"topics: {{jobs: {{}}}}, {fields}"
    heading = "" if section == "services" else f"{section}:\n"
    return (
        "archlint: 1\nsystem: {name: shop}\nflows: {buy: {entry: web, peak: 10/s, slo: 99.99%}}\n"
        f"services:\n  web: {{replicas: 3, zones: [a, b, c], {use}}}\n{heading}  part: {{{fields}}}\n"
    )


def managed_systems():
    for technology in map(CATALOGUE.technology, CATALOGUE.slugs()):
        section = next((f"{kind}s" for kind in technology.kinds if f"{kind}s" in SHAPES), "services")
        for shape in SHAPES[section] if technology.machines != "own" else ():
            yield pytest.param(shop(section, technology.slug, shape), id=f"{technology.slug}-{shape}")


def fixture_systems():
    for path in sorted((*FIXTURES.glob("checks/LAW1[02]?/*.yaml"), *FIXTURES.glob("designs/*.yaml"))):
        text = path.read_text("utf-8")
        if not path.name.endswith(".expected.yaml") and "\n---" not in text:
            yield pytest.param(text, id=f"{path.parent.name}-{path.stem}")


SYSTEMS = [*managed_systems(), *fixture_systems()]


def analyses_of(text):
    loaded = load(text.encode(), "archlint.yaml")
    assert loaded.manifest is not None, loaded.problems
    return Analyses(link([loaded], CATALOGUE).systems, CATALOGUE, datetime.date(2026, 12, 1))


def findings(text, *codes):
    return [named for finding in lint(text, select=codes).findings for named in (finding, *finding.repeats)]


def spent(flows, *names):
    """Return the downtime that these components, their topics and these domains cause in the worst-hit flow."""
    shares = (
        [part.downtime for part in flow.spenders if {part.name, part.name.partition("/")[0]} & {*names}]
        for flow in flows
    )
    return max(map(math.fsum, shares), default=0.0)


def full_outages(analyses):
    """Yield the single failures with a known downtime that fail all requests of their flows for all of that time."""
    for loss in ranking(analyses).singles:
        if loss.down and all(hit.failing == 1 and not hit.by_load_on and not hit.until_failover for hit in loss.flows):
            yield loss


@pytest.mark.tier("ci", one_in=16)
@pytest.mark.parametrize("text", SYSTEMS)
def test_downtime_is_equal_across_commands(text):
    analyses = analyses_of(text)
    # Without a recovery time, `slo` gives a range whose best case is that retries hide the failures.
    flows = [flow for flow in objectives(analyses).flows if not any(f.endswith("own.repair") for f in flow.missing)]
    found = findings(text, "LAW120") + findings(text, "LAW102", "LAW103")
    for loss in full_outages(analyses):
        expected = pytest.approx(loss.down[0] - spent(flows, *loss.domains), rel=0.02, abs=5)
        if in_slo := spent(flows, *loss.lost):
            assert in_slo == expected, loss.lost
        for finding in (finding for finding in found if finding.lost == loss.lost):
            evidence = {row.name: row.value for row in finding.evidence}
            # A dependency's own SLO also covers what it calls, so it is no estimate for the component.
            if "expected downtime a year" in evidence and evidence["basis"] != "promise":
                of_topic = pytest.approx(spent(flows, finding.component), rel=0.02)
                is_topic = "/" in finding.component
                assert evidence["expected downtime a year"] == (of_topic if is_topic else expected), finding.code


@pytest.mark.tier("ci", one_in=16)
@pytest.mark.parametrize("text", SYSTEMS)
def test_a_redundancy_fix_never_raises_downtime(text):
    data = read(text.encode(), "archlint.yaml").data
    before = {result.flow: result.expected for result in objectives(analyses_of(text)).flows}
    for finding in findings(text, "LAW120", "LAW121", "LAW122"):
        for fix in (fix for fix in finding.alternatives[:1] if fix.edits):
            changed = with_fields(data, fields_of(fix.edits, data))
            fixed = "".join(f"{section}: {flow(value)}\n" for section, value in changed.items())
            for result in objectives(analyses_of(fixed)).flows:
                assert (before[result.flow][0] - result.expected[1]) * YEAR < 1, fix.edits


@pytest.mark.tier("ci", one_in=4)
@pytest.mark.parametrize(
    ("section", "managed", "self_hosted", "shape"),
    [
        (section, managed, self_hosted, shape)
        for section, managed, self_hosted in (
            ("datastores", "rds", "postgresql"),
            ("datastores", "cloud-sql", "postgresql"),
            ("datastores", "mongodb-atlas", "mongodb"),
            ("datastores", "amazon-opensearch", "opensearch"),
            ("caches", "elasticache-redis", "redis"),
            ("brokers", "msk", "kafka"),
            ("services", "ecs", "kubernetes"),
        )
        for shape in SHAPES[section]
        if shape != "bare"
    ],
)
def test_managed_and_self_hosted_twins_get_the_same_estimate(section, managed, self_hosted, shape):
    first, second = (objectives(analyses_of(shop(section, name, shape))).flows[0] for name in (managed, self_hosted))
    assert (1 - first.expected[1]) * YEAR == pytest.approx((1 - second.expected[1]) * YEAR, abs=5)
