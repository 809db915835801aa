"""The ConfigMaps and Secrets that a kustomization generates. No file of a Secret is opened."""

from __future__ import annotations

import posixpath
from collections.abc import Callable, Iterator
from functools import partial

from archlint.importers.expanders.kustomize.build import Build
from archlint.importers.expanders.kustomize.editing import changed, is_open, with_entries, with_entry
from archlint.importers.expanders.kustomize.resources import Resource, named_like
from archlint.importers.reading.expanded import placed
from archlint.production.parts import UNKNOWN, Part, SourceFile

Opener = Callable[[str], SourceFile | None]


def generate(build: Build, kind: str, generator: Part, options: Part, open_file: Opener) -> None:
    """Add the ConfigMap or Secret of a generator to the build, or merge or replace the existing one.

    `options` apply to all generators. Names get no hash suffix, because nothing depends on it.
    """
    metadata = {"name": generator["name"], "namespace": generator["namespace"]}
    part = placed({"apiVersion": "v1", "kind": kind, "metadata": metadata}, generator.origin)
    behavior = generator["behavior"].text()
    existing = named_like(part, build.resources) if behavior in ("merge", "replace") else None
    old_data = existing.part["data"] if existing and behavior == "merge" else generator.with_value(None)
    entries = dict(old_data.items())
    if kind == "ConfigMap":
        entries.update(_data_entries(generator, open_file))
    else:  # a Secret's values and files are never read
        entries.update((key, value.with_value(UNKNOWN)) for key, value in _data_entries(generator, lambda _: None))

    lacks_env_file = "" in entries  # `_data_entries` marks a missing env file with this key
    lacks_merge_base = behavior == "merge" and existing is None
    may_have_more_keys = lacks_env_file or is_open(old_data) or lacks_merge_base
    data = with_entries(generator, entries.items(), is_open=may_have_more_keys)
    part = with_entry(existing.part if existing else part, "data", data)
    for key in ("labels", "annotations"):
        for name, value in (*options[key].items(), *generator["options"][key].items()):
            part = changed(part, ("metadata", key), partial(with_entry, key=name, value=value))
    if existing is None:
        build.resources.append(Resource(part))
    else:
        build.resources[build.resources.index(existing)] = existing.with_part(part)


def files_of(generator: Part) -> Iterator[tuple[str, Part]]:
    """Yield the path of each file that a generator reads, with the entry that names it."""
    for entry in (generator["env"], *generator["envs"].each(), *generator["files"].each()):
        if text := entry.text():
            yield text.rpartition("=")[2], entry


def _data_entries(generator: Part, open_file: Opener) -> Iterator[tuple[str, Part]]:
    """Yield the keys and values of a generator's env files, literals and files. A missing env file has the key ""."""
    for name in filter(None, (generator["env"], *generator["envs"].each())):
        file = open_file(name.text() or "")
        yield from _env_file_variables(file) if file else [("", name.with_value(UNKNOWN))]
    for literal in generator["literals"].each():
        key, _, text = (literal.text() or "").partition("=")
        is_quoted = len(text) > 1 and text[0] == text[-1] and text[0] in "'\""
        yield key, literal.with_value(text[1:-1] if is_quoted else text)
    for name in generator["files"].each():
        key, _, path = (name.text() or "").rpartition("=")
        file = open_file(path)
        content = Part(file, file.text, (0, 0), (0, len(file.text))) if file else name.with_value(UNKNOWN)
        yield key or posixpath.basename(path), content


def _env_file_variables(file: SourceFile) -> Iterator[tuple[str, Part]]:
    """Yield the name and value of each variable in an env file. A value that is absent or encrypted is unknown."""
    start = 0
    for line in file.text.splitlines(keepends=True):
        key, equals, text = line.strip().partition("=")
        if key and not key.startswith("#"):
            span = start, start + len(line.rstrip())
            yield key, Part(file, text if equals and not text.startswith("ENC[") else UNKNOWN, span, span)
        start += len(line)
