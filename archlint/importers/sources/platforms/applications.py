"""Drafts what the files of all these platforms declare in the same way."""

from __future__ import annotations

from collections.abc import Iterator, Mapping

from archlint.importers.drafting import quantities
from archlint.importers.drafting.addresses import configured_addresses
from archlint.importers.drafting.draft import Component, Draft, Statement
from archlint.importers.drafting.startup import state_moving_tag, state_startup, state_withdrawn_image
from archlint.importers.drafting.technologies import is_for_operators, of_image
from archlint.importers.drafting.telemetry import is_telemetry
from archlint.importers.selection.candidates import Evidence
from archlint.importers.selection.repository import Repository
from archlint.production.identity import by_name
from archlint.production.inputs import Inputs
from archlint.production.parts import UNKNOWN_TEXT, Origin, Part
from archlint.production.programs import Build, Environment, Program, Value, by_shell
lazy from archlint.production.quantities import docker_bytes


def production_files(repository: Repository, applications: Mapping[str, object], form: str) -> list[str]:
    """Return the production file of each application, the likeliest first.

    `applications` maps each file to the names of what it deploys.
    """
    selected = repository.select(applications, form, Evidence(applications=applications))
    return sorted(selected, key=repository.wanted.rank)


def as_list(part: Part) -> list[Part]:
    """Return the items of a list, a single value as a list of one, or an empty list for a missing part."""
    if part.is_list:
        return list(part.each())
    return [part] if part else []


def component_of(draft: Draft, name: str, image: Part, origin: Origin) -> Component:
    """Add and return a component: the store, cache or broker that its image shows, or else a service."""
    kind = of_image(image.text() or "")
    component = draft.component(kind.section if kind else "services", name, origin)
    if kind is not None:
        component.state("technology", kind.technology, image.origin)
    state_withdrawn_image(component, image.text(), image.origin)
    if component.section != "services":
        state_moving_tag(component, image.text(), image.origin)
    if is_for_operators(name, image.text() or ""):
        draft.tools.add(name)
    return component


def record_settings(draft: Draft, name: str, settings: Part) -> None:
    """Keep a component's raw settings for the checks of changes, which compare more keys than a draft has."""
    draft.production.inputs.append(Inputs(by_name(name), settings, settings.origin))


def program_of(
    component: Component,
    build: Build | None,
    image: Part,
    command: Part,
    variables: Mapping[str, Part],
    hosts: Mapping[str, str],
) -> Program:
    """Return the program that a component runs, with its image, command and environment."""
    # A variable without a value is a secret.
    values = {name: Value.of(part) if part else Value(UNKNOWN_TEXT, part.origin) for name, part in variables.items()}
    words = by_shell(Value.of(command)) if command else None
    # Each of these platforms has further secrets that no file names.
    environment = Environment(values, hidden="secret")
    return Program(
        component.name,
        component.origin,
        image.text() or "",
        entrypoint=None,
        command=words,
        environment=environment,
        build=build,
        resolve=hosts.get,
    )


def state_memory(component: Component, limit: Part, bare_unit: str = "") -> None:
    """Set the memory limit. Units are powers of 1024, and `bare_unit` applies to a number without a unit."""
    size = docker_bytes((limit.text() or "") + (bare_unit if limit.number() else ""))
    if size:
        component.state("memory.limit", quantities.size(size), limit.origin)


def state_command(component: Component, command: Part, variables: Mapping[str, Part]) -> None:
    """Record what a component's start command and variables show about its startup."""
    values = {name: (text, part.origin) for name, part in variables.items() if (text := part.text())}
    state_startup(component, [(command.text() or "", command.origin)], values)


def state_duration(statement: Statement, field: str, value: Part, bare_unit: str = "s") -> None:
    """Set a non-zero duration in a field. `bare_unit` applies to a number without a unit."""
    seconds = quantities.seconds_of((value.text() or "") + (bare_unit if value.number() else ""))
    if seconds:
        statement.state(field, quantities.duration(seconds), value.origin)


def connect(component: Component, variables: Mapping[str, Part], hosts: Mapping[str, str], draft: Draft) -> None:
    """Draft a call or dependency to each component whose address is in a variable.

    `hosts` has the names of components by `host` or `host:port`.
    """
    for name, origin, is_optional in _addressed_components(variables, hosts):
        target = draft.find(name)
        if target is None or target is component:
            continue
        # No request waits for telemetry or for an operator's tool.
        is_optional = is_optional or name in draft.tools
        if target.section == "brokers" or component.section != "services":
            component.depend(name, origin, required=False if is_optional else None)
        elif not component.holds("calls", name):
            component.call_by_address(name, origin, **({"required": False, "async_": True} if is_optional else {}))


def _addressed_components(
    variables: Mapping[str, Part], hosts: Mapping[str, str]
) -> Iterator[tuple[str, Origin, bool]]:
    """Yield the name and origin of each component whose address is in a variable, and whether it is telemetry."""
    # Telemetry comes last, so that a real call to the same component is drafted first.
    for key, value in sorted(variables.items(), key=lambda pair: is_telemetry(pair[0])):
        for address in configured_addresses(key, value.text() or ""):
            host = address.host.lower()
            if name := hosts.get(f"{host}:{address.port}") or hosts.get(host):
                yield name, value.origin, is_telemetry(key)
