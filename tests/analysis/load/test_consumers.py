"""A batch is read both as serial and as parallel work, and all commands share these readings."""

import json

import pytest

from archlint.cli.main import main
from archlint.plugin import ERROR, WARNING
from tests.support.checks.linting import HEAD, found, missing


def loader(rate, consume="batch: 10", service="", others="", topic=""):
    """Four consumers at 20ms a message: 200/s in sequence, and 2,000/s with ten at once."""
    return f"""
flows: {{send: {{entry: api, peak: {rate}/s, mean: {rate}/s, slo: {{availability: 90%, completion: 1d}}}}}}
brokers: {{log: {{technology: kafka, topics: {{readings: {{partitions: 4, {topic}}}}}}}}}
services:
  api: {{publishes: [log/readings]}}
  loader: {{replicas: 4, consumes: [{{from: log/readings, group: g, processing: 20ms, {consume}}}], {service}}}
  {others}
"""


def overloads(text, code="LAW133"):
    return [(finding.severity, finding.exposure) for finding in found(code, text)]


@pytest.fixture
def answer(tmp_path, capsys):
    def run(text, command):
        file = tmp_path / "archlint.yaml"
        file.write_text(HEAD + text)
        main([command, str(file), "--format", "json"])
        return json.loads(capsys.readouterr().out)

    return run


@pytest.mark.parametrize(("rate", "expected"), [(100, []), (1000, [(WARNING, 5)]), (4000, [(ERROR, 2)])])
@pytest.mark.parametrize(
    "variant",
    [
        {},
        {"service": "technology: lambda"},
        {"others": "twin: {replicas: 2, consumes: [{from: log/readings, group: g, processing: 20ms, batch: 10}]}"},
    ],
)
def test_the_severity_follows_how_many_readings_are_too_slow(variant, rate, expected):
    assert overloads(loader(rate, **variant)) == expected


def test_nothing_is_left_open_if_both_readings_fit():
    assert not missing("LAW133", loader(100))


def test_a_batch_without_a_size_has_no_upper_bound():
    assert overloads(loader(4000, "batch: {delay: 1s}")) == [(WARNING, 20)]


@pytest.mark.parametrize(
    "fact",
    [
        {"consume": "batch: 10, per_instance: 400/s"},
        {"service": "capacity: {concurrency: 10}"},
        {"service": "capacity: {per_replica: 400/s}"},
    ],
)
def test_a_declared_rate_or_concurrency_decides(fact):
    assert not overloads(loader(1000, **fact))


def test_a_zone_loss_uses_the_slower_reading():
    (finding,) = found("LAW027", loader(150, service="zones: [a, b]"))
    assert finding.exposure == 1.5
    assert finding.assumes


@pytest.mark.parametrize(("rate", "met"), [(100, True), (1000, None), (4000, False)])
def test_slo_and_headroom_agree_with_check(answer, rate, met):
    assert answer(loader(rate), "slo")["flows"][0]["completion"]["met"] is met
    (wall,) = (wall for wall in answer(loader(rate), "headroom")["walls"] if wall["resource"] == "consumers")
    assert wall["at"] == pytest.approx(200 / rate, rel=0.01)
