"""Scaling a service to 0 blocks while a flow needs it."""

from __future__ import annotations

from pathlib import Path

import pytest

from tests.support.gate import traffic
from tests.support.gate.repository import commit, edit, write
from tests.support.gate.running import codes, not_judged
from tests.support.gate.traffic import HEADER, ROUTED, SHARED, deployment, document, ingress, options, service, shown

pytestmark = [pytest.mark.tier("ci"), pytest.mark.usefixtures("repository")]


@pytest.mark.tier("ci", one_in=3)
@pytest.mark.parametrize("setup", [*ROUTED, *SHARED])
def test_it_is_one_finding_that_the_printed_comment_suppresses(gate, setup):
    commit(setup("left", (3, 0)))
    write(setup("left", (0, 0)))
    blocking = gate(*options(), "--allow-new-ignores")
    assert [finding["code"] for finding in blocking] == ["CHG009"]
    (finding,) = blocking
    assert finding["message"].endswith("' flow")
    assert not shown(gate.report, "CHG008")
    assert not gate.report["since"]["fixed"]
    comment = finding["remedy"].split("`")[-2].replace("REASON", "planned maintenance")
    lines = Path(finding["file"]).read_text(encoding="utf-8").splitlines(keepends=True)
    assert lines[finding["line"] - 1].endswith(" 0\n")
    lines.insert(finding["line"] - 1, f"{comment}\n")
    write({finding["file"]: "".join(lines)})
    assert codes(gate(*options(), "--allow-new-ignores")) == []
    assert not_judged(gate.report) == []
    commit({})
    write({finding["file"]: "".join(lines) + "\n"})
    assert codes(gate(*options())) == []


@pytest.mark.tier("ci", one_in=3)
@pytest.mark.parametrize(("active", "counts"), [("left", (0, 3)), ("right", (3, 0))])
@pytest.mark.parametrize("setup", ROUTED)
def test_half_a_switch_blocks(gate, setup, active, counts):
    commit(setup("left", (3, 0)))
    write(setup(active, counts))
    assert "CHG009" in codes(gate(*options()))
    assert not shown(gate.report, "CHG008")


@pytest.mark.parametrize(
    ("call", "spare", "replicas", "blocks"),
    [
        ("to: api", 2, "0", True),
        ("to: api", 2, "{min: 0, max: 0}", True),
        ("to: api", 2, "{min: 0, max: 3}", False),
        ("to: api, required: false", 2, "0", False),
        ("to: api, required: false}, {to: spare", 0, "0", False),
        ("to: spare", 2, "0", False),
        ("any_of: [api, spare]", 2, "0", False),
        ("any_of: [api, spare]", 0, "0", True),
        ("to: api, fallback: {use: default}", 2, "0", False),
        ("to: api, fallback: {use: alternate, to: spare}", 2, "0", False),
        ("to: api, fallback: {use: alternate, to: spare}", 0, "0", True),
        ("to: spare, fallback: {use: alternate, to: api}", 2, "0", False),
        ("to: spare, fallback: {use: alternate, to: api}", 0, "0", True),
    ],
)
def test_only_a_needed_service_blocks(gate, call, spare, replicas, blocks):
    services = f"  web: {{calls: [{{{call}}}]}}\n  api: {{replicas: 3}}\n  spare: {{replicas: {spare}}}\n"
    commit({"archlint.yaml": f"{HEADER}flows:\n  buy: {{entry: web, peak: 5/s}}\nservices:\n{services}"})
    edit("archlint.yaml", "replicas: 3", f"replicas: {replicas}")
    expected = ["'api' is scaled to 0 but gets traffic, so this change takes down the 'buy' flow"]
    assert [finding["message"] for finding in gate()] == (expected if blocks else [])


TARGET = "{kind: Deployment, name: api}"
CONTROLLERS = {
    "HorizontalPodAutoscaler": (f"{{scaleTargetRef: {TARGET}, minReplicas: 0, maxReplicas: 5}}", "autoscaling/v2"),
    "ScaledObject": (f"{{scaleTargetRef: {TARGET}, minReplicaCount: 0}}", "keda.sh/v1alpha1"),
    "Rollout": (f"{{replicas: 3, workloadRef: {TARGET}}}", "argoproj.io/v1alpha1"),
}


@pytest.mark.parametrize("kind", CONTROLLERS)
def test_a_workload_that_a_controller_scales_is_not_stopped(gate, kind):
    front = service("api") + ingress("api")
    commit({"app.yaml": deployment("api", 3) + front})
    write({"app.yaml": deployment("api", 0) + front + document(kind, "api", *CONTROLLERS[kind])})
    assert "CHG009" not in codes(gate(*options()))


def test_an_ignored_count_stops_nothing(gate):
    ignored = "\n  lifecycle { ignore_changes = [desired_count] }"
    commit(traffic.ecs_listener("left", (f"3{ignored}", None)))
    write(traffic.ecs_listener("left", (f"0{ignored}", None)))
    assert codes(gate(*options())) == []
    assert not_judged(gate.report) == []


def test_a_guessed_entry_point_needs_a_review(gate):
    commit({"app.yaml": deployment("web", 2, url="api") + service("web") + deployment("api", 3) + service("api")})
    edit("app.yaml", "replicas: 3", "replicas: 0")
    assert codes(gate(*options())) == []
    assert not_judged(gate.report) == ["app.yaml"]


def test_knative_scales_up_from_zero(gate):
    scale = "{autoscaling.knative.dev/min-scale: '2', autoscaling.knative.dev/max-scale: '0'}"
    spec = f"{{template: {{metadata: {{annotations: {scale}}}, spec: {{containers: [{{image: 'shop/api:1'}}]}}}}}}"
    manifest = traffic.LIVE + "flows:\n  buy: {entry: api}\n"
    commit({"app.yaml": document("Service", "api", spec, "serving.knative.dev/v1"), "archlint.yaml": manifest})
    edit("app.yaml", "'2'", "'0'")
    assert codes(gate()) == []
