"""Probes that restart healthy instances."""

from __future__ import annotations

import math
from typing import Any

from archlint.analysis.analyses import Analyses
from archlint.analysis.formulas.thresholds import at_least, exceeds, round_up
from archlint.analysis.load.instances import fewest
from archlint.analysis.operations.probes import (
    TIMEOUT,
    Slow,
    Start,
    StarvedProbe,
    failures_for,
    is_as_slow_as_requests,
    probes_of,
    removing_probes,
    restarting_probes,
    slow_probe,
    start_of,
    starved_probe,
)
from archlint.analysis.orchestration import is_scheduled
from archlint.checks.fixes.settings import in_manifest
from archlint.checks.operations.probe_fields import field_of_probe, name_probe
from archlint.common.phrases import counted
from archlint.common.time_units import DAY, MONTH
from archlint.fix import quoted_item
from archlint.plugin import (
    ERROR,
    WARNING,
    Cache,
    Call,
    Clear,
    Component,
    Evidence,
    Finding,
    Iterator,
    Known,
    Remedy,
    Service,
    Trait,
    Unknown,
    check,
    edit,
    either,
    quoted_edit,
    show,
    stated,
)

MONTHLY_RESTARTS = 1.0
"""The number of restarts of healthy instances in a month from which on a finding appears."""


MONTHLY_REMOVALS = 30.0
"""The same number for instances that are only taken out of service: they return within seconds."""


# These thresholds are rules of thumb.
FEW_WORKERS = 16
"""The number of workers that a few slow requests can occupy."""
SHORT_TIMEOUT = 3.0
"""Seconds that a request can easily spend in a queue."""
SHORT_STALL = 60.0
"""Seconds that a dependency can easily stay slow."""
HASTY_TIMEOUT = 1.0
"""Seconds that one pause of a busy process lasts."""
SHORT_START = 30.0
"""Seconds that Spring Boot or Rails need to start on a busy node."""


def _slow_balancer_probes(service: Service) -> list[Slow]:
    """Return the probes that remove an instance from its load balancer, and time out on slow requests."""
    probes = [
        probe
        for probe in removing_probes(service)
        if is_as_slow_as_requests(service, probe) and probe.timeout is not None
    ]
    outcomes = (slow_probe(service, probe, scheduled=False) for probe in probes)
    return [outcome.value for outcome in outcomes if isinstance(outcome, Known)]


def _may_be_restarted(service: Service) -> bool:
    """Return whether a probe can restart an instance, or remove it from its load balancer for being slow."""
    return bool(restarting_probes(service) or _slow_balancer_probes(service))


@check(
    "OPS025",
    "probe-kills-the-healthy",
    severity=ERROR,
    core=("slow-start",),
    applies=_may_be_restarted,
    mentions=("health_check",),
    harm=4,
    when=3,
    rules={
        "slow-start": "a probe that restarts an instance during startup",
        "slow-requests": "a probe with a timeout shorter than request latency",
        "shared-slots": "a liveness probe that competes with requests for workers",
        "hasty": "a liveness probe that restarts an instance after one short pause",
    },
)
def probe_kills_the_healthy(service: Service, analyses: Analyses) -> Iterator[Finding]:
    """A probe restarts healthy instances.

    What it finds: misconfigured probes that can restart an instance (`kind: liveness` or `startup`).

    - An instance takes longer to start (`startup`) than the probe allows (`startup_grace` + `interval` x `failures`).
      If there is a startup probe, its limits apply, because the liveness probe waits for it. This is an error. Outside
      Kubernetes, it is a warning if no grace period is set, because most platforms have none by default.
    - A liveness probe does the same work as a request, but some requests take longer than its `timeout`. The check uses
      the share of slower requests to compute how often the probe reaches `failures` consecutive failures. One or more
      needless restarts per month is a warning. `deep: false` declares that the probe does less than a request, but with
      `capacity.concurrency: 1` it still waits behind one.
    - A liveness probe needs a free worker (`takes_slot`), an instance has at most 16 workers, and the service blocks on
      a dependency. This is a warning if the probe times out within 3s and restarts the instance within a minute.
    - A liveness probe has a timeout of 1s or less, and either loads the application first (`boots`) or restarts the
      instance after a single failure. This is a warning.
    - `startup` is not set, the framework is slow to start (`slow_boot`), and the probe's last allowed attempt comes
      within 30s. This is a warning based on an estimate.

    On Kubernetes, unset probe fields take the Kubernetes defaults. OPS023 reports probes that test a dependency.

    A readiness or load balancer probe whose `timeout` is too short is a warning if it removes an instance at least once
    per day.

    Amazon ECS also replaces a task that fails the load balancer's health check after `HealthCheckGracePeriodSeconds`.

    Why it matters: an instance that is killed during startup never serves traffic. The probe passes on a quiet day, but
    fails mid-incident, when the host is busy, the cache is cold or a migration is running. Restarting instances that
    are merely slow also shifts their load onto the rest.

    At 3 AM: pods are in `CrashLoopBackOff`, and their logs end partway through startup with no error. The events show
    `Liveness probe failed`. Raise the failure threshold first, then find out what slowed down.

    How to fix: add a startup probe that allows twice the longest startup time you have seen. Use the liveness probe
    only to check that the process responds, with a timeout above its slowest response time.

    When it is wrong: if the instance responds to the probe long before it has fully started, set `startup` to the time
    until it first responds.

    Sources: Kubernetes documentation, "Configure Liveness, Readiness and Startup Probes",
    https://kubernetes.io/docs/tasks/configure-pod-container/configure-liveness-readiness-startup-probes/; D. Yanacek,
    "Implementing health checks", Amazon Builders' Library, 2019,
    https://aws.amazon.com/builders-library/implementing-health-checks/.

    Risky:
        archlint: 1
        system: {name: shop}
        services:
          web:
            startup: 90s
            health_check: {kind: liveness, startup_grace: 10s, interval: 10s, failures: 3}

    Safe:
        archlint: 1
        system: {name: shop}
        services:
          web:
            startup: 90s
            health_check: {kind: liveness, startup_grace: 2m, interval: 10s, failures: 3}
    """
    on_kubernetes = is_scheduled(service)
    # This is how long the probes let an instance start, or None if none of them restarts it.
    allowance = start_of(service, scheduled=on_kubernetes)
    startup_time = stated(service.spec, "startup")
    if (
        startup_time is not None
        and isinstance(allowance, Known)
        and exceeds(float(startup_time), allowance.value.allowed)
    ):
        yield _restart_during_start_finding(service, float(startup_time), allowance.value)
    yield from _timeout_findings(service, on_kubernetes=on_kubernetes)
    if allowance is None:
        return
    if startup_time is None:
        # Without a declared time, a framework that is known to boot slowly still shows the risk.
        if service.spec.slow_boot and isinstance(allowance, Known) and allowance.value.last_probe <= SHORT_START:
            yield _little_start_time_finding(service, allowance.value)
            return
        raise Unknown("startup")
    if isinstance(allowance, Unknown):
        raise Unknown(*allowance.fields)


def _timeout_findings(service: Service, *, on_kubernetes: bool) -> Iterator[Finding]:
    """Yield one finding for each probe whose timeout is too short, those for slow requests first."""
    copies = fewest(service)
    instances = copies.value if isinstance(copies, Known) else 1
    unreported_probes = []
    for probe in probes_of(service, "liveness"):
        slow = _slow_liveness_probe(service, probe, on_kubernetes=on_kubernetes)
        if slow is not None and slow.restarts_a_month(instances) >= MONTHLY_RESTARTS:
            yield _slow_request_restart_finding(service, slow, instances)
        else:
            unreported_probes.append(probe)

    for slow in _slow_balancer_probes(service):
        if slow.restarts_a_month(instances) >= MONTHLY_REMOVALS:
            yield _slow_request_restart_finding(service, slow, instances)

    # A probe can also time out while it waits for a free worker, or simply be too strict.
    for probe in unreported_probes:
        starved = starved_probe(service, probe, scheduled=on_kubernetes)
        if starved is not None and (dependency := _worker_blocking_dependency(service, starved)) is not None:
            yield _busy_restart_finding(service, field_of_probe(service, probe), starved, dependency)
        elif (finding := _hasty_probe_finding(service, probe, on_kubernetes=on_kubernetes)) is not None:
            yield finding


def _slow_liveness_probe(service: Service, probe: Any, *, on_kubernetes: bool) -> Slow | None:
    """Return how the probe times out on slow requests, or None if it isn't known to."""
    if not is_as_slow_as_requests(service, probe):
        return None
    slow = slow_probe(service, probe, scheduled=on_kubernetes)
    if not isinstance(slow, Known):
        return None
    if _probes_a_dependency(service, slow.value):
        return None  # OPS023 reports it
    return slow.value


def _probes_a_dependency(service: Service, slow: Slow) -> bool:
    """Return whether the probe tests a dependency that all instances share, which OPS023 reports."""
    return slow.probe.deep is True and any(edge.fails_requests for edge in service.outgoing)


def _worker_blocking_dependency(service: Service, starved: StarvedProbe) -> Component | None:
    """Return a dependency that can block all workers for longer than the probe waits, or None. Caches come last."""
    # The risk needs all three: few workers, a short probe timeout and a quick restart.
    if starved.workers > FEW_WORKERS or starved.timeout > SHORT_TIMEOUT or starved.restarts_after > SHORT_STALL:
        return None
    slower_calls = (call for call in service.calls if not _ends_within(call, starved.timeout))
    return min(
        (target for call in slower_calls for target in call.targets),
        key=lambda target: isinstance(target, Cache),
        default=None,
    )


def _ends_within(call: Call, seconds: float) -> bool:
    """Return whether the call has a timeout of at most these seconds."""
    return isinstance(call.timeout, int | float) and call.timeout <= seconds


def _busy_restart_finding(service: Service, probe_field: str, starved: StarvedProbe, dependency: Component) -> Finding:
    """Return the finding for a liveness probe that shares workers with requests, and so restarts busy instances."""
    name = service.label
    timeout = show(starved.timeout, "s")
    return Finding(
        at=service,
        field="health_check",
        severity=WARNING,
        message=(
            f"The liveness probe for '{name}' competes with requests for {show(starved.workers, 'workers')} and times "
            f"out after {timeout}. If a traffic spike or slow calls to '{dependency.label}' keep every worker busy "
            f"for {show(starved.restarts_after, 's')}, the instance is restarted and its load shifts to the others"
        ),
        rule="shared-slots",
        summary=f"liveness probe restarts '{name}' under load",
        mistake=True,
        evidence=(
            Evidence("slots", starved.workers),
            Evidence("timeout", starved.timeout, "s"),
            Evidence("time until the restart", starved.restarts_after, "s"),
        ),
        formula="time to restart = interval x (failures - 1) + timeout",
        remedy=either(
            "Set the liveness probe's `timeout` to "
            + edit(probe_field + ".timeout", "10s")
            + ", and raise `failures` so it tolerates several minutes of slow responses",
            "Switch to a TCP probe" + in_manifest(service, "takes_slot: false", probe_field),
        ),
        cause="restarted when busy",
        harm=3,
        when=2,
    )


def _hasty_probe_finding(service: Service, probe: Any, *, on_kubernetes: bool) -> Finding | None:
    """Return a finding if a liveness probe waits 1 second or less, and loads the application or allows no failure."""
    timeout = probe.timeout
    if timeout is None and on_kubernetes:
        timeout = TIMEOUT  # the Kubernetes default
    if timeout is None or timeout > HASTY_TIMEOUT:
        return None
    loads_application = probe.boots
    if not loads_application and probe.failures != 1:
        return None
    wait_text = f"times out after {show(timeout, 's')}"
    reason = (
        f"loads the application on every run and {wait_text}. Loading takes longer on a busy node, so the probe"
        if loads_application
        else f"{wait_text} and tolerates no failures, so one slow response"
    )
    field = field_of_probe(service, probe)
    return Finding(
        at=service,
        field="health_check",
        severity=WARNING,
        message=f"The liveness probe for '{service.label}' {reason} restarts a healthy instance",
        summary=f"'{service.label}' liveness probe is too strict",
        mistake=True,
        remedy=(
            "Set the liveness probe's `timeout` to "
            + edit(f"{field}.timeout", "10s")
            + " and `failures` to "
            + edit(f"{field}.failures", 3)
            + "."
        ),
        rule="hasty",
        cause="hasty probe",
        harm=3,
        when=2,
    )


def _little_start_time_finding(service: Service, start: Start) -> Finding:
    """Return the finding for a probe that leaves a slow-booting service little time to start."""
    return Finding(
        at=service,
        field="health_check",
        severity=WARNING,
        message=(
            f"The {name_probe(start.probe.kind)} restarts '{service.label}' if it isn't up within about "
            f"{show(start.last_probe, 's')}. On a busy node, the application framework can take longer to boot, "
            "causing a crash loop"
        ),
        summary=f"probe gives '{service.label}' only {show(start.last_probe, 's')} to start",
        rule="slow-start",
        assumes="an estimated startup time",
        traits=(Trait.GUESS,),
        evidence=(Evidence("time to start", start.last_probe, "s"),),
        formula="time to start = startup grace + interval x (failures - 1)",
        remedy=either(
            _advise_startup_probe(service, start, 120, "2 minutes"),
            "Set `startup_grace` to " + edit(f"{field_of_probe(service, start.probe)}.startup_grace", "2m"),
        ),
        cause="little time to start",
        harm=3,
        when=2,
    )


def _advise_startup_probe(service: Service, start: Start, seconds: float, duration: str) -> Remedy:
    """Return the advice to add or extend a startup probe to allow `seconds`. `duration` is that time as text."""
    failures = failures_for(start, seconds)
    # Adding a second startup probe wouldn't stop the existing one from restarting the instance.
    if start.probe.kind == "startup" and failures and not service.has_imported("health_check"):
        statement = quoted_edit(f"failures: {failures}", under=field_of_probe(service, start.probe))
        return f"Extend the startup probe to allow {duration} (" + statement + ")"
    return f"Add a startup probe that allows {duration}" + _quote_startup_probe(service, start, seconds)


def _quote_startup_probe(service: Service, start: Start, seconds: float) -> Remedy:
    """Return a bracketed suffix with the settings of a startup probe that allows `seconds` for startup."""
    if service.has_imported("health_check"):
        failures = failures_for(start, seconds)
        return f" (`failures: {failures}`)" if failures else ""
    probe = f"{{kind: startup, interval: 10s, failures: {math.ceil(seconds / 10)}}}"
    return " (" + quoted_item("health_check", probe) + ", listed with the other probes under `health_check`)"


def _restart_during_start_finding(service: Service, startup: float, start: Start) -> Finding:
    """Return the finding for a probe that restarts the service before its `startup` seconds are over."""
    severity = WARNING if start.assumed else ERROR
    grace = f"{show(start.grace, 's')} startup grace + " if start.grace else ""
    allowed = f"{show(start.allowed, 's')} ({grace}{counted(start.failures, 'failure')} x {show(start.interval, 's')})"
    allowance = round_up(2 * startup, "s")
    enough_grace = at_least(startup - start.interval * start.failures, "s")
    has_one_probe = not isinstance(service.spec.health_check, list)
    return Finding(
        at=service,
        field="health_check.startup_grace" if has_one_probe else "health_check",
        severity=severity,
        message=(
            f"'{service.label}' takes {show(startup, 's')} to start, but its {name_probe(start.probe.kind)} restarts "
            f"it after {allowed}, so it may never finish starting"
        ),
        rule="slow-start",
        summary=f"probe restarts '{service.label}' during startup",
        mistake=True,
        exposure=startup / start.allowed if start.allowed else None,
        evidence=(
            Evidence("startup", startup, "s"),
            Evidence("startup grace", start.grace, "s"),
            Evidence("interval", start.interval, "s"),
            Evidence("failures", start.failures),
            Evidence("allowed", start.allowed, "s"),
        ),
        formula="startup <= startup grace + interval x failures",
        clears=(Clear("health_check.startup_grace", enough_grace.value, enough_grace.text, severity),)
        if has_one_probe
        else (),
        remedy=either(
            _advise_startup_probe(service, start, allowance.value, allowance.text),
            "Set `startup_grace` to " + edit(f"{field_of_probe(service, start.probe)}.startup_grace", allowance.text),
        ),
    )


def _slow_request_restart_finding(service: Service, slow: Slow, instances: int) -> Finding:
    """Return the finding for a probe that restarts or removes healthy instances because some requests are slow."""
    per_month = slow.restarts_a_month(instances)
    enough_timeout = at_least(2 * slow.latency, "s")
    probe = field_of_probe(service, slow.probe)
    advice: Remedy = (
        "Change the check to test only that the process responds (" + quoted_edit("deep: false", under=probe) + ")"
    )
    if stated(service.spec, "capacity.concurrency") == 1:
        advice = "Add a second worker per instance, and change the check to test only that the process responds"
    verb = "restarts" if slow.probe.kind == "liveness" else "removes"
    has_several = isinstance(service.spec.health_check, list)
    return Finding(
        at=service,
        field="health_check" if has_several else "health_check.timeout",
        severity=WARNING,
        message=(
            f"The {name_probe(slow.probe.kind)} for '{service.label}' times out after {show(slow.timeout, 's')}, but "
            f"{show(slow.share, 'fraction')} of requests take {show(slow.latency, 's')} or more. As a result, it "
            f"{verb} a healthy instance {_frequency_text(per_month)}"
        ),
        rule="slow-requests",
        summary=f"probe timeout too short for '{service.label}'",
        mistake=True,
        exposure=slow.latency / slow.timeout if slow.timeout else None,
        evidence=(
            Evidence("timeout", slow.timeout, "s"),
            Evidence(f"latency {slow.quantile}", slow.latency, "s"),
            Evidence("failures", slow.failures),
            Evidence("interval", slow.interval, "s"),
            Evidence("instances", instances),
            Evidence("restarts a month", per_month),
        ),
        formula="restarts per month = instances x probes per month x (share of slow requests) ^ failures",
        remedy=either(advice, "Set its `timeout` to " + edit(f"{probe}.timeout", enough_timeout.text) + " or more"),
    )


def _frequency_text(per_month: float) -> str:
    """Return a phrase such as "about 3 times per month", or "per day" for a high frequency."""
    if per_month >= 60:
        return f"about {show(round(per_month / (MONTH / DAY)))} times per day"
    return f"about {show(round(per_month))} times per month" if round(per_month) > 1 else "about once a month"
