"""Finds jobs in a repository that dump databases whose provider takes no backups."""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence

from archlint.common.name_words import words_of_name
from archlint.importers.drafting.draft import Component, Draft
from archlint.importers.selection.purposes import purpose_of
from archlint.importers.selection.repository import Repository
from archlint.knowledge.words import word_set

_BACKUP_PATHS = "(?is:.*(?:backup|dump|cron))"
_TOOLS = {
    "postgresql": re.compile(r"\bpg_(?:dump|basebackup)|\b(?:pg|postgres(?:ql)?)[\w-]{0,8}-backup"),
    "mysql": re.compile(r"\b(?:mysql|mariadb)(?:[\w-]{0,8}-backup|-?dump)|\b(?:mydumper|xtrabackup)"),
    "mongodb": re.compile(r"\bmongodump"),
}
_SETS_UP_NOTHING = (".md", ".rst", ".txt", ".sql")
_GENERIC_DATABASE_WORDS = word_set("any database") | word_set("any database in a script")


def state_dumps(draft: Draft, repositories: Sequence[Repository]) -> None:
    """Replace `backup: none` with `backup.point_in_time: none` for each database that a job dumps.

    The database that a job dumps is usually named in a secret. So a job that names none counts for all databases of its
    engine.
    """
    for engine, tools in _TOOLS.items():
        stores = [store for store in draft if engine in _engines_of(store)]
        without_backup = {
            store.name: backup for store in stores if (backup := store.leaf("backup")) and backup.value == "none"
        }
        if not without_backup:
            continue
        jobs = [words for repository in repositories for words in _dump_commands(tools, repository)]
        stores_per_job = [{store.name for store in stores if _is_named_by_words(store.name, words)} for words in jobs]
        for store in stores:
            if store.name not in without_backup:
                continue
            may_be_dumped = any(store.name in names or not names for names in stores_per_job)
            if may_be_dumped:
                store.retract("backup")
                origin = without_backup[store.name].origin.noted("a job in the repository takes dumps")
                store.state("backup.point_in_time", "none", origin)


def _engines_of(store: Component) -> set[str]:
    """Return the store's technology and `mode` (the engine of a managed database), unversioned. MariaDB is MySQL."""
    return {str(store.stated(field)).partition("@")[0].replace("mariadb", "mysql") for field in ("mode", "technology")}


def _is_named_by_words(name: str, words: set[str]) -> bool:
    """Return whether `words` include all distinctive words of a store's name."""
    distinctive = set(words_of_name(name, digits="attach", camel_case=False)) - _GENERIC_DATABASE_WORDS
    return bool(distinctive) and distinctive <= words


def _dump_commands(tools: re.Pattern[str], repository: Repository) -> Iterator[set[str]]:
    """Yield the words of each command in the repository that runs a dump tool."""
    for path in repository.matching(_BACKUP_PATHS):
        # Skip tests and examples. Pipelines count, because they also run on schedules.
        if path.endswith(_SETS_UP_NOTHING) or purpose_of(path.replace(".github/", "")) is not None:
            continue
        file = repository.file(path)
        if file is None:
            continue
        for line in file.text.replace("\\\n", " ").splitlines():
            if tools.search(line):
                yield set(words_of_name(line, digits="attach", camel_case=False))
