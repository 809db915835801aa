"""Dumps that a repository takes of databases whose provider takes no backups."""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence

from archlint.importers.drafting.draft import Component, Draft
from archlint.importers.selection.purposes import purpose_of
from archlint.importers.selection.repository import Repository
from archlint.knowledge.words import word_set

_NAMED = "(?is:.*(?:backup|dump|cron))"
_TOOLS = {
    "postgresql": re.compile(r"\bpg_(?:dump|basebackup)|\b(?:pg|postgres(?:ql)?)[\w-]{0,8}-backup"),
    "mysql": re.compile(r"\b(?:mysql|mariadb)(?:[\w-]{0,8}-backup|-?dump)|\b(?:mydumper|xtrabackup)"),
    "mongodb": re.compile(r"\bmongodump"),
}
_WORD = re.compile(r"[a-z0-9]+")
_SETS_UP_NOTHING = (".md", ".rst", ".txt", ".sql")
_OF_ANY_DATABASE = word_set("any database") | word_set("any database in a script")


def state_dumps(draft: Draft, repositories: Sequence[Repository]) -> None:
    """A database that is dumped lacks only the moments between two dumps.

    Which one a job dumps is mostly in a secret. So a job that names none counts for all of its engine.
    """
    for engine, tools in _TOOLS.items():
        stores = [store for store in draft if engine in _engines_of(store)]
        lacking = {
            store.name: stated for store in stores if (stated := store.leaf("backup")) and stated.value == "none"
        }
        jobs = [words for own in repositories for words in _jobs(tools, own)] if lacking else []
        named = [{store.name for store in stores if _is_named(store.name, words)} for words in jobs]
        for store in stores:
            if store.name in lacking and any(store.name in names or not names for names in named):
                store.retract("backup")
                origin = lacking[store.name].origin.noted("a job of the repository takes dumps")
                store.state("backup.point_in_time", "none", origin)


def _engines_of(store: Component) -> set[str]:
    return {str(store.stated(field)).partition("@")[0].replace("mariadb", "mysql") for field in ("mode", "technology")}


def _is_named(name: str, words: set[str]) -> bool:
    own = set(_WORD.findall(name.lower())) - _OF_ANY_DATABASE
    return bool(own) and own <= words


def _jobs(tools: re.Pattern[str], repository: Repository) -> Iterator[set[str]]:
    """The words of each command that dumps. Pipelines count, for they run on schedules too."""
    named = (path for path in repository.matching(_NAMED) if not path.endswith(_SETS_UP_NOTHING))
    for path in (path for path in named if purpose_of(path.replace(".github/", "")) is None):
        file = repository.file(path)
        for line in filter(tools.search, file.text.replace("\\\n", " ").splitlines() if file else ()):
            yield set(_WORD.findall(line.lower()))
