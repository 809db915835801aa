"""Finds the files that a partly unknown path may name in production."""

from __future__ import annotations

import posixpath
from fnmatch import fnmatchcase

from archlint.importers.selection.environments import read_path, words_of
from archlint.importers.selection.purposes import purpose_of
from archlint.importers.selection.repository import Repository
from archlint.knowledge.words import word_list, word_set


def possible_files(repository: Repository, pattern: str | None) -> list[str]:
    """Return the files that match a repository path with `*` for each unknown part. None is a path outside it.

    An unknown part only spans folders if it ends the path, or if nothing matches otherwise.
    """
    if pattern is None:
        return []
    if "*" not in pattern:
        return [pattern] if repository.is_file(pattern) else []
    folder = posixpath.dirname(pattern.partition("*")[0])
    # For `fnmatchcase`, `[` must be escaped, and `*` already matches slashes.
    glob = pattern.replace("[", "[[]").replace("**/", "*")
    matches = (path for path in repository.below(folder) if fnmatchcase(path, glob))
    paths = [path for path in matches if _may_be_deployed(repository, path, folder)]
    if pattern.endswith("*") or "**" in pattern:
        return paths
    return [path for path in paths if path.count("/") == pattern.count("/")] or paths


def _may_be_deployed(repository: Repository, path: str, known_folder: str) -> bool:
    """Return False for documents, secrets, tests, hidden folders and other environments below `known_folder`."""
    if statement := repository.statement(path):
        return statement.role == "deploys"
    relative = path.removeprefix(f"{known_folder}/")
    folder, name = posixpath.split(relative)
    if "/." in f"/{folder}" or name.endswith(word_list("ending of a document")) or _holds_secrets(name):
        return False
    return may_be_production(repository, relative)


def may_be_production(repository: Repository, path: str) -> bool:
    """Return False if the path shows tests, examples or another environment."""
    return not purpose_of(path) and (repository.wanted.matches(path) or not _names_an_environment(path))


def _holds_secrets(name: str) -> bool:
    words = set(words_of(name))
    if name.endswith((".hcl", ".yaml", ".yml", ".json")):
        words.discard("env")  # `env.hcl` has an environment's settings, unlike `.env`
    return not word_set("file of secrets").isdisjoint(words)


def _names_an_environment(path: str) -> bool:
    label = read_path(path).label
    if label is None or not label.is_usual:
        return False
    # `sizes-dev.yaml` names one, but `dev-portal.yaml` doesn't.
    names = posixpath.splitext(path)[0].split("/")
    return label.is_certain or any(words_of(name)[-1:] == (label.name,) for name in names)
