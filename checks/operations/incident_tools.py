"""Checks for incident tools, such as paging and rollbacks, that fail together with the system."""

from __future__ import annotations

from collections.abc import Callable, Iterable
from typing import Any

from archlint.analysis.analyses import Analyses
from archlint.analysis.availability.domains import Domain
from archlint.analysis.operations.tools import lost_with, needed_by_users, primaries
from archlint.analysis.orchestration import is_platform
from archlint.analysis.requests.graph import shared_graph
from archlint.common.phrases import listed_names
from archlint.plugin import (
    ERROR,
    INFO,
    WARNING,
    Component,
    Element,
    Evidence,
    Finding,
    Iterator,
    NotApplicable,
    Related,
    Severity,
    System,
    Unknown,
    check,
    stated,
)

TOOLS = {
    "admin_access": "access for repair",
    "paging": "paging",
    "rollback": "rollbacks",
    "failover_controller": "failovers",
    "deploy": "deploys",
    "status_page": "the status page",
}
"""The tools that `operations.independence` lists, in the order in which an incident needs them."""
_TOOL_NAMES = {**TOOLS, "admin_access": "admin access", "failover_controller": "the failover controller"}
"""How sentences name the tools. The values of `TOOLS` go into evidence, so they can't change."""
_EXAMPLES = {
    "admin_access": ", for example with a break-glass account that has its own login and network path",
    "paging": ", for example by using a hosted service",
    "status_page": ", for example by hosting it with another provider",
}

FROM_OUTSIDE = frozenset({"paging", "status_page", "failover_controller"})
NEEDED_TO_REPAIR = frozenset({"admin_access", "paging", "rollback", "failover_controller"})


@check("OPS024", "incident-tools-depend-on-the-incident", severity=ERROR, mentions=("independence",), harm=4, when=1)
def incident_tools_depend_on_the_incident(system: System, analyses: Analyses) -> Iterator[Finding]:
    """An outage also takes down the tools you need to fix it.

    What it finds: incident tools in `operations.independence` that depend, directly or indirectly, on a component whose
    failure causes a user-facing outage. This is an error for admin access, paging, rollbacks and failovers, and a
    warning if only deploys or the status page are affected.

    - Break-glass access (`operations.access.break_glass`) bypasses the normal login, so it can replace `admin_access`
      unless it depends on the same component.
    - If only deploys depend on a control plane (`plane: control`), this is info, because every deploy needs one.
    - If rollbacks depend on the cluster that runs the services, this is a warning.

    It is also a warning if losing a zone, region or account would both cause an outage and take down paging or the
    status page. The same applies if the failover controller goes down with the `primary` zone.

    Why it matters: an outage that should last minutes takes hours, because engineers have to regain access first. They
    may have to drive to a data centre, where even the door locks depend on the network.

    At 3 AM: you know the cause, but nobody can log in. Use the provider's console, a serial console, or a machine on
    another network. Find out early who can physically reach the servers.

    How to fix: set up out-of-band access that doesn't depend on the system: a separate network, separate accounts and a
    printed phone list. Test it every quarter.

    When it is wrong: if there is another way in, declare it in `operations.access`.

    Sources: Meta, "More details about the October 4 outage", 2021,
    https://engineering.fb.com/2021/10/05/networking-traffic/outage-details/; Xona Partners, "Assessment of Rogers
    Networks for Resiliency and Reliability", 2024, https://crtc.gc.ca/eng/publications/reports/xona2024.htm.

    Risky:
        archlint: 1
        system: {name: shop}
        services:
          web: {replicas: 6, calls: [{to: login}]}
          login: {replicas: 3}
        flows: {buy: {entry: web}}
        operations: {independence: {admin_access: [login]}}

    Safe:
        archlint: 1
        system: {name: shop}
        services:
          web: {replicas: 6, calls: [{to: login}]}
          login: {replicas: 3}
        flows: {buy: {entry: web}}
        operations: {independence: {admin_access: []}}
    """
    independence = stated(system.manifest.operations, "independence")
    if independence is None:
        raise NotApplicable
    needed = needed_by_users(system)
    tools_lost_with: dict[Component, list[str]] = {}
    has_unresolved_reference = False
    for tool in TOOLS:
        references = _tool_dependencies(system, tool)
        tool_components = []
        for name in references:
            resolved = _find_component(system, name)
            if resolved is not None:
                tool_components.append(resolved)
            elif "/" in name:  # a component of another system that isn't loaded
                has_unresolved_reference = True
        for component in _shared_dependencies(tool_components, lambda component: component in needed):
            tools_lost_with.setdefault(component, []).append(tool)

    place = Element(system, "independence", ("operations", "independence"), independence)
    for component, tools in tools_lost_with.items():
        yield from (_shared_component_finding(place, component, tool) for tool in tools)
    reported = {tool for tools in tools_lost_with.values() for tool in tools}
    yield from _shared_domain_findings(system, independence, [tool for tool in TOOLS if tool not in reported], analyses)
    if has_unresolved_reference and not tools_lost_with:
        raise Unknown("operations.independence")


def _shared_domain_findings(
    system: System, independence: object, tools: list[str], analyses: Analyses
) -> Iterator[Finding]:
    """Yield a finding for each tool that is in the same failure domain as a component that users need."""
    for tool in tools:
        # Only tools that must work from outside the failed domain count. Nobody deploys to a zone that is down.
        references = list(_tool_dependencies(system, tool)) if tool in FROM_OUTSIDE else []
        if not references:
            continue
        # Both mappings go from a failure domain to a component that is lost with it.
        tool_needs = shared_graph().needed_by(_find_components(system, references), with_timers=True)
        tool_domains = lost_with(tool_needs, analyses.single_failures)
        needed = needed_by_users(system)
        if tool == "failover_controller":  # it is needed when a primary's zone fails
            user_domains = primaries(needed)
        else:
            user_domains = lost_with(needed, analyses.single_failures)

        named_by_tool = [place for place in user_domains if references == [place.name]]
        candidate_domains = [*tool_domains, *named_by_tool]
        domain = next((place for place in candidate_domains if place in user_domains), None)
        if domain is not None:
            where = domain.quoted_label
            tool_name = _TOOL_NAMES[tool]
            what_to_move = f"'{tool_domains[domain].label}'" if domain in tool_domains else tool_name
            yield Finding(
                at=Element(system, "independence", ("operations", "independence"), independence),
                field=tool,
                severity=WARNING,
                message=(
                    f"Losing {where} takes down both '{user_domains[domain].label}' and {tool_name}, which you need "
                    "during that outage"
                ),
                summary=f"losing {where} breaks {tool_name}",
                remedy=f"Run {what_to_move} outside {where}.",
                related=(Related(user_domains[domain], "users depend on it"),),
                key=_key_of_domain(domain),
            )


def _field_of_tool(system: System, tool: str) -> str:
    """Return the field of `operations` that lists what the tool needs. Break-glass access counts for `admin_access`."""
    if tool == "admin_access" and stated(system.manifest.operations, "access.break_glass") is True:
        return "access.depends_on"
    return f"independence.{tool}"


def _tool_dependencies(system: System, tool: str) -> Iterable[str]:
    return stated(system.manifest.operations, _field_of_tool(system, tool)) or ()


def _find_component(system: System, reference: str) -> Component | None:
    """Return the component that `name` or `system/name` refers to, or None."""
    name, _, rest = reference.partition("/")
    other_system = system.workspace.get(name)
    return system.components.get(reference) or (other_system.components.get(rest) if other_system is not None else None)


def _shared_dependencies(tools: list[Component], is_shared: Callable[[Component], bool]) -> list[Component]:
    """Return the first shared component on each dependency path from the tools, which may be a tool itself."""
    needed = shared_graph().needed_by(tools, with_timers=True, follows=lambda edge: not is_shared(edge.source))
    return list(filter(is_shared, needed))


def _advise_removal(system: System, component: Component, tool: str) -> str:
    """Return the sentence that says which names to remove from the tool's list, once it works without them."""
    names = _names_that_need(system, _tool_dependencies(system, tool), component)
    return f"Then remove {listed_names(names)} from `{_field_of_tool(system, tool)}`."


def _names_that_need(system: System, references: Iterable[str], component: Component) -> list[str]:
    """Return the references that name the component, or something that needs it."""
    return [
        name
        for name in dict.fromkeys(references)
        if component in shared_graph().needed_by(_find_components(system, [name]), with_timers=True)
    ]


def _key_of_domain(domain: Domain) -> str:
    """Return the key of a finding on the domain. Baselines depend on this spelling, so it is not the printed label."""
    if domain.kind == "zone" and domain.name.startswith("of-"):
        return f"the zone of {domain.name.removeprefix('of-')}"
    return f"{domain.kind.replace('_', ' ').replace('-', ' ')} {domain.name}"


def _severity_of_loss(tool: str, component: Component) -> Severity:
    """Return the severity of losing an incident tool, such as `paging`, along with the component."""
    if tool == "deploy" and stated(component.spec, "plane") == "control":
        return INFO  # every deploy needs a control plane
    if tool == "rollback" and is_platform(component):
        return WARNING  # the component is the cluster that runs the services
    return ERROR if tool in NEEDED_TO_REPAIR else WARNING


def _shared_component_finding(place: Element, component: Component, tool: str) -> Finding:
    """Return the finding for an incident tool that fails with a component which users need too."""
    name = _TOOL_NAMES[tool]
    example = _EXAMPLES.get(tool, "")
    delay_text = ", which delays recovery" if tool in NEEDED_TO_REPAIR else ""
    return Finding(
        at=place,
        field=tool,
        severity=_severity_of_loss(tool, component),
        message=f"An outage of '{component.label}' affects users and also breaks {name}{delay_text}",
        summary=f"losing '{component.label}' breaks {name}",
        evidence=(Evidence("tools", TOOLS[tool]),),
        remedy=(
            f"Make {name} independent of '{component.label}'{example}. {_advise_removal(place.system, component, tool)}"
        ),
        related=(Related(component, "users depend on it"),),
        key=component.name,
        shares=(f"incident tools on {component.label}",),
    )


@check("OPS053", "break-glass-depends-on-the-system", severity=ERROR, mentions=("break_glass",), harm=4, when=1)
def break_glass_depends_on_the_system(system: System, analyses: Analyses) -> Iterator[Finding]:
    """Break-glass (emergency) access fails together with normal access.

    What it finds: break-glass access (`operations.access` with `break_glass: true`) that shares a dependency with
    normal admin access (`operations.independence.admin_access`) or with user traffic. The dependency can be listed in
    `depends_on` or be indirect. If `independence` is set, OPS024 reports dependencies shared with user traffic instead.

    Why it matters: you only use emergency access when everything else has failed. If it relies on the same login
    service, VPN or DNS, it will be down too.

    At 3 AM: the login service is down, and the emergency account asks for a code from that same service. Use the
    provider's console or a serial console. Find out who can physically reach the servers.

    How to fix: create an emergency account on a separate network, and keep its password and hardware key in a safe.
    Test the login every quarter.

    When it is wrong: if break-glass access also works without the component, remove the component from `depends_on`.

    Sources: Meta, "More details about the October 4 outage", 2021,
    https://engineering.fb.com/2021/10/05/networking-traffic/outage-details/; AWS, "AWS cross account
    break glass example", https://github.com/aws-samples/aws-cross-account-break-glass-example.

    Risky:
        archlint: 1
        system: {name: shop}
        services: {web: {replicas: 6}}
        externals: {sso: {provider: example-id}}
        flows: {buy: {entry: web}}
        operations:
          independence: {admin_access: [sso]}
          access: {break_glass: true, depends_on: [sso]}

    Safe:
        archlint: 1
        system: {name: shop}
        services: {web: {replicas: 6}}
        externals: {sso: {provider: example-id}}
        flows: {buy: {entry: web}}
        operations:
          independence: {admin_access: [sso]}
          access: {break_glass: true, depends_on: []}
    """
    access = stated(system.manifest.operations, "access")
    if access is None or stated(system.manifest.operations, "access.break_glass") is not True:
        raise NotApplicable
    if access.depends_on is None:
        raise Unknown("operations.access.depends_on")
    independence = stated(system.manifest.operations, "independence")
    needed = needed_by_users(system)
    usual_access_needs = shared_graph().needed_by(
        _find_components(system, stated(independence, "admin_access") or ()), with_timers=True
    )

    def is_shared(component: Component) -> bool:
        if component in needed:
            return independence is None  # otherwise OPS024 reports it
        return component in usual_access_needs

    for component in _shared_dependencies(_find_components(system, access.depends_on), is_shared):
        other_users = "normal admin access" if component in usual_access_needs else "user traffic"
        yield _break_glass_finding(system, access, component, other_users)


def _break_glass_finding(system: System, access: Any, shared: Component, other_users: str) -> Finding:
    return Finding(
        at=Element(system, "access", ("operations", "access"), access),
        field="depends_on",
        message=(
            f"Break-glass access and {other_users} both depend on '{shared.label}'. If '{shared.label}' "
            "fails, nobody can log in to fix it"
        ),
        summary=f"break-glass access depends on '{shared.label}'",
        remedy=(
            f"Set up a separate login and network path for break-glass access, so it works without '{shared.label}'. "
            f"Then remove {listed_names(_names_that_need(system, access.depends_on, shared))} from `depends_on`."
        ),
        related=(Related(shared, f"{other_users} also depends on it"),),
        key=shared.name,
    )


def _find_components(system: System, references: Iterable[str]) -> list[Component]:
    return [component for name in references if (component := _find_component(system, name)) is not None]
