"""A diagram says which replica count its usage numbers are for."""

import json

import pytest

from archlint.cli.main import main

pytestmark = pytest.mark.tier("ci")

AUTOSCALED = "replicas: {min: 2, max: 20}, autoscaling: {metric: cpu, target: 60%}"


@pytest.fixture
def draw(tmp_path, monkeypatch, capsys):
    """Return a function that draws a service with 300 requests per second, and a number of `others`."""
    monkeypatch.chdir(tmp_path)

    def run(service, format, others=0):
        services = f"  web: {{owner: shop, {service}}}\n" + "".join(f"  s{n}: {{owner: ops}}\n" for n in range(others))
        flows = "flows:\n  buy: {entry: web, peak: 300/s}\n"
        (tmp_path / "archlint.yaml").write_text(f"archlint: 1\nsystem: {{name: shop}}\nservices:\n{services}{flows}")
        assert main(["graph", "--format", format]) == 0
        return capsys.readouterr().out

    return run


@pytest.mark.parametrize("format", ["mermaid", "dot"])
@pytest.mark.parametrize(
    ("service", "label"),
    [
        (f"{AUTOSCALED}, capacity: {{per_replica: 100/s}}", "15% at maximum replicas"),
        ("replicas: {min: 2, max: 20}, capacity: {concurrency: 10}, latency: {mean: 200ms}", "30% at maximum replicas"),
        # The workers of the 5 replicas that run at peak.
        (f"{AUTOSCALED}, capacity: {{per_replica: 100/s, concurrency: 10}}, latency: {{mean: 100ms}}", "60%"),
        ("replicas: 20, capacity: {per_replica: 100/s}", "15%"),
    ],
)
def test_a_label_says_if_usage_counts_the_maximum_replicas(draw, service, label, format):
    assert f"web ({label})" in draw(service, format)


@pytest.mark.parametrize("others", [0, 70], ids=["components", "groups"])
def test_an_svg_and_its_legend_say_so_too(draw, others):
    autoscaled = draw(f"{AUTOSCALED}, capacity: {{per_replica: 100/s}}", "svg", others)
    assert "15% at max replicas<" in autoscaled
    assert "maximum replicas<" in autoscaled
    assert "replicas" not in draw("replicas: 20, capacity: {per_replica: 100/s}", "svg", others)


def test_json_keeps_its_keys(draw):
    (autoscaled,) = json.loads(draw(f"{AUTOSCALED}, capacity: {{per_replica: 100/s}}", "json"))["parts"]
    assert autoscaled["used"] == 0.15
    assert not any("replicas" in key for key in autoscaled)
