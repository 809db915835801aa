"""Finds when a probe restarts a healthy instance: before it has started, or because a probe took too long."""

from __future__ import annotations

import math
from typing import Any

from msgspec import Struct

from archlint.analysis.orchestration import named_platform
from archlint.analysis.replication.rotation import balancers_of as balancers_of
from archlint.analysis.replication.rotation import probes_of as probes_of
from archlint.analysis.replication.rotation import removing_probes as removing_probes
from archlint.analysis.settings.meanings import seconds_in, settings_for
from archlint.analysis.values import Known, Unknown
from archlint.common.time_units import MONTH
from archlint.system.elements import Component, stated

INTERVAL, FAILURES, TIMEOUT = 10.0, 3, 1.0
"""What Kubernetes does where a probe states nothing: every 10s, three failures in a row, 1s each."""

QUANTILES = {"p50": 0.5, "p90": 0.9, "p95": 0.95, "p99": 0.99, "p999": 0.999}


class Start(Struct, frozen=True):
    """The seconds that an instance gets to start before `probe` restarts it: grace + interval x failures.

    `assumed` means that no grace is set, so it is 0, as on the common platforms.
    """

    probe: Any
    grace: float
    interval: float
    failures: int
    assumed: bool

    @property
    def allowed(self) -> float:
        """Return the seconds that the instance gets to start."""
        return self.grace + self.interval * self.failures

    @property
    def last_probe(self) -> float:
        """Return the earliest time in seconds of the failed probe that restarts the instance."""
        return self.allowed - self.interval


class Slow(Struct, frozen=True):
    """A probe that takes as long as a request, and whose `timeout` is below the `latency` at a declared `quantile`.

    It acts after `failures` timeouts in a row. Attempts are treated as independent.
    """

    probe: Any
    timeout: float
    quantile: str
    latency: float
    interval: float
    failures: int

    @property
    def share(self) -> float:
        """Return the share of requests that are known to take longer than the probe's timeout."""
        return 1.0 - QUANTILES[self.quantile]

    def restarts_a_month(self, instances: int) -> float:
        return float(instances * MONTH / self.interval * self.share**self.failures)


class StarvedProbe(Struct, frozen=True):
    """A probe that restarts an instance if all `workers` stay busy for longer than `timeout`, `failures` times."""

    workers: float
    timeout: float
    interval: float
    failures: int

    @property
    def restarts_after(self) -> float:
        """Return the seconds from the first failed probe to the restart."""
        return self.interval * (self.failures - 1) + self.timeout


def restarting_probes(component: Component) -> list[Any]:
    """Return the probes that can kill an instance while it starts."""
    probes = probes_of(component, "startup") or probes_of(component, "liveness")
    if probes:
        return probes
    removing = removing_probes(component)
    return removing if removing and is_replaced_by_any_probe(component) else []


def ending_probes(component: Component) -> list[Any]:
    """Return the probes that restart a running instance, or take it out of rotation."""
    return [*probes_of(component, "liveness"), *removing_probes(component)]


def deep_probes(component: Component) -> list[Any]:
    """Return the probes that test a dependency, and so can take out all instances when that fails."""
    ending = ending_probes(component)
    balancer_fails_open = any(kind_of(probe) == "balancer" and _keeps_some_instances(probe) for probe in ending)
    deep = []
    for probe in ending:
        if not probe.deep or _keeps_some_instances(probe):
            continue
        # A load balancer probe without its own `when_all_fail` is treated like the one that fails open.
        if balancer_fails_open and kind_of(probe) == "balancer" and not probe.when_all_fail:
            continue
        deep.append(probe)
    return deep


def kind_of(probe: Any) -> str:
    """Return the probe's kind, or "balancer" if it declares none."""
    return str(probe.kind or "balancer")


def _keeps_some_instances(probe: Any) -> bool:
    """Return whether some instances stay in rotation even if all fail the probe."""
    return probe.when_all_fail == "keep" or (probe.removal_limit is not None and probe.removal_limit < 1)


def is_replaced_by_any_probe(component: Component) -> bool:
    """Return whether the component runs on Amazon ECS, which also replaces a task that fails a balancer's probe."""
    return named_platform(component) == "ecs"


def start_of(component: Component, *, scheduled: bool) -> Known[Start] | Unknown | None:
    """Return the time that an instance gets to start before a probe restarts it, or None without such a probe.

    The startup probe counts if there is one, else the liveness probe. `scheduled` means that the defaults of Kubernetes
    apply.
    """
    probe = next(iter(restarting_probes(component)), None)
    if probe is None:
        return None
    interval, failures = _interval_and_failures(probe, scheduled=scheduled)
    if interval is None or failures is None:
        return Unknown("health_check.interval" if interval is None else "health_check.failures")
    grace_settings = (
        setting for setting in settings_for("startup-grace", component) if "readiness" not in setting.key.lower()
    )
    grace = seconds_in(next(grace_settings, None)) if probe.startup_grace is None else probe.startup_grace
    return Known(Start(probe, float(grace or 0.0), interval, failures, assumed=grace is None and not scheduled))


def is_as_slow_as_requests(component: Component, probe: Any) -> bool:
    """Return whether the probe takes as long as a request.

    A shallow probe (`deep: false`) does less than a request, but has to wait for one if the instance has a single
    worker.
    """
    return probe.deep is not False or stated(component.spec, "capacity.concurrency") == 1


def slow_probe(component: Component, probe: Any, *, scheduled: bool) -> Known[Slow] | Unknown | None:
    """Return how the probe times out if it takes as long as a request, or None if its timeout is long enough.

    `scheduled` means that Kubernetes runs the component, so its probe defaults apply.
    """
    interval, failures = _interval_and_failures(probe, scheduled=scheduled)
    timeout = TIMEOUT if probe.timeout is None and scheduled else probe.timeout
    latencies = {name: stated(component.spec, f"latency.{name}") for name in QUANTILES}
    stated_latencies = {name: float(value) for name, value in latencies.items() if isinstance(value, float | int)}
    if timeout is None or not stated_latencies:
        return Unknown("health_check.timeout" if timeout is None else "latency.p99")
    # The quantiles ascend, so the first match shows the largest share of slow requests.
    slow_quantile = next((name for name, latency in stated_latencies.items() if latency > float(timeout)), None)
    if slow_quantile is None:
        return None
    if not interval or not failures:
        return Unknown("health_check.failures" if interval else "health_check.interval")
    return Known(Slow(probe, float(timeout), slow_quantile, stated_latencies[slow_quantile], interval, failures))


def starved_probe(component: Component, probe: Any, *, scheduled: bool) -> StarvedProbe | None:
    """Return how the probe competes with requests for a worker, or None if it doesn't or a value is unknown.

    `scheduled` means that Kubernetes runs the component, so its probe defaults apply.
    """
    concurrency = stated(component.spec, "capacity.concurrency")
    if not probe.takes_slot or not concurrency:
        return None
    interval, failures = _interval_and_failures(probe, scheduled=scheduled)
    timeout = TIMEOUT if probe.timeout is None and scheduled else probe.timeout
    if timeout is None or interval is None or failures is None:
        return None
    return StarvedProbe(float(concurrency), float(timeout), interval, failures)


def _interval_and_failures(probe: Any, *, scheduled: bool) -> tuple[float | None, int | None]:
    """Return the probe's interval in seconds and its failure count. If `scheduled`, Kubernetes defaults apply."""
    interval = probe.interval
    failures = probe.failures
    if scheduled:
        interval = INTERVAL if interval is None else interval
        failures = FAILURES if failures is None else failures
    return (None if interval is None else float(interval), None if failures is None else int(failures))


def failures_for(start: Start, seconds: float) -> int | None:
    """Return the number of failed probes in a row that gives an instance `seconds` to start."""
    return math.ceil((seconds - start.grace) / start.interval - 1e-9) if start.interval else None
