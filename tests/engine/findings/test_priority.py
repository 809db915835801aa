"""Within a severity, findings come in the order of their harm, and so do those of one cause."""

import pytest

from archlint.engine.findings.priority import by_urgency
from archlint.engine.reporting.causes import distinct_findings
from archlint.testing import lint

FLOWS = "flows: {post: {entry: web, peak: 5/s, retries: 1, slo: 99.9%}, read: {entry: site, slo: 99.9%}}\n"
WRITE = "{to: db, access: write, timeout: 2s}"
PING = "{to: hub, access: write, timeout: 2s}"


def warnings(web, rest="", db="nodes: 2", site="replicas: 2"):
    text = (
        f"archlint: 1\nsystem: {{name: blog}}\n{FLOWS}services:\n  site: {{{site}}}\n  web: {{{web}}}\n"
        f"datastores: {{db: {{technology: postgresql@16, {db}}}}}\nexternals: {{hub: {{}}}}\n{rest}"
    )
    findings = lint(text, select=("LAW120", "LAW124", "PRM070", "PRM190")).findings
    ranked = sorted(distinct_findings(findings), key=by_urgency)
    return [(finding.code, finding.path) for finding in ranked if finding.severity.label == "warning"]


def test_the_only_database_comes_before_a_duplicate_a_side_site_and_a_missing_outbox():
    web = f"replicas: 2, calls: [{WRITE}], publishes: [bus/posts]"
    assert warnings(web, "brokers: {bus: {topics: {posts: {}}}}", db="nodes: 1", site="replicas: 1") == [
        ("LAW120", "datastores.db.nodes"),
        ("PRM070", "services.web.calls[db].idempotency"),
        ("LAW120", "services.site.replicas"),
        ("PRM190", "services.web.publishes[bus/posts].via"),
    ]


@pytest.mark.parametrize(("site", "first"), [("replicas: 1, domains: {host: vm}", "LAW124"), ("replicas: 2", "PRM070")])
def test_a_host_comes_before_a_duplicate_only_if_it_stops_all_flows(site, first):
    found = warnings(f"replicas: 2, domains: {{host: vm}}, calls: [{WRITE}]", site=site)
    assert {code for code, _ in found} == {"LAW124", "PRM070"}
    assert found[0][0] == first


@pytest.mark.parametrize(("harm", "first"), [("", "db"), (", duplicates: harmful", "hub")])
def test_of_one_cause_the_stated_harm_leads_and_not_the_assumed_one(harm, first):
    ping = PING.replace("2s", f"2s{harm}")
    assert warnings(f"replicas: 2, calls: [{ping}, {WRITE}]") == [
        ("PRM070", f"services.web.calls[{first}].idempotency")
    ]


@pytest.mark.parametrize(("harm", "first"), [("", "db"), (", duplicates: harmful", "hub")])
def test_of_two_retried_writes_the_one_that_is_known_to_do_harm_leads(harm, first):
    calls = f"{WRITE}, {PING.replace('2s', f'2s{harm}')}".replace("2s", "2s, retries: 3")
    assert warnings(f"replicas: 2, calls: [{calls}]")[0] == ("PRM070", f"services.web.calls[{first}].idempotency")
