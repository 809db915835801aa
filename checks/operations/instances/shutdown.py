"""Compares the time that an instance needs to stop with the time that it gets."""

from __future__ import annotations

import math

from archlint.analysis.analyses import Analyses
from archlint.analysis.formulas.thresholds import exceeds
from archlint.analysis.orchestration import is_called, is_scheduled
from archlint.checks.assumed_harm import assume_outage_matters
from archlint.checks.setting_advice import in_manifest
from archlint.checks.summaries import fitting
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
    """An instance is killed before it has shut down.

    What it finds: a wait before the stop signal (`deploy.stop_delay`, the sleep of a preStop hook) that takes all of
    the grace period (`deploy.drain`). Or that wait plus the time that the program takes for its work in flight
    (`deploy.shutdown`) is more than the grace period. LAW139 compares the grace period with the latency of requests.

    A wait that leaves 5s or less is information, where `shutdown` is not stated.

    A service that gets requests and has a `stop_delay` of 0s is information. Drafts state that for pods without a
    preStop hook that a balancer of AWS reaches directly.

    Why it matters: the grace period starts before the hook does. When it ends, the process is killed: it finishes no
    request, returns no job to its queue and flushes no buffer. That happens at each deploy and each drain of a node.

    At 3 AM: each deploy brings a few errors or lost jobs, and old instances end with exit code 137.

    How to fix: set the grace period above the wait plus the shutdown. A wait of some seconds is mostly enough for
    balancers to stop sending requests.

    When it is wrong: all work ends during the wait, and the program has nothing to save.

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
    """Return the finding for a service that gets the stop signal while its balancer still sends requests."""
    return Finding(
        at=service,
        field="deploy.stop_delay",
        severity=INFO,
        message=(
            f"'{service.label}' receives SIGTERM while the load balancer is still sending it traffic. Unless it keeps "
            "serving for a few more seconds, every deploy drops some requests"
        ),
        summary=fitting(
            f"'{service.label}' stops while still receiving traffic", f"'{service.label}' has no preStop delay"
        ),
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
    is_used_up = bool(delay) and not exceeds(grace, delay)
    if not is_used_up and not exceeds(delay + shutdown, grace):
        if not shutdown and delay > TIGHT_SECONDS and not exceeds(grace - delay, TIGHT_SECONDS):
            yield _short_remaining_grace_finding(service, delay, grace)
        return
    name, period, wait_text = service.label, show(grace, "s"), f"waits {show(delay, 's')} in preStop"
    if is_used_up:
        message = (
            f"'{name}' {wait_text} before it receives SIGTERM, but its grace period is {period}. That leaves no time "
            "to finish in-flight requests and jobs"
        )
    else:
        message = (
            f"'{name}' {f'{wait_text} and then ' if delay else ''}takes up to {show(shutdown, 's')} to shut down, "
            f"but is killed after its {period} grace period. Every deploy can interrupt in-flight work"
        )
    enough = math.ceil(delay + (shutdown or SPARE_SECONDS))
    yield Finding(
        at=service,
        field="deploy.stop_delay" if is_used_up else "deploy.shutdown",
        message=message,
        summary=fitting(f"'{name}' is killed before its shutdown finishes", f"grace period too short for '{name}'"),
        mistake=True,
        exposure=(delay + shutdown) / grace if grace else None,
        evidence=(Evidence("time to stop", delay + shutdown, "s"), Evidence("grace period", grace, "s")),
        formula="time to stop = stop_delay + shutdown",
        clears=() if not shutdown else (Clear("deploy.drain", enough, f"{enough}s", WARNING),),
        remedy="Set `deploy.drain` to " + edit("deploy.drain", f"{enough}s") + " or more.",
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
    """The program never learns that it has to stop, and is killed.

    What it finds: `deploy.gets_stop_signal: false`. Drafts state that where a shell stays between the platform and a
    program that would finish its work: a script starts it without `exec`, or in a pipe. A command in shell form and
    `npm start` count on images of Debian and Ubuntu, whose `sh -c` stays; that of Bash and BusyBox does not.
    It is information for a server on Kubernetes that uses nothing else: it leaves its Service first, and answers what
    is in flight during the grace period. Not so if an objective needs it, or a `stop_delay` prepares for the signal.

    Why it matters: a shell does not pass the signal on. A worker takes new jobs until it is killed, and returns none
    to its queue. A server closes no connection in order. That happens at each deploy and each drain of a node.

    At 3 AM: old instances take the whole grace period to stop, log no shutdown, and end with exit code 137.

    How to fix: put `exec` before the command, in each script on the way. Write `CMD` as a list that starts the program.

    When it is wrong: something else tells the program to stop. Drafts state nothing next to a `trap`, `dumb-init`,
    `tini -g` or a hook that does more than wait, but do not see the entrypoint of a base image.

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
        is_drained = is_scheduled(service, analyses.knowledge) and is_called(service) and not service.outgoing
        is_drained = is_drained and not (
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
            summary=fitting(f"'{service.label}' never receives SIGTERM", f"'{service.label}' gets no SIGTERM"),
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
    """The proxy in a pod closes its port while requests still arrive.

    What it finds: `deploy.proxy_stops_first` on a service that gets requests. Drafts state it for a preStop hook that
    starts with `nginx -s quit`, and for an nginx without a hook next to a program whose hook sleeps.

    Why it matters: Kubernetes removes a pod from its Service while the hooks already run. Until each balancer and node
    knows, they send new connections, and these are refused. A wait of the program behind the proxy does not help.

    At 3 AM: a few 502s at each deploy and each scale-in, and nothing in the logs of the program.

    How to fix: let the hook of the proxy sleep for some seconds first.

    When it is wrong: the balancer repeats each refused connection on another pod.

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
