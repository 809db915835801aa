"""Makes an existing manifest live: sets `from`, and links its components to the workloads that deploy them."""

from __future__ import annotations

from collections.abc import Mapping, Sequence

from archlint.editing import values
from archlint.editing.answer_text import with_answers_written
from archlint.editing.edits import Edit, edited
from archlint.editing.merging import MergeError
from archlint.engine.live.drafts import Drafts
from archlint.engine.request import Request
from archlint.engine.texts import load_sources
from archlint.files.discovery import Source
from archlint.files.errors import UsageError
from archlint.files.shell import shell_words
from archlint.manifest.layers import DEPLOYED, FROM
from archlint.manifest.loading import Loaded, load, load_document, without_secrets
from archlint.manifest.manifest import reads_files
from archlint.manifest.pasted.answers import AnswerRecorder
from archlint.manifest.pasted.scanning import PastedLine
from archlint.manifest.text.decoding import encoded_like
from archlint.manifest.text.reader import Document, read
from archlint.manifest.text.spans import lines_with_ends, newline_of
from archlint.manifest.text.tree import ABSENT, value_at
from archlint.manifest.text.writing import flow, scalar

FromValue = str | Mapping[str, object]


def made_live(source: Source, request: Request, choices: Sequence[FromValue], slo: str | None) -> Source | None:
    """Return the manifest with the first value of `from` that finds deployed components, and with its links.

    Return None if none does. Raises UsageError if the manifest has errors, or can't be edited safely.
    """
    manifest = load(source.content, source.name)
    if manifest.document.problems or manifest.document.data is None:
        _valid(manifest)
    for from_value in choices:
        try:
            # It may only become valid with `from`, which `deployed` requires.
            live = _valid(load_document(_with_from(manifest, from_value)))
            document = _with_slo(live, slo).document
        except MergeError as error:
            _valid(manifest)
            raise UsageError(f"{source.name} can't be edited safely; add `from: {flow(from_value)}` by hand") from error
        drafts = Drafts()
        (joined,), _ = load_sources([Source(source.name, document.text.encode())], request, drafts)
        if drafts.unread and from_value != choices[-1]:
            continue
        _valid(joined)
        if not drafts.of[source.name].gap:
            return Source(source.name, encoded_like(source.content, _linked(document, drafts).text))
    return None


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


def _with_from(manifest: Loaded, from_value: FromValue) -> Document:
    """Return the manifest with `from`, if possible below its version. Raises UsageError if it reads other files."""
    document = manifest.document
    data = document.data or {}
    if reads_files(data) and data[FROM] != from_value:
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
