"""A measurement claims only what it shows."""

import json
from pathlib import Path

import pytest
import yaml

from archlint.cli.main import main
from archlint.prometheus.figures import may_be_chance

SHOP = """
archlint: 1
system: {name: shop}
flows:
  buy: {entry: web, peak: 5/s, slo: 99.9%, requires: [high-availability]}
services:
  web: {replicas: 3, zones: [a, b, c], calls: [stock, tax, psp, {to: index, per_request: 20, parallel: 20}]}
  stock: {replicas: 1}
  tax: {replicas: 2, own: {availability: 99.99%}}
  index: {replicas: 3}
externals:
  psp: {}
"""


@pytest.fixture
def run(tmp_path, monkeypatch, capsys):
    monkeypatch.chdir(tmp_path)

    def output(manifest, *arguments):
        Path("archlint.yaml").write_text(json.dumps(manifest))
        main(list(arguments))
        return capsys.readouterr().out

    return output


def findings(run, manifest):
    found = json.loads(run(manifest, "check", "--no-cache", "--format", "json"))["findings"]
    assert not [finding for finding in found if finding["code"] in ("MAN002", "MAN004")]
    return found


def stops(run, manifest):
    found = findings(run, manifest)
    return {
        (finding["code"], finding["path"], finding["severity"]) for finding in found if finding["severity"] != "info"
    }


def measured(text, names, availability):
    manifest = yaml.safe_load(text)
    for name in names.split():
        (manifest["services"] | manifest["externals"])[name]["measured"] = {"availability": availability}
    return manifest


@pytest.mark.tier("ci")
@pytest.mark.parametrize("names", ["web", "stock tax index psp"])
@pytest.mark.parametrize("text", [SHOP, SHOP.replace("slo: 99.9%, ", "")], ids=["objective", "capability"])
def test_no_failure_adds_no_warning(run, text, names):
    before = stops(run, yaml.safe_load(text))
    for bound in ("90", "99.876", "99.91", "99.99"):
        assert stops(run, measured(text, names, f"{bound}..100%")) <= before, bound
    assert stops(run, measured(text, names, "99.5..99.8%")) - before


def test_too_few_requests_hide_nothing(run):
    text = SHOP.replace("psp: {}", "psp: {sla: {availability: 99%}}")
    manifest = measured(text, "web stock psp", "99.876..100%")
    assert stops(run, manifest) == stops(run, yaml.safe_load(text)) > stops(run, yaml.safe_load(SHOP))
    assert "too few requests to measure availability" in " ".join(run(manifest, "slo").split())


@pytest.mark.parametrize(
    ("failures", "requests", "is_open"),
    [(1, 500, True), (3, 2400, True), (9, 2400, False), (5, 100, False), (2, 100_000, False), (100, 99_000, False)],
)
def test_a_few_failures_may_be_chance(failures, requests, is_open):
    """The exact 95% intervals of Poisson: 0.03 to 5.6 for 1, 0.6 to 8.8 for 3, 1.6 to 11.7 for 5, 4.1 to 17 for 9."""
    assert may_be_chance(failures, requests, 0.999) is is_open


@pytest.mark.parametrize(
    ("call", "origin", "severity", "fix"),
    [
        ({}, "measured 10/s on 2026-11-01 over 30d", "info", "only 20% of what they would send"),
        ({"share": "80%"}, "measured 10/s on 2026-11-01 over 30d", "warning", "only 25% of what they would send"),
        ({}, "read notes.txt:1", "warning", "Measure the peak"),
    ],
)
def test_a_measured_load_beats_an_assumed_share(run, call, origin, severity, fix):
    manifest = yaml.safe_load("{archlint: 1, system: {name: shop}, flows: {buy: {entry: web, peak: 50/s}}}")
    manifest["services"] = {"web": {"calls": [{"to": "db", "access": "write", **call}]}}
    manifest["datastores"] = {"db": {"load": {"writes": "10/s"}, "origins": {"load.writes": origin}}}
    [finding] = [finding for finding in findings(run, manifest) if finding["code"] == "MAN030"]
    assert finding["severity"] == severity
    assert fix in finding["remedy"]
