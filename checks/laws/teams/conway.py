"""Conway's law: whether the interfaces of the system follow those of the teams."""

from __future__ import annotations

from archlint.analysis.analyses import Analyses
from archlint.analysis.availability.cycles import cycle_through
from archlint.analysis.ownership import acts_for_a_team, calls_of_teams, is_for_all_teams
from archlint.checks.summaries import fitting
from archlint.phrases import listed_names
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
from archlint.records import dataclass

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
    """No team gets the alerts of a component.

    What it finds: services, stores, caches and brokers without an `owner`. If the components of a system name no other
    team than `system.owner`, that team owns them all. If several teams own components, the others have no owner until
    the manifest states one. A manifest that names no team at all is not evaluated. It is a finding, for jobs and
    networks too, if the owner is `none`, a placeholder such as `unknown` or `tbd`, or a team of `size: 0`. If the field
    is missing, archlint asks for it; with `--profile strict` that is a finding too.

    Why it matters: nobody updates, scales or repairs a component without an owner, and nobody decides who may use it.

    At 3 AM: the component that fails is in no on-call schedule. Page the owner of what calls it. Write down who
    repaired it: that is the owner until there is another one.

    How to fix: set `owner` to the team that would be called if the component fails. If there is no such team, switch
    the component off.

    When it is wrong: another system keeps the owners, such as a service catalogue. Import it.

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
    """Several teams write to one store, so no team can change it alone.

    What it finds: stores that services or jobs of two or more teams call with `access: write`. Each store makes one
    finding, at the first call of a team that does not own it. Safe are coordination stores such as etcd or Consul,
    stores of secrets, logs and metrics (Vault, Loki, Prometheus, `model: time-series`), and writes through an interface
    that the owner offers (`documented: true`).

    Why it matters: the schema becomes an interface that nobody designed. Every migration needs all teams that write, no
    single program can enforce a rule for the data, and nobody can see who damaged a record.

    At 3 AM: rows are wrong, but the code of each team is correct. The audit log or the database user shows who wrote
    them. Stop that program, not the store.

    How to fix: let only the team that owns the store write to it, and give the others an API or a topic. Or split the
    store by owner.

    When it is wrong: each team writes to a schema of its own on one server. State these as stores that run on it
    (`runs_on`).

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
        raise NotApplicable  # it is there for all to write
    calls = [call for call in calls_of_teams(store) if acts_for_a_team(call.caller) and call.may_write]
    owner = analyses.ownership.team(store)
    calls = [call for call in calls if not call.spec.documented or analyses.ownership.team(call.caller) == owner]
    if len({call.caller for call in calls}) < 2 or not analyses.ownership.names_teams(store.system):
        raise NotApplicable
    team_by_write = {call: analyses.ownership.team(call.caller) for call in calls if call.writes}
    teams = sorted({team for team in team_by_write.values() if team is not None})
    if len(teams) < 2:
        missing = ["access"] * any(call.access is None for call in calls) + ["owner"] * (None in team_by_write.values())
        if missing:
            raise Unknown(*missing)
        return
    owning_team = owner or teams[0]
    foreign_writes = sorted(
        (call for call, team in team_by_write.items() if team not in (None, owning_team)), key=_name_order_key
    )
    yield Finding(
        at=foreign_writes[0],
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
        related=(
            Related(store, f"is owned by '{owning_team}'", "owner"),
            *(Related(call, f"team '{team_by_write[call]}' also writes", "to") for call in foreign_writes[1:NAMED]),
        ),
    )


@check("LAW052", "synchronous-cycle-across-teams", severity=WARNING, harm=1, when=1)
def synchronous_cycle_across_teams(system: System, analyses: Analyses) -> Iterator[Finding]:
    """Teams cannot release alone because their components call each other.

    What it finds: cycles of calls that wait for the answer or of required run-time dependencies, through components of
    two or more teams. LAW126 reports what such a cycle does to requests.

    Why it matters: no side can be released, tested, scaled or restored before the other one. The two teams work as one,
    and nobody planned that. The interface between them is in the wrong place.

    At 3 AM: both teams are paged for the same outage, and each waits for the service of the other. Let one person lead.
    Start the side that can run with a default answer.

    How to fix: replace the calls in one direction by messages. Or move what both need into a component that one team
    owns. Or give both components to one team.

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
    for shortest in analyses.single_failures.cycles:
        if not shortest.synchronous or shortest.closing.system is not system:
            continue
        cycle = cycle_through(shortest, lambda call: analyses.ownership.crosses(call) is True)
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
    """A team owns more services than it has people to know them.

    What it finds: teams with more services than people x the option `most` (default: 1). The check is off by default.

    Why it matters: if nobody has looked at a service for months, its repair starts with reading the code. People can
    know only a few services well, and better tools do not change that.

    At 3 AM: the person on call sees the service for the first time. Follow its runbook. If there is none, restart it,
    use the fallback, and page the person who wrote it.

    How to fix: merge services that always change together. Retire services with few users, or give some to another
    team.

    When it is wrong: the services are copies of one program with different settings.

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
    from archlint.checks.laws.teams.brooks import format_people

    if not system.teams or not system.services:
        raise NotApplicable
    service_counts: dict[str, int] = {}
    for service in system.services.values():
        team = analyses.ownership.team(service)
        if team is not None:
            service_counts[team] = service_counts.get(team, 0) + 1
    has_unknown_size = False
    for name, element in system.teams.items():
        size, count = stated(element.spec, "size"), service_counts.get(name, 0)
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
    """Requests of one team fail when another team's component fails.

    What it finds: for each pair of teams, the calls from one to the other that are required, wait for the answer and
    have no fallback. A run-time dependency counts as a call; a periodic call (`every`) does not. Each pair makes one
    finding, at its first call. The check is off by default.

    Why it matters: through each such call, the availability and the releases of one team depend on another. Some of
    these calls are necessary. The list shows whether you planned all of them.

    At 3 AM: your service is down, and the cause is a component of another team. Page that team with the call that
    fails, and look for a switch that turns the call off.

    How to fix: use a fallback, a message or a copy of the data where the answer can be old. Otherwise agree on an
    objective for the interface.

    When it is wrong: never. It is a map, not a fault.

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
        team, owners = (
            analyses.ownership.team(edge.source),
            {analyses.ownership.team(target) for target in edge.targets},
        )
        if team and len(owners) == 1 and owners.isdisjoint((None, team)):
            edges_by_teams.setdefault((team, str(*owners)), []).append(edge)
    for (caller_team, target_team), edges in edges_by_teams.items():
        calls = [edge.item for edge in sorted(edges, key=lambda edge: (edge.kind, edge.source.label, edge.item.name))]
        yield Finding(
            at=calls[0],
            key=f"{caller_team} {target_team}",
            message=(
                f"Team '{caller_team}' depends on team '{target_team}' "
                f"through {show(len(calls), 'synchronous calls')} with no fallback"
            ),
            summary=fitting(
                f"team '{caller_team}' has no fallback for '{target_team}'",
                f"no fallback on {show(len(calls), 'cross-team calls')}",
            ),
            evidence=(Evidence("from", caller_team), Evidence("to", target_team), Evidence("calls", len(calls))),
            remedy=(
                "Add a `fallback` to the call if a stale or delayed response is acceptable. "
                f"Otherwise agree on an SLO with '{target_team}'."
            ),
            related=tuple(Related(call, f"also depends on '{target_team}'") for call in calls[1:NAMED]),
        )
