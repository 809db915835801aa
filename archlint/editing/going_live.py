"""Makes an existing manifest live: sets `from`, and links its components to the workloads that deploy them."""

from __future__ import annotations

import os
from collections.abc import Callable, Iterable, Mapping, Sequence
from pathlib import PurePath

from msgspec import Struct

from archlint.common.phrases import first_few
from archlint.editing import values
from archlint.editing.answer_text import with_answers_written
from archlint.editing.edits import Edit, edited
from archlint.editing.merging import MergeError
from archlint.editing.own_application import files_of, scope_of
from archlint.engine.live.drafts import Drafts
from archlint.engine.live.joining import JoinedManifest
from archlint.engine.request import Request
from archlint.engine.texts import load_sources
from archlint.files.discovery import Source
from archlint.files.errors import UsageError
from archlint.files.paths import relative_path
from archlint.files.shell import shell_words
from archlint.importers.importing import AUTO
from archlint.manifest.layers import DEPLOYED, FROM
from archlint.manifest.loading import Loaded, load, load_document, without_secrets
from archlint.manifest.manifest import reads_files
from archlint.manifest.names import normal
from archlint.manifest.pasted.answers import AnswerRecorder
from archlint.manifest.pasted.scanning import PastedLine
from archlint.manifest.text.decoding import encoded_like
from archlint.manifest.text.reader import Document, read
from archlint.manifest.text.spans import lines_with_ends, newline_of
from archlint.manifest.text.tree import ABSENT, value_at
from archlint.manifest.text.writing import flow, scalar

FromValue = str | Mapping[str, object]
_MAX_OPTIONS = 8


class _Reading(Struct, frozen=True):
    """The manifest with one value of `from`, as written and as joined with its files."""

    document: Document
    joined: Loaded
    drafts: Drafts

    @property
    def draft(self) -> JoinedManifest:
        return self.drafts.of[self.document.name]


def made_live(
    source: Source,
    request: Request,
    choices: Sequence[FromValue],
    slo: str | None,
    *,
    replaces_from: bool = False,
    finds_application: bool = False,
) -> Source | None:
    """Return the manifest with the first value of `from` that finds deployed components, and with its links.

    Return None if none does. With `finds_application`, `from` is narrowed if it reads several applications.
    Raises UsageError if the manifest has errors, or can't be edited safely.
    """
    manifest = load(source.content, source.name)
    if manifest.document.problems or manifest.document.data is None:
        _valid(manifest)

    def read_with(from_value: FromValue) -> _Reading:
        return _read(manifest, from_value, replaces_from, slo, request)

    for from_value in choices:
        reading = read_with(from_value)
        if reading.drafts.unread and from_value != choices[-1]:
            continue
        if finds_application and source.name in reading.drafts.of:
            reading = _narrowed(reading, read_with)
        _valid(reading.joined)
        if not reading.draft.gap:
            return Source(source.name, encoded_like(source.content, _linked(reading.document, reading.drafts).text))
    return None


def is_lost_in_all_files(source: Source, request: Request, folder: str) -> bool:
    """Return whether a live manifest is named after this folder, or most of its components match no workload."""
    drafts = Drafts()
    load_sources([source], request, drafts)
    if (draft := drafts.of.get(source.name)) is None:
        return False
    is_named = normal(draft.system_name) == normal(os.path.basename(os.path.abspath(folder)))
    return is_named or len(draft.layers.orphans) > len(draft.named)


def _read(manifest: Loaded, from_value: FromValue, replaces_from: bool, slo: str | None, request: Request) -> _Reading:
    name = manifest.document.name
    try:
        # It may only become valid with `from`, which `deployed` requires.
        live = _valid(load_document(_with_from(manifest, from_value, replaces_from)))
        document = _with_slo(live, slo).document
    except MergeError as error:
        _valid(manifest)
        raise UsageError(f"{name} can't be edited safely; add `from: {flow(from_value)}` by hand") from error
    drafts = Drafts()
    (joined,), _ = load_sources([Source(name, document.text.encode())], request, drafts)
    return _Reading(document, joined, drafts)


def _narrowed(wide: _Reading, read_with: Callable[[FromValue], _Reading]) -> _Reading:
    """Return the reading of only the manifest's own application. Raises UsageError if that could be one of many."""
    name = wide.document.name
    scope = scope_of(wide.draft)
    if scope.options:
        raise UsageError(
            f"{name} was not changed, because the files deploy {len(scope.options)} applications and none clearly is "
            f"'{wide.draft.system_name}': {first_few(scope.options, _MAX_OPTIONS)}. Name its folder, as in "
            f"`archlint init --live {shell_words(scope.options[0])}`. If the system spans them, add `from: auto` first"
        )
    if not scope.folders:
        return wide

    def paths(names: Iterable[str]) -> str | list[str]:
        first, *others = (relative_path(path, os.path.dirname(name) or os.curdir) for path in names)
        return [first, *others] if others else first

    # Files outside the folders may set the application's values, as an Argo CD Application does.
    needed = files_of(wide.draft.imported, scope.folders)
    outside = sorted(file for file in needed if not any(map(PurePath(file).is_relative_to, scope.folders)))
    choices = [{AUTO: paths(scope.folders)}]
    if outside:
        beside = dict.fromkeys(os.path.dirname(file) or os.curdir for file in outside)
        choices = [{AUTO: paths((*scope.folders, *beside))}, {AUTO: paths(scope.folders), "values": paths(outside)}]
    for reading in map(read_with, choices):
        is_read = reading.joined.manifest is not None and not reading.draft.gap
        is_complete = is_read and needed <= files_of(reading.draft.imported, scope.folders)
        if is_complete and not (outside and scope_of(reading.draft).folders):
            return reading
    if scope.crossed:
        raise UsageError(
            f"{name} was not changed, because its names also match workloads in {first_few(scope.crossed, 3)}, and "
            f"{first_few(scope.folders, 3)} gives other values if it is read alone. Pass its values, as in "
            f"`archlint init --live {shell_words(scope.folders[0])} --values FILE`"
        )
    return wide


def unchanged_error(name: str, message: str) -> UsageError:
    """Return the error that a manifest wasn't converted, because of its error with this message."""
    return UsageError(
        f"{name} was not changed, because it has an error: {message}. "
        f"For details, run `archlint check {shell_words(name)}`"
    )


def _valid(loaded: Loaded) -> Loaded:
    """Return the manifest, or raise UsageError with its first error."""
    if loaded.manifest is None:
        raise unchanged_error(loaded.document.name, without_secrets(loaded.problems[0]).message)
    return loaded


def _with_slo(manifest: Loaded, slo: str | None) -> Loaded:
    """Return the manifest with this SLO for the system. Raises UsageError if it sets another."""
    if slo is None:
        return manifest
    document = manifest.document
    if (declared := value_at(document.data, ("system", "slo"))) not in (ABSENT, slo):
        raise UsageError(f"{document.name} already sets `system.slo: {flow(declared)}`; edit it, or omit --objective")
    return _with_value(manifest, ("system", "slo"), slo)


def _with_value(manifest: Loaded, path: tuple[str, ...], value: object) -> Loaded:
    result = values.edited(manifest, {path: value})
    if result.left_out:
        raise MergeError("an alias shares the value")
    return result.manifest


def _with_from(manifest: Loaded, from_value: FromValue, replaces_from: bool) -> Document:
    """Return the manifest with `from`, if possible below its version. Raises UsageError if it reads other files."""
    document = manifest.document
    data = document.data or {}
    if reads_files(data) and data[FROM] != from_value and not replaces_from:
        raise UsageError(
            f"{document.name} already sets `from: {flow(data[FROM])}`; change it to `{flow(from_value)}` by hand, "
            "or omit the options"
        )
    if FROM not in data and (key := document.spans.key_place(("archlint",))):
        line = lines_with_ends(document.text)[key.line - 1]
        start = document.spans.lines.begin(key.line)
        text = f"{' ' * (key.column - 1)}{FROM}: {flow(from_value)}{newline_of(document.text, start)}"
        end = start + len(line)
        after = read(edited(document.text, [Edit(document.name, end, end, text)]).encode(), document.name)
        # In braces, or on the file's last line, that isn't a field.
        if not after.problems and after.data == data | {FROM: from_value} and not document.text.startswith("{"):
            return after
    return _with_value(manifest, (FROM,), from_value).document


def _linked(document: Document, drafts: Drafts) -> Document:
    """Return the manifest with `deployed` on each component that can only be one workload."""
    join = drafts.join_of(document.name)
    assert join is not None
    recorder = AnswerRecorder(document, join, with_answers_written)
    while True:  # a link may show which application the other components belong to
        before = recorder.manifest
        layers = join(before).layers
        assert layers is not None
        recorder.record(
            [
                PastedLine(0, 0, "", orphan.route, scalar(orphan.likely))
                for orphan in layers.orphans
                if orphan.is_certain and DEPLOYED not in value_at(before.data, orphan.path)
            ]
        )
        if recorder.manifest.data == before.data:
            return before
