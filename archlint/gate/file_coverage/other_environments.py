"""Finds changed files through which production starts to use a file or folder of another environment."""

from __future__ import annotations

import posixpath
import re
from collections.abc import Iterable, Iterator

from archlint.engine.findings.results import FileVerdict
from archlint.files.discovery import shown_path
from archlint.files.inventory import Contents
from archlint.files.revision import Revision
from archlint.gate.diff.lines import ChangedFile, without_comment
from archlint.importers.selection.environments import PRODUCTION, EnvironmentLabel, read_path
from archlint.importers.selection.pipelines import is_script_name
lazy from archlint.gate.file_coverage.pipeline_edits import foreign_arguments

_PATH = re.compile(r"[\w.-]{0,200}[./][\w./-]{1,400}")
_ADVICE = "if production should use it, rename it so that its path doesn't name another environment"


class OtherEnvironments:
    """Finds new references from production to other environments. `base` and `head` are production's inventories."""

    def __init__(self, revision: Revision, base: Contents, head: Contents) -> None:
        self._revision = revision
        self._is_production = head.is_production
        self._has_deployment = bool(head.inputs)
        self._newly_read = set(head.inputs) - set(base.inputs) if base.inputs else set()

    def verdict(self, path: str, file: ChangedFile) -> FileVerdict | None:
        """Return "not checked" if a written line newly points production to another environment's path; else None."""
        if not self._is_production or not file.base:
            return None
        name_from_root = self._revision.from_root(path)
        references = self._references_in(file)
        if is_script_name(name_from_root):
            references = foreign_arguments(name_from_root, file) if self._has_deployment else iter(())
        for line, name, environment in references:
            reason = f"line {line} now points production at {name}, which is for {environment}"
            return FileVerdict(shown_path(path), "not-judged", reason, _ADVICE)
        return None

    def _references_in(self, file: ChangedFile) -> Iterator[tuple[int, str, str]]:
        """Yield the line, path and environment of each new reference from production in a deployment file."""
        base_paths = set(_paths_in(file.base))
        for line, base_lines in file.replaced.items():
            replaced = _paths_in(file.base[number - 1] for number in base_lines)
            for name in _paths_in([file.head[line - 1]]):
                label = _other_environment(name)
                if label is None or name in base_paths:
                    continue
                # A file may deploy several environments. This line is for production if it was, or if that reads it.
                if any(_is_production_counterpart(name, other) for other in replaced) or self._is_newly_read(name):
                    yield line, name, label.kind

    def _is_newly_read(self, name: str) -> bool:
        """Return whether production reads a file at or below this path only in the head revision."""
        # The folder that the path is relative to is unknown, so look for its segments anywhere in the new paths.
        inner = posixpath.normpath(name).replace("../", "").strip("/")
        return any(f"/{inner}/" in f"/{self._revision.from_root(path)}/" for path in self._newly_read)


def _paths_in(lines: Iterable[str]) -> list[str]:
    """Return the words in these lines that look like file paths, outside of comments."""
    return [name for line in lines for name in _PATH.findall(without_comment(line))]


def _other_environment(name: str) -> EnvironmentLabel | None:
    """Return the label of the environment that a path clearly names, or None if that is production or unclear."""
    label = read_path(name).label
    return label if label and label.is_usual and label.is_certain and label.kind != PRODUCTION else None


def _is_production_counterpart(name: str, base_name: str) -> bool:
    """Return whether the base path is the same as the head path, except that it names production."""
    base = read_path(base_name)
    return base.label is not None and base.label.kind == PRODUCTION and base.rest == read_path(name).rest
