"""Load tests for k6 1: https://grafana.com/docs/k6/latest/using-k6/scenarios/.

One script sends all flows of a system at once, each at its own rate: a uniform load hits no cache and no hot key as
production does. Thresholds are the objectives, and end the test when they are missed.
"""

from __future__ import annotations

import json
import math
from typing import Any

from archlint.analysis.analyses import Analyses
from archlint.queries.obligations.answer import ObligationRow
from archlint.queries.obligations.limits import LOAD_SECONDS, PassCriteria
from archlint.system.elements import System, stated

RAMP = 600
"""Seconds in which the load rises to its peak."""

_SCRIPT = """\
// Load test for '%(system)s'. Runs each flow at its peak rate from the manifest, including surge.
// Run: k6 run -e TARGET=https://staging.example.com %(name)s
// After the first minute, the test aborts as soon as an SLO threshold is crossed.
import http from 'k6/http';

const TARGET = __ENV.TARGET || 'http://localhost:8080';
// Put your real requests in FLOWS. {key} is drawn from KEYS keys, with a few hot ones (Zipf, exponent 1).
const KEYS = Number(__ENV.KEYS || %(keys)d);
const FLOWS = %(flows)s;
const CLAIMS = %(claims)s;

export const options = %(options)s;

export function send() {
  const flow = __ENV.FLOW;
  const { method, path, body } = FLOWS[flow];
  const key = Math.floor(Math.pow(KEYS + 1, Math.random()));
  const filled = (text) => text.split('{key}').join(key);
  http.request(method, TARGET + filled(path), body ? filled(body) : null, { tags: { flow, name: flow } });
}

export function handleSummary(data) {
  const summary = { ...data, archlint: { ...CLAIMS, ended: new Date().toISOString() } };
  return { 'summary.json': JSON.stringify(summary, null, 1), stdout: 'wrote summary.json\\n' };
}
"""


def script(system: System, rows: list[ObligationRow], name: str, analyses: Analyses) -> str:
    """Return a k6 script that sends all flows of a system at their peak, with the objectives as thresholds.

    Flows without an objective are sent too, because they use capacity. Names of flows enter the script only as JSON.
    """
    rates = {flow.name: flow.spec.peak * analyses.surges.of(flow) for flow in system.flows.values() if flow.spec.peak}
    limits = {row.obligation.at.name: row.obligation.limits for row in rows if row.obligation.limits}
    requests = {flow: {"method": "GET", "path": f"/{flow}?key={{key}}"} for flow in rates}
    key_counts = [
        stated(part.spec, field)
        for part in system.components.values()
        for field in ("keys", "partition_key.cardinality")
    ]
    total = sum(rates.values())
    options = _options(rates, limits)
    proves = [{"file": file, "path": path} for file, path in dict.fromkeys((row.file, row.path) for row in rows)]
    return _SCRIPT % {
        "system": system.name,
        "name": name,
        "keys": max((float(count) for count in key_counts if isinstance(count, float | int)), default=100_000),
        "flows": _json(requests),
        "claims": _json({"proves": proves, "fingerprint": rows[0].obligation.fingerprint, "rate": total, "ramp": RAMP}),
        "options": _json(options),
    }


def _options(rates: dict[str, float], limits: dict[str, PassCriteria]) -> dict[str, Any]:
    """Return the k6 scenarios and thresholds, given the requests per second and the pass criteria of each flow."""
    scenarios = {}
    for index, (flow, rate) in enumerate(rates.items()):
        scenarios[f"flow_{index}"] = _scenario(flow, rate, limits.get(flow, PassCriteria()))
    thresholds = {}
    for flow in sorted(limits):
        thresholds.update(_thresholds(flow, limits[flow]))
    # A generator that drops over 1% of its requests doesn't test the intended rate.
    thresholds["dropped_iterations"] = [_abort(f"rate<{sum(rates.values()) / 100:.6f}")]
    return {"scenarios": scenarios, "thresholds": thresholds}


def _scenario(flow: str, rate: float, limits: PassCriteria) -> dict[str, Any]:
    """Return the k6 scenario of a flow: ramp up to `rate` requests a second, hold, and ramp down in 5 minutes."""
    # k6 needs a whole number, so a low rate is given per minute.
    unit, count = ("1s", rate) if rate >= 10 else ("1m", rate * 60)
    target = max(1, math.ceil(count))
    longest = max((seconds for _, seconds in limits.latencies), default=1.0)
    # Twice the requests in flight (Little's law).
    users = max(10, math.ceil(rate * longest * 2))
    return {
        "executor": "ramping-arrival-rate",
        "exec": "send",
        "env": {"FLOW": flow},
        "startRate": 0,
        "timeUnit": unit,
        "preAllocatedVUs": users,
        "maxVUs": users * 4,
        "stages": [
            {"duration": f"{RAMP // 60}m", "target": target},
            {"duration": f"{LOAD_SECONDS // 3600}h", "target": target},
            {"duration": "5m", "target": 0},
        ],
    }


def _thresholds(flow: str, limits: PassCriteria) -> dict[str, list[dict[str, Any]]]:
    """Return the k6 thresholds for a flow's error rate and latencies."""
    tag = f"{{flow:{flow}}}"
    max_error_rate = max(1e-9, 1 - limits.success)  # `rate<0` could never pass
    error_threshold = f"rate<{max_error_rate:.9f}".rstrip("0")
    thresholds = {f"http_req_failed{tag}": [_abort(error_threshold)]}
    if limits.latencies:
        thresholds[f"http_req_duration{tag}"] = [
            _abort(f"p({percentile:g})<{seconds * 1000:.10g}") for percentile, seconds in limits.latencies
        ]
    return thresholds


def _abort(threshold: str) -> dict[str, Any]:
    """Return a k6 threshold that aborts the test when it is crossed, after the first minute."""
    return {"threshold": threshold, "abortOnFail": True, "delayAbortEval": "1m"}


def _json(value: Any) -> str:
    return json.dumps(value, indent=2, ensure_ascii=True)
