"""Shadow traffic: a copy of real requests for a new version."""

from __future__ import annotations

from archlint.analysis.analyses import Analyses
from archlint.analysis.primitives.steps import effects_of
from archlint.checks.patterns.parts import find_component
from archlint.plugin import (
    ERROR,
    Cache,
    Call,
    Caller,
    Component,
    Datastore,
    Evidence,
    External,
    Finding,
    Iterator,
    Job,
    Publish,
    Related,
    Service,
    System,
    Topic,
    Unknown,
    check,
    quoted_edit,
    show,
)
from archlint.system.elements import key_route
from archlint.system.sections import Shadow


def _has_shadows(system: System) -> bool:
    return bool(system.manifest.shadow)


@check(
    "PAT150",
    "shadow-with-side-effects",
    severity=ERROR,
    core=True,
    applies=_has_shadows,
    mentions=("shadow",),
    harm=5,
    when=4,
)
def shadow_with_side_effects(system: System, analyses: Analyses) -> Iterator[Finding]:
    """Shadow traffic has real side effects, so writes happen twice.

    What it finds: `side_effects: real` on a shadow service that writes or publishes, directly or through other
    services. Any call to an external service counts, unless it is a read. A datastore or topic doesn't count if only
    the shadow uses it and the original service writes elsewhere, even if a job reads it to compare results.

    Why it matters: a version that you are only testing charges real customers a second time.

    At 3 AM: everything has been happening twice since the test began. Disable traffic mirroring at the proxy, then roll
    back the new version's writes.

    How to fix: use separate accounts and datastores for the new version, or disable its side effects
    (`side_effects: suppressed`).

    When it is wrong: the shadow writes only to test systems. Set `side_effects: suppressed`.

    Sources: Istio documentation, "Mirroring", https://istio.io/latest/docs/tasks/traffic-management/mirroring/.

    Risky:
        archlint: 1
        system: {name: shop}
        services: {pay: {}, pay-next: {calls: [{to: bank, access: write}]}}
        externals: {bank: {}}
        shadow: {next: {of: pay, to: pay-next, share: 5%, side_effects: real}}

    Safe:
        archlint: 1
        system: {name: shop}
        services: {pay: {}, pay-next: {calls: [{to: bank, access: write}]}}
        externals: {bank: {}}
        shadow: {next: {of: pay, to: pay-next, share: 5%, side_effects: suppressed}}
    """
    missing = []
    for shadow in Shadow.all_in(system):
        target = find_component(system, shadow.spec.to)
        if shadow.spec.side_effects not in (None, "real") or not isinstance(target, Caller):
            continue
        effects: dict[Component, Call | Publish] = {}
        for effect, written in _shared_effects(target, find_component(system, shadow.spec.of)):
            effects.setdefault(written, effect)
        if not effects:
            continue
        if shadow.spec.side_effects is None:
            missing.append(key_route("shadow", shadow.name, "side_effects"))
            continue
        yield from (_real_write_finding(shadow, target, effect, written.label) for written, effect in effects.items())
    if missing:
        raise Unknown(*missing)


def _real_write_finding(shadow: Shadow, target: Caller, effect: Call | Publish, written: str) -> Finding:
    share = shadow.spec.share
    requests_text = f"{show(share, 'fraction')} of requests" if share else "All requests"
    original = f"'{shadow.spec.of}'" if shadow.spec.of else "the old version"
    return Finding(
        at=shadow,
        field="side_effects",
        message=(
            f"{requests_text} to {original} are mirrored to '{target.label}', which makes real writes to "
            f"'{written}', so those requests take effect twice"
        ),
        summary=f"shadow '{target.label}' duplicates writes to '{written}'",
        remedy=(
            "Suppress side effects ("
            + quoted_edit("side_effects: suppressed")
            + "), or point the shadow service at separate datastores."
        ),
        evidence=(Evidence("share", share, "fraction"),) if share else (),
        related=(Related(effect, "makes the real write"),),
    )


def _shared_effects(copy: Caller, original: Component | None) -> Iterator[tuple[Call | Publish, Component]]:
    """Yield each write of the shadow copy that others can see, with its target.

    A store or topic that only the copy uses, in place of that of the original, does not count.
    """
    original_has_effects = original is not None and any(effects_of(original))
    shadow_only: set[Component] = {copy}
    for effect, target in effects_of(copy):
        users = {edge.source for edge in target.incoming if not _only_compares(edge.source)}
        passes_on = isinstance(target, Service) and not target.entered_by and any(effects_of(target))
        # A service that only passes effects on is harmless itself, and its own writes are checked in turn.
        can_be_private = passes_on or isinstance(target, Datastore | Cache | Topic)
        only_shadow_uses_it = users <= shadow_only
        is_private = original_has_effects and can_be_private and only_shadow_uses_it
        if is_private:
            shadow_only.add(target)
        writes = isinstance(effect, Publish) or effect.writes or isinstance(target, External)
        if writes and not is_private:
            yield effect, target


def _only_compares(user: Component) -> bool:
    """Return whether the component changes nothing and answers nobody, like a job that compares both versions."""
    may_read_both = isinstance(user, Job) or (isinstance(user, Service) and len(user.calls) + len(user.consumes) > 1)
    if not may_read_both:
        return False
    has_users = user.incoming or user.entered_by
    return not has_users and not any(effects_of(user))
