"""The same scheduled work gets the same duplicate checks and questions as a job and as a timer in a service."""

import re
from itertools import product

import pytest

from archlint.plugin import ERROR, INFO, WARNING
from archlint.report import RenderOptions, render
from archlint.testing import lint, whole

SECTIONS = ("jobs", "services")
TARGETS = {
    "harmful": "externals: {bank: {duplicates: harmful}}",
    "payments": "externals: {bank: {technology: stripe}}",
    "unknown provider": "externals: {bank: {}}",
    "mail": "externals: {bank: {technology: smtp}}",
    "harmful datastore": "datastores: {bank: {duplicates: harmful}}",
    "harmless": "externals: {bank: {duplicates: harmless}}",
    "datastore": "datastores: {bank: {}}",
}
QUIET_TARGETS = ("harmless", "datastore")
NO_KEY = "access: write, idempotency: none"
SAFE = "access: write, idempotency: natural"
UNSET = "access: write"
ROUTES = ("direct", "service", "topic")
both_spellings = pytest.mark.parametrize("section", SECTIONS)


def scheduled(section, calls, rest, *, own="replicas: 1", services="", publishes=""):
    """Return a manifest in which 'payroll' makes the calls every 10 minutes."""
    every = "every: 10m, " if section == "services" else ""
    listed = ", ".join(f"{{{every}retries: none, timeout: 5s, {call}}}" for call in calls)
    if section == "jobs":
        job = f"every: 10m, duration_max: 1m, restart: none, {own}, calls: [{listed}], publishes: [{publishes}]"
        return whole(f"jobs:\n  payroll: {{{job}}}\nservices: {{{services}}}\n{rest}\n")
    service = f"deploy: {{strategy: recreate}}, {own}, calls: [{listed}]"
    return whole(f"services: {{payroll: {{{service}}},\n  {services}}}\n{rest}\n")


def by_route(section, route, fields, target):
    write = f"to: bank, {fields}"
    teller = f"calls: [{{retries: none, {write}}}]"
    if route == "direct":
        return scheduled(section, [write], target)
    if route == "service":
        return scheduled(section, ["to: teller, access: write"], target, services=f"teller: {{{teller}}}")
    consumer = f"teller: {{consumes: [bus/due], {teller}}}"
    rest = target + "\nbrokers: {bus: {topics: {due: {delivery: at-most-once}}}}"
    if section == "jobs":
        return scheduled(section, [], rest, services=consumer, publishes="bus/due")
    return scheduled(section, ["to: bus/due, access: write"], rest, services=consumer)


def severities(text):
    report = lint(text, select=["PRM070", "PRM072", "OPS098"])
    assert not report.faults
    return [finding.severity for finding in report.unsuppressed]


def screen(text):
    return render(lint(text), "text", RenderOptions())


def asked_of_calls(text):
    return re.findall(r"(?m)^    \S+\.calls\[(\S+)\]\.(access|idempotency):", screen(text))


@pytest.mark.tier("ci")
@pytest.mark.parametrize(("target", "replicas"), list(product(TARGETS, (1, 2))))
@pytest.mark.parametrize("scope", [None, "leader", "global", "zone", "region", "row"])
def test_both_spellings_have_the_same_severities(target, replicas, scope):
    rest = TARGETS[target] + (f"\nlocks: {{cron: {{scope: {scope}, holders: [payroll]}}}}" if scope else "")
    for fields in (NO_KEY, SAFE, UNSET, "access: read"):
        texts = (scheduled(section, [f"to: bank, {fields}"], rest, own=f"replicas: {replicas}") for section in SECTIONS)
        of_job, of_timer = map(severities, texts)
        assert of_job == of_timer
        if fields == NO_KEY and target not in QUIET_TARGETS:
            assert len(of_job) == 1
        if fields in (SAFE, "access: read"):
            assert of_job == []


@both_spellings
@pytest.mark.parametrize("route", ROUTES)
@pytest.mark.parametrize("target", [target for target in TARGETS if target != "mail"])
def test_a_second_run_is_information_on_any_route(section, route, target):
    assert severities(by_route(section, route, NO_KEY, TARGETS[target])) == ([] if target in QUIET_TARGETS else [INFO])
    assert severities(by_route(section, route, SAFE, TARGETS[target])) == []


@both_spellings
def test_replicas_without_a_lock_stay_an_error(section):
    assert severities(scheduled(section, [f"to: bank, {NO_KEY}"], TARGETS["harmful"], own="replicas: 2")) == [ERROR]


def test_an_overlapping_deploy_stays_a_warning():
    text = by_route("services", "direct", NO_KEY, TARGETS["harmful"])
    assert severities(text.replace("deploy: {strategy: recreate}, ", "")) == [WARNING]


@both_spellings
def test_a_guard_stops_the_second_run(section):
    calls = ["to: db, access: write, idempotency: {key: id}, guard: true", f"to: bank, {NO_KEY}"]
    assert severities(scheduled(section, calls, TARGETS["harmful"] + "\ndatastores: {db: {}}")) == []


def test_the_write_is_listed_under_its_scheduler_and_outlives_that_ignore():
    text = scheduled("services", [f"to: bank, {NO_KEY}"], TARGETS["harmful"], own="replicas: 2, singleton: true")
    summary = lint(text, select=["PRM070", "OPS098"]).summary
    assert (summary.warning, summary.info) == (1, 0)
    assert "write to 'bank'" in " ".join(screen(text).split())
    assert severities(text.replace("]},\n", "]},  # archlint: ignore[OPS098] moving to a lock\n")) == [INFO]


@pytest.mark.tier("ci")
@both_spellings
@pytest.mark.parametrize("route", ROUTES)
@pytest.mark.parametrize("target", ["harmful", "payments", "unknown provider"])
def test_the_key_is_asked_until_it_is_answered(section, route, target):
    assert "idempotency" in dict(asked_of_calls(by_route(section, route, UNSET, TARGETS[target]))).values()
    for answer in (NO_KEY, SAFE, "access: read"):
        assert asked_of_calls(by_route(section, route, answer, TARGETS[target])) == []


@both_spellings
def test_a_call_without_access_is_asked_whether_it_writes(section):
    text = scheduled(section, ["to: db", "to: bank"], TARGETS["unknown provider"] + "\ndatastores: {db: {}}")
    assert asked_of_calls(text) == [("bank", "access"), ("bank", "idempotency")]


@both_spellings
def test_a_charge_is_asked_before_mail(section):
    providers = "externals: {bank: {}, post: {technology: smtp}}"
    text = scheduled(section, [f"to: post, {UNSET}", f"to: bank, {UNSET}"], providers)
    assert asked_of_calls(text) == [("bank", "idempotency"), ("post", "idempotency")]


@both_spellings
def test_information_hides_no_question_that_could_raise_it(section):
    rest = TARGETS["harmful"] + "\nlocks: {cron: {scope: zone, holders: [payroll]}}"
    text = scheduled(section, [f"to: bank, {NO_KEY}"], rest, own="replicas: 2")
    shown = screen(text.replace("retries: none, ", ""))
    assert "payroll.zones:" in shown
    assert "calls[bank].retries" in shown


@pytest.mark.tier("ci")
@both_spellings
def test_findings_and_questions_stay_on_a_crowded_screen(section):
    stores = [f"db{number}" for number in range(8)]
    rest = "externals: {bank: {}, tax: {duplicates: harmful}, cards: {}, post: {technology: smtp}}\ndatastores:\n"
    rest += "".join(f"  {store}: {{technology: postgresql, nodes: 1, backup: none}}\n" for store in stores)
    rest += "flows: {buy: {entry: web}}"
    calls = [*(f"to: {name}, {NO_KEY}" for name in ("post", "bank", "tax")), f"to: cards, {UNSET}"]
    text = scheduled(section, calls, rest, services=f"web: {{replicas: 1, calls: [{', '.join(stores)}]}}")
    shown = " ".join(screen(text).split())
    assert re.search(r"a write to 'tax' Also at \S+ \(bank\)", shown)
    assert "calls[cards].idempotency:" in shown
