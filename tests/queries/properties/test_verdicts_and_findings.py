"""`slo` calls no target met that a warning of `check` says is missed, and a finding on another flow changes nothing.

Each system has two flows that share only a broker. The expected verdicts come from the codes and paths in the JSON of
`check`, and from a table in this file, not from the traits that `slo` reads.
"""

import json
import random

import pytest

COMPLETION = {"completion"}
ALL_TARGETS = {"availability", "full answers", "latency", "completion"}
BEHIND_QUEUE = {
    *("LAW027", "LAW028", "LAW080", "LAW125", "LAW133", "LAW134", "LAW137", "LIM170"),
    *("OPS080", "OPS081", "PAT140", "PRM032", "PRM075", "PRM076"),
}
AT_RISK = {
    **{(code, part): COMPLETION for code in BEHIND_QUEUE for part in ("worker", "jobs", "store", "render")},
    ("PRM076", "web"): COMPLETION,
    ("LIM170", "db"): ALL_TARGETS,
    ("LAW042", "lock"): ALL_TARGETS,
    ("LAW060", "web"): {"latency"},
    ("LAW130", "extras"): {"full answers"},
}
"""The targets that a warning puts at risk, by its code and the first part that its path names."""


def healthy_parts(name, peak):
    spread = {"replicas": 9, "zones": ["a", "b", "c"]}
    slo = {"availability": "99%", "full_answers": "99%", "latency_p99": "500ms", "completion": "10m"}
    web_calls = [
        {"to": f"{name}-db", "access": "write", "timeout": "1s"},
        {"to": f"{name}-extras", "required": False, "timeout": "100ms"},
    ]
    return {
        "flow": {"entry": f"{name}-web", "peak": f"{peak}/s", "mean": f"{0.9 * peak}/s", "slo": slo},
        "web": {
            **spread,
            "latency": {"p99": "300ms"},
            "calls": web_calls,
            "publishes": [{"to": f"bus/{name}-jobs", "share": "100%", "via": "outbox"}],
        },
        "worker": {
            **spread,
            "consumes": [{"from": f"bus/{name}-jobs", "per_instance": f"{peak}/s", "dedupe": "natural"}],
            "calls": [{"to": f"{name}-render", "timeout": "1s"}, {"to": f"{name}-store", "access": "write"}],
        },
        "render": dict(spread),
        "extras": dict(spread),
        "db": {"technology": "dynamodb"},
        "store": {"technology": "dynamodb"},
        "jobs": {"retention": "4d"},
        "lock": {"store": f"{name}-db", "holders": [f"{name}-web"], "rate": "1/s", "hold": "10ms"},
    }


def mutations(peak, tightness):
    """Return (part, fields) edits. Most of them only do harm with a `tightness` above 1."""

    def rate(share):
        return f"{peak * share / tightness:.1f}/s"

    hot_key = {"partition_key": {"name": "id", "hottest": f"{min(1.0, 1000 * tightness / peak):.1%}"}}
    return [
        [("worker", {"replicas": 4, "zones": ["a", "b"]}), ("consume", {"per_instance": rate(0.45)})],
        [("worker", {"replicas": {"min": 2, "max": 6}}), ("consume", {"per_instance": rate(0.225)})],
        [("worker", {"replicas": 3, "zones": None}), ("consume", {"per_instance": rate(0.45)})],
        [("render", {"capacity": {"per_replica": rate(1 / 6)}})],
        [("render", {"replicas": 3, "zones": None, "capacity": {"per_replica": rate(0.5)}})],
        [("extras", {"capacity": {"per_replica": rate(1 / 9 if tightness > 1 else 1)}})],
        [("store", hot_key)],
        [("db", hot_key)],
        [("lock", {"rate": "100/s", "hold": f"{10 * tightness if tightness > 1 else 1}ms"})],
        [("jobs", {"ordering": "total"}), ("consume", {"lease": f"{60 * tightness}s", "max_deliveries": 10})],
        [("jobs", {"retention": f"{600 / tightness:.0f}s"})],
        [("consume", {"commit": "before-work"})],
        [("consume", {"max_deliveries": 3, "lease": "30s", "dead_letter": "none"})],
        [("publish", {"via": None, "on_failure": "drop"})],
        [("render", {"latency": {"p50": "1ms"}}), ("db", {"latency": {"p50": "20ms"}}), ("call", {"per_request": 40})],
    ]


def mutate(parts, edits):
    entries = {
        "consume": parts["worker"]["consumes"][0],
        "publish": parts["web"]["publishes"][0],
        "call": parts["web"]["calls"][0],
    }
    for part, fields in edits:
        spec = (parts | entries)[part]
        spec.update(fields)
        for field in [field for field, value in fields.items() if value is None]:
            del spec[field]


def manifest_of(flows):
    def section(*kinds):
        return {f"{name}-{kind}": parts[kind] for name, parts in flows.items() for kind in kinds}

    manifest = {
        "archlint": 1,
        "system": {"name": "shop"},
        "flows": {name: parts["flow"] for name, parts in flows.items()},
        "services": section("web", "worker", "render", "extras"),
        "datastores": section("db", "store"),
        "brokers": {"bus": {"topics": section("jobs")}},
        "locks": section("lock"),
    }
    return json.dumps(manifest)


def met_targets(flow):
    # JSON has no verdict on full answers, only their range and what puts them at risk.
    is_degraded = any(finding["target"] == "full answers" for finding in flow.get("findings", ()))
    verdicts = {
        "availability": flow["met"],
        "full answers": flow["full"][0] >= flow["full_answers"]
        and not (is_degraded or flow["throttled"] or flow["saturated"]),
        "latency": flow["latencies"][0]["met"],
        "completion": flow["completion"]["met"],
    }
    return {target for target, met in verdicts.items() if met}


def targets_at_risk(report):
    at_risk = set()
    for finding in report["findings"]:
        _, _, rest = finding["path"].partition("buy-")
        parts = (
            targets for (code, part), targets in AT_RISK.items() if code == finding["code"] and rest.startswith(part)
        )
        if finding["severity"] != "info":
            at_risk.update(*parts)
    return at_risk


KINDS = len(mutations(1, 1))


@pytest.mark.tier("ci", one_in=3)
@pytest.mark.parametrize("seed", range(4 * KINDS))
def test_no_target_is_met_that_a_warning_says_is_missed(ask, seed):
    rng = random.Random(seed)
    peak = rng.randrange(1500, 2500)
    flows = {"buy": healthy_parts("buy", peak), "other": healthy_parts("other", peak)}
    # Each kind of harm occurs alone once, and then with random sizes and a second edit.
    is_alone = seed < KINDS
    mutate(flows["buy"], mutations(peak, 1.25 if is_alone else rng.uniform(0.7, 1.45))[seed % KINDS])
    if not is_alone:
        mutate(flows["buy"], rng.choice(mutations(peak, rng.uniform(0.5, 1.2))))
    manifest = manifest_of(flows)

    at_risk = targets_at_risk(ask(manifest, "check"))
    met = {flow["flow"]: met_targets(flow) for flow in ask(manifest, "slo")["flows"]}
    assert at_risk or not is_alone
    assert met["buy"] & at_risk == set()
    assert met["other"] == ALL_TARGETS
