"""Reads the entities of Backstage catalogues, and the references between them."""

from __future__ import annotations

import posixpath
import re
from collections import deque
from collections.abc import Iterator

from msgspec import Struct

from archlint.importers.drafting.draft import Draft
from archlint.importers.drafting.names import as_name
from archlint.importers.drafting.sources import Sources
from archlint.production.parts import Origin, Part, SourceError, SourceFile

_REFERENCE = re.compile(r"(?:([A-Za-z][\w.-]*):)?(?:([\w.-]+)/)?([\w.-]+)")
_KNOWN_KINDS = ("component", "resource", "api", "system", "domain", "group", "user", "location", "template")
_TYPED_LOCATIONS = ("backstage.io/source-location", "backstage.io/techdocs-ref", "backstage.io/managed-by-location")
MAX_FILES = 2_000


class Reference(Struct, frozen=True):
    """A reference to an entity. `kind` and `namespace` are in lower case, as Backstage compares them."""

    kind: str
    namespace: str
    name: str


class Entity(Struct, frozen=True):
    """An entity of the catalogue."""

    reference: Reference
    part: Part

    @property
    def spec(self) -> Part:
        return self.part["spec"]

    @property
    def origin(self) -> Origin:
        return self.part.at("metadata", "name").origin


def is_entity(part: Part) -> bool:
    return (part["apiVersion"].text() or "").startswith("backstage.io/") and bool(part["kind"].text())


def parse_reference(text: str, kind: str, namespace: str = "default") -> Reference | None:
    """Parse `[kind:][namespace/]name`, with the arguments as defaults. Return None if the text is invalid."""
    match = _REFERENCE.fullmatch(text.strip())
    if match is None:
        return None
    return Reference((match[1] or kind).lower(), (match[2] or namespace).lower(), match[3].lower())


class Catalogue:
    """A collector of the entities in all files, including the files that Location entities name."""

    def __init__(self, draft: Draft) -> None:
        self._draft = draft
        self._entities: dict[Reference, Entity] = {}
        self._unknown_kinds: dict[str, list[Part]] = {}

    def read(self, sources: Sources) -> dict[Reference, Entity]:
        """Return the entities of the source files, and of the files that their Location entities name."""
        waiting = deque(sources.files)
        seen = dict.fromkeys(sources.files)
        while waiting:
            file = waiting.popleft()
            for part in file.documents:
                if is_entity(part):
                    self._add_entity(part)
                    for located_file in _files_of_location(part, sources, self._draft):
                        if located_file not in seen and len(seen) < MAX_FILES:
                            seen[located_file] = None
                            waiting.append(located_file)
        for kind, parts in self._unknown_kinds.items():
            count = f"{len(parts)} entities" if len(parts) > 1 else "an entity"
            message = f"ignored {count} of kind {kind}, which doesn't describe components"
            self._draft.note(message, parts[0].origin, kind="unknown-entity-kind", subjects=[kind], label=kind)
        return self._entities

    def _add_entity(self, part: Part) -> None:
        """Add an entity, unless its kind is unknown or its name is invalid or a duplicate."""
        kind = part["kind"].text() or ""
        if kind.lower() not in _KNOWN_KINDS:
            self._unknown_kinds.setdefault(kind, []).append(part["kind"])
            return
        metadata = part["metadata"]
        name = metadata["name"].text()
        reference = parse_reference(name or "", kind, metadata["namespace"].text() or "default") if name else None
        if name is not None and "${{" in name:
            message = f"ignored `{name}` because it contains a template placeholder"
            self._draft.note(message, metadata["name"].origin, kind="templated-entity")
        elif reference is None or not as_name(name or ""):
            reason = f"has a name that Backstage rejects: `{name}`" if name else "has no `metadata.name`"
            self._draft.error(f"skipped an entity of kind {kind} because it {reason}", (metadata or part).origin)
        elif reference in self._entities:
            first = self._entities[reference].origin
            message = f"{kind} '{name}' is already defined in {first}, so this duplicate is ignored"
            subjects = [name, first.file.name]
            self._draft.note(message, metadata["name"].origin, kind=f"duplicate-{kind}", subjects=subjects)
        else:
            self._entities[reference] = Entity(reference, part)
            self._note_invalid_fields(kind, name or "", part)

    def _note_invalid_fields(self, kind: str, name: str, part: Part) -> None:
        """Add notes on fields that this importer reads but Backstage would reject or ignore."""
        for key in ("apiConsumedBy", "apiProvidedBy"):
            if part["spec"][key]:
                origin = part["spec"][key].origin
                message = f"{kind} '{name}' sets `{key}`, which isn't a Backstage field. It was read anyway"
                self._draft.note(message, origin, kind=f"unknown-field-of-{kind}", subjects=[name, key], label=name)
        if kind.lower() in ("component", "resource", "api") and not part.at("spec", "type").text():
            message = f"{kind} '{name}' doesn't set `spec.type`, which Backstage requires"
            self._draft.note(message, part["spec"].origin, kind=f"untyped-{kind}", subjects=[name], label=name)
        for key in _TYPED_LOCATIONS:
            value = part["metadata"]["annotations"][key]
            if (value.text() or "").startswith(("http://", "https://")):
                message = f"`{key}` on {kind} '{name}' is missing a type prefix such as `url:`"
                self._draft.note(
                    message, value.origin, kind=f"untyped-location-of-{kind}", subjects=[name, key], label=name
                )


def _files_of_location(part: Part, sources: Sources, draft: Draft) -> Iterator[SourceFile]:
    """Yield the local files that a Location entity names, and add notes on targets that cannot be read."""
    if (part["kind"].text() or "").lower() != "location":
        return
    targets = [part["spec"]["target"], *part["spec"]["targets"].each()]
    unsupported_targets = []
    for target in targets:
        path = target.text()
        if path is None:
            continue
        if "://" in path or "*" in path or (part["spec"]["type"].text() or "file") not in ("file", "url"):
            unsupported_targets.append(target)
            continue
        try:
            yield sources.beside(posixpath.normpath(path), part.file)
        except SourceError as error:
            draft.note(f"skipped the location `{path}` ({error})", target.origin, kind="unread-location")
    if unsupported_targets:
        draft.note(
            "skipped locations that are remote or use wildcards", unsupported_targets[0].origin, kind="unread-locations"
        )
