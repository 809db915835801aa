"""Conway's law: whether the interfaces of the system follow those of the teams."""

from __future__ import annotations

from dataclasses import dataclass  # noqa: TID251
from itertools import groupby, islice

from msgspec.structs import replace

from archlint.analysis.analyses import Analyses
from archlint.analysis.availability.cycles import Cycle, cycle_through, further_cycles
from archlint.analysis.ownership import acts_for_a_team, calls_of_teams, is_for_all_teams
from archlint.common.phrases import listed_names
from archlint.plugin import (
    INFO,
    WARNING,
    Broker,
    Cache,
    Call,
    Component,
    Datastore,
    Dependency,
    Evidence,
    Finding,
    Iterator,
    Job,
    Network,
    NotApplicable,
    Options,
    Related,
    Service,
    System,
    Trait,
    Unknown,
    check,
    either,
    show,
    stated,
)
lazy from archlint.checks.laws.teams.brooks import format_people

NAMED = 5
"""How many places a finding names as related. The rest are counted."""


def needs_an_owner(component: Component) -> bool:
    if isinstance(component, Job | Network):
        return component.spec.owner is not None
    return isinstance(component, Service | Datastore | Cache | Broker)


@check(
    "LAW050",
    "component-without-owner",
    severity=WARNING,
    applies=needs_an_owner,
    harm=1,
    when=1,
    causes=("system.owners",),
    traits=(Trait.PRACTICE,),
)
def component_without_owner(component: Component, analyses: Analyses) -> Iterator[Finding]:
    """A component has no owner, so no team gets its alerts.

    What it finds: services, datastores, caches and brokers without an `owner`.

    - An owner of `none`, a placeholder such as `unknown` or `tbd`, or a team with `size: 0` is reported. This also
      applies to jobs and networks.
    - If the field is missing, archlint asks for it. With `--profile strict`, that is a finding too.
    - `system.owner` owns every component if no component lists a different team. If several teams own components, each
      component needs its own `owner`.

    A manifest that mentions no team at all isn't checked.

    Why it matters: nobody updates, scales or fixes a component without an owner, and nobody decides who may use it.

    At 3 AM: no on-call rotation covers the failing component. Page the team that owns its caller. Record who fixed it,
    and treat them as the owner until one is assigned.

    How to fix: set `owner` to the team that should be paged when the component fails. If there is no such team,
    decommission the component.

    When it is wrong: ownership is recorded elsewhere, such as in a service catalogue. Import it.

    Sources: M. E. Conway, "How do committees invent?", Datamation 14(5), 1968; M. Skelton and M. Pais, "Team
    Topologies", 2019, chapter 3.

    Risky:
        archlint: 1
        system: {name: shop}
        services:
          checkout: {tier: critical}
          prices: {owner: team-shop}

    Safe:
        archlint: 1
        system: {name: shop}
        services:
          checkout: {tier: critical, owner: team-shop}
          prices: {owner: team-shop}
    """
    ownership = analyses.ownership
    team = ownership.team(component)
    is_dissolved = team in component.system.teams and component.system.teams[team].spec.size == 0
    if team is not None and not is_dissolved:
        return
    is_unstated = component.spec.owner is None and not is_dissolved
    if is_unstated and not ownership.names_teams(component.system):
        if analyses.promises.concern(component):
            raise Unknown("owner")
        raise NotApplicable
    yield Finding(
        at=component,
        field="owner",
        message=f"No team owns '{component.label}'"
        + (f", because team '{team}' has no members" if is_dissolved else ""),
        summary=f"no team owns '{component.label}'",
        remedy=f"Set `owner` to the team that gets paged when '{component.label}' fails.",
        unstated="owner" if is_unstated else "",
        question=is_unstated,
        cause="owner",
    )


@check("LAW051", "store-written-by-several-teams", severity=WARNING, harm=1, when=1)
def store_written_by_several_teams(store: Datastore, analyses: Analyses) -> Iterator[Finding]:
    """Several teams write to one datastore, so no team can change it alone.

    What it finds: a shared datastore that services or jobs from two or more teams call with `access: write`. Each
    writer from a team that doesn't own the datastore gets a finding, and reports merge them. Not reported:

    - coordination services such as etcd or Consul
    - datastores for secrets, logs and metrics (Vault, Loki, Prometheus, `model: time-series`)
    - writes through an interface that the owner provides (`documented: true`)

    Why it matters: the schema becomes an interface that nobody designed. Every migration involves all the writing
    teams, no single service can enforce data integrity, and it is hard to tell who corrupted a record.

    At 3 AM: rows contain bad data, but each team's code is correct on its own. Check the audit log or database user to
    see which service wrote them. Stop that service, not the datastore.

    How to fix: restrict writes to the team that owns the datastore, and provide an API or topic for the others. Or
    split the datastore by owner.

    When it is wrong: each team writes to its own schema on a shared server. Declare each schema as a datastore that
    runs on that server (`runs_on`).

    Sources: M. E. Conway, "How do committees invent?", Datamation 14(5), 1968; S. Newman, "Building Microservices", 2nd
    edition, 2021, chapter 4 (shared databases).

    Risky:
        archlint: 1
        system: {name: shop}
        services:
          checkout: {owner: team-shop, calls: [{to: ledger, access: write}]}
          refunds: {owner: team-pay, calls: [{to: ledger, access: write}]}
        datastores:
          ledger: {owner: team-pay}

    Safe:
        archlint: 1
        system: {name: shop}
        services:
          checkout: {owner: team-shop, calls: [{to: refunds, access: write}]}
          refunds: {owner: team-pay, calls: [{to: ledger, access: write}]}
        datastores:
          ledger: {owner: team-pay}
    """
    if is_for_all_teams(store):
        raise NotApplicable  # it is meant to be shared by all teams
    calls = [call for call in calls_of_teams(store) if acts_for_a_team(call.caller) and call.may_write]
    owner = analyses.ownership.team(store)
    calls = [call for call in calls if not call.spec.documented or analyses.ownership.team(call.caller) == owner]
    if len({call.caller for call in calls}) < 2 or not analyses.ownership.names_teams(store.system):
        raise NotApplicable
    team_by_write = {call: analyses.ownership.team(call.caller) for call in calls if call.writes}
    teams = sorted({team for team in team_by_write.values() if team is not None})
    if len(teams) < 2:
        missing = []
        if any(call.access is None for call in calls):
            missing.append("access")
        if None in team_by_write.values():
            missing.append("owner")
        if missing:
            raise Unknown(*missing)
        return
    owning_team = owner or teams[0]
    ownership = Related(store, f"is owned by '{owning_team}'", "owner")
    foreign_writes = sorted(
        (call for call, team in team_by_write.items() if team not in (None, owning_team)), key=_name_order_key
    )
    finding = Finding(
        at=store,
        field="to",
        key=store.name,
        message=f"'{store.label}' receives writes from {show(len(teams), 'teams')}: {listed_names(teams)}",
        summary=f"{show(len(teams), 'teams')} write to '{store.label}'",
        evidence=(
            Evidence("teams that write", ", ".join(teams)),
            Evidence("owner of the store", owning_team),
            Evidence("calls that write", len(team_by_write)),
        ),
        remedy=f"Make '{owning_team}' the only team that writes to '{store.label}'. Offer the others an API or topic.",
        related=(ownership,),
        caused_by=ownership,
    )
    for _, writes in groupby(foreign_writes, key=lambda call: call.caller):
        yield replace(finding, at=next(writes))


@check("LAW052", "synchronous-cycle-across-teams", severity=WARNING, harm=1, when=1)
def synchronous_cycle_across_teams(system: System, analyses: Analyses) -> Iterator[Finding]:
    """Teams can't release independently because their components call each other.

    What it finds: cycles of synchronous calls or required runtime dependencies that span two or more teams. LAW126
    reports how such a cycle affects requests.

    Why it matters: neither side can be released, tested, scaled or restored without the other. The two teams are forced
    to work as one, which shows that the service boundary is in the wrong place.

    At 3 AM: both teams are paged for the same outage, and each is waiting for the other's service. Appoint one incident
    lead. Start whichever service can run with a default response in place of the other.

    How to fix: replace the calls in one direction with messages. Alternatively, move what both need into a component
    owned by one team, or assign both components to the same team.

    When it is wrong: the two operations that call each other never run in one request, and can be released separately.

    Sources: M. E. Conway, "How do committees invent?", Datamation 14(5), 1968; R. C. Martin, "Agile Software
    Development", 2002, chapter 20 (acyclic dependencies principle).

    Risky:
        archlint: 1
        system: {name: shop}
        services:
          orders: {owner: team-shop, calls: [{to: customers}]}
          customers: {owner: team-crm, calls: [{to: orders}]}

    Safe:
        archlint: 1
        system: {name: shop}
        services:
          orders: {owner: team-shop, calls: [{to: customers}]}
          customers: {owner: team-crm, calls: [{to: orders, async: true}]}
    """
    if not analyses.ownership.names_teams(system):
        raise NotApplicable
    has_unknown_owner = False
    for cycle in _independent_cycles(system, analyses):
        owners = [analyses.ownership.team(member) for member in cycle.members]
        teams = sorted({owner for owner in owners if owner is not None})
        has_unknown_owner = has_unknown_owner or (None in owners and len(teams) < 2)
        if len(teams) < 2:
            continue
        path = " -> ".join(member.label for member in (*cycle.members, cycle.members[0]))
        place = _call_between_teams(cycle.edges, analyses) or cycle.closing
        yield Finding(
            at=place,
            key="teams",
            message=f"The synchronous call cycle {path} couples {show(len(teams), 'teams')}: {listed_names(teams)}",
            summary=f"'{cycle.members[0].label}' is in a cross-team call cycle",
            evidence=(Evidence("cycle", path), Evidence("teams", ", ".join(teams))),
            remedy=either(
                "Replace this call with an asynchronous message (`publishes`)",
                "Extract the shared functionality into a component owned by one team",
            ),
            related=tuple(
                Related(edge.item, "is part of the cycle") for edge in cycle.edges[:NAMED] if edge.item is not place
            ),
        )
    if has_unknown_owner:
        raise Unknown("owner")


def _independent_cycles(system: System, analyses: Analyses) -> Iterator[Cycle]:
    """Yield synchronous cycles that share no call. The first of each group crosses teams if any cycle there does."""
    for shortest in analyses.single_failures.cycles:
        if not shortest.synchronous or shortest.closing.system is not system:
            continue
        first = cycle_through(shortest, lambda call: analyses.ownership.crosses(call) is True)
        used: set[Dependency] = set()
        for cycle in (first, *islice(further_cycles(first), NAMED)):
            if used.isdisjoint(cycle.edges):
                used.update(cycle.edges)
                yield cycle


def _call_between_teams(edges: tuple[Dependency, ...], analyses: Analyses) -> Call | None:
    """Return the cycle's call from one team to another, the first by name if there are several, or None."""
    calls = [edge.item for edge in edges if isinstance(edge.item, Call) and analyses.ownership.crosses(edge.item)]
    return min(calls, key=_name_order_key, default=None)


def _name_order_key(call: Call) -> tuple[str, str]:
    """Return a sort key of caller and call name, so that moving a block in the manifest moves no finding."""
    return call.caller.label, call.name


@dataclass(frozen=True, slots=True)
class Ratio(Options):
    """The options of the check. `most` is the largest number of services for each person of a team."""

    most: float = 1.0


@check("LAW053", "too-many-services-for-the-team", severity=INFO, options=Ratio, default=False, harm=1, when=1)
def too_many_services_for_the_team(system: System, analyses: Analyses, options: Ratio) -> Iterator[Finding]:
    """A team owns more services than its members can know well.

    What it finds: teams with more services per person than the `most` option allows (default: 1). The check is off by
    default.

    Why it matters: if nobody has touched a service for months, incident response starts with reading its code. Each
    person can know only a few services well, and better tools don't change that.

    At 3 AM: the on-call engineer has never seen this service before. Follow its runbook. If there is none, restart the
    service, use the fallback and page its author.

    How to fix: merge services that always change together. Retire services with few users, or transfer some to another
    team.

    When it is wrong: the services all run the same code with different settings.

    Sources: M. E. Conway, "How do committees invent?", Datamation 14(5), 1968; M. Skelton and M. Pais, "Team
    Topologies", 2019, chapter 3 (cognitive load).

    Risky:
        archlint: 1
        system: {name: shop}
        teams: {team-shop: {size: 1}}
        services:
          checkout: {owner: team-shop}
          prices: {owner: team-shop}

    Safe:
        archlint: 1
        system: {name: shop}
        teams: {team-shop: {size: 2}}
        services:
          checkout: {owner: team-shop}
          prices: {owner: team-shop}
    """
    if not system.teams or not system.services:
        raise NotApplicable
    service_counts: dict[str, int] = {}
    for service in system.services.values():
        team = analyses.ownership.team(service)
        if team is not None:
            service_counts[team] = service_counts.get(team, 0) + 1
    has_unknown_size = False
    for name, element in system.teams.items():
        size = stated(element.spec, "size")
        count = service_counts.get(name, 0)
        has_unknown_size = has_unknown_size or (size is None and count > 0)
        if size is not None and count > size * options.most:
            yield Finding(
                at=element,
                field="size",
                message=f"Team '{name}' owns {show(count, 'services')} but has {format_people(size)}",
                summary=f"'{name}' owns {show(count, 'services')} with {format_people(size)}",
                exposure=count / (size * options.most) if size * options.most else None,
                evidence=(Evidence("services", count), Evidence("people", size)),
                formula="services / people",
                remedy=either("Merge services that always change together", "Move some to another team (`owner`)"),
            )
    if has_unknown_size:
        raise Unknown("teams.*.size")


@check("LAW054", "synchronous-calls-cross-teams", severity=INFO, default=False, harm=1, when=2)
def synchronous_calls_cross_teams(system: System, analyses: Analyses) -> Iterator[Finding]:
    """One team's requests fail when another team's component fails.

    What it finds: cross-team calls that are required, synchronous and have no fallback. Runtime dependencies count as
    calls, but periodic calls (`every`) don't. Each pair of teams gets one finding, on its first call. The check is off
    by default.

    Why it matters: each of these calls ties one team's availability and releases to another team. Some are necessary,
    and the list lets you check that all of them are intentional.

    At 3 AM: your service is down because of another team's component. Page that team, tell them which call is failing,
    and look for a feature flag that disables it.

    How to fix: if stale data is acceptable, use a fallback, messaging or a local copy of the data. Otherwise, agree on
    an SLO for the interface.

    When it is wrong: never. The check lists dependencies between teams and doesn't claim that they are mistakes.

    Sources: M. E. Conway, "How do committees invent?", Datamation 14(5), 1968; Treynor, Dahlin, Rau and Beyer, "The
    calculus of service availability", ACM Queue 15(2), 2017.

    Risky:
        archlint: 1
        system: {name: shop}
        services:
          checkout: {owner: team-shop, calls: [{to: payments}]}
          payments: {owner: team-pay}

    Safe:
        archlint: 1
        system: {name: shop}
        services:
          checkout: {owner: team-shop, calls: [{to: payments, async: true}]}
          payments: {owner: team-pay}
    """
    edges_by_teams: dict[tuple[str, str], list[Dependency]] = {}
    for edge in system.dependencies:
        if edge.kind not in ("call", "depends_on") or not edge.fails_requests or not acts_for_a_team(edge.source):
            continue
        team = analyses.ownership.team(edge.source)
        owners = {analyses.ownership.team(target) for target in edge.targets}
        if not team or len(owners) != 1:
            continue
        (owner,) = owners
        if owner is not None and owner != team:
            edges_by_teams.setdefault((team, str(owner)), []).append(edge)
    for (caller_team, target_team), edges in edges_by_teams.items():
        calls = [edge.item for edge in sorted(edges, key=lambda edge: (edge.kind, edge.source.label, edge.item.name))]
        yield Finding(
            at=calls[0],
            key=f"{caller_team} {target_team}",
            message=(
                f"Team '{caller_team}' depends on team '{target_team}' "
                f"through {show(len(calls), 'synchronous calls')} with no fallback"
            ),
            summary=f"team '{caller_team}' has no fallback for '{target_team}'",
            evidence=(Evidence("from", caller_team), Evidence("to", target_team), Evidence("calls", len(calls))),
            remedy=(
                "Add a `fallback` to the call if a stale or delayed response is acceptable. "
                f"Otherwise agree on an SLO with '{target_team}'."
            ),
            related=tuple(Related(call, f"also depends on '{target_team}'") for call in calls[1:NAMED]),
        )
