"""The headline of `headroom` is short, and its numbers say what they are."""

import pytest

from archlint.cli.main import main
from archlint.queries.bottlenecks.capacity_limit import format_multiple


@pytest.fixture
def headroom(tmp_path, capsys):
    def text(manifest, *options):
        path = tmp_path / "archlint.yaml"
        path.write_text(f"archlint: 1\nsystem: {{name: shop}}\n{manifest}")
        main(["headroom", str(path), "--isolated", *options])
        return capsys.readouterr().out

    return text


@pytest.mark.parametrize(
    ("value", "text"),
    [(1.79, "1.7x"), (1.999999, "2x"), (0.899, "0.89x"), (0.9996, "0.999x"), (1.099, "1.09x"), (12.9, "12x")],
)
def test_a_maximum_load_is_rounded_down(value, text):
    assert format_multiple(value) == text


@pytest.mark.parametrize("length", [5, 30, 60])
def test_the_headline_has_at_most_two_lines(headroom, length):
    service = "{replicas: 3, zones: [a, b, c], load: {peak: 250/s}, capacity: {per_replica: 100/s}}"
    services = "".join(f"  {letter * length}: {service}\n" for letter in "wxyz")
    headline = headroom(f"services:\n{services}", "--after=zone-loss").split("\n\n")[0]
    assert 1 <= len(headline.splitlines()) <= 2
    assert "w" * length in headline


def test_an_autoscaled_service_shows_both_stages_of_a_zone_loss(headroom):
    scaling = "replicas: {min: 3, max: 15}, autoscaling: {target: 50%}, capacity: {per_replica: 100/s}"
    text = headroom(f"services: {{web: {{{scaling}, zones: [a, b, c], load: {{peak: 300/s}}}}}}", "--after=zone-loss")
    assert "75% of 4 x 100/s" in text
    assert "10 of 15 (30% used)" in " ".join(text.split())


def test_a_row_adds_up_requests_and_messages(headroom):
    manifest = """
flows: {view: {entry: web, peak: 100/s}}
services: {web: {replicas: 2, capacity: {per_replica: 100/s}, consumes: [bus/edits]}}
brokers: {bus: {topics: {edits: {load: {peak: 50/s}}}}}
"""
    assert "75% of 2 " in headroom(manifest)  # (100/s + 50/s) / (2 x 100/s)
