"""Splits a repository's code into applications, so that the retry settings of one don't apply to another.

Only dependency files decide this. If manifests did, adding one could hide a risk.
"""

from __future__ import annotations

import posixpath
import re
from collections.abc import Callable, Collection, Iterable, Sequence

from archlint.knowledge.languages import is_source_code
from archlint.knowledge.words import word_set

_NAME_OF_DEPENDENCY = re.compile(r"""["'/\\>:]([\w.-]++)(?=["'/\\<\s]|\Z)""")
"""A whole name in quotes, in a path or in an XML element, as in `path: "../billing"`."""


def applications_in(language: str, paths: Sequence[str], read: Callable[[str], str]) -> list[tuple[str, ...]]:
    """Return the source and worker settings files of each application among the `paths` of one language.

    A project is a folder with a dependency file. An application is a project with all those that it depends on, and
    with the source code outside any project.
    """
    if language == "javascript":
        return [tuple(paths)]  # BullMQ sets retries where a job is added, which may be in any other package
    dependency_files = _dependency_files(language, paths)
    files: dict[str | None, list[str]] = {}
    for path in paths:
        files.setdefault(_project_of(path, dependency_files), []).append(path)
    outside = files.pop(None, [])
    # A parent project that only lists its modules must not join them.
    projects = [project for project in dependency_files if any(map(is_source_code, files.get(project, ())))]
    if len(projects) < 2:
        return [tuple(paths)]
    names = {project: _names_in(map(read, dependency_files[project])) for project in projects}
    groups = dict.fromkeys(_with_dependencies(project, names) for project in projects)
    outside += (path for project in files if project not in names for path in files[project])
    applications = []
    for group in groups:
        if not any(group < other for other in groups):  # a library runs with the settings of its users
            own = (path for project in group for path in files[project])
            shared = (path for path in outside if is_source_code(path) or _is_named_after(group, path))
            applications.append(tuple(sorted((*own, *shared))))
    return applications


def is_dependency_file(path: str, names: Collection[str]) -> bool:
    name = path.rpartition("/")[2]
    return name in names or f"*.{name.rpartition('.')[2]}" in names


def dependency_file_names(language: str) -> frozenset[str]:
    return word_set(f"dependency file/{language}")


def _dependency_files(language: str, paths: Iterable[str]) -> dict[str, list[str]]:
    """Return the dependency files of each project, by its folder."""
    names = dependency_file_names(language)
    files: dict[str, list[str]] = {}
    for path in paths:
        if is_dependency_file(path, names):
            files.setdefault(posixpath.dirname(path), []).append(path)
    return files


def _project_of(path: str, projects: Collection[str]) -> str | None:
    """Return the nearest project above a path, or None."""
    while path:
        path = path.rpartition("/")[0]
        if path in projects:
            return path
    return None


def _names_in(texts: Iterable[str]) -> set[str]:
    return {name for text in texts for name in _NAME_OF_DEPENDENCY.findall(text)}


def _with_dependencies(project: str, names: dict[str, set[str]]) -> frozenset[str]:
    """Return a project and all that it needs. `names` are those in each project's dependency files."""
    group = [project]
    for user in group:
        group += [other for other in names if posixpath.basename(other) in names[user] and other not in group]
    return frozenset(group)


def _is_named_after(projects: Iterable[str], path: str) -> bool:
    """Return whether a settings file has a project's name in its path, as `deploy/billing/worker.yaml` does."""
    return any(posixpath.basename(project) in path for project in projects)
