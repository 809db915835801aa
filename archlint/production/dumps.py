"""Recognises the jobs that dump a database, and so are its backup."""

from __future__ import annotations

import re

from archlint.production.objects import Object

ENGINES_OF_TOOL = {
    "pg_dump": ("postgresql",),
    "pg_dumpall": ("postgresql",),
    "pg_basebackup": ("postgresql",),
    "mysqldump": ("mysql", "mariadb"),
    "mariadb-dump": ("mysql", "mariadb"),
    "mongodump": ("mongodb",),
}
_WORD = re.compile(r"[\w-]+")
NO_BACKUP = re.compile(r"--schema-only|--no-data|pg_restore(?! -l| --list)|mongorestore|\|\s*(psql|mysql|mariadb)\s")
"""A dump without rows, or one that goes straight into another database."""


def dumped_engines(item: Object) -> frozenset[str]:
    """Return the engines whose data a CronJob dumps; empty for any other object."""
    if item.kind != "CronJob":
        return frozenset()
    pod = item.spec.at("jobTemplate", "spec", "template", "spec")
    containers = (*pod["initContainers"].each(), *pod["containers"].each())
    words = (word for container in containers for key in ("command", "args") for word in container[key].each())
    script = " ".join(word.text() or "" for word in words)
    if NO_BACKUP.search(script):
        return frozenset()
    return frozenset(engine for word in _WORD.findall(script) for engine in ENGINES_OF_TOOL.get(word, ()))
