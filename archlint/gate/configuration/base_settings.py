"""Checks a change with the base's `technologies`, and an untrusted one also with its `prices` and `others`."""

from __future__ import annotations

import json
import os
from collections.abc import Iterator, Mapping, Sequence
from contextlib import ExitStack, contextmanager
from pathlib import Path
lazy from tempfile import TemporaryDirectory

from archlint.common.notes import Note
from archlint.engine.configuration.search import NO_CONFIGURATION
from archlint.engine.linting import load_catalogue
from archlint.files.discovery import READ_AT_MOST, shown_path
from archlint.files.errors import UsageError
from archlint.files.paths import relative_path
lazy from archlint.files.tree import Tree
lazy from archlint.gate.request import GateRequest
lazy from archlint.knowledge.catalogue import Catalogue
lazy from archlint.knowledge.reading import CatalogueFile

_KEYS_OF_LIMITS = ("slug", "name", "kinds", "aliases", "modes", "usual_modes", "plans", "settings", "limits")
"""The keys of a technology file that name it and give its limits. Others, such as `duplicates`, can remove findings."""


@contextmanager
def with_base_technologies(gate: GateRequest) -> Iterator[GateRequest]:
    """Yield the request with the base's technologies, and the limits of those that the change adds.

    It may name temporary files, which are deleted at the end. Raises UsageError if the head has an invalid file.
    """
    of_head = gate.head.technologies
    with _base_paths(gate, "technologies") as (folders, notes), ExitStack() as stack:
        if folders == of_head:
            yield gate
            return
        load_catalogue(gate.head)  # these files will check all later changes
        in_base = gate.with_head(technologies=folders).with_notes(notes)
        try:
            catalogue = load_catalogue(in_base.head)
        except UsageError as error:
            # The change repairs them, so only the built-in technologies are known from the base.
            note = Note(f"the base's technology files fail to load, so only the limits of new names apply: {error}")
            in_base = gate.with_head(technologies=()).with_notes([note])
            catalogue = load_catalogue(in_base.head)
        if added := _added_technologies(of_head, catalogue):
            folder = stack.enter_context(_folder_with({f"{slug}.yaml": text for slug, text in added.items()}))
            in_base = in_base.with_head(technologies=(*in_base.head.technologies, folder))
            in_base = in_base.with_options(added_technologies=tuple(added))
        yield in_base


@contextmanager
def with_base_settings(gate: GateRequest) -> Iterator[GateRequest]:
    """Yield the request with the base's `prices` and `others`. It may name temporary files, as above."""
    with _base_paths(gate, "prices") as (prices, notes):
        yield gate.with_head(prices=prices).with_side(may_choose_inputs=False).with_notes(notes)


@contextmanager
def _base_paths(gate: GateRequest, key: str) -> Iterator[tuple[tuple[Path, ...], list[Note]]]:
    """Yield the paths that the base's configuration names, with a copy in place of each edited one, and notes."""
    revision = gate.revision
    configuration = gate.head.configurations.of_run() if gate.head.configurations else NO_CONFIGURATION
    # A plugin's files may be installed in the repository without being committed.
    of_plugins = tuple(os.path.join(os.path.dirname(file.path), "") for file in configuration.files if file.plugin)
    paths = []
    notes = []
    with ExitStack() as stack:
        for path in configuration.paths(key):
            contents = _contents(path, revision.tree)
            is_installed = path.startswith(of_plugins) and not revision.tree.has(path)
            if is_installed or (contents == _contents(path, revision.now) and os.path.exists(path)):
                paths.append(Path(path))
                continue
            if contents:
                # The catalogue only reads files on the disk.
                paths.append(stack.enter_context(_folder_with(contents)) / os.path.basename(path))
            text = f"{shown_path(path)} changed since {revision.name}, but the old version applies until this is merged"
            notes.append(Note(text))
        yield tuple(paths), notes


def _added_technologies(folders: Sequence[Path], base: Catalogue) -> dict[str, bytes]:
    """Return a file with the limits of each technology in these valid folders whose name the base doesn't know."""
    added = {}
    for file in (file for folder in folders for file in sorted(folder.glob("*.yaml"))):
        data = CatalogueFile(file).data
        if base.recognises(file.stem) or data.get("extends"):
            continue
        limits = {key: data[key] for key in _KEYS_OF_LIMITS if key in data}
        limits["aliases"] = [alias for alias in data.get("aliases") or () if not base.recognises(alias)]
        added[file.stem] = json.dumps(limits, default=str).encode()
    return added


def _contents(path: str, tree: Tree) -> dict[str, bytes]:
    """Return the content of a file, or of the YAML files in a folder, by the path from its parent."""
    files = [path]
    if tree.is_folder(path):
        files = [os.path.join(path, name) for name in tree.entries(path) if name.endswith(".yaml")]
    parent = os.path.dirname(path)
    # With `core.autocrlf`, the disk has other line ends than the commit.
    return {
        relative_path(file, parent): tree.content(file, READ_AT_MOST).replace(b"\r\n", b"\n")
        for file in filter(tree.is_file, files)
    }


@contextmanager
def _folder_with(contents: Mapping[str, bytes]) -> Iterator[Path]:
    """Yield a temporary folder with these files, by their relative paths."""
    with TemporaryDirectory() as folder:
        for name, content in contents.items():
            file = Path(folder, name)
            file.parent.mkdir(exist_ok=True)
            file.write_bytes(content)
        yield Path(folder)
