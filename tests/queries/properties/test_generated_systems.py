"""Over generated manifests: the commands agree with each other, and equal facts give equal findings."""

from __future__ import annotations

import copy
import datetime
import json
import random
from collections.abc import Callable, Iterator
from functools import cache
from typing import Any

import pytest

from archlint.analysis.analyses import Analyses
from archlint.analysis.cascades.cascade import Loss
from archlint.cli.main import main
from archlint.engine.registration import load_registry
from archlint.knowledge.catalogue import Catalogue
from archlint.manifest.loading import load
from archlint.queries.cost import cost
from archlint.queries.impact import AffectedFlow, impact
from archlint.queries.slo import objectives
from archlint.system.elements import Component
from archlint.system.workspace import link
from archlint.testing import lint
from tests.support.tight_systems import OPTIONAL, ZONES, tight_system

pytestmark = pytest.mark.tier("ci")

Manifest = dict[str, Any]

SEEDS = range(40)
SERVICES = ("web", "orders", "prices")
LATENCY_CHECKS = ("LAW060", "LAW061", "LAW063", "LAW071", "PAT070")

registry = cache(load_registry)


def some(rng: random.Random, chance: float, **choices: list[Any]) -> dict[str, Any]:
    """Each field with that chance, and with one of its values."""
    return {field: copy.deepcopy(rng.choice(values)) for field, values in choices.items() if rng.random() < chance}


def generated_call(rng: random.Random, target: str, *, at_entry: bool) -> dict[str, Any]:
    call = {"to": target, "access": "read" if target == "hot" else rng.choice(["read", "read", "write"])}
    call |= some(rng, 0.3, share=["10%", "50%"], per_request=[2, 3], stage=[1], through=[["mesh"]])
    call |= some(rng, 0.6, timeout=["50ms", "2s", "none"])
    call |= some(rng, 0.3, retries=[{"attempts": 3, "backoff": "fixed", "base": "10ms", "jitter": "full"}])
    call |= some(rng, 0.1, required=[False], every=["1m"], fallback=[{"use": "default"}, {"use": "none"}])
    if at_entry:
        call |= some(rng, 0.4, **{"in": [["buy"], ["browse"]]})
    if target == "db" and call["access"] == "read":
        call |= some(rng, 0.5, reads_from=["replicas", "any"])
    return call


def generated(seed: int) -> Manifest:
    """Two flows enter `web`; each service calls some of what comes after it. Only `buy` promises anything."""
    rng = random.Random(seed)

    def placed(*times: str) -> dict[str, Any]:
        return {"zones": [rng.choice(["eu-a", "eu-a", "us-a"])], **some(rng, 0.9, latency=[{"p999": t} for t in times])}

    services: dict[str, Any] = {}
    for position, name in enumerate(SERVICES):
        targets = rng.sample([*SERVICES[position + 1 :], "db", "hot", "bank"], rng.randint(1, 3))
        services[name] = {
            "replicas": rng.randint(1, 3),
            "zones": ["eu-a"],
            "cost": "100 USD/month",
            "calls": [generated_call(rng, target, at_entry=name == "web") for target in targets],
            **some(rng, 0.4, capacity=[{"concurrency": 20, "service_time": time} for time in ("20ms", "150ms")]),
        }
    services["web"]["operations"] = {"pay": some(rng, 0.5, share=["50%"]), "look": {}}
    services["web"]["publishes"] = [
        {"to": "bus/sold", **some(rng, 0.6, share=["10%"], rate=["5/s"], **{"in": [["buy"]]})}
    ]
    store = {"technology": "postgresql", "nodes": 1, "cost": "300 USD/month"}
    promise = {"availability": "99.9%", "latency_p99": "100ms"}
    return {
        "archlint": 1,
        "system": {"name": "shop"},
        "topology": {
            "regions": {"eu": {"zones": ["eu-a"]}, "us": {"zones": ["us-a"]}},
            "links": [{"between": ["eu", "us"], "rtt": rng.choice(["40ms", "150ms"])}],
        },
        "services": services,
        "datastores": {"db": store | placed("2ms", "20ms"), "copy": store | placed("2ms") | {"replica_of": "db"}},
        "caches": {
            "hot": {"backed_by": "db", "hit_ratio": "90%", **placed("1ms"), **some(rng, 0.5, on_error=["pass-through"])}
        },
        "externals": {"bank": {"measured": {"availability": "99%"}, "latency": {"p999": rng.choice(["9ms", "80ms"])}}},
        "networks": {"mesh": {"kind": "sidecar", "latency": {"p99": rng.choice(["1ms", "60ms"])}}},
        "brokers": {"bus": {"cost": "900 USD/month", "measured": {"availability": "99%"}, "topics": {"sold": {}}}},
        "flows": {
            "buy": {"entry": "web", "operation": "pay", "peak": "50/s", "mean": "10/s", "slo": promise},
            "browse": {"entry": "web", "operation": "look", "peak": "50/s", "mean": "10/s"},
        },
    }


def calls_of(manifest: Manifest) -> Iterator[dict[str, Any]]:
    return (call for service in manifest["services"].values() for call in service.get("calls", ()))


def findings(manifest: Manifest, *select: str) -> list[Any]:
    report = lint(json.dumps(manifest), select=select or ("ALL",), registry=registry())
    assert not report.faults
    assert not [finding for finding in report.findings if finding.code <= "MAN006" and finding.code >= "MAN001"]
    return list(report.findings)


def analysed(manifest: Manifest) -> tuple[Analyses, dict[str, Component]]:
    systems = link([load(json.dumps(manifest).encode(), "shop.yaml")]).systems
    return Analyses(systems, Catalogue(), datetime.date(2026, 11, 15)), systems["shop"].components


def after_losing(analyses: Analyses, component: Component) -> dict[str, AffectedFlow]:
    return {found.flow: found for found in impact(analyses, Loss((component,))).flows}


def promise_of_buy(analyses: Analyses) -> Any:
    return next(flow for flow in objectives(analyses).flows if flow.flow == "buy")


@cache
def usual_promise(seed: int) -> Any:
    return promise_of_buy(analysed(generated(seed))[0])


def test_slo_does_not_say_meets_where_a_check_reports_the_latency() -> None:
    verdicts = []
    for seed in range(3 * len(SEEDS)):
        reported = bool(findings(generated(seed), *LATENCY_CHECKS))
        (latency,) = usual_promise(seed).latencies
        assert not (reported and latency.met), seed
        verdicts.append((reported, latency.met))
    assert {(True, False), (True, None), (False, True)} <= set(verdicts)


def test_what_a_finding_calls_needed_touches_the_flow_when_it_is_lost() -> None:
    named = 0
    for seed in SEEDS:
        promising = generated(seed)
        requiring = generated(seed)
        del requiring["flows"]["buy"]["slo"]
        requiring["flows"]["buy"]["requires"] = ["FaultTolerance"]
        analyses, components = analysed(promising)
        # A store that the flow does not need is judged by itself, and its finding names no flow.
        points = [finding for finding in findings(promising, "LAW120") if "buy" in finding.message]
        reported = [components[finding.component] for finding in (*points, *findings(requiring, "CAP010"))]
        named += len(reported)
        needed = analyses.requests.needed_by([analyses.systems["shop"].flows["buy"]])
        for component in dict.fromkeys([*reported, *needed]):
            assert after_losing(analyses, component)["buy"].failing > 0, (seed, component)
    assert named > len(SEEDS)


def test_what_required_requests_load_touches_the_flow_when_it_is_lost() -> None:
    loaded = set()
    for seed in SEEDS:
        manifest = generated(seed)
        manifest["flows"]["browse"] |= {"peak": "0/s", "mean": "0/s"}
        del manifest["services"]["web"]["publishes"]
        for call in calls_of(manifest):
            for field in ("required", "every", "fallback"):
                call.pop(field, None)
        analyses, components = analysed(manifest)
        for name, component in components.items():
            if analyses.load.at_least(component):
                assert after_losing(analyses, component)["buy"].state != "untouched", (seed, name)
                loaded.add(name)
    assert loaded >= {*SERVICES, "db", "copy", "hot", "bank", "mesh"}


def test_a_higher_hit_ratio_never_adds_load() -> None:
    for seed in SEEDS:
        manifest = generated(seed)
        loads = []
        manifest["services"]["web"]["calls"] += [
            {"to": "hot", "access": "read"},
            {"to": "db", "access": "read", "share": random.Random(seed).choice(["10%", "50%"])},
        ]
        for ratio in (0, 49, 50, 51, 89, 90, 91, 100):
            manifest["caches"]["hot"]["hit_ratio"] = f"{ratio}%"
            analyses, components = analysed(manifest)
            loads.append(round(analyses.load.at_least(components["db"]), 6))
        assert loads == sorted(loads, reverse=True), seed
        assert loads[0] > loads[-1]


def one_more_instance(manifest: Manifest, seed: int) -> None:
    manifest["services"][SERVICES[seed % len(SERVICES)]]["replicas"] += 1


def one_more_store(manifest: Manifest, seed: int) -> None:
    manifest["datastores"]["second"] = manifest["datastores"]["copy"]


@pytest.mark.parametrize("add", [one_more_instance, one_more_store])
def test_one_more_replica_never_lowers_availability(add: Callable[[Manifest, int], None]) -> None:
    gains = []
    for seed in SEEDS:
        manifest = generated(seed)
        before = usual_promise(seed).expected
        add(manifest, seed)
        gains += [now - then for now, then in zip(promise_of_buy(analysed(manifest)[0]).expected, before, strict=True)]
        assert min(gains) > -1e-12, seed
    assert max(gains) > 0


def answers(manifest: Manifest) -> dict[object, float | None]:
    analyses, components = analysed(manifest)
    promise = promise_of_buy(analyses)
    found: dict[object, float | None] = dict(enumerate(promise.expected))
    found |= {"least": promise.latencies[0].least, "most": promise.latencies[0].most}
    found |= {("cost", price.flow): price.month for price in cost(analyses).systems[0].flows}
    for name, component in components.items():
        found["load", name] = analyses.load.at_least(component)
        found |= {(name, flow.flow): flow.failing for flow in impact(analyses, Loss((component,))).flows}
    return found


def by_operation(manifest: Manifest) -> None:
    for send in (*manifest["services"]["web"]["calls"], *manifest["services"]["web"]["publishes"]):
        if "in" in send:
            send["in"] = [manifest["flows"][name]["operation"] for name in send["in"]]


def test_naming_a_flow_or_its_only_operation_gives_the_same_answers() -> None:
    changed = 0
    for seed in SEEDS:
        manifest = generated(seed)
        by_operation(manifest)
        if manifest != generated(seed):
            assert answers(manifest) == pytest.approx(answers(generated(seed))), seed
            changed += 1
    assert changed > len(SEEDS) / 2


def test_a_hard_publish_fails_as_many_requests_as_a_hard_call() -> None:
    for seed in SEEDS:
        rng = random.Random(seed)
        manifest = generated(seed)
        scope = {"share": f"{rng.randint(1, 99)}%", **some(rng, 0.5, **{"in": [["buy"], ["pay"], ["look"]]})}
        manifest["externals"]["mail"] = {}
        manifest["services"]["web"]["calls"].append({"to": "mail", **scope})
        manifest["services"]["web"]["publishes"] = [{"to": "bus/sold", **scope}]
        analyses, components = analysed(manifest)
        by_call = after_losing(analyses, components["mail"])
        by_publish = after_losing(analyses, components["bus"])
        for flow in manifest["flows"]:
            assert by_publish[flow].failing == pytest.approx(by_call[flow].failing), seed


def per_try_timeout(manifest: Manifest) -> None:
    for call in calls_of(manifest):
        if "retries" in call and call.get("timeout", "none") != "none":
            call["retries"]["per_try_timeout"] = call.pop("timeout")


def any_of_one(manifest: Manifest) -> None:
    for call in calls_of(manifest):
        call["any_of"] = [call.pop("to")]


def zero_timeout(manifest: Manifest) -> None:
    for call in calls_of(manifest):
        if call.get("timeout") == "none":
            call["timeout"] = 0


def short_fallback(manifest: Manifest) -> None:
    for call in calls_of(manifest):
        if call.get("fallback") == {"use": "none"}:
            call["fallback"] = "none"


def verdicts(manifest: Manifest) -> list[tuple[str, int, str]]:
    return sorted((found.code, found.severity, found.component or "") for found in findings(manifest))


@cache
def usual_verdicts(seed: int) -> list[tuple[str, int, str]]:
    return verdicts(generated(seed))


@pytest.mark.tier("ci", one_in=3)
@pytest.mark.parametrize("respell", [per_try_timeout, any_of_one, zero_timeout, short_fallback, by_operation])
def test_equal_facts_give_equal_findings(respell: Callable[[Manifest], None]) -> None:
    changed = 0
    for seed in SEEDS:
        manifest = generated(seed)
        respell(manifest)
        if manifest != generated(seed):
            assert verdicts(manifest) == usual_verdicts(seed), seed
            changed += 1
    assert changed > 5


TIGHT_SEEDS = range(12)
ZONE_LOSSES = [f"--zone={zone}" for zone in ZONES]
WRITTEN_OUT = ("--set=services.cart.publishes[q/orders].share=100%", "--set=services.worker.calls[db].share=100%")
PROSE = ("notes", "assumptions", "assumed_loads", "estimated", "not_compared", "open", "missing")
"""The keys that say what is assumed or missing."""


@pytest.fixture
def run(tmp_path, capsys):
    """Return a function that runs a command on a tight system, and returns its JSON with the exit code."""

    def result_of(seed: int, command: str, *options: str) -> dict[str, Any]:
        path = tmp_path / "archlint.yaml"
        path.write_text(json.dumps(tight_system(seed)))
        code = main([command, str(path), "--isolated", "--today=2027-01-01", "--format=json", *options])
        return json.loads(capsys.readouterr().out) | {"exit": code}

    return result_of


def without_prose(value: Any) -> Any:
    if isinstance(value, dict):
        return {key: without_prose(item) for key, item in value.items() if key not in PROSE}
    return list(map(without_prose, value)) if isinstance(value, list) else value


def failing_flows(result: dict[str, Any]) -> list[dict[str, Any]]:
    return [flow for flow in result["flows"] if flow["state"] in ("down", "partly down")]


@pytest.mark.parametrize(
    "query",
    [
        ("impact",),
        ("impact", "--down=hot"),
        ("impact", "--down=worker:2"),
        ("impact", "--zone=a"),
        ("impact", "--slow=db"),
        ("headroom", "--after=zone-loss"),
        ("slo",),
    ],
    ids=" ".join,
)
def test_writing_out_an_assumed_rate_changes_no_state_or_number(run, query) -> None:
    for seed in TIGHT_SEEDS:
        assert without_prose(run(seed, *query)) == without_prose(run(seed, *query, *WRITTEN_OUT)), seed


def test_the_zone_gate_fails_if_impact_takes_down_a_flow_and_otherwise_nothing_is_stopped(run) -> None:
    verdicts = set()
    for seed in TIGHT_SEEDS:
        for level in ("--fail-on=error", "--fail-on=warning"):
            zones = [run(seed, "impact", zone, level) for zone in ZONE_LOSSES]
            gate = run(seed, "headroom", "--after=zone-loss", level)
            with_failures = [zone for zone in zones if failing_flows(zone)]
            assert gate["exit"] >= max((zone["exit"] for zone in with_failures), default=0), seed
            assert set(gate["stopped"]) == {cause["component"] for zone in zones for cause in zone["causes"]}, seed
            verdicts.add((bool(with_failures), bool(gate["stopped"])))
    assert verdicts == {(True, True), (True, False), (False, False)}


def worst_shares(result: dict[str, Any]) -> dict[str, float]:
    """Return each flow's highest failing share at any moment of the outage."""
    shares: dict[str, float] = {}
    for flow in (*result["flows"], *(flow for stage in result["timeline"] for flow in stage["flows"])):
        shares[flow["flow"]] = max(flow["at_most"], shares.get(flow["flow"], 0.0))
    return shares


@pytest.mark.parametrize("loss", ["--slow=front:1", "--down=front:2", "--zone=a"])
def test_filling_in_an_autoscaling_target_never_exceeds_a_bound(run, loss) -> None:
    compared = 0
    for seed in TIGHT_SEEDS:
        front = tight_system(seed)["services"]["front"]
        if isinstance(front["replicas"], int) or "autoscaling" in front:
            continue
        bounds = worst_shares(run(seed, "impact", loss))
        for target in ("20%", "45%", "70%", "100%"):
            filled_in = worst_shares(run(seed, "impact", loss, f"--set=services.front.autoscaling.target={target}"))
            assert all(share <= bounds[flow] + 1e-9 for flow, share in filled_in.items()), (seed, target)
        compared += 1
    assert compared >= 3


def test_a_component_that_no_flow_needs_is_never_a_cause(run) -> None:
    overloaded = set()
    for seed in TIGHT_SEEDS:
        blamed = {flow["by_load_on"] for loss in run(seed, "impact")["sets"] for flow in loss["flows"]}
        for loss in ("--down=db", *ZONE_LOSSES):
            result = run(seed, "impact", loss)
            blamed.update(cause["component"] for cause in result["causes"])
            blamed.update(flow["path"][-1] for flow in failing_flows(result))
            overloaded.update(failed["component"] for failed in result["failed"])
        assert blamed.isdisjoint(OPTIONAL), seed
    assert "hints" in overloaded


def test_the_suggested_capacities_end_the_overloads_that_impact_shows(run) -> None:
    codes = set()
    for seed in TIGHT_SEEDS:
        options = ["--set=datastores.db.failover.automatic=true"]
        for finding in run(seed, "check", "--select=PRM112,LAW125,LAW027", *options)["findings"]:
            more_capacity = finding["fixes"][-1 if finding["code"] == "PRM112" else 0]
            options += [f"--set={edit['path']}={edit['value']}" for edit in more_capacity["edits"]]
            codes.add(finding["code"])
        for loss in ("--down=hot", *ZONE_LOSSES):
            # With the rates written out, `impact` can't overlook any load.
            result = run(seed, "impact", loss, *options, *WRITTEN_OUT)
            assert (result["failed"], result["behind"]) == ([], []), (seed, loss)
    assert codes == {"PRM112", "LAW125", "LAW027"}
