"""Traces unknown HCL values back to the known values, names and operations that they are computed from."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping

from msgspec import Struct

from archlint.importers.drafting.resource_kinds import KINDS, canonical
from archlint.importers.expanders.hcl.addresses import address_of
from archlint.importers.expanders.hcl.instances import Instance, repetition_of
from archlint.importers.expanders.hcl.language.limits import MAX_NESTING
from archlint.importers.expanders.hcl.language.values import (
    GAP,
    ONLY_KEYS,
    Derivation,
    Lazy,
    OpenMap,
    Unknown,
    Value,
    as_plain_data,
)
from archlint.production.parts import Origin
from archlint.production.provenance import Feed, Keys, Provenance, code_at, feed_at, is_safeguard, provenance_from

Lookup = tuple[str | None, ...]
"""The keys that are still to be looked up in a value. None is an unknown key."""
DECODERS = ("jsondecode", "yamldecode", "csvdecode", "provider::kubernetes::manifest_decode")
_MAX_PATHS = 20
"""A value that is reached by more paths counts as a whole, which bounds the work."""


class TracedValue(Struct, frozen=True):
    """A value that another is computed from. `content` is what it contributes itself, apart from its own inputs."""

    value: Value
    lookup: Lookup
    origin: Origin
    content: str


def provenance_of(instance: Instance) -> Provenance:
    """Return the inputs of a resource's unknown safeguards, including an unknown number of instances."""
    provenance = provenance_of_arguments(instance.type, instance.body.evaluated, instance.origin)
    counts = [copy.unknown_count for copy in (*instance.scope.calls, instance.copy) if copy.unknown_count]
    if counts and count_matters(instance.type):
        key = next(iter(repetition_of(instance.block)), "count")
        provenance[instance.type, key] = list(feeds_of(counts, instance.origin, (ONLY_KEYS,)))
    return provenance


def count_matters(type: str) -> bool:
    """Return whether resources of this type are components, members of a database cluster, or safeguards."""
    return canonical(type) in KINDS or type.endswith("_cluster_instance") or is_safeguard((type,))


def provenance_of_arguments(type: str, arguments: Mapping[str, Value], origin: Origin) -> Provenance:
    """Return the inputs of the unknown safeguards among the arguments of a resource or module.

    A safeguard is a setting such as a replica count. If its value is unknown, the fingerprints of its inputs still show
    whether an edit may have changed it. The result is keyed by each safeguard's path.
    """
    seen: set[tuple[int, Keys]] = set()

    def traces(value: Value, keys: Keys, conditions: tuple[Value, ...]) -> Iterator[tuple[Keys, Iterable[Feed]]]:
        """Yield the unknown safeguards in a value. Under unknown `conditions`, even a literal is unknown."""
        data = (value.encodes or value).data
        if (id(value), keys) in seen or len(keys) > MAX_NESTING:
            return
        seen.add((id(value), keys))
        if isinstance(data, dict):
            for key, child in data.items():
                # `set { name = "replicas", value = 3 }` sets a key too.
                name = data["name"].text if key == "value" and "name" in data else None
                yield from traces(child, (*keys, name or key), conditions)
        elif isinstance(data, list):
            for item in data:
                if not item.is_filled:
                    yield from traces(item, keys, conditions)
        elif (conditions or isinstance(data, Unknown)) and is_safeguard(keys):
            yield keys, [*feeds_of([value], origin), *feeds_of(conditions, origin, (ONLY_KEYS,))]
        elif isinstance(data, Unknown) and (choice := data.derivation) and choice.candidates and not choice.key:
            # The value is one of several candidates, so look for safeguards inside each of them.
            yield keys, ()
            for candidate in choice.candidates:
                yield from traces(candidate, keys, (*conditions, *choice.operands))

    # Most arguments are plain literals.
    names = [name for name, value in arguments.items() if value.encodes or not isinstance(value.data, str | int)]
    return provenance_from(found for name in names for found in traces(arguments[name], (type, name), ()))


def feeds_of(values: Iterable[Value], origin: Origin, path: Lookup = ()) -> Iterator[Feed]:
    """Return the fingerprints of the values' inputs."""
    return (feed_at(step.origin, step.content) for step in trace(values, origin, path) if step.content)


def identify_gaps(value: Value, origin: Origin, depth: int = 0) -> Iterator[str]:
    """Yield an identity for each unknown piece of a text: the resources that it comes from, and its other inputs."""
    if not isinstance(value.data, Unknown) or depth > MAX_NESTING:
        return
    for piece in value.data.pieces:
        yield from identify_gaps(piece, origin, depth + 1)
    if value.data.derivation and not value.data.pieces:
        steps = list(trace([value], origin))
        instances = [step.value.data for step in steps if isinstance(step.value.data, Instance)]
        resources = "".join(f"{address_of(used, '').block}. " for used in instances if used.block.type == "resource")
        yield resources + feed_at(origin, [step.content for step in steps if step.content]).fingerprint


def trace(values: Iterable[Value], origin: Origin, path: Lookup = ()) -> Iterator[TracedValue]:
    """Yield the values and their inputs, depth first. Of a map, only the entries that may be looked up count.

    `path` has the keys still to be looked up, such as ("a", "b") for `value.a.b`.
    """
    waiting = [(value, path, origin) for value in values][::-1]
    paths_seen: dict[Value, set[Lookup]] = {}
    while waiting:
        value, path, origin = waiting.pop()
        seen = paths_seen.setdefault(value, set())
        if len(seen) >= _MAX_PATHS:
            path = ()  # bound the work by taking the whole value instead of yet another entry
        if path not in seen:
            seen.add(path)
            origin = value.origin or origin
            content, inputs = _content_and_inputs(value, path)
            yield TracedValue(value, path, origin, content)
            waiting += ((inner, rest, origin) for inner, rest in reversed(inputs))


def _content_and_inputs(value: Value, path: Lookup) -> tuple[str, list[tuple[Value, Lookup]]]:
    """Return the text that a value adds to a fingerprint, and the values that it is computed from.

    `path` has the keys still to be looked up in the value. Each input comes with its own remaining keys.
    """
    data = value.data
    if isinstance(data, Unknown):
        if data.derivation:
            return data.derivation.operation, _inputs_of(data.derivation, path)
        # Nothing shows how it was computed, so its source code stands in for it.
        return code_at(value.origin) if value.origin else GAP, []
    if isinstance(data, Instance) and data.block.type == "data":
        # A data source is identified by its type and its search arguments.
        return data.type, [(data.body.get(name), ()) for name in data.body.names()]
    if isinstance(data, Lazy):
        return "", []
    if isinstance(data, list | dict):
        return _selected_entries(data, path)
    return repr(data), []


def _inputs_of(derivation: Derivation, path: Lookup) -> list[tuple[Value, Lookup]]:
    """Return the values that a derivation reads, each with the keys still to be looked up in it."""
    # The keys of a decoded value are those of its text.
    operand_path = path if derivation.operation in DECODERS else ()
    inputs = [(operand, operand_path) for operand in derivation.operands]
    if key := derivation.key:
        inputs.append((key, ()))
        # The value is `candidate[key]`, so this key is looked up first. None may be any key.
        first_key = None if key.is_unknown else str(as_plain_data(key))
        path = (first_key, *path)
    return inputs + [(candidate, path) for candidate in derivation.candidates]


def _selected_entries(data: list[Value] | dict[str, Value], path: Lookup) -> tuple[str, list[tuple[Value, Lookup]]]:
    """Return a collection's fingerprint text, and the entries that the first key of `path` may select.

    A key of None may select any entry. `ONLY_KEYS` means that a map's keys matter, but not its values. Each entry comes
    with the rest of the path.
    """
    key = path[0] if path else None
    if isinstance(data, list):
        return str(len(data)), [(item, path if key == ONLY_KEYS else path[1:]) for item in data]
    names = sorted(data)
    sources = [(source, path) for source in data.sources] if isinstance(data, OpenMap) else []
    if key == ONLY_KEYS:
        return repr(names), sources
    if key is None:
        return repr(names), [(data[name], path[1:]) for name in names] + sources
    if key in data:
        return "", [(data[key], path[1:])]
    return "", sources
