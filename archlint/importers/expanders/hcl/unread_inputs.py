"""Finds the lines and files that feed what can't be evaluated: files with unknown paths, and Kubernetes manifests."""

from __future__ import annotations

import posixpath
from collections.abc import Iterable, Iterator, Sequence
from functools import cache, partial
from pathlib import PurePosixPath

from archlint.importers.drafting.task_definitions import TASK_DEFINITION
from archlint.importers.expanders.globs import matches_path_glob
from archlint.importers.expanders.hcl.deployment import VARIABLES_ADVICE
from archlint.importers.expanders.hcl.disk import FileReader, absolute, path_from
from archlint.importers.expanders.hcl.instances import Instance
from archlint.importers.expanders.hcl.kubernetes import MANIFEST_ATTRIBUTES, ManifestInputs, is_for_cluster
from archlint.importers.expanders.hcl.language.limits import MAX_NESTING
from archlint.importers.expanders.hcl.language.texts import decode_rendered
from archlint.importers.expanders.hcl.language.values import (
    ONLY_KEYS,
    Derivation,
    OpenMap,
    Unknown,
    Value,
    as_text,
    without_gaps,
)
from archlint.importers.expanders.hcl.provenance import DECODERS, Lookup, count_matters, trace
from archlint.importers.expanders.hcl.scope import ModuleCall, Scope
from archlint.importers.expanders.hcl.selected_lines import extent_in_hcl
from archlint.importers.expanders.hcl.terragrunt import READ_CONFIG, TerragruntFile
from archlint.importers.expanders.hcl.undrafted import is_undrafted
from archlint.importers.expanders.possible_files import possible_files
from archlint.importers.reading.extents import (
    Extent,
    extent_of_block,
    extent_of_files,
    extent_of_span,
    extent_of_values,
)
from archlint.importers.selection.gaps import Gap
from archlint.importers.selection.repository import Repository
from archlint.knowledge.words import word_list, word_set
from archlint.production.parts import UNKNOWN_TEXT, Origin, Part, SourceError
from archlint.production.provenance import Keys, feed_at, is_safeguard

_READERS = ("file", "templatefile")
_HCL_READERS = {READ_CONFIG: (".hcl",), "read_tfvars_file": (".tfvars", ".tfvars.json")}
"""Terragrunt's functions that read a file, each with the endings of such files."""


def skip_unknown_inputs(members: Iterable[Instance | ModuleCall], root: Scope) -> None:
    """Record what feeds the unknown manifest sections of a root module, and the files that its unknown paths name."""
    files = _UnknownFiles(root, root.origin)
    for member in members:
        if isinstance(member, ModuleCall):
            if member.is_missing or (member.child and member.child.is_stand_in):
                _skip_unknown_files(member, files, is_component=True)
        elif member.block.type == "resource":
            _skip_unknown_files(member, files, is_component=_is_component(member.type))
            if member.type in MANIFEST_ATTRIBUTES:
                _skip_unknown_sections(member)


def skip_unknown_files_of_unit(unit: TerragruntFile, origin: Origin) -> None:
    """Record the files that a Terragrunt unit may pass to a remote module through an unknown path."""
    values = [value for inputs in unit.written_inputs for _, value in _unknown_parts(inputs, ("inputs",))]
    lines = _UnknownFiles(unit, origin).extent(values)
    reason = "a unit's `inputs` read a file whose path is unknown"
    unit.repository.skip(Gap(unit.path_of_file, "", reason, "use a literal path", name="inputs", fed_by=lines))


def _is_component(type: str) -> bool:
    return count_matters(type) or is_for_cluster(type) or is_undrafted(type) or type == TASK_DEFINITION


def _skip_unknown_files(member: Instance | ModuleCall, files: _UnknownFiles, *, is_component: bool) -> None:
    """Record the files that a component or a safeguard may read through an unknown path."""
    if not files.reader.budget.has_unknown_path:
        return
    copies = member.calls if isinstance(member, ModuleCall) else (*member.scope.calls, member.copy)
    # A file may decide how many instances a component has. For that, only its keys matter.
    counts = [copy.unknown_count for copy in copies if copy.unknown_count] if is_component else []
    lines = files.extent(counts, lookup=(ONLY_KEYS,))
    for name, argument in member.body.evaluated.items():
        for keys, value in _unknown_parts(argument, (member.block.labels[0], name)):
            is_data = name in word_set("argument with a document") or is_safeguard(keys)
            if is_component or is_safeguard(keys):
                lines |= files.extent([value], is_data=is_data)
    name = ".".join(member.block.labels)
    _record_gap(member, f"'{name}' reads a file whose path is unknown", lines, files.reader.repository)


def _skip_unknown_sections(instance: Instance) -> None:
    """Record what feeds the unknown sections of a manifest's objects, and the unknown safeguards in its text."""
    manifest = instance.body.get(MANIFEST_ATTRIBUTES[instance.type])
    is_template_text = manifest.is_unknown and manifest.encodes is None
    try:
        documents = decode_rendered(manifest, manifest.origin or instance.origin) if is_template_text else [manifest]
    except SourceError:
        return  # no object is known, so the whole resource is reported
    sections = word_set("section of a Kubernetes object")
    unknown_values: list[Value] = []
    for document in documents:
        for keys, value in _unknown_parts(document, (instance.type,)):
            # In a structured manifest, `provenance_of` already traces the unknown safeguards.
            if keys[-1] in sections or (is_template_text and is_safeguard(keys)):
                unknown_values.append(value)
    lines = _extent_of_inputs(unknown_values, instance)
    _record_gap(
        instance, f"a part of the manifest of '{instance.copy.label}' is unknown", lines, instance.scope.repository
    )


def inputs_of_manifest(instance: Instance) -> ManifestInputs:
    """Return the lines that a Kubernetes manifest is computed from, and fingerprints of its unknown values' inputs."""
    manifest = instance.body.get(MANIFEST_ATTRIBUTES[instance.type])
    unknown = (value for _, value in _unknown_parts(manifest, (instance.type,)))
    steps = (step for step in trace(unknown, instance.origin) if step.content and not _is_whole_file(step.value))
    feeds = tuple(feed_at(step.origin, step.content) for step in steps)
    return ManifestInputs(tuple(sorted(_extent_of_inputs([manifest], instance))), feeds)


def _is_whole_file(value: Value) -> bool:
    return value.origin is not None and value.text == value.origin.file.text


def _record_gap(member: Instance | ModuleCall, reason: str, lines: Extent, repository: Repository) -> None:
    """Record a gap that is only reported when one of these lines is edited, which is what its empty form means."""
    if lines:
        path = repository.path_of(member.origin.file)
        repository.skip(Gap(path, "", reason, VARIABLES_ADVICE, name=".".join(member.block.labels), fed_by=lines))


def _unknown_parts(value: Value, keys: Keys, depth: int = 0) -> Iterator[tuple[Keys, Value]]:
    """Yield each unknown value with its path, except in arguments such as tags."""
    if depth > MAX_NESTING or keys[-1] in word_set("argument that no check compares"):
        return
    value = value.encodes or value
    data = value.data
    if isinstance(data, Unknown):
        yield keys, value
    elif isinstance(data, list):
        for item in data:
            yield from _unknown_parts(item, keys, depth + 1)
    elif isinstance(data, dict):
        for key, child in data.items():
            yield from _unknown_parts(child, (*keys, key), depth + 1)
        if isinstance(data, OpenMap):
            yield from ((keys, source) for source in data.sources)


def _extent_of_inputs(values: Iterable[Value], instance: Instance) -> Extent:
    """Return the lines that the values are computed from, and the files with known paths that they read."""
    lines: set[tuple[str, int]] = set()
    reader = instance.scope
    for step in trace(values, instance.origin):
        origin = step.value.origin
        call = _derivation_of(step.value)
        if origin and _is_whole_file(step.value):
            lines |= extent_of_files([reader.repository.location(reader.repository.path_of(origin.file))])
        elif origin and step.content:
            # If only one entry of a collection is read, that entry is traced separately, so take just the key.
            lines |= extent_of_span(origin) if step.lookup else extent_of_block(origin)
        reads_file = call.operation in _READERS and call.operands
        if reads_file and (path := call.operands[0].text):
            lines |= extent_of_files(map(reader.repository.location, _matching_files([path], reader)))
    return frozenset(lines)


class _UnknownFiles:
    """Finds what the values of one root module or unit may read from files with unknown paths."""

    def __init__(self, reader: FileReader, origin: Origin) -> None:
        self.reader = reader
        self._origin = origin
        # Many resources share one file of settings.
        self._named_by = cache(partial(_files_named_by, origin=origin, reader=reader))
        self._all_settings_files = cache(partial(_settings_files, reader.repository))

    def extent(self, values: Iterable[Value], lookup: Lookup = (), *, is_data: bool = False) -> Extent:
        """Return the lines that the values may read through an unknown path, as in `yamldecode(file(var.path))`.

        With `is_data`, assume that the file holds settings even if the module doesn't decode it.
        """
        lines: set[tuple[str, int]] = set()
        decoded: set[Value] = set()
        for step in trace(values, self._origin, lookup):
            call = _derivation_of(step.value)
            # The trace runs from results to inputs, so a decoder is seen before the file that it decodes.
            if call.operation in DECODERS or step.value in decoded:
                decoded.update(call.operands, call.candidates)
            if call.operation not in (*_READERS, *_HCL_READERS) or not call.operands:
                continue
            path_argument = call.operands[0]
            if not path_argument.is_unknown:
                continue
            data_endings = word_list("ending of a data file") if is_data or step.value in decoded else ()
            endings = _HCL_READERS.get(call.operation, data_endings)
            for path in self._candidates(path_argument, endings, step.lookup):
                lines |= _extent_in_file(path, step.lookup, self.reader.repository)
        return frozenset(lines)

    def _candidates(self, path: Value, endings: tuple[str, ...], lookup: Lookup) -> list[str]:
        """Return the files that an unknown path may name.

        If part of the file name is known, that decides. Otherwise take the settings files with one of the `endings`:
        those that match the path's known start and, if that is unknown too, any that has all the keys in `lookup`.
        """
        if named := self._named_by(path):
            return named
        if not endings:  # a text file with no hint at its name is usually a key or a certificate
            return []
        patterns = [pattern for pattern in _globs_of(path, self.reader) if pattern.endswith("*")]
        nearby = [file for file in _matching_files(patterns, self.reader) if _may_have_settings(file, endings)]
        # Outside the module, only the keys that are looked up show that a file is meant.
        keys = {key for key in lookup if key and key.replace("-", "_").isidentifier()} - word_set("key of any file")
        may_be_anywhere = any(pattern.startswith("*") for pattern in patterns)
        if not keys or not may_be_anywhere:
            return nearby
        with_all_keys = [file for file, text in self._all_settings_files(endings) if all(key in text for key in keys)]
        return nearby + with_all_keys


def _settings_files(repository: Repository, endings: tuple[str, ...]) -> list[tuple[str, str]]:
    """Return the path and text of each file in the repository that may hold settings, and belongs to no other tool."""
    chart_folders = tuple(path.removesuffix("Chart.yaml") for path in repository.named("Chart.yaml"))
    paths = possible_files(repository, "*")
    other_tools_keys = word_list("key of another tool's file")
    settings_files = []
    with repository.opening_inputs(False):
        for path in paths:
            if not _may_have_settings(path, endings) or path.startswith(chart_folders):
                continue
            file = repository.file(path)
            if file and not any(key in file.text for key in other_tools_keys):
                settings_files.append((path, file.text))
    return settings_files


def _may_have_settings(path: str, endings: tuple[str, ...]) -> bool:
    names = posixpath.basename(path).split(".")
    return path.endswith(endings) and word_set("name of another tool's file").isdisjoint(names)


def _derivation_of(value: Value) -> Derivation:
    """Return how a value was computed, or an empty derivation if that isn't recorded."""
    derivation = value.data.derivation if isinstance(value.data, Unknown) else None
    return derivation or Derivation("")


def _files_named_by(path: Value, origin: Origin, reader: FileReader) -> list[str]:
    """Return the files that match the known end of an unknown path, or the texts that it is computed from."""
    patterns = _globs_of(path, reader)
    if all(pattern.endswith("*") for pattern in patterns):
        # The name may be one of a map's values, a branch, or a match of `fileset`.
        texts = [_as_glob(step.value) for step in trace([path], origin) if step.value.text or step.value.is_filled]
        known_endings = [text for text in texts if not text.endswith("*")]
        patterns = [pattern.removesuffix("*") + ending for pattern in patterns for ending in known_endings]
    # An unknown folder may be anywhere.
    anywhere = []
    for pattern in patterns:
        if pattern.startswith("*/") and not pattern.startswith("*/*"):
            name = pattern.removeprefix("*/")
            anywhere += [absolute(name), absolute(f"**/*/{name}")]
    return _matching_files([*patterns, *anywhere], reader)


def _globs_of(path: Value, reader: FileReader) -> list[str]:
    """Return the glob of an unknown path, or one for each folder that `find_in_parent_folders` searches."""
    call = _derivation_of(path)
    if call.operation != "find_in_parent_folders" or not call.operands:
        return [_as_glob(path)]
    name = _as_glob(call.operands[0])
    unit = PurePosixPath(reader.folders[-1])
    globs = [absolute(f"{parent}/{name}") for parent in unit.parents]
    if name.endswith("*"):
        return globs
    # The name's ending is known, so return the existing files. An unmatched glob would later span other units.
    files = map(absolute, _matching_files(globs, reader))
    return [file for file in files if any(matches_path_glob(file, glob) for glob in globs)]


def _as_glob(path: Value) -> str:
    return without_gaps(as_text(path)).replace(UNKNOWN_TEXT, "*")


def _matching_files(patterns: Iterable[str], reader: FileReader) -> list[str]:
    repository = reader.repository
    globs = dict.fromkeys(path_from(repository, folder, pattern) for pattern in patterns for folder in reader.folders)
    return [path for glob in globs for path in possible_files(repository, glob)]


def _extent_in_file(path: str, lookup: Lookup, repository: Repository) -> Extent:
    """Return the lines of a file that a lookup may select, or the whole file if it can't be parsed."""
    # The file is only a candidate, so its other lines don't count as compared.
    with repository.opening_inputs(False):
        file = repository.file(path) if lookup else None
        if file and path.endswith((".hcl", ".tfvars")):
            return extent_in_hcl(file, lookup)
        documents = repository.documents(path) if file else ()
    if documents and all(document.is_mapping or document.is_list for document in documents):
        return _extent_of_entries(documents, lookup)
    if file:
        for key in lookup:
            if key and key.isidentifier() and key not in file.text:
                return frozenset()  # the lookup can't succeed in this file
    return extent_of_files([repository.location(path)])


def _extent_of_entries(parts: Sequence[Part], lookup: Lookup) -> Extent:
    """Return the lines of the entries that a lookup may select, and of the keys that lead to them."""
    if not lookup:
        return extent_of_values(parts)
    # None is an unknown key. `ONLY_KEYS` means that the keys matter, but not their values.
    key = lookup[0]
    entries = [entry for part in parts for name, entry in part.items() if key in (None, ONLY_KEYS, name)]
    items = [item for part in parts for item in part.each()]
    key_lines = frozenset(line for entry in entries for line in extent_of_span(entry.origin))
    if key == ONLY_KEYS:
        lists_and_scalars = [part for part in parts if not part.is_mapping]
        return key_lines | extent_of_values(lists_and_scalars)
    selected = _extent_of_entries([*entries, *items], lookup[1:])
    if selected and key:  # renaming the key would change what the lookup finds
        return selected | key_lines
    return selected
