"""Compares each command's JSON with a system's true usage. Each `compare_` function yields the differences."""

from tests.support.known_loads.resources import (
    FITS,
    HEALTHY,
    INSTANCE_LOST,
    OVERLOADED,
    ZONE_LOST,
    AutoscaledService,
    Consumers,
)
from tests.support.known_loads.simulation import catch_up_time

TOLERANCE = 1.01
LOAD_CODES = {"LAW020", "LAW021", "LAW022", "LAW041", "LAW080", "LAW130", "LAW133", "LIM002", "LIM009", "LIM170"}
LOSS_CODES = {"LAW027", "LAW028", "LAW125", "LAW137"}
CODES = LOAD_CODES | LOSS_CODES | {"PRM112"}  # PRM112 also reports an empty cache, so it is never a false positive here


def compare_number(label, actual, expected, at_most=None):
    if actual is None:
        yield f"{label} is missing, expected {expected:.4g}"
    elif not expected / TOLERANCE <= actual <= (at_most or expected) * TOLERANCE:
        yield f"{label} is {actual:.4g}, expected {expected:.4g}"


def compare_verdict(label, reported, *usages):
    """An overload must be reported if all usages exceed the limit, and must not be if they all fit."""
    if min(usages) >= OVERLOADED and not reported:
        yield f"{label} is not reported at {min(usages):.0%} usage"
    yield from compare_absence(label, reported, max(usages))


def compare_absence(label, reported, usage):
    if usage <= FITS and reported:
        yield f"{label} is reported at {usage:.0%} usage"


def rows_of(rows, *names):
    return [row for row in rows if row["component"] in names]


def compare_check(system, report, multiple):
    for finding in report["findings"]:
        assert not finding["code"].startswith("MAN") or finding["severity"] == "info", finding
    for name, resource in system.resources.items():
        findings = rows_of(report["findings"], *resource.names)
        codes = {named["code"] for finding in findings for named in (finding, *finding.get("repeats", ()))}
        errors = {finding["code"] for finding in findings if finding["severity"] == "error"}
        worst = max(resource.peak(scenario, multiple) for scenario in resource.used)
        sustained = worst * resource.mean_share
        if sustained >= OVERLOADED:
            yield from compare_verdict(f"an overload of '{name}'", codes & CODES, sustained)
        yield from compare_absence(f"an overload of '{name}' after a loss", codes & LOSS_CODES, worst)
        best_case = resource.best_case(multiple)
        yield from compare_absence(f"an error on '{name}'", errors & LOAD_CODES, best_case)
        if isinstance(resource, Consumers) and system.mean_share and best_case > FITS:
            usages = (best_case, best_case * system.mean_share)
            # If only the busiest consumer is too slow, that rests on how keys spread, so it is a warning.
            blocking = {finding["code"] for finding in findings if finding["severity"] != "info"}
            yield from compare_verdict(f"a warning or error on '{name}'", blocking & LOAD_CODES, *usages)


def compare_headroom(system, answer, scenario, multiple=1):
    for name, resource in system.resources.items():
        walls = rows_of(answer["walls"], name)
        usage = resource.peak(scenario, multiple)
        exceeded = [row for row in rows_of(answer["walls"], *resource.names) if row["at"] <= 1]
        if not resource.grows:
            # `other_limits` has only sentences, so only their presence counts.
            yield from compare_verdict(f"a limit of '{name}'", exceeded or answer["other_limits"], usage)
            continue
        yield from compare_absence(f"a limit of '{name}'", exceeded, usage)
        if isinstance(resource, Consumers):
            yield from compare_behind(resource, answer, scenario, multiple)
            usage = resource.sustained(scenario, multiple)
        tightest = min(walls, key=lambda row: row["at"], default={})
        yield from compare_number(f"`used` of '{name}'", tightest.get("used"), usage)
        yield from compare_number(f"`at` of '{name}'", tightest.get("at"), resource.max_load(scenario, multiple, usage))
    for row in rows_of(answer["walls"], "bus/events"):  # a partition's load is proportional to the flow's
        yield from compare_number(f"`used` of the topic's {row['code']} row", row["used"], 1 / row["at"])


def compare_behind(consumers, answer, scenario, multiple):
    start = min((row["at"] for row in rows_of(answer["behind"], consumers.component)), default=None)
    if start is None and consumers.mean_share == 1:
        return  # without a mean load, the row in `walls` is already at peak
    yield from compare_number("`at` of `behind`", start, 1 / consumers.peak(scenario, multiple))


def compare_graph(system, answer):
    used = {part["name"]: part["used"] for part in answer["parts"]}
    for name, resource in system.resources.items():
        if resource.grows:
            yield from compare_number(f"`used` of '{name}'", used.get(name), resource.peak(HEALTHY))


def main_flow(answer):
    return {flow["flow"]: flow for flow in answer["flows"]}["work"]


def compare_slo(system, answer, multiple):
    flow = main_flow(answer)
    bottleneck = system.bottleneck
    yield from compare_absence("`saturated`", flow["saturated"], bottleneck.peak(HEALTHY, multiple))
    if bottleneck.in_requests:
        yield from compare_availability(bottleneck, flow, multiple)
    if bottleneck.behind_queue:
        yield from compare_completion(system, flow["completion"]["met"], multiple)


def compare_availability(bottleneck, flow, multiple):
    usage = bottleneck.peak(HEALTHY, multiple)
    after_loss = bottleneck.used[ZONE_LOST] * (multiple if bottleneck.grows else 1)
    if usage >= OVERLOADED and flow["met"]:
        yield f"availability is met at {usage:.0%} usage"
    # The SLO may hold despite an overload after a loss, but then the risk is listed.
    if usage <= FITS and after_loss >= OVERLOADED and flow["met"] and not flow["overloading"]:
        yield f"`overloading` is empty at {after_loss:.0%} usage after a zone loss"


def compare_completion(system, met, multiple):
    best_case = system.bottleneck.best_case(multiple)
    if not system.mean_share:  # a queue may absorb any peak
        yield from compare_absence("missed completion", met is False, best_case)
        return
    yield from compare_verdict("missed completion", met is False, best_case * system.mean_share)
    mean_usage = system.bottleneck.peak(HEALTHY, multiple) * system.mean_share
    if mean_usage >= OVERLOADED and met:
        yield f"completion is met at {mean_usage:.0%} mean usage"


def compare_impact(system, answer, scenario):
    bottleneck = system.bottleneck
    usage = bottleneck.settled(scenario)
    failed = rows_of(answer["failed"], *bottleneck.names)
    is_late = isinstance(bottleneck, Consumers) and main_flow(answer)["state"] == "late"
    yield from compare_verdict("an overload", failed or is_late, usage, usage * bottleneck.mean_share)
    for row in failed:
        ratio = row["demand"] / row["capacity"] if row["demand"] and row["capacity"] else None
        yield from compare_number("`demand` / `capacity`", ratio, usage, bottleneck.settled_at_most(scenario))
    if isinstance(bottleneck, AutoscaledService):
        first_stage = next(iter(answer["timeline"]), answer)  # there is no timeline if nothing changes
        is_down = main_flow(first_stage)["state"] == "down"
        yield from compare_verdict("an outage before autoscaling", is_down, bottleneck.peak(scenario))
    if system.failover_time and scenario == INSTANCE_LOST:
        waits = [stage["after"] for stage in answer["timeline"] if stage["by"] == "automatic"]
        yield from compare_number("the failover time", max(waits, default=None), system.failover_time)


def compare_catch_up(system, answer):
    consumers = system.resources["worker"]
    (backlog,) = answer["messages"]
    expected = catch_up_time(consumers.arrivals, consumers.per_consumer, system.spare)
    yield from compare_number("`rate`", backlog["rate"], sum(consumers.arrivals))
    if backlog["keeps_up"] is not (expected is not None):
        yield f"`keeps_up` is {backlog['keeps_up']} at {system.bottleneck.peak(HEALTHY):.0%} usage"
    if expected is not None:
        yield from compare_number("`catch_up`", backlog["catch_up"], expected)
