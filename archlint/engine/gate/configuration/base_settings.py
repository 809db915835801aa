"""Checks an untrusted change with the base's `technologies`, `prices` and `others`, which otherwise are the head's."""

from __future__ import annotations

import os
from collections.abc import Iterator, Sequence
from contextlib import ExitStack, contextmanager
from pathlib import Path
from typing import TYPE_CHECKING

from archlint.engine.configuration.search import NO_CONFIGURATION
from archlint.files.discovery import READ_AT_MOST, shown_path
from archlint.files.paths import relative_path
from archlint.notes import Note
from archlint.records import replace

if TYPE_CHECKING:
    from archlint.engine.request import Request
    from archlint.files.tree import Tree


@contextmanager
def with_base_settings(request: Request) -> Iterator[Request]:
    """Yield the request with these settings of the base. It may name temporary files, which are deleted at the end."""
    revision = request.revision
    assert revision is not None
    configuration = request.configurations.of_run() if request.configurations else NO_CONFIGURATION
    technologies = configuration.paths("technologies")
    prices = configuration.paths("prices")
    paths = (*technologies, *prices)
    edited = [path for path in paths if _contents(path, revision.tree) != _contents(path, revision.now)]
    notes = (
        Note(f"{shown_path(path)} changed since {revision.name}, but the old version applies until this is merged")
        for path in edited
    )
    with ExitStack() as stack:
        # The catalogue only reads files on the disk.
        copies = {path: stack.enter_context(_copy(path, revision.tree)) for path in edited}

        def in_base(paths: Sequence[str]) -> tuple[Path, ...]:
            return tuple(copies.get(path, Path(path)) for path in paths if revision.tree.has(path))

        yield replace(
            request,
            technologies=in_base(technologies),
            prices=in_base(prices),
            may_choose_inputs=False,
            setup_notes=(*request.setup_notes, *notes),
        )


def _contents(path: str, tree: Tree) -> dict[str, bytes]:
    """Return the content of a file, or of the YAML files in a folder, by the path from its parent."""
    files = [path]
    if tree.is_folder(path):
        files = [os.path.join(path, name) for name in tree.entries(path) if name.endswith(".yaml")]
    parent = os.path.dirname(path)
    return {relative_path(file, parent): tree.content(file, READ_AT_MOST) for file in filter(tree.is_file, files)}


@contextmanager
def _copy(path: str, tree: Tree) -> Iterator[Path]:
    """Yield a temporary copy of the tree's file or folder."""
    from tempfile import TemporaryDirectory

    with TemporaryDirectory() as parent:
        copy = Path(parent, os.path.basename(path))
        if tree.is_folder(path):
            copy.mkdir()
        for name, content in _contents(path, tree).items():
            Path(parent, name).write_bytes(content)
        yield copy
