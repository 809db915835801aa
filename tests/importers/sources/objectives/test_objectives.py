"""Objectives of OpenSLO, Sloth and Pyrra: what the golden drafts do not say."""

from __future__ import annotations

import json
from pathlib import Path
from typing import Any

import pytest

from archlint.importers.importing import Imported, SourceRequest, import_sources
from archlint.manifest.loading import load


def imported(source: str, folder: Path, text: str) -> Imported:
    (folder / "slo.yaml").write_text(text)
    found = import_sources([SourceRequest(source, (str(folder / "slo.yaml"),))], "test")
    assert not found.components or load(found.text().encode(), "draft").problems == ()
    return found


SLOTH = "version: prometheus/v1\nservice: shop\nslos:\n"


def test_a_quantile_that_the_manifest_does_not_know_is_said(tmp_path: Path) -> None:
    goal = (
        "- {name: latency, objective: 97, sli: {events: {error_query: 'x_seconds_bucket{le=\"0.4\"}', total_query: x}}}"
    )
    found = imported("sloth", tmp_path, SLOTH + goal)
    assert "its latency target covers 97% of requests" in str(found.remarks[0])
    assert found.finished.data["flows"] == {"use-shop": {"entry": "shop"}}


def test_objects_of_kubernetes(tmp_path: Path) -> None:
    head = (
        "apiVersion: sloth.slok.dev/v1\nkind: PrometheusServiceLevel\nmetadata: {name: shop}\nspec:\n  service: shop\n"
    )
    goal = "  slos: [{name: availability, objective: 99.95, sli: {events: {errorQuery: a, totalQuery: b}}}]\n"
    data = imported("sloth", tmp_path, head + goal).finished.data
    assert data["flows"] == {"use-shop": {"entry": "shop", "slo": {"availability": "99.95%"}}}


@pytest.mark.parametrize(
    ("source", "text"),
    [
        ("sloth", SLOTH + "- 5\n- {name: [a], objective: x}\n- {objective: 990, sli: [a]}"),
        ("sloth", "version: prometheus/v1\nslos: [{name: a, objective: 99}]"),
        ("pyrra", "kind: ServiceLevelObjective\nspec: {indicator: {ratio: 5}, target: {a: b}}"),
        ("pyrra", "kind: ServiceLevelObjective\nmetadata: {name: a}\nspec: {indicator: [a], window: 5, target: '0'}"),
        ("openslo", "apiVersion: openslo/v1\nkind: SLO\nmetadata: 5\nspec: {objectives: [5], timeWindow: {a: b}}"),
        ("openslo", "apiVersion: openslo/v1\nkind: SLO\nmetadata: {name: a}\nspec: {service: b, objectives: 5}"),
        (
            "openslo",
            "- apiVersion: openslo/v1\n  kind: SLO\n  spec: {service: a, indicatorRef: x, objectives: [{target: 2}]}",
        ),
    ],
)
def test_odd_files_are_no_fault(source: str, text: str, tmp_path: Path) -> None:
    imported(source, tmp_path, text)


def test_no_secret_is_printed(tmp_path: Path, printed: Any) -> None:
    file = tmp_path / "slo.yaml"
    file.write_text(
        SLOTH + "- {name: 'https://a:hunter2@b', objective: 99, sli: {raw: {error_ratio_query: 'hunter2'}}}"
    )
    assert "hunter2" not in str(printed("sloth", file))


def read(source: str, folder: Path, document: dict[str, Any]) -> tuple[dict[str, str], list[str]]:
    """What all flows promise, and the notes."""
    found = imported(source, folder, json.dumps(document))
    flows = found.finished.data["flows"].values()
    return {key: value for flow in flows for key, value in flow.get("slo", {}).items()}, list(map(str, found.remarks))


def openslo(name: str, indicator: dict[str, Any], *goals: dict[str, Any], window: str = "") -> dict[str, Any]:
    spec = {"service": "shop", "indicator": {"spec": indicator}, "objectives": goals}
    spec |= {"timeWindow": [{"duration": window}]} if window else {}
    return {"apiVersion": "openslo/v1", "kind": "SLO", "metadata": {"name": name}, "spec": spec}


def pyrra(name: str, indicator: dict[str, Any], **more: str) -> dict[str, Any]:
    spec = {"target": "99", "indicator": indicator, **more}
    return {"kind": "ServiceLevelObjective", "metadata": {"name": name}, "spec": spec}


def sloth(name: str, sli: dict[str, Any]) -> dict[str, Any]:
    return {"version": "prometheus/v1", "service": "shop", "slos": [{"name": name, "objective": 99, "sli": sli}]}


def metric(query: str) -> dict[str, Any]:
    return {"metricSource": {"type": "Prometheus", "spec": {"query": query}}}


AVAILABLE = {"availability": "99%"}
GOOD = {"ratioMetric": {"good": metric('requests_total{code="200"}')}}


@pytest.mark.tier("ci")
@pytest.mark.parametrize("source", ["sloth", "openslo", "pyrra"])
@pytest.mark.parametrize(
    ("name", "query", "expected"),
    [
        ("a", 'requests_total{code=~"5.."}', AVAILABLE),
        ("a", 'request_duration_seconds_count{job="slow-lane", status=~"5.."}[{{.window}}]', AVAILABLE),
        ("a", 'request_duration_seconds_bucket{le="+Inf", code="500"}', AVAILABLE),
        ("a", "SELECT count(*) FROM Transaction WHERE httpResponseCode >= 500", AVAILABLE),
        ("latency-report-availability", 'requests_total{code="500"}', AVAILABLE),
        ("a", 't_seconds_bucket{le="0.25"}', {"latency_p99": "250ms"}),
        ("availability", "t_seconds_bucket{le='0.25', code!~'5..'}", {"latency_p99": "250ms"}),
        ("a", 't_seconds_bucket{route="/{id}", job="{{ .job }}", le = "0.25"}', {"latency_p99": "250ms"}),
        ("a", 't_seconds_bucket{job="a_ms_b", le=~"0\\\\.25"}', {"latency_p99": "250ms"}),
        ("a", 't_milliseconds_bucket{le=~"250|250.0"}', {"latency_p99": "250ms"}),
        ("a", 't_ms_bucket{le=~"250(\\\\.0)?"}', {"latency_p99": "250ms"}),
        ("a", 't_microseconds_bucket{le="2.5e+05"}', {"latency_p99": "250ms"}),
        ("a", '{"t.seconds_bucket", le="0.25"}', {"latency_p99": "250ms"}),
        ("a", 't_seconds_bucket{le="+Inf"} - t_seconds_bucket{le="0.25"}', {"latency_p99": "250ms"}),
        ("a", "1 - histogram_fraction(0, 0.25, rate(t_seconds[5m]))", {"latency_p99": "250ms"}),
        ("a", 't_bucket{le="250"}', {}),
        ("a", 't_seconds_bucket{le=~"1.."}', {}),
        ("a", 't_seconds_bucket{le!="1"}', {}),
        ("a", 't_seconds_bucket{le="0.1"} + t_seconds_bucket{le="0.4"}', {}),
        ("a", 'response_size_bytes_bucket{le="1000"}', {}),
        ("a", 'consumer_lag_seconds_bucket{le="60"}', {}),
        ("a", 'histogram_quantile(0.99, rate(t_bucket{code="200"}[5m])) > bool 0.5', {}),
        ("errors", 't{quantile="0.99"} > 0.5', {}),
        ("a", 'slow_requests_total{code="200"}', {}),
        ("a", 'requests_total{result="slow"}', {}),
        ("latency", 'requests_total{status="bad"}', {}),
        ("checkoutP99", "job:errors:ratio", {}),
        ("under-300ms", "job:errors:ratio", {}),
        ("response-time", "job:errors:ratio", {}),
        ("latency-error-budget", "job:errors:ratio", {}),
        ("freshness", "job:errors:ratio", {}),
        ("a", 'over_limit_total{status="200"}', {}),
        ("a", 'over_limit_total{code=~"2..|3.."}', {}),
        ("a", 'requests_total{code!="200"}', AVAILABLE),
        ("a", 'requests_total - requests_total{code="200"}', AVAILABLE),
        ("a", 'requests_total{result="late"}', {}),
        ("a", "job:response_time_errors:ratio", {}),
        ("a", "status:200 AND took:[0 TO 300]", {}),
    ],
)
def test_a_latency_is_never_read_as_an_availability(
    source: str, name: str, query: str, expected: dict[str, str], tmp_path: Path
) -> None:
    document = {
        "sloth": sloth(name, {"raw": {"error_ratio_query": query}}),
        "openslo": openslo(name, {"ratioMetric": {"rawType": "failure", "raw": metric(query)}}, {"target": 0.99}),
        "pyrra": pyrra(name, {"ratio": {"errors": {"metric": query}}}),
    }[source]
    promised, notes = read(source, tmp_path, document)
    assert promised == expected
    assert len(notes) == (not expected)


@pytest.mark.parametrize(
    ("source", "document", "expected"),
    [
        ("sloth", sloth("a", {"plugin": {"id": "common/http/availability"}}), AVAILABLE),
        ("sloth", sloth("a", {"plugin": {"id": "common/http/latency", "options": {"bucket": "300"}}}), {}),
        ("sloth", sloth("a", {"plugin": {"id": "ours"}}), {}),
        ("sloth", sloth("a", {"events": {"error_query": "x", "total_query": "y"}}), {}),
        ("sloth", sloth("latency", {}), {}),
        ("sloth", sloth("checkout", {}), {}),
        ("sloth", sloth("checkout-availability", {}), AVAILABLE),
        ("openslo", openslo("a", GOOD, {"target": 0.99}), AVAILABLE),
        ("openslo", openslo("a", GOOD, {"target": 0.99, "displayName": "Faster than 300ms"}), {}),
        ("pyrra", pyrra("a", {"latency": {"success": {"metric": 'fine_total{code="200"}'}}}), {}),
        ("pyrra", pyrra("a", {"latencyNative": {"latency": "200ms"}}), {"latency_p99": "200ms"}),
        ("pyrra", pyrra("a", {"bool_gauge": {"metric": "probe_success"}}), AVAILABLE),
        ("pyrra", pyrra("a", {"bool_gauge": {"metric": "is_fast"}}), {}),
        ("openslo", openslo("a", {"thresholdMetric": metric("t_seconds")}, {"target": 0.99}), {}),
        ("openslo", openslo("a", {"thresholdMetric": metric("t_seconds * 1000")}, {"target": 0.99, "value": 5}), {}),
        (
            "openslo",
            openslo("a", {"thresholdMetric": metric('t_ms{quantile="0.9"}')}, {"target": 0.99, "value": 80}),
            {"latency_p90": "80ms"},
        ),
        (
            "openslo",
            openslo(
                "a", {"thresholdMetric": metric("t_ms")}, {"target": 0.5, "value": 9}, {"target": 0.9, "value": 80}
            ),
            {"latency_p50": "9ms", "latency_p90": "80ms"},
        ),
    ],
)
def test_other_shapes_of_indicators(source: str, document: Any, expected: dict[str, str], tmp_path: Path) -> None:
    promised, notes = read(source, tmp_path, document)
    assert promised == expected
    assert len(notes) == (not expected)


@pytest.mark.parametrize(
    ("text", "window"), [("1w3d", "10d"), ("720h", "30d"), ("1d12h", "36h"), ("1y", "365d"), ("P30D", ""), ("0d", "")]
)
def test_a_window_is_read_or_named(text: str, window: str, tmp_path: Path) -> None:
    promised, notes = read("pyrra", tmp_path, pyrra("a", {"ratio": {"errors": {"metric": "x"}}}, window=text))
    assert promised.get("window", "") == window
    assert any(text in note for note in notes) == (not window)
