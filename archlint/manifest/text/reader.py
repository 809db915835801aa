"""From the bytes of a manifest to plain data, its places, and what is wrong with it as YAML."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any, NamedTuple

from msgspec import Struct, field
from msgspec.structs import replace

from archlint.manifest.text.building import ManifestTreeBuilder
from archlint.manifest.text.decoding import decode
from archlint.manifest.text.problems import Path, Place, Problem
from archlint.manifest.text.short_forms import spelled_out
from archlint.manifest.text.spans import Nodes, SpanIndex
lazy from archlint.manifest.layers import Layers


class OriginOverride(NamedTuple):
    """The origin to use for the value at `route` below the element at `holder`. An empty `text` means none."""

    file: str
    holder: Path
    route: str
    text: str


class Document(Struct):
    """One manifest as read: `data` is None where it cannot be read at all.

    With `layers`, `data` also holds what deployment files set, and `text` only a part of it.
    """

    name: str
    text: str
    data: dict[str, Any] | None
    spans: SpanIndex
    problems: list[Problem] = field(default_factory=list)
    nulls: list[Path] = field(default_factory=list)
    extensions: dict[Path, Any] = field(default_factory=dict)
    layers: Layers | None = None
    is_other: bool = False
    """Whether it belongs to another team, and so is read but not checked."""
    default_slo: str | None = None
    """In the gate: the availability, such as `99.9%`, of an entry point to which the manifest gives no SLO."""
    origin_overrides: tuple[OriginOverride, ...] = ()
    """In the gate: what takes the place of the origins that the change adds or edits."""


def read(source: bytes, name: str) -> Document:
    """Parse the YAML of one manifest. Its mistakes are in the document's `problems`, in the order of the text.

    Explicit nulls and empty values are MAN002, left out of `data` and listed in `nulls`. Blocks under keys
    beginning `x-` are taken out of `data` into `extensions`, nulls kept. Every alias gets a copy of its own.
    """
    text, problem = decode(source)
    if problem is not None:
        return Document(name, text, None, SpanIndex(text, Nodes()), [problem])
    builder = ManifestTreeBuilder(text)
    data = builder.document()
    problems = sorted(_with_places(builder.problems, builder.spans), key=lambda placed: placed[0])
    extensions = dict(builder.extensions)
    sorted_problems = [problem for _, problem in problems]
    if data:
        data = spelled_out(data)
    return Document(name, text, data, builder.spans, sorted_problems, builder.nulls, extensions)


def _with_places(problems: list[Problem], spans: SpanIndex) -> Iterator[tuple[Place, Problem]]:
    """Yield (place, problem) for each problem, with its place filled in."""
    for problem in problems:
        place = problem.place or spans.place_of(problem.path, problem.on)
        yield place, replace(problem, place=place)
