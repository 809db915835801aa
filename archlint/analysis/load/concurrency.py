"""Finds how many requests a service works on at once, if its technology or its triggers decide that."""

from __future__ import annotations

from archlint.analysis.load.consumers import consumers, stated_batch
from archlint.analysis.load.instances import is_function, most_runs
from archlint.analysis.settings.configuration import named_setting
from archlint.analysis.settings.meanings import counts_for, defaults_of, setting_for
from archlint.analysis.technology import behaves, known_technology
from archlint.analysis.values import Known, Unknown
from archlint.system.elements import Component, Service, stated


def default_concurrency(service: Service) -> Known[int] | None:
    """Return a replica's default concurrency, or None. The value's source names the default."""
    technology = known_technology(service)
    if technology is None:
        return None
    concurrency = _blocking_workers(service) or defaults_of(service).get("capacity.concurrency")
    if concurrency is None:
        return None
    return Known(int(concurrency), "default", (f"the default {technology.name} concurrency",))


def _blocking_workers(server: Service) -> int | None:
    """Count the worker processes, if each serves one request. Threads or an event loop let it serve more."""
    if not behaves(server, "serves-one-request-per-worker") or named_setting(server, "threads") is not None:
        return None
    worker_class = named_setting(server, "worker_class", "-k")
    if worker_class is not None and worker_class.value != "sync":
        return None
    return server.spec.processes


def trigger_concurrency(function: Service) -> int | None:
    """Return how many concurrent requests a function's triggers can deliver, if batches are handled in parallel.

    Return None if a trigger has no limit, or if requests also arrive from a caller or a gateway.
    """
    if not is_function(function) or function.incoming_calls or any(flow.through for flow in function.entered_by):
        return None
    if not function.consumes:
        return min(counts_for("concurrent-runs", function), default=None)
    concurrency = 0
    for consume in function.consumes:
        runs = consumers(consume)
        if isinstance(runs, Unknown):
            return None
        concurrency += runs.value * (stated_batch(consume) or 1)
    return concurrency


def field_of_runs(function: Component) -> str:
    """Return the field that limits how many instances of a function run."""
    reserved = setting_for("reserved-runs", function)
    if reserved is not None:
        return f"settings.{reserved.key}"
    return "replicas" if isinstance(stated(function.spec, "replicas"), int) else "replicas.max"


def is_switched_off(function: Service) -> bool:
    """Return whether the service is a function that may run no instance, so that every invocation is throttled."""
    return is_function(function) and most_runs(function) == 0
