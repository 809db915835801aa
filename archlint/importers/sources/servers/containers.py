"""Describes a container of any format as a server."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Any

from msgspec.structs import replace

from archlint.analysis.replication.counts import DATA_SECTIONS
from archlint.common.name_words import words_of_name
from archlint.importers.drafting.data_paths import storage_of
from archlint.importers.drafting.lone_copies import runs_a_script
from archlint.importers.drafting.technologies import KnownTechnology, of_image
from archlint.knowledge.words import word_set
from archlint.production.dumps import ENGINES_OF_TOOL
from archlint.production.images import image_of
from archlint.production.parts import UNKNOWN_TEXT, Part
from archlint.production.programs import Program, command_words, image_name
from archlint.production.servers import DataMount, Server
from archlint.production.store_versions import StoreVersion, engine_named
from archlint.production.values import Link

Drafted = Mapping[str, Any]
"""The fields of a datastore, cache or broker in the draft."""


def text_of(part: Part) -> str:
    """Return a scalar as text, with `UNKNOWN_TEXT` for what is unknown, or "" if it is absent or a mapping."""
    if isinstance(part.value, Link):
        return part.value.text
    return UNKNOWN_TEXT if part.is_unknown else part.text() or ""


def technology_of(drafted: Drafted) -> str:
    return engine_named(str(drafted.get("technology", "")).partition("@")[0])


def server_of(
    name: str, keys: tuple[str, ...], image: Part, known: KnownTechnology | None, drafted: Drafted | None = None
) -> Server:
    """Return the server of a container, without its storage. `known` is the technology that the container shows."""
    # The tag `*` is that of a remote chart's own image.
    reference = text_of(image).replace("*", UNKNOWN_TEXT)
    known = known or _repackaged(reference)
    if known is not None and known.section in DATA_SECTIONS:
        return Server(name, keys, image, StoreVersion(engine_named(known.slug), image_of(reference)))
    version = StoreVersion(technology_of(drafted or {}), image_of(reference))
    return Server(name, keys, image, version, is_store=drafted is not None)


def _repackaged(image: str) -> KnownTechnology | None:
    """Return the technology of an image that is named after a known one, such as `mongodb-sharded`, or None."""
    words = image_name(image).split("-")
    if len(words) == 1 or of_image(image):
        return None
    technologies = [of_image(word) for word in words if word not in word_set("packaging of a datastore")]
    return technologies[-1] if technologies and all(technologies) else None


def with_storage(
    server: Server, program: Program, mounts: Mapping[str, DataMount], *, is_sidecar: bool = False
) -> Server:
    """Return a store's server with its storage, or as no store if it only borrows the image for a task."""
    if _is_task(server.name, program, is_sidecar=is_sidecar):
        return replace(server, is_store=False)
    return replace(server, storage=storage_of(server.version, program, mounts))


def _is_task(name: str, program: Program, *, is_sidecar: bool) -> bool:
    """Return whether a container has no ports, and runs a script that is a sidecar, makes dumps or is named so."""
    if program.ports or not runs_a_script(program):
        return False
    words = " ".join(word.text for word in command_words(program)).split()
    # Only a last word counts: `db-backup` is a task, but `api-db` isn't.
    last_words = (word for text in (name, program.component) for word in words_of_name(text)[-1:])
    is_named = not word_set("beside a datastore").isdisjoint(last_words)
    return is_sidecar or is_named or any(word in ENGINES_OF_TOOL for word in words)


def nested_servers(section: Part, keys: tuple[str, ...] = ()) -> Iterator[Server]:
    """Yield a server for each `image` in settings of any shape. Their storage is unknown."""
    image = section.first("image", "Image")
    if section.is_mapping and text_of(image):
        name = section.first("name", "Name").text() or ".".join(keys)
        yield server_of(name, (*keys, str(image.name)), image, of_image(text_of(image)))
    for key, inner in section.items():
        yield from nested_servers(inner, (*keys, key))
    for item in section.each():
        yield from nested_servers(item, keys)
