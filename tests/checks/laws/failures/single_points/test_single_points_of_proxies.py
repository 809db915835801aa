"""A second node of a proxy helps only if traffic moves to it."""

import pytest

from archlint.plugin import WARNING
from archlint.testing import lint

OWN = "kind: balancer, technology: haproxy, nodes: 2"


def site(front, through="front", call="", slo="99.9%"):
    return lint(f"""archlint: 1
system: {{name: site}}
flows: {{read: {{entry: web, through: [{through}], slo: {slo}}}}}
networks: {{front: {{{front}}}, cloud: {{technology: alb}}, edge: {{kind: cdn}}}}
services: {{web: {{replicas: 3, calls: [{{to: api{call}}}]}}, api: {{replicas: 3}}}}
""")


def warns(report):
    assert not [finding for finding in report.findings if finding.code == "MAN002"]
    return any(finding.severity == WARNING and ".front.failover" in finding.path for finding in report.findings)


def asks(report):
    return any("networks.front.failover" in (question.path, *question.other_paths) for question in report.questions)


@pytest.mark.parametrize("slo", ["99%", "99.9%"])
@pytest.mark.parametrize("front", [OWN, "technology: nginx, nodes: 3", "kind: gateway"])
def test_no_failover_warns_as_a_manual_one_does(front, slo):
    assert warns(site(front + ", failover: {automatic: false}", slo=slo))
    assert warns(site(front + ", failover: none", slo=slo))
    assert not warns(site(front + ", failover: {automatic: true, time: 5s}", slo=slo))


@pytest.mark.tier("ci")
@pytest.mark.parametrize(
    ("front", "through", "call", "needs_failover"),
    [
        (OWN, "front", "", True),
        (OWN, "edge, front", "", True),
        (OWN, "cloud", ", through: [front]", True),
        (OWN, "cloud, front", ", through: [front]", True),
        (OWN, "cloud, front", "", False),
        (OWN, "cloud", ", through: [cloud, front]", False),
        ("technology: alb", "front", "", False),
        ("kind: sidecar, nodes: 3", "cloud", ", through: [front]", False),
    ],
)
def test_it_is_asked_and_warns_only_where_nothing_else_chooses_a_node(front, through, call, needs_failover):
    assert asks(site(front, through, call)) is needs_failover
    assert warns(site(front + ", failover: none", through, call)) is needs_failover
