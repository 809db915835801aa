"""Known cloud regions without a link get a default round trip, which raises at most a warning."""

import json

import pytest

from archlint.cli.main import main
from archlint.plugin import ERROR, WARNING
from tests.support.checks.linting import HEAD, found, missing

LINK = "{between: [ap-southeast-2, us-east-1], %s}"


def distant(regions=("ap-southeast-2", "us-east-1"), zones=("a", "b"), link="", p99="100ms", api="", db="5ms"):
    """A call from Sydney to Virginia, which are 199ms apart."""
    return f"""
topology:
  regions: {{{regions[0]}: {{zones: [{zones[0]}]}}, {regions[1]}: {{zones: [{zones[1]}]}}}}
  links: [{link}]
flows: {{buy: {{entry: api, slo: {{availability: 90%, latency_p99: {p99}}}}}}}
services: {{api: {{zones: [{zones[0]}], calls: [db], {api}}}}}
datastores: {{db: {{zones: [{zones[1]}], latency: {{p99: {db}}}}}}}
"""


@pytest.mark.parametrize(
    "spelling",
    [
        {},
        {"regions": ("australia-southeast1", "us-east4")},
        {"regions": ("australiaeast", "eastus")},
        {"regions": ("sydney", "virginia"), "zones": ("ap-southeast-2a", "us-east-1b")},
        {"link": LINK % "price: 0.02 USD/GB"},
    ],
)
def test_the_default_raises_a_warning_that_names_it(spelling):
    (finding,) = found("LAW071", distant(**spelling))
    assert (finding.severity, finding.exposure) == (WARNING, pytest.approx(1.99))
    assert "199ms" in finding.assumes


@pytest.mark.parametrize(("rtt", "severities"), [("50ms", []), ("150ms", [ERROR])])
def test_a_declared_link_wins(rtt, severities):
    assert [finding.severity for finding in found("LAW071", distant(link=LINK % f"rtt: {rtt}"))] == severities


@pytest.mark.parametrize("change", [{"p99": "300ms"}, {"regions": ("here", "us-east-1")}])
def test_a_default_that_fits_or_an_unknown_region_leaves_the_link_open(change):
    assert not found("LAW071", distant(**change))
    assert missing("LAW071", distant(**change)) == [("topology.links",)]


def test_the_default_adds_to_the_latency_of_the_target():
    assert [finding.severity for finding in found("LAW063", distant(p99="250ms", db="80ms"))] == [WARNING]


@pytest.mark.parametrize("change", [{}, {"p99": "300ms"}, {"api": "latency: {p99: 50ms}"}])
def test_the_default_neither_meets_nor_misses_a_target(change, tmp_path, capsys):
    file = tmp_path / "archlint.yaml"
    file.write_text(HEAD + distant(**change))
    main(["slo", str(file), "--format", "json"])
    (latency,) = json.loads(capsys.readouterr().out)["flows"][0]["latencies"]
    assert latency["met"] is None


@pytest.mark.parametrize(
    "target",
    [
        "datastores: {db: {zones: [%sa]}}",
        "datastores: {db: {technology: dynamodb, domains: {region: %s}}}",
        "externals: {db: {region: %s}}",
    ],
)
@pytest.mark.parametrize(
    ("region", "topology", "severities"),
    [
        ("us-east-1", "", [WARNING]),
        ("ap-southeast-2", "", []),
        ("us-east-1", f"topology: {{links: [{LINK % 'rtt: 150ms'}]}}", [ERROR]),
        ("us-east-1", f"topology: {{links: [{LINK % 'rtt: 50ms'}]}}", []),
    ],
)
def test_cloud_regions_need_no_entry_in_the_topology(target, region, topology, severities):
    manifest = f"""
{topology}
flows: {{buy: {{entry: api, slo: {{latency_p99: 100ms}}}}}}
services: {{api: {{zones: [ap-southeast-2a], calls: [db]}}}}
{target % region}
"""
    assert [finding.severity for finding in found("LAW071", manifest)] == severities
