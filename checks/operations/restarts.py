"""Components that nothing starts again."""

from __future__ import annotations

from archlint.analysis.analyses import Analyses
from archlint.common.phrases import listed_names
from archlint.plugin import (
    INFO,
    WARNING,
    Client,
    Component,
    External,
    Finding,
    Iterator,
    Job,
    NotApplicable,
    Related,
    System,
    Topic,
    Trait,
    check,
    implied_edit,
    quoted_edit,
    stated,
)

MAX_NAMED = 3
"""Components that a message names; the rest are counted."""


@check(
    "OPS014",
    "not-started-again",
    severity=WARNING,
    mentions=("restart",),
    harm=4,
    when=3,
    traits=(Trait.WHOLE_HOST, Trait.PRACTICE, Trait.DELAYS_WORK),
)
def not_started_again(system: System, analyses: Analyses) -> Iterator[Finding]:
    """A component stays down after a crash or host reboot.

    What it finds: `restart: none`. This is the default in Compose files, because Docker only restarts containers that
    have a `restart` policy. It is a warning if the component is critical, or a flow with an SLO needs it. Otherwise it
    is info. Components on the same host (`domains.host`) are grouped into one finding, because one reboot takes them
    all down.

    Why it matters: processes crash, kernels need updates and hosts reboot. With a restart policy, the outage lasts
    seconds. Without one, it lasts until a user complains.

    At 3 AM: the host is up, but the service isn't. Start it (`docker compose up -d`). Then check the other containers,
    because a reboot stops every one that has no restart policy.

    How to fix: set `restart: unless-stopped` on each Compose service, or `Restart=always` in a systemd unit.

    When it is wrong: the component only runs on developer machines.

    Sources: Docker documentation, "Start containers automatically",
    https://docs.docker.com/engine/containers/start-containers-automatically/.

    Risky:
        archlint: 1
        system: {name: shop}
        services: {web: {replicas: 1, restart: none}}
        flows: {buy: {entry: web, slo: 99%}}

    Safe:
        archlint: 1
        system: {name: shop}
        services: {web: {replicas: 1, restart: always}}
        flows: {buy: {entry: web, slo: 99%}}
    """
    started = [
        component
        for component in system.components.values()
        if not isinstance(component, Client | External | Job | Topic) and stated(component.spec, "restart") is not None
    ]
    if not started:
        raise NotApplicable
    hosted: dict[str | Component, list[Component]] = {}
    for component in started:
        if stated(component.spec, "restart") == "none":
            hosted.setdefault(_host(component) or component, []).append(component)
    for group in hosted.values():
        yield _stays_down_finding(group, analyses)


def _host(component: Component) -> str | None:
    """Return the name of the component's only host, or None."""
    host = stated(component.spec, "domains.host")
    return host if isinstance(host, str) and host != "none" else None


def _stays_down_finding(components: list[Component], analyses: Analyses) -> Finding:
    """Return one finding for a host's components that aren't restarted, located at the most important one."""
    is_needed = analyses.promises.concern
    first, *others = sorted(
        components, key=lambda component: (not is_needed(component), not component.entered_by, component.label)
    )
    names = listed_names([component.label for component in (first, *others)], most=MAX_NAMED + 1)
    subject = f"{names} don't" if others else f"{names} doesn't"
    effect = "they stay" if others else "it stays"
    short_subject = f"{len(components):,} components don't" if others else subject
    restarts = quoted_edit("restart: always")
    for other in others:
        if not other.has_imported("restart"):
            restarts += implied_edit("restart", "always", other)
    manifest_advice = "" if first.has_imported("restart") else ", and " + restarts + " in this manifest"
    return Finding(
        at=first,
        field="restart",
        severity=WARNING if is_needed(first) else INFO,
        message=f"{subject} restart automatically, so {effect} down after a crash or reboot",
        summary=f"{short_subject} restart automatically",
        exposure=len(components) if others else None,
        remedy="Set a restart policy (`restart: unless-stopped` in Compose" + manifest_advice + ").",
        related=tuple(Related(other, "doesn't restart automatically", "restart") for other in others),
        cause="nothing starts it again",
    )
