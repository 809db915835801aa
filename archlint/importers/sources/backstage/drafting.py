"""Turns the entities of a Backstage catalogue into components, owners and dependencies."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence

from archlint.common.phrases import listed_names
from archlint.importers.drafting import kinds
from archlint.importers.drafting.draft import Component, Draft, Section
from archlint.importers.drafting.names import as_name
from archlint.importers.drafting.notes import first_subjects, undefined_dependency
from archlint.importers.sources.backstage.catalogue import Entity, Reference, parse_reference
from archlint.production.parts import Part

_NOT_RUN = frozenset(
    {
        "library", "documentation", "docs", "package", "cli", "sdk", "plugin", "tool", "tooling", "template",
        "frontend-plugin", "backend-plugin", "common-library", "node-library", "web-library", "cli-module",
        "config", "configuration", "infrastructure-code", "module",
    }
)  # fmt: skip
"""Types of components and resources that are built or read, and run only inside other components."""


class BackstageDrafter:
    def __init__(self, entities: Mapping[Reference, Entity], draft: Draft) -> None:
        self._entities = entities
        self._draft = draft
        self._components: dict[Reference, Component] = {}
        self._providers: dict[Reference, list[Component]] = {}
        self._taken: dict[str, None] = {}

    def run(self) -> None:
        """Draft the system, teams, components and dependencies of the catalogue."""
        self._state_system()
        self._state_teams()
        left_out = []
        for entity in self._entities_of_kind("component", "resource"):
            if (entity.spec["type"].text() or "").lower() in _NOT_RUN:
                left_out.append(entity)
            else:
                self._draft_component(entity)
        if left_out:
            names = listed_names([entity.reference.name for entity in left_out], most=7)
            types = ", ".join(sorted({entity.spec["type"].text() or "" for entity in left_out}))
            runs = "runs only inside another component" if len(left_out) == 1 else "run only inside other components"
            message = f"ignored {names} ({types}), which {runs}"
            subjects = first_subjects([entity.reference.name for entity in left_out], 6)
            self._draft.note(message, left_out[0].origin, kind="embedded-entities", subjects=subjects)
        self._find_providers()
        for entity in self._entities_of_kind("component", "resource", "api"):
            self._draft_dependencies(entity)
        self._note_unused_apis()

    def _entities_of_kind(self, *entity_kinds: str) -> Iterator[Entity]:
        return (entity for entity in self._entities.values() if entity.reference.kind in entity_kinds)

    def _state_system(self) -> None:
        """Set the name, description, owner and domain of the system, if the catalogue has exactly one system."""
        systems = list(self._entities_of_kind("system"))
        if len(systems) > 1:
            names = ", ".join(f"'{entity.reference.name}'" for entity in systems[:6])
            message = f"merged {len(systems)} systems into one, including {names}"
            self._draft.note(message, systems[1].origin, kind="several-systems", subjects=[names])
        if not systems:
            self._state_common_system()
        if len(systems) != 1:
            return
        system = systems[0]
        top = self._draft.top
        top.state("system.name", as_name(system.part.at("metadata", "name").text() or "") or None, system.origin)
        self._state_description(system, "system.description")
        owner = self._owner_name(system)
        top.state("system.owner", owner, system.spec["owner"].origin)
        domain = parse_reference(system.spec["domain"].text() or "", "domain")
        if domain is not None:
            top.state("system.domain", domain.name, system.spec["domain"].origin)

    def _state_common_system(self) -> None:
        """Set the name of the system from `spec.system`, if all components and resources name the same one."""
        system_fields = [entity.spec["system"] for entity in self._entities_of_kind("component", "resource")]
        names = {part.text() for part in system_fields}
        system = parse_reference(system_fields[0].text() or "", "system") if len(names) == 1 else None
        if system is not None and as_name(system.name):
            self._draft.top.state("system.name", as_name(system.name), system_fields[0].origin)

    def _state_description(self, entity: Entity, field: str) -> None:
        """Set the first line of an entity's description on its component, or at the top of the draft."""
        text = entity.part.at("metadata", "description")
        line = next((line.strip() for line in (text.text() or "").splitlines() if line.strip()), None)
        if line is None:
            return
        target = self._components.get(entity.reference)
        (self._draft.top if target is None else target).state(field, line, text.origin)

    def _owner_name(self, entity: Entity) -> str | None:
        owner = parse_reference(entity.spec["owner"].text() or "", "group", entity.reference.namespace)
        return None if owner is None else self._team_name(owner, entity.spec["owner"].text() or "")

    def _team_name(self, reference: Reference, text: str) -> str | None:
        """Return the manifest's name for a group, with its namespace as a prefix unless that is `default`."""
        name = as_name(text.rpartition("/")[2].rpartition(":")[2])
        return (f"{reference.namespace}-{name}" if reference.namespace != "default" else name) or None

    def _state_teams(self) -> None:
        """Add a team for each group that owns an entity."""
        owners = {
            parse_reference(entity.spec["owner"].text() or "", "group", entity.reference.namespace)
            for entity in self._entities.values()
        }
        members: dict[Reference, list[Entity]] = {}
        for user in self._entities_of_kind("user"):
            for part in user.spec["memberOf"].each():
                group = parse_reference(part.text() or "", "group", user.reference.namespace)
                if group is not None:
                    members.setdefault(group, []).append(user)
        for entity in self._entities_of_kind("group"):
            if entity.reference in owners:
                self._state_team(entity, members.get(entity.reference, []))

    def _state_team(self, group: Entity, users: Sequence[Entity]) -> None:
        """Draft a group as a team, with its size and contact where the catalogue has them."""
        name = self._team_name(group.reference, group.part.at("metadata", "name").text() or "")
        if name is None:
            return
        team = self._draft.top.mapping("teams", name, group.origin)
        # Both say who is a member: `members` of the group, and `memberOf` of each user.
        listed = {
            parse_reference(part.text() or "", "user", group.reference.namespace)
            for part in group.spec["members"].each()
        }
        people = {user.reference for user in users} | (listed - {None})
        if people:
            origin = group.spec["members"].origin if listed else users[0].spec["memberOf"].origin
            team.state("size", len(people), origin.noted("number of members") if users else origin)
        contact = group.spec.at("profile", "email")
        team.state("contact", contact.text(), contact.origin)

    def _draft_component(self, entity: Entity) -> None:
        type_ = entity.spec["type"]
        section, kind = self._section_and_kind(entity)
        name = self._claim_unique_name(entity)
        component = self._draft.component(section, name, entity.origin)
        self._components[entity.reference] = component
        self._state_description(entity, "description")
        owner = self._owner_name(entity)
        component.state("owner", owner, entity.spec["owner"].origin)
        if kind is not None:
            component.state("technology", kind.technology, type_.origin)
            if kind.objects and section == "datastores":
                component.state("model", "object", type_.origin)
            if kind.technology is None:
                _state_technology(entity, component)
        tags = [text for tag in entity.part.at("metadata", "tags").each() if (text := tag.text()) is not None]
        if tags:
            component.state("tags", tags, entity.part.at("metadata", "tags").origin)

    def _section_and_kind(self, entity: Entity) -> tuple[Section, kinds.ComponentKind | None]:
        """Return the section of the manifest for an entity, and the kind that its `spec.type` names."""
        type_ = entity.spec["type"].text() or ""
        kind = kinds.kind_of_type(type_)
        if entity.reference.kind == "component":
            if kind is None or kind.section in ("networks",):
                return "services", None
            return kind.section, kind
        if kind is None:
            message = (
                f"'{entity.reference.name}' has the unknown type `{type_}`, so it is treated as an external service"
            )
            subjects = [entity.reference.name, type_]
            self._draft.note(message, entity.spec["type"].origin, kind="unknown-entity-type", subjects=subjects)
            return "externals", None
        return kind.section, kind

    def _claim_unique_name(self, entity: Entity) -> str:
        """Reserve and return a component name, adding the entity's kind and then its namespace if it is taken."""
        name = as_name(entity.part.at("metadata", "name").text() or "")
        namespace = entity.reference.namespace
        candidates = (name, f"{name}-{entity.reference.kind}", f"{namespace}-{name}-{entity.reference.kind}")
        unique = next(
            (candidate for candidate in candidates if candidate not in self._taken), f"{name}-{len(self._taken)}"
        )
        self._taken[unique] = None
        return unique

    def _find_providers(self) -> None:
        """Record which components provide each API."""
        for entity in self._entities_of_kind("component", "resource"):
            component = self._components.get(entity.reference)
            for _, api in self._references(entity, "providesApis", "api"):
                if component is not None:
                    self._providers.setdefault(api, []).append(component)
        for entity in self._entities_of_kind("api"):
            for _, provider in self._references(entity, "apiProvidedBy", "component"):
                if provider in self._components:
                    self._providers.setdefault(entity.reference, []).append(self._components[provider])

    def _draft_dependencies(self, entity: Entity) -> None:
        component = self._components.get(entity.reference)
        if component is not None:
            for part, api in self._references(entity, "consumesApis", "api"):
                self._draft_api_calls(component, api, part)
            for part, target in self._references(entity, "dependsOn", "component"):
                self._draft_dependency(component, target, part)
        for part, caller in self._references(entity, "dependencyOf", "component"):
            if caller in self._components:
                self._draft_dependency(self._components[caller], entity.reference, part)
        for part, caller in self._references(entity, "apiConsumedBy", "component"):
            if caller in self._components:
                self._draft_api_calls(self._components[caller], entity.reference, part)

    def _references(self, entity: Entity, field: str, kind: str) -> Iterator[tuple[Part, Reference]]:
        """Yield each entry of a field of `spec` with the reference that it holds. `kind` is the default kind."""
        entries = entity.spec[field]
        for part in (entries, *entries.each()):
            reference = parse_reference(part.text() or "", kind, entity.reference.namespace)
            if reference is not None:
                yield part, reference
            elif part and not part.is_list:
                message = f"ignored an entry in `{field}` that isn't an entity reference"
                self._draft.note(message, part.origin, kind="invalid-entity-reference")

    def _draft_api_calls(self, component: Component, api: Reference, part: Part) -> None:
        """Draft a call to each provider of the API. If it has none, draft the API as an external and call that."""
        providers = [provider for provider in self._providers.get(api, ()) if provider.name != component.name]
        entity = self._entities.get(api)
        is_async = True if entity is not None and entity.spec["type"].text() == "asyncapi" else None
        if api in self._providers:
            for provider in providers:
                component.call(provider.name, part.origin, async_=is_async)
            return
        if entity is None:
            self._note_missing_entity(component, part)
            return
        if api not in self._components:
            external = self._draft.component("externals", self._claim_unique_name(entity), entity.origin)
            self._components[api] = external
            self._state_description(entity, "description")
            external.state("owner", self._owner_name(entity), entity.spec["owner"].origin)
        origin = part.origin.noted("nothing in the catalogue provides this API")
        component.call(self._components[api].name, origin, async_=is_async)

    def _draft_dependency(self, component: Component, target: Reference, part: Part) -> None:
        if target.kind == "api":
            self._draft_api_calls(component, target, part)
        elif target in self._components:
            if self._components[target].name != component.name:
                component.depend(self._components[target].name, part.origin)
        elif target not in self._entities:
            self._note_missing_entity(component, part)

    def _note_missing_entity(self, component: Component, part: Part) -> None:
        message = undefined_dependency(component.name, part.text())
        self._draft.note(message, part.origin, kind="undescribed-entity", subjects=[component.name, part.text()])

    def _note_unused_apis(self) -> None:
        unused = [
            entity
            for entity in self._entities_of_kind("api")
            if entity.reference not in self._providers and entity.reference not in self._components
        ]
        if unused:
            names = listed_names([entity.reference.name for entity in unused], most=7)
            message = f"ignored APIs that no component provides or consumes: {names}"
            subjects = first_subjects([entity.reference.name for entity in unused], 6)
            self._draft.note(message, unused[0].origin, kind="unused-apis", subjects=subjects)


def _state_technology(entity: Entity, component: Component) -> None:
    """Set the technology that the entity's tags, name, title or description mention, tried in this order."""
    metadata = entity.part["metadata"]
    hints = [(tag, "") for tag in metadata["tags"].each()]
    hints += [(metadata["name"], "inferred from its name"), (metadata["title"], ""), (metadata["description"], "")]
    for part, note in hints:
        kind = kinds.kind_of_type(part.text() or "")
        if kind is not None and kind.technology is not None and kind.section == component.section:
            component.state("technology", kind.technology, part.origin.noted(note))
            return
