"""Finds the plugins that a change of the configuration no longer requires."""

from __future__ import annotations

import os
from collections.abc import Iterator, Sequence
from contextlib import suppress

from archlint.engine.configuration.file import NAMES, PYPROJECT, ConfigurationFile, read
from archlint.engine.configuration.packaged import PREFIX
from archlint.engine.configuration.requirements import RequirementError, parse_requirement
from archlint.files.errors import UsageError
lazy from archlint.engine.configuration.search import Configurations
lazy from archlint.files.files import Files
lazy from archlint.files.revision import Revision


def edited_configurations(revision: Revision) -> list[str]:
    return [path for path in revision.changed if os.path.basename(path) in (*NAMES, PYPROJECT)]


def dropped_plugins(revision: Revision, base: Configurations) -> list[str]:
    """Return the names of the plugins that only the base revision requires or extends."""
    head_files = revision.head.with_untracked
    edited = edited_configurations(revision)
    base_plugins = _plugins_of([*base.of_run().files, *_read_alone(edited, revision)])
    head_plugins = _plugins_of([*base.at(head_files).of_run().files, *_read_alone(edited, head_files)])
    return sorted(set(base_plugins) - set(head_plugins))


def _read_alone(paths: Sequence[str], files: Files) -> Iterator[ConfigurationFile]:
    """Yield each file without what it extends. A whole configuration does not load if its plugin is missing."""
    for path in filter(files.is_file, paths):
        with suppress(UsageError):
            if file := read(path, root=None, files=files):
                yield file


def _plugins_of(files: Sequence[ConfigurationFile]) -> Iterator[str]:
    for file in files:
        required = file.data.get("require-plugins")
        texts = list(map(str, required)) if isinstance(required, list) else []
        if (extend := str(file.data.get("extend"))).startswith(PREFIX):
            texts.append(extend.removeprefix(PREFIX))
        for text in texts:
            with suppress(RequirementError):
                yield parse_requirement(text).name
