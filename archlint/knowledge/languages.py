"""The rows of `languages.tsv`: which language a file is in, and how it marks comments."""

from __future__ import annotations

from functools import cache
from typing import NamedTuple

from archlint.knowledge.parsing import rows_of

TIME_SCALES = (1, 1e-3, 60, 3600, 86_400)
"""The units that a bare number in code may have, in seconds."""


class Language(NamedTuple):
    name: str
    is_source: bool
    suffixes: tuple[str, ...]
    comment_marks: tuple[str, ...]


_OTHER = Language("other", False, (), ("#",))
"""A Dockerfile, a Procfile or a crontab."""


def language_of(file: str) -> Language:
    return _languages_by_suffix().get(file.rpartition(".")[2].lower(), _OTHER)


def is_source_code(file: str) -> bool:
    return language_of(file).is_source


def may_configure_worker(file: str) -> bool:
    """Return whether a file may hold a worker's settings or start command."""
    name = file.rpartition("/")[2]
    is_settings = language_of(file).name in ("yaml", "ini", "hcl") or name.endswith((".service", ".yml.erb"))
    return is_settings or name.startswith(("Procfile", "Dockerfile"))


@cache
def _languages_by_suffix() -> dict[str, Language]:
    languages = (
        Language(name, kind == "source", tuple(suffixes.split()), tuple(marks.split()))
        for name, kind, suffixes, marks in rows_of("languages.tsv")
    )
    return {suffix: language for language in languages for suffix in language.suffixes}
