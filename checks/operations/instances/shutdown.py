"""Compares the time that an instance needs to stop with the time that it gets."""

from __future__ import annotations

import math

from archlint.analysis.analyses import Analyses
from archlint.analysis.formulas.thresholds import exceeds
from archlint.analysis.orchestration import is_called, is_scheduled
from archlint.checks.findings.assumed_harm import assume_outage_matters
from archlint.checks.fixes.settings import in_manifest
from archlint.plugin import (
    INFO,
    NONE,
    WARNING,
    Clear,
    Evidence,
    Finding,
    Iterator,
    NotApplicable,
    Related,
    Service,
    Trait,
    check,
    edit,
    need,
    show,
    stated,
)

SPARE_SECONDS = 10
"""The seconds that the remedy gives a program that does not say how long it needs."""
TIGHT_SECONDS = 5
"""Seconds after the wait that are too few for slow requests: a rule of thumb."""


@check(
    "OPS096",
    "shutdown-outlasts-grace-period",
    severity=WARNING,
    states=("deploy",),
    mentions=("deploy.stop_delay", "deploy.shutdown"),
    harm=3,
    when=4,
)
def shutdown_outlasts_grace_period(service: Service, analyses: Analyses) -> Iterator[Finding]:
    """An instance is killed before it has finished shutting down.

    What it finds: a delay before the stop signal (`deploy.stop_delay`, a preStop hook's sleep) that uses up the whole
    grace period (`deploy.drain`). The delay is also reported if adding the time to finish in-flight work
    (`deploy.shutdown`) takes it past the grace period. LAW139 compares the grace period with request latency.

    Two cases are reported as info:

    - The delay leaves 5s or less, and `shutdown` is not set.
    - A request-serving service has a `stop_delay` of 0s. archlint infers this for pods that have no preStop hook and
      receive traffic directly from an AWS load balancer.

    Why it matters: the grace period includes the time spent in the hook. When it expires, the process is killed without
    finishing requests, requeueing jobs or flushing buffers. This happens on every deploy and node drain.

    At 3 AM: every deploy causes a few errors or lost jobs, and old instances exit with code 137.

    How to fix: set the grace period above the delay plus the shutdown time. A delay of a few seconds is usually enough
    for load balancers to stop sending requests.

    When it is wrong: all in-flight work finishes during the delay, and the application has nothing to save.

    Sources: Kubernetes documentation, "Container Lifecycle Hooks",
    https://kubernetes.io/docs/concepts/containers/container-lifecycle-hooks; "Kubernetes Failure Stories" (Ravelin,
    2019), https://github.com/hjacobs/kubernetes-failure-stories.

    Risky:
        archlint: 1
        system: {name: shop}
        services:
          checkout: {deploy: {stop_delay: 30s, drain: 30s}}

    Safe:
        archlint: 1
        system: {name: shop}
        services:
          checkout: {deploy: {stop_delay: 30s, drain: 45s}}
    """
    delay, shutdown = (stated(service.spec, f"deploy.{name}") or 0.0 for name in ("stop_delay", "shutdown"))
    if stated(service.spec, "deploy.stop_delay") == 0 and is_called(service):
        yield _no_stop_delay_finding(service)
    elif not delay and not shutdown:
        raise NotApplicable
    if delay or shutdown:
        yield from _grace_period_findings(service, delay, shutdown)


def _no_stop_delay_finding(service: Service) -> Finding:
    """Return the finding for a service that gets SIGTERM while its load balancer still sends it requests."""
    return Finding(
        at=service,
        field="deploy.stop_delay",
        severity=INFO,
        message=(
            f"'{service.label}' receives SIGTERM while the load balancer is still sending it traffic. Unless it keeps "
            "serving for a few more seconds, every deploy drops some requests"
        ),
        summary=f"'{service.label}' stops while still receiving traffic",
        remedy=(
            f"Add a {SPARE_SECONDS}s preStop sleep to delay SIGTERM"
            + in_manifest(service, f"deploy.stop_delay: {SPARE_SECONDS}s")
            + "."
        ),
        key="no wait",
        cause="no wait before the stop signal",
        harm=2,
    )


def _short_remaining_grace_finding(service: Service, delay: float, grace: float) -> Finding:
    """Return the finding for a preStop wait that leaves little of the grace period for the shutdown."""
    return Finding(
        at=service,
        field="deploy.stop_delay",
        severity=INFO,
        message=(
            f"'{service.label}' spends {show(delay, 's')} of its {show(grace, 's')} grace period in preStop, so "
            f"anything still running {show(grace - delay, 's')} after SIGTERM is killed"
        ),
        summary=f"'{service.label}' has only {show(grace - delay, 's')} to shut down",
        remedy="Set `deploy.drain` to " + edit("deploy.drain", f"{math.ceil(delay + SPARE_SECONDS)}s") + " or more.",
        cause="killed in its shutdown",
    )


def _grace_period_findings(service: Service, delay: float, shutdown: float) -> Iterator[Finding]:
    """Yield a finding if the preStop wait and the shutdown, in seconds, do not fit in the grace period or barely do."""
    drain = need(service, "deploy.drain")
    grace = 0.0 if drain == NONE else drain
    delay_fills_grace_period = bool(delay) and not exceeds(grace, delay)
    if not delay_fills_grace_period and not exceeds(delay + shutdown, grace):
        # Everything declared fits, but a long wait may leave too little time for an undeclared shutdown.
        wait_leaves_little_time = delay > TIGHT_SECONDS and not exceeds(grace - delay, TIGHT_SECONDS)
        if not shutdown and wait_leaves_little_time:
            yield _short_remaining_grace_finding(service, delay, grace)
        return

    name = service.label
    period = show(grace, "s")
    wait_text = f"waits {show(delay, 's')} in preStop"
    if delay_fills_grace_period:
        message = (
            f"'{name}' {wait_text} before it receives SIGTERM, but its grace period is {period}. That leaves no time "
            "to finish in-flight requests and jobs"
        )
    else:
        first_wait = f"{wait_text} and then " if delay else ""
        message = (
            f"'{name}' {first_wait}takes up to {show(shutdown, 's')} to shut down, "
            f"but is killed after its {period} grace period. Every deploy can interrupt in-flight work"
        )
    advised_grace = math.ceil(delay + (shutdown or SPARE_SECONDS))
    yield Finding(
        at=service,
        field="deploy.stop_delay" if delay_fills_grace_period else "deploy.shutdown",
        message=message,
        summary=f"'{name}' is killed before its shutdown finishes",
        mistake=True,
        exposure=(delay + shutdown) / grace if grace else None,
        evidence=(Evidence("time to stop", delay + shutdown, "s"), Evidence("grace period", grace, "s")),
        formula="time to stop = stop_delay + shutdown",
        clears=() if not shutdown else (Clear("deploy.drain", advised_grace, f"{advised_grace}s", WARNING),),
        remedy="Set `deploy.drain` to " + edit("deploy.drain", f"{advised_grace}s") + " or more.",
        related=(Related(service, f"is killed after {period}", "deploy.drain"),),
        cause="killed in its shutdown",
    )


@check(
    "OPS110",
    "stop-signal-does-not-arrive",
    severity=WARNING,
    states=("deploy",),
    mentions=("deploy.gets_stop_signal",),
    harm=3,
    when=4,
    traits=(Trait.PRACTICE,),
)
def stop_signal_does_not_arrive(service: Service, analyses: Analyses) -> Iterator[Finding]:
    """An application never receives the stop signal, so it is killed without a graceful shutdown.

    What it finds: `deploy.gets_stop_signal: false`. archlint infers this when an application that supports graceful
    shutdown runs as a shell's child process, because a script starts it without `exec` or in a pipe. Shell-form
    commands and `npm start` count too on Debian and Ubuntu images, where `sh -c` remains the parent process. Bash and
    BusyBox replace themselves with the command.

    This is info for a Kubernetes server with no dependencies, because it is removed from its Service first and finishes
    in-flight requests during the grace period. That exception doesn't apply if an SLO depends on the server, or if a
    `stop_delay` shows that it expects the signal.

    Why it matters: a shell doesn't forward the signal. A worker keeps taking jobs until it is killed and doesn't
    requeue them, and a server doesn't close its connections cleanly. This happens on every deploy and node drain.

    At 3 AM: old instances take the whole grace period to stop, log no shutdown messages, and exit with code 137.

    How to fix: put `exec` before the command in every wrapper script. Write `CMD` in exec form (a list) to start the
    application directly.

    When it is wrong: something else tells the application to stop. archlint recognises `trap`, `dumb-init`, `tini -g`
    and hooks that do more than sleep, but can't see a base image's entrypoint.

    Sources: Docker documentation, "JSONArgsRecommended",
    https://docs.docker.com/reference/build-checks/json-args-recommended; Cloud Foundry documentation, "App manifest
    attribute reference" (`command`), https://github.com/cloudfoundry/docs-dev-guide. The shells were tried as process
    1: dash 0.5.12 of Debian, Bash 5.2 and BusyBox 1.35.

    Risky:
        archlint: 1
        system: {name: shop}
        services:
          mailer: {deploy: {gets_stop_signal: false}}

    Safe:
        archlint: 1
        system: {name: shop}
        services:
          mailer: {deploy: {gets_stop_signal: true}}
    """
    arrives = stated(service.spec, "deploy.gets_stop_signal")
    if arrives is None:
        raise NotApplicable
    if not arrives:
        # Kubernetes stops sending traffic first, so a server without dependencies finishes its requests anyway. That
        # isn't assumed if an SLO depends on it, or if a stop delay shows that it expects the signal.
        is_kubernetes_leaf = is_scheduled(service) and is_called(service) and not service.outgoing
        is_drained = is_kubernetes_leaf and not (
            stated(service.spec, "deploy.stop_delay") or analyses.promises.concern(service)
        )
        consequence = " after the full grace period" if is_drained else ", interrupting in-flight work"
        yield Finding(
            at=service,
            field="deploy.gets_stop_signal",
            also_assumes=() if is_drained else assume_outage_matters(service, analyses),
            severity=INFO if is_drained or service.spec.tier == "best-effort" else WARNING,
            message=(
                f"'{service.label}' runs under a shell that doesn't forward SIGTERM, so it can't shut down "
                f"gracefully. Every deploy kills it{consequence}"
            ),
            summary=f"'{service.label}' never receives SIGTERM",
            mistake=True,
            remedy=(
                "Use `exec` in every wrapper script that starts the program, so it receives the signal"
                + in_manifest(service, "deploy.gets_stop_signal: true")
                + "."
            ),
            cause="gets no stop signal",
        )


@check(
    "OPS111",
    "proxy-stops-first",
    severity=WARNING,
    states=("deploy",),
    mentions=("deploy.proxy_stops_first",),
    harm=2,
    when=4,
    traits=(Trait.PRACTICE,),
)
def proxy_stops_first(service: Service, analyses: Analyses) -> Iterator[Finding]:
    """A pod's proxy closes its port while requests are still arriving.

    What it finds: a request-serving service with `deploy.proxy_stops_first`. archlint infers this if a preStop hook
    starts with `nginx -s quit`, or if the application's hook sleeps but its nginx sidecar has no hook.

    Why it matters: Kubernetes removes a pod from its Service while the hooks are already running. Until load balancers
    and nodes catch up, they keep opening new connections, which are refused. Delaying the shutdown of the application
    behind the proxy doesn't help.

    At 3 AM: you see a few 502s on every deploy and scale-in, but nothing in the application's logs.

    How to fix: start the proxy's preStop hook with a sleep of a few seconds.

    When it is wrong: the load balancer retries every refused connection on another pod.

    Sources: "Kubernetes Failure Stories" (Ravelin, 2019), https://github.com/hjacobs/kubernetes-failure-stories.

    Risky:
        archlint: 1
        system: {name: shop}
        services:
          web: {deploy: {proxy_stops_first: true}}
        flows:
          buy: {entry: web}

    Safe:
        archlint: 1
        system: {name: shop}
        services:
          web: {deploy: {proxy_stops_first: false}}
        flows:
          buy: {entry: web}
    """
    is_first = stated(service.spec, "deploy.proxy_stops_first")
    if is_first is None or not is_called(service):
        raise NotApplicable
    if is_first:
        yield Finding(
            at=service,
            field="deploy.proxy_stops_first",
            severity=INFO if service.spec.tier == "best-effort" else WARNING,
            message=(
                f"The proxy for '{service.label}' closes its port as soon as shutdown begins, while load balancers "
                "are still sending traffic. Requests can be refused on every deploy"
            ),
            also_assumes=assume_outage_matters(service, analyses),
            summary=f"proxy for '{service.label}' stops too early",
            mistake=True,
            remedy=(
                f"Add a {SPARE_SECONDS}s sleep at the start of the proxy's preStop hook"
                + in_manifest(service, "deploy.proxy_stops_first: false")
                + "."
            ),
            cause="proxy stops first",
        )
