"""What holds of all checks, over the risky fixtures and generated manifests, each with one fact changed.

1. A worse fact never gets a milder verdict.
2. Equal facts get equal findings.
3. A fact that mitigates nothing hides nothing.
4. A printed value removes its finding, and adds none that is as bad. A Fix names each finding that its figures add.
5. Accepting one risk hides no other.
6. A second copy or provider adds no finding that is worse than what the single one had.

`make test` draws a few cases of each change, and the long tests many more. fixtures/sweeps/properties.tsv lists the
exceptions.
"""

from __future__ import annotations

import copy
import datetime
import json
import random
import re
import zlib
from collections import Counter
from collections.abc import Callable, Iterable, Iterator, Sequence
from functools import cache
from pathlib import Path
from typing import Any, NamedTuple

import pytest
import yaml
from msgspec.structs import replace

from archlint.editing.advice import quick_fixes
from archlint.editing.edits import edited
from archlint.engine.configuration.settings import uniform_settings
from archlint.engine.findings.manifest_errors import MANIFEST_ERRORS
from archlint.engine.findings.results import Report, ReportedFinding
from archlint.engine.linting import check_sources
from archlint.engine.registration import load_registry
from archlint.engine.reporting.causes import distinct_findings
from archlint.engine.request import Request
from archlint.engine.session import run
from archlint.files.discovery import Source
from archlint.manifest.text.reader import read
from archlint.manifest.text.tree import TreeCopy
from archlint.plugin import Check, Severity
from archlint.testing import TODAY
from tests.support.fixture_cases import all_cases
from tests.support.trees import children

pytestmark = pytest.mark.tier("ci")

EXCEPTIONS_FILE = Path(__file__).parents[3] / "fixtures" / "sweeps" / "properties.tsv"
REGISTRY = load_registry()
CHECKS = [check for check in REGISTRY.checks if check.default]
GENERATED = 60
DRAWS = [
    pytest.param(range(4), id="first"),
    *(
        pytest.param(range(start, start + 8), id=f"from-{start}", marks=pytest.mark.tier("ci", one_in=21))
        for start in range(4, 60, 8)
    ),
]
"""Which of the cases of each kind of change are tried, in the order of `_drawn`."""

Route = tuple[str | int, ...]
Findings = tuple[ReportedFinding, ...]


class Sample(NamedTuple):
    name: str
    text: str
    today: datetime.date = TODAY

    def __str__(self) -> str:
        return self.name


class Mutation(NamedTuple):
    sample: Sample
    route: Route
    value: object

    def text(self) -> str:
        tree = TreeCopy({"": _manifest(self.sample)})
        tree.put(("", *self.route), self.value)
        return json.dumps(tree.data[""])

    @property
    def field(self) -> str:
        return ".".join(map(str, self.route))

    def __str__(self) -> str:
        return f"{self.sample.name}: {self.field}: {self.value}"


def _generated(seed: int) -> Sample:
    """A shop with a store, a cache, a vendor and a queue, of which each fact is drawn at random or left out."""
    draw = random.Random(seed).choice

    def some(**choices: list[str]) -> str:
        drawn = {field: draw([None, *values, *values]) for field, values in choices.items()}
        return "".join(f", {field}: {value}" for field, value in drawn.items() if value is not None)

    def call(target: str) -> str:
        retries = some(backoff=["none", "fixed, base: 100ms", "exponential, base: 1s"], jitter=["none", "full"])
        facts = some(
            timeout=["300ms", "2s", "30s"],
            retries=["none", f"{{attempts: {draw([2, 3, 6])}{retries}}}"],
            idempotency=["none", "{key: id, ttl: 1d}"],
            circuit_breaker=["none", "{error_rate: 50%, window: 10s, min_calls: 20}"],
            bulkhead=["none", "{max_concurrent: 10}"],
        )
        pool = some(pool=["{size: 5}", "{size: 50, acquire_timeout: 1s}"]) if target == "db" else ""
        return f"{{to: {target}, access: {draw(['read', 'write'])}{facts}{pool}}}"

    def service() -> str:
        return f"replicas: {draw([1, 2, 3, 12])}" + some(
            zones=["[a]", "[a, b, c]"],
            capacity=["{per_replica: 100/s, concurrency: 16}", "{concurrency: 200, service_time: 50ms}"],
            queue=["unbounded", "{depth: 50}"],
            rate_limit=["300/s", "5k/s"],
        )

    store = some(
        nodes=["1", "2, replication: {mode: async}", "3, replication: {mode: sync}"],
        zones=["[a]", "[a, b]"],
        failover=["none", "{automatic: true, time: 30s}", "{automatic: false, time: 30m, proven: 2026-10-01}"],
        backup=["{every: 1d}", "{every: 1h, restore_time: 4h}"],
        rto=["10m", "4h"],
        capacity=["{reads: 500/s, writes: 200/s}"],
        connections=["{max: 100}", "{max: 500}"],
    )
    consume = some(per_instance=["20/s", "500/s"], dedupe=["none", "{by: id, ttl: 7d}"], max_lag=["1m", "1h"])
    slo = some(slo=["{availability: 99.5%}", "{availability: 99.95%, window: 30d, latency_p99: 1s}"])
    text = f"""
archlint: 1
system: {{name: shop}}
services:
  web: {{{service()}, calls: [{call("api")}, {{to: prices, access: read}}]}}
  api: {{{service()}, calls: [{call("db")}, {call("bank")}], publishes: [{{to: bus/orders}}]}}
  worker: {{replicas: {draw([1, 2, 20])}, consumes: [{{from: bus/orders{consume}}}], calls: [{call("bank")}]}}
datastores: {{db: {{technology: postgresql@16{store}}}}}
caches: {{prices: {{backed_by: db{some(nodes=["1", "3"], hit_ratio=["50%", "95%"], ttl=["5m"])}}}}}
brokers: {{bus: {{technology: {draw(["kafka@3.9", "rabbitmq@4.0"])}, nodes: {draw([1, 3])}, topics: {{orders: {{}}}}}}}}
externals: {{bank: {{tier: critical{some(rate_limit=["100/s"], latency=["{p50: 200ms, p99: 1s}"])}}}}}
flows: {{buy: {{entry: web, peak: {draw([20, 150, 900])}/s{slo}}}}}
"""
    return Sample(f"generated-{seed}", text)


@cache
def _samples() -> list[Sample]:
    risky = (
        case
        for case in all_cases()
        if case.fires and case.profile == "standard" and not case.code.startswith("MAN") and not case.has_files
    )
    fixtures = [Sample(str(case), case.manifest.read_text("utf-8"), case.today) for case in risky]
    fixtures = [sample for sample in fixtures if "<<" not in sample.text]  # `_manifest` does not merge keys
    return [*fixtures, *map(_generated, range(GENERATED))]


@cache
def _manifest(sample: Sample) -> Any:
    """With every value as it is written: YAML 1.1 would make a boolean of the key `on`."""
    return _with_numbers(yaml.load(sample.text, yaml.CBaseLoader))


def _with_numbers(node: Any) -> Any:
    if isinstance(node, dict):
        return {key: _with_numbers(value) for key, value in node.items()}
    if isinstance(node, list):
        return [_with_numbers(value) for value in node]
    return yaml.load(node, yaml.CSafeLoader) if re.fullmatch(r"0|[1-9][0-9]*|0\.[0-9]+|true|false", node) else node


def _fields(node: Any, route: Route = ()) -> Iterator[tuple[Route, Any]]:
    for key, value in children(node):
        yield (*route, key), value
        yield from _fields(value, (*route, key))


@cache
def _all_fields() -> list[tuple[Sample, Route, str, Any]]:
    """With the route as text, in which `*` is any item of a list."""
    return [
        (sample, route, ".".join(step if isinstance(step, str) else "*" for step in route), value)
        for sample in _samples()
        for route, value in _fields(_manifest(sample))
    ]


def _mutations(where: str, change: Callable[[Any], object]) -> list[Mutation]:
    """Of the fields whose route ends with the expression `where`. A change that returns None does not apply."""
    matches = cache(re.compile(rf"(?:^|\.)(?:{where})$").search)
    return [
        Mutation(sample, route, changed)
        for sample, route, dotted, value in _all_fields()
        if matches(dotted) and (changed := change(value)) is not None and repr(changed) != repr(value)
    ]


def _drawn(cases: list[Any], draw: range, times: float = 1) -> list[Any]:
    """Return a part of the cases in a mixed order. A new fixture takes its place in it, and does not mix it again."""
    assert cases
    mixed = sorted(cases, key=lambda case: zlib.crc32(str(case).encode()))
    return mixed[int(draw.start * times) : int(draw.stop * times)]


def _report(sample: Sample, text: str, *overrides: str, checks: Sequence[Check] = CHECKS) -> Report:
    request = Request(today=sample.today, overrides=overrides, check_timeout=0)
    report = check_sources(
        [Source("shop.yaml", text.encode())], request, uniform_settings(checks, "standard"), REGISTRY
    )
    assert not report.faults
    return report


def _lint(sample: Sample, text: str, *overrides: str, checks: Sequence[Check] = CHECKS) -> Findings | None:
    """None where a field does not take the value."""
    report = _report(sample, text, *overrides, checks=checks)
    return None if any(finding.code in MANIFEST_ERRORS for finding in report.findings) else tuple(report.findings)


class Verdict(NamedTuple):
    findings: Findings
    subsumed: Findings


@cache
def _unchanged(sample: Sample) -> Verdict:
    report = _report(sample, sample.text)
    assert not any(finding.code in MANIFEST_ERRORS for finding in report.findings), sample.name
    return Verdict(tuple(report.findings), tuple(report.subsumed))


def _before(sample: Sample) -> Findings:
    return _unchanged(sample).findings


def _worst(findings: Findings) -> dict[str, int]:
    return {finding.code: int(finding.severity) for finding in sorted(findings, key=lambda finding: finding.severity)}


def _with_subsuming(findings: Findings) -> list[Check]:
    """Return the checks of these findings, and those that may replace them. No other check can take one away."""
    codes = {finding.code for finding in findings}
    return [check for check in CHECKS if check.code in codes or not codes.isdisjoint(check.subsumes)]


def _milder(mutation: Mutation) -> dict[str, int]:
    """By how many grades checks say less now, unless another check now says more, and is as severe as they were."""
    before = _before(mutation.sample)
    text = mutation.text()
    # Nearly no change makes a finding milder. The few checks that have findings show that in half the time.
    findings = _lint(mutation.sample, text, checks=_with_subsuming(before))
    if findings is None or not _lowered(before, findings):
        return {}
    findings = _lint(mutation.sample, text)
    after = _worst(findings)
    old = {(finding.code, finding.path): finding.severity for finding in before}
    more = {(f.code, f.severity) for f in findings if f.severity > old.get((f.code, f.path), 0)}
    return {
        code: severity - after.get(code, 0)
        for code, severity in _lowered(before, findings).items()
        if not any(other != code and grade >= severity for other, grade in more)
    }


def _lowered(before: Findings, after: Findings) -> dict[str, int]:
    """Return the earlier severity of each check whose worst finding is milder now."""
    now = _worst(after)
    lowered = {code: severity for code, severity in _worst(before).items() if now.get(code, 0) < severity}
    return {code: severity for code, severity in lowered.items() if not code.startswith("MAN")}


class Fault(NamedTuple):
    """One change of one field in one sample, and the check whose verdict moves the wrong way by `grades`."""

    change: str
    code: str
    sample: str
    field: str
    grades: int


def _read_exceptions() -> dict[Fault, str]:
    """Return the reason for each fault that is allowed."""
    rows = [line.split("\t") for line in EXCEPTIONS_FILE.read_text("utf-8").splitlines() if not line.startswith("#")]
    reasons = {Fault(*case, int(grades)): reason for *case, grades, reason in rows}
    assert len(reasons) == len(rows)
    assert all(reasons.values())
    return reasons


EXCEPTIONS = _read_exceptions()
KNOWN_FAULTS = (
    # A call without an end is left to PRM082, for which it is information behind a bulkhead.
    Fault("attempts", "LAW064", "generated-36", "services.api.calls.1.retries.attempts", 3),
    # The store gets more than its capacity, but its stale stated load wins, and only MAN030 warns.
    *(
        Fault("hit_ratio", "PRM112", f"PRM112-{sample}", "caches.prices.hit_ratio", 3)
        for sample in ("risky", "risky_memcached", "risky_service", "risky_single_node")
    ),
)
"""Rare cases whose result is wrong. Each is a strict expected failure."""


def _faults(
    change: str, mutations: Iterable[Mutation], broken: Callable[[Mutation], dict[str, int]]
) -> Iterator[Fault]:
    for mutation in mutations:
        for code, grades in broken(mutation).items():
            yield Fault(change, code, mutation.sample.name, mutation.field, grades)


def _unexcused(faults: Iterable[Fault]) -> list[Fault]:
    return [fault for fault in faults if fault not in EXCEPTIONS and fault not in KNOWN_FAULTS]


def _times(factor: float) -> Callable[[object], object]:
    def scaled(quantity: object) -> str | None:
        found = re.fullmatch(r"([0-9.]+)([A-Za-z/]+)", str(quantity))
        return f"{float(found[1]) * factor:f}{found[2]}" if found else None

    return scaled


def _to(value: object) -> Callable[[object], object]:
    return lambda _: value


def _with(**facts: object) -> Callable[[Any], object]:
    return lambda node: {**node, **facts} if isinstance(node, dict) and not facts.keys() & node.keys() else None


def _without_failover(store: Any) -> object:
    """Not of a quorum: without a failover that has no leader, so nothing gets worse."""
    if not isinstance(store, dict) or "failover" not in store or "quorum" in str(store.get("replication")):
        return None
    return {**store, "failover": "none"}


CALL, SERVICE = r"calls\.\*", r"^services\.[^.]+"
COMPONENT = r"^(?:services|datastores|caches|brokers)\.[^.]+"
CONTROLS = (
    "rate_limit", "backoff", "jitter", "budget", "idempotency", "dedupe", "circuit_breaker", "bulkhead",
    "load_shedding", "backup", "dead_letter", "acquire_timeout", "fallback", "health_check",
)  # fmt: skip
WORSE: dict[str, tuple[str, Callable[[Any], object]]] = {
    **{control: (control, _to("none")) for control in CONTROLS},
    "failover": (r"^\w+\.[^.]+", _without_failover),
    "timeout": (rf"{CALL}\.timeout", _to("none")),
    "attempts": ("attempts", lambda count: count if count == 1 else "unlimited"),
    "more attempts": ("attempts", lambda count: count * 3 if isinstance(count, int) and count > 1 else None),
    "max_deliveries": ("max_deliveries", _to("unlimited")),
    "queue": (rf"{SERVICE}\.queue", _to("unbounded")),
    "peak": (r"(?:^flows\.[^.]+|load)\.peak", _times(10)),
    "load": (r"load\.(?:reads|writes)|(?:publishes|calls)\.\*\.rate", _times(10)),
    "capacity": (r"capacity\.(?:per_replica|reads|writes|rate)|per_instance", _times(0.1)),
    "replicas": ("replicas", lambda count: 1 if count == 2 else None),
    "zones": (rf"{COMPONENT}\.zones", lambda zones: zones[:1] if isinstance(zones, list) else None),
    "availability": (r"^flows\.[^.]+\.slo\.availability", _to("99.9999%")),
    "promised time": (r"^flows\.[^.]+\.slo\.(?:latency_p99|completion)|rto|rpo|max_staleness", _times(0.1)),
    "recovery": (r"restore_time|failover\.time|repair|response\.(?:acknowledge|mitigate)", _times(10)),
    "automatic": (r"failover\.automatic", _to(False)),
    "hit_ratio": ("hit_ratio", _to("1%")),
    "hottest": ("hottest", _to("99%")),
}
"""Where the field is, and what makes it worse."""

NEUTRAL: dict[str, tuple[str, Callable[[Any], object]]] = {
    "description": (COMPONENT, _with(description="what it is for")),
    "scheduling": (COMPONENT, _with(scheduling={"limits": "none"})),
    "patterns": (COMPONENT, _with(patterns=["saga", "outbox", "bulkhead", "event-sourcing", "sidecar", "batch"])),
    "no probe": (SERVICE, _with(health_check="none")),
    "no shedding": (SERVICE, _with(load_shedding="none")),
    "no autoscaling": (SERVICE, _with(autoscaling="none")),
    "endless queue": (SERVICE, _with(queue={"depth": 1_000_000_000})),
    "huge rate limit": (SERVICE, _with(rate_limit="1000M/s")),
    "huge bulkhead": (CALL, _with(bulkhead={"max_concurrent": 1_000_000_000})),
    "huge adaptive limit": (CALL, _with(adaptive_concurrency={"min": 1_000_000, "max": 1_000_000})),
    "breaker that never opens": (CALL, _with(circuit_breaker={"window": "1s", "min_calls": 1_000_000_000})),
    "no breaker": (CALL, _with(circuit_breaker="none")),
    "no fallback": (CALL, _with(fallback="none")),
    "failed fallback": (CALL, _with(fallback={"use": "default", "failed": "2026-11-01"})),
    "no deadline": (CALL, _with(deadline="none")),
    "domain": ("^system", _with(domain="payments")),
    "critical": (r"^system|^flows\.[^.]+", _with(tier="critical")),
    "warmup": (r"^caches\.[^.]+", _with(warmup="6h")),
}


def _moved(old: str, new: Callable[[Any, Any], dict[str, object] | None]) -> Callable[[Any], object]:
    def change(node: Any) -> object:
        facts = new(node[old], node) if isinstance(node, dict) and old in node else None
        return None if facts is None else {**{key: value for key, value in node.items() if key != old}, **facts}

    return change


def _for_each_try(timeout: str, call: Any) -> dict[str, object] | None:
    retries = call.get("retries")
    applies = isinstance(retries, dict) and "per_try_timeout" not in retries and timeout != "none"
    return {"retries": {**retries, "per_try_timeout": timeout}} if applies else None


def _as_setting(connections: Any, store: Any) -> dict[str, object] | None:
    applies = str(store.get("technology")).startswith(("postgresql", "mysql")) and set(connections) == {"max"}
    return {"settings": {**store.get("settings", {}), "max_connections": connections["max"]}} if applies else None


def _as_timeout(settings: Any, function: Any) -> dict[str, object] | None:
    applies = function.get("technology") == "lambda" and "Timeout" in settings and "timeout" not in function
    others = {key: value for key, value in settings.items() if key != "Timeout"}
    return {"settings": others, "timeout": f"{str(settings['Timeout']).removesuffix('s')}s"} if applies else None


def _in_seconds(time: object) -> str | None:
    found = re.fullmatch(r"([0-9]+)([mh])", str(time))
    if not found:
        return None
    return f"{int(found[1]) * (60 if found[2] == 'm' else 3600)}s"


EQUAL: dict[str, tuple[str, Callable[[Any], object]]] = {
    "any_of": (CALL, _moved("to", lambda to, _: {"any_of": [to]} if isinstance(to, str) else None)),
    "per_try_timeout": (CALL, _moved("timeout", _for_each_try)),
    "setting": (r"^datastores\.[^.]+", _moved("connections", _as_setting)),
    "time limit": (SERVICE, _moved("settings", _as_timeout)),
    "range": (rf"{SERVICE}\.replicas", lambda count: {"min": count, "max": count} if isinstance(count, int) else None),
    "rate": (rf"{SERVICE}\.rate_limit", lambda rate: {"rate": rate} if "/" in str(rate)[-3:] else None),
    "one probe": ("health_check", lambda probe: [probe] if isinstance(probe, dict) else None),
    "whole share": (CALL, _with(share="100%")),
    "required": (CALL, _with(required=True)),
    "unit": ("timeout|ttl|rto|time|every|max_lag|retention", _in_seconds),
    "order": ("^services|^datastores", lambda section: dict(reversed([*section.items()]))),
}


def _different(mutation: Mutation) -> dict[str, int]:
    findings = _lint(mutation.sample, mutation.text())
    assert findings is not None, str(mutation)
    before, after = (Counter((f.code, f.severity) for f in found) for found in (_before(mutation.sample), findings))
    return {code: 1 for code, _ in (before - after) + (after - before)}


@pytest.mark.parametrize("draw", DRAWS)
@pytest.mark.parametrize("change", WORSE)
def test_worse_is_never_milder(change: str, draw: range) -> None:
    mutations = _drawn(_mutations(*WORSE[change]), draw)
    assert _unexcused(_faults(change, mutations, _milder)) == []


@pytest.mark.parametrize("draw", DRAWS)
@pytest.mark.parametrize("change", EQUAL)
def test_equal_facts_get_equal_findings(change: str, draw: range) -> None:
    mutations = _drawn(_mutations(*EQUAL[change]), draw)
    assert _unexcused(_faults(change, mutations, _different)) == []


@pytest.mark.parametrize("draw", DRAWS)
@pytest.mark.parametrize("change", NEUTRAL)
def test_saying_more_never_hides(change: str, draw: range) -> None:
    mutations = _drawn(_mutations(*NEUTRAL[change]), draw)
    assert _unexcused(_faults(change, mutations, _milder)) == []


@pytest.mark.tier("ci", one_in=3)
@pytest.mark.parametrize("change", WORSE | NEUTRAL)
def test_no_check_fails_on_a_changed_sample(change: str) -> None:
    """`_milder` mostly runs only the checks that have findings."""
    for mutation in _drawn(_mutations(*(WORSE | NEUTRAL)[change]), range(4)):
        assert not _report(mutation.sample, mutation.text()).faults


def _bad_advice(sample: Sample) -> Iterator[Fault]:
    """Yield a fault for each advised value, and each check that reports as much or more with it."""
    report = _unchanged(sample)
    # What another finding replaced was there before: advice does not add it.
    before = _worst((*report.findings, *report.subsumed))
    for finding in report.findings:
        for clear in finding.clears_when:
            advice = f"{clear.path}={clear.value}"
            after = _lint(sample, sample.text, advice)
            assert after is not None, advice
            for other in after:
                is_new = other.severity > before.get(other.code, 0) and not other.code.startswith("MAN")
                is_same = other.fingerprint == finding.fingerprint
                is_left = is_same and other.severity >= Severity[clear.severity.upper()]
                if is_left or (is_new and other.severity >= finding.severity):
                    grades = other.severity - before.get(other.code, 0)
                    yield Fault(f"advice of {finding.code}", other.code, sample.name, advice, grades)


@pytest.mark.parametrize("draw", DRAWS)
def test_advice_adds_nothing_as_bad(draw: range) -> None:
    samples = _drawn(_samples(), draw, times=5)
    assert _unexcused(fault for sample in samples for fault in _bad_advice(sample)) == []


def _unannounced(sample: Sample) -> Iterator[str]:
    """Apply the quick fix of each alternative that has a figure, whether or not they are among its `clears_when`."""
    request = Request(today=sample.today, paths=("-",), stdin=sample.text.encode(), tries_fixes=True)
    report = run(request, REGISTRY)
    manifest = read(sample.text.encode(), next(iter(report.sources)))
    before = {finding.fingerprint: finding.severity for finding in (*report.findings, *report.subsumed)}
    for finding in distinct_findings(risk for risk in report.findings if risk.severity > Severity.INFO and risk.harm):
        with_figure = [way for way in finding.alternatives if any(value.value[:1].isdigit() for value in way.values)]
        for fix in quick_fixes(replace(finding, alternatives=with_figure), manifest):
            advice = f"{finding.code} in {sample.name}: {finding.remedy}"
            after = _lint(sample, edited(sample.text, fix.edits))
            assert after is not None, advice
            risks = [risk for risk in after if risk.severity > Severity.INFO and risk.harm]
            if any(risk.fingerprint == finding.fingerprint for risk in risks):
                yield f"{advice} leaves it"
            added = distinct_findings(risk for risk in risks if risk.severity > before.get(risk.fingerprint, 0))
            added = tuple(risk for risk in added if risk.purpose)
            if added and not any(risk.code in finding.remedy for risk in added):
                yield f"{advice} adds {added[0].code}"


@pytest.mark.parametrize("draw", DRAWS)
def test_a_figure_in_the_text_clears_its_finding_or_names_the_second_change(draw: range) -> None:
    sized = [sample for sample in _samples() if sample.name.startswith(("LAW022", "LAW080", "LIM106", "OPS095"))]
    samples = _drawn(_samples(), draw, times=5)
    if draw.start == 0:
        samples += sized
    assert [fault for sample in samples for fault in _unannounced(sample)] == []


@pytest.mark.parametrize("draw", DRAWS)
def test_a_trial_of_what_a_value_affects_says_as_much_as_one_of_all(draw: range, monkeypatch) -> None:
    def remedies(sample: Sample) -> list[str]:
        request = Request(today=sample.today, paths=("-",), stdin=sample.text.encode(), tries_fixes=True)
        return [finding.remedy for finding in run(request, REGISTRY).findings]

    samples = _drawn(_samples(), draw)
    narrow = list(map(remedies, samples))
    monkeypatch.setattr("archlint.engine.fixes.trials.find_affected", lambda *_: lambda _: True)
    assert narrow == list(map(remedies, samples))


def _still_hidden(sample: Sample) -> Iterator[str]:
    """What is reported without a check must be reported when its findings are accepted, unless it is the same risk."""
    before = _unchanged(sample)
    shown = {finding.fingerprint for finding in distinct_findings(before.findings)}
    codes = {finding.code for finding in before.findings}
    # A waiver changes no fact, so the other checks stay silent.
    checks = _with_subsuming((*before.findings, *before.subsumed))
    for check in (check for check in checks if check.code in codes):
        own = [finding for finding in before.findings if finding.code == check.code]
        if not (check.subsumes or any(finding.repeats for finding in distinct_findings(before.findings))):
            continue
        terms = {"reason": "decided", "owner": "team", "until": str(sample.today + datetime.timedelta(days=30))}
        waivers = [{"check": check.code, "path": one.path, **terms} for one in own]
        accepted = _report(sample, Mutation(sample, ("waivers",), waivers).text(), checks=checks)
        assert all(one.suppressed for one in accepted.findings if one.fingerprint in {f.fingerprint for f in own})
        without = _report(sample, sample.text, checks=[other for other in checks if other is not check])
        reported = {one.fingerprint for one in accepted.findings if not one.suppressed}
        for other in without.findings:
            is_same_risk = other.code in check.subsumes and other.code not in check.hides
            if other.fingerprint not in reported | shown and not is_same_risk and not other.code.startswith("MAN"):
                yield f"accepting {check.code} in {sample.name} hides {other.code}"


@pytest.mark.parametrize("draw", DRAWS)
def test_accepting_one_risk_hides_no_other(draw: range) -> None:
    hiding = {check.code for check in CHECKS if check.hides}
    fixtures = [sample for sample in _samples() if sample.name[:6] in hiding and "waivers" not in sample.text]
    samples = [*_drawn(fixtures, draw, times=3), *_drawn(_samples()[-GENERATED:], draw, times=0.5)]
    assert [fault for sample in samples for fault in _still_hidden(sample)] == []


def _doubled(component: Any) -> object:
    """A standby as providers run it: it has each write, and takes over automatically."""
    if not isinstance(component, dict) or component.get("nodes") != 1 or {"replication", "failover"} & component.keys():
        return None
    standby = {"replication": {"mode": "sync"}, "failover": {"automatic": True, "scope": "zone"}}
    return {**component, "nodes": 2, **standby}


def _with_second_provider(manifest: Any) -> object:
    """Each call that only reads from an external gets a second one like it."""
    manifest = copy.deepcopy(manifest)
    externals = manifest.get("externals", {})
    for service in manifest.get("services", {}).values():
        for call in (call for call in service.get("calls", ()) if isinstance(call, dict)):
            if call.get("to") in externals and "fallback" not in call and call.get("access") == "read":
                externals[f"second-{call['to']}"] = externals[call["to"]]
                call["fallback"] = {"use": "alternate", "to": f"second-{call['to']}"}
    return manifest


BETTER: dict[str, tuple[str, Callable[[Any], object]]] = {
    "second replica": (rf"{SERVICE}\.replicas", lambda count: 2 if count == 1 else None),
    "second zone": (rf"{COMPONENT}\.zones", lambda zones: ["a", "b"] if zones == ["a"] else None),
    "standby": (r"^(?:datastores|caches)\.[^.]+", _doubled),
}


def _louder(mutation: Mutation) -> dict[str, int]:
    """By how many grades new findings are worse than those of the single one; without any, than information."""
    findings = _lint(mutation.sample, mutation.text())
    report = _unchanged(mutation.sample)
    before = (*report.findings, *report.subsumed)
    single = max((f.severity for f in before if f.code in SINGLE_POINTS), default=Severity.INFO)
    worst = _worst(before)
    new = (f for f in findings or () if f.severity > worst.get(f.code, 0) and not f.code.startswith("MAN"))
    return {finding.code: finding.severity - single for finding in new if finding.severity > single}


SINGLE_POINTS = ("LAW120", "LAW121", "LAW122", "LAW124", "LAW102")


@pytest.mark.parametrize("draw", DRAWS)
@pytest.mark.parametrize("change", BETTER)
def test_better_is_never_louder(change: str, draw: range) -> None:
    mutations = _drawn(_mutations(*BETTER[change]), draw)
    assert _unexcused(_faults(change, mutations, _louder)) == []


@pytest.mark.parametrize("draw", DRAWS)
def test_a_second_provider_is_never_louder(draw: range) -> None:
    changed = ((sample, _with_second_provider(_manifest(sample))) for sample in _samples())
    mutations = [Mutation(sample, (), manifest) for sample, manifest in changed if manifest != _manifest(sample)]
    assert _unexcused(_faults("second provider", _drawn(mutations, draw), _louder)) == []


@pytest.mark.xfail(strict=True, raises=AssertionError, reason="a known fault")
@pytest.mark.parametrize("fault", KNOWN_FAULTS, ids=lambda fault: fault.sample)
def test_a_known_fault_is_mended(fault: Fault) -> None:
    mutations = _mutations(*WORSE[fault.change])
    named = (mutation for mutation in mutations if (mutation.sample.name, mutation.field) == fault[2:4])
    assert fault not in set(_faults(fault.change, named, _milder))


@pytest.mark.parametrize("change", sorted({fault.change for fault in EXCEPTIONS}))
def test_each_exception_is_needed(change: str) -> None:
    excused = {fault for fault in EXCEPTIONS if fault.change == change}
    places = {(fault.sample, fault.field) for fault in excused}
    if change.startswith("advice of "):
        names = {name for name, _ in places}
        faults = (fault for sample in _samples() if sample.name in names for fault in _bad_advice(sample))
    else:
        mutations = _mutations(*(WORSE | NEUTRAL | BETTER)[change])
        named = (mutation for mutation in mutations if (mutation.sample.name, mutation.field) in places)
        faults = _faults(change, named, _louder if change in BETTER else _milder)
    assert excused - set(faults) == set(), "remove these rows"
