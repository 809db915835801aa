"""Finds the safeguards that are unknown in both revisions, and whose inputs a change edits."""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Iterable, Iterator, Sequence

from archlint.checks.changes.value_pairs import is_disabled
from archlint.production.certainty import is_certain
from archlint.production.changes import Revisions
from archlint.production.findings import key_in_file
from archlint.production.identity import TERRAFORM
from archlint.production.inputs import Inputs
from archlint.production.model import Production, tracers_of
from archlint.production.objects import Object
from archlint.production.parts import Origin, Part, SourceFile
from archlint.production.provenance import (
    Feed,
    Keys,
    Provenance,
    code_at,
    feed_at,
    feed_of,
    is_safeguard,
    line_at,
    provenance_from,
)
from archlint.production.safeguards import type_of

_HELM_VALUE = re.compile(r"\.Values\.([\w.]+)")
_INCLUDE = re.compile(r'\b(?:include|template) +"([^"]+)"')
_DEFINITION = re.compile(r'\bdefine +"([^"]+)".*?(?=\bdefine +"|\Z)', re.DOTALL)
_MAX_DEFINITIONS = 200
_TEMPLATE_VARIABLE = re.compile(r"\$\w+")


def edited_unknown_safeguards(revisions: Revisions) -> Iterator[str]:
    """Yield "KEY in FILE" for each such safeguard, and each file with an edited input."""
    for old, new in _provenance_pairs(revisions):
        for keys, feeds in old.items():
            # A key that is deleted from an unknown section is still unknown.
            if any(keys[:length] in new for length in range(1, len(keys) + 1)):
                yield from (key_in_file(keys[-1], feed.origin) for feed in _differing(feeds, new.get(keys, ())))


def _differing(old: Sequence[Feed], new: Sequence[Feed]) -> list[Feed]:
    """Return the inputs that were added or removed, or else those that changed places."""
    balance = Counter(feed.fingerprint for feed in old)
    balance.subtract(feed.fingerprint for feed in new)
    if any(balance.values()):
        return [feed for feed in (*old, *new) if balance[feed.fingerprint]]
    return [after for before, after in zip(old, new, strict=True) if before.fingerprint != after.fingerprint]


def _provenance_pairs(revisions: Revisions) -> Iterator[tuple[Provenance, Provenance]]:
    """Yield the old and new provenance of each resource, object, release and service that both revisions have."""
    for address, trace_old in tracers_of(revisions.before).items():
        if (old := trace_old()) and (trace_new := tracers_of(revisions.after).get(revisions.new_address(address))):
            yield old, trace_new()
    for old_object, new_object in revisions.kept_objects:
        if old := _provenance_of_object(old_object, revisions.before):
            yield old, _provenance_of_object(new_object, revisions.after)
    for old_inputs, new_inputs in revisions.kept_inputs:
        if not new_inputs.is_rendered and new_inputs.address.format != TERRAFORM:
            yield _provenance_of_inputs(old_inputs), _provenance_of_inputs(new_inputs)


def _provenance_of_object(item: Object, production: Production) -> Provenance:
    if is_certain(item.spec):
        return {}
    releases = [inputs for inputs in production.inputs if item.name in inputs.object_names]
    return provenance_from(_placeholders(item.spec, (type_of(item.address), "spec"), releases))


def _provenance_of_inputs(inputs: Inputs) -> Provenance:
    return provenance_from(_placeholders(inputs.values, (type_of(inputs.address),), ()))


def _placeholders(section: Part, keys: Keys, releases: Sequence[Inputs]) -> Iterator[tuple[Keys, Iterable[Feed]]]:
    """Yield the path and inputs of each safeguard that a placeholder hides. `releases` may have rendered it."""
    for item in section.each():
        yield from _placeholders(item, keys, releases)
    for key, part in section.items():
        if is_certain(part):
            continue
        path = (*keys, key)
        if part.is_mapping or part.is_list:
            yield from () if is_disabled(part) else _placeholders(part, path, releases)
        elif is_safeguard(path):
            yield path, [feed_of(part), *_template_feeds(section.written_key(key), releases)]


def _template_feeds(start: Origin, releases: Sequence[Inputs]) -> Iterator[Feed]:
    """Yield a template's line, and the variables, named templates and Helm values that it reads."""
    helpers = [file for release in releases for file in release.helpers]
    origins = [start]
    for origin in origins:
        yield feed_at(origin, code_at(origin))
        for path in _HELM_VALUE.findall(line_at(origin)):
            for release in releases:
                yield from _value_feeds(release.values.at(*path.split(".")))
        if len(origins) < _MAX_DEFINITIONS:
            origins.extend(definition for definition in _definitions(origin, helpers) if definition not in origins)


def _definitions(use: Origin, helpers: Sequence[SourceFile]) -> Iterator[Origin]:
    """Yield the assignments of the variables that a piece of a template uses, and the templates that it includes."""
    code = line_at(use)
    for variable in dict.fromkeys(_TEMPLATE_VARIABLE.findall(code)):
        for assignment in re.finditer(rf"{re.escape(variable)} *:?=", use.file.text):
            yield Origin(use.file, *assignment.span())
    included = _INCLUDE.findall(code)
    for file in (use.file, *helpers) if included else ():
        for definition in _DEFINITION.finditer(file.text):
            if definition[1] in included:
                last_end = file.text.rfind("end", *definition.span())
                yield Origin(file, definition.start(), max(last_end, definition.start()))


def _value_feeds(part: Part) -> Iterator[Feed]:
    """Yield each leaf of a merged mapping, because each may be in another file."""
    if part.is_mapping:
        for child in part.values():
            yield from _value_feeds(child)
    else:
        yield feed_of(part)
