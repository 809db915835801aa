"""Chooses the settings that may leave a repository: only those that some check reads.

People paste whole configuration files under `settings`. A secret of an unknown form is then left out with its key.
"""

from __future__ import annotations

import re
from collections.abc import Container, Mapping
from functools import cache

from archlint.analysis.capabilities.unread_settings import may_decide_a_guarantee
from archlint.analysis.no_effect.misplaced_settings import READ_BY_NAME
from archlint.analysis.settings.configuration import MACHINE_KEYS, Value
from archlint.analysis.settings.stated_settings import with_options
from archlint.analysis.technology import TIER_WORDS
from archlint.knowledge.keys import plain, spellings
from archlint.knowledge.parsing import rows_of
lazy from archlint.knowledge.catalogue import Catalogue

_PLAIN_VALUE = re.compile(r"[\w.-]{1,40}")


def settings_that_are_read(
    settings: Mapping[str, Value], catalogue: Catalogue, of_plugins: Container[str]
) -> dict[str, Value]:
    """Return the settings that a built-in check or a plugin reads. A command line keeps only such options."""
    exported: dict[str, Value] = {}
    for name, value in settings.items():
        if name in of_plugins or _is_read(name, catalogue) or _is_read_by_its_words(name, value):
            exported[name] = value
            continue
        options = [(key, inner) for _, key, inner in with_options({name: value}) if _is_read(key, catalogue)]
        if options:
            exported[name] = " ".join(dict.fromkeys(_as_option(key, inner) for key, inner in options))
    return exported


def _is_read(name: str, catalogue: Catalogue) -> bool:
    """Return whether the catalogue or a check has this name, or the end of this dotted name."""
    catalogue_names, prefixes = catalogue.setting_names
    steps = re.split(r"[.\[\]]+", name.removeprefix("x-"))
    # `a.b.c` also matches as `b.c` and as `c`.
    endings = (plain(".".join(steps[start:])) for start in range(len(steps)))
    candidates = (*spellings(name, prefixes), *endings)
    return any(candidate in catalogue_names or candidate in _names_read_by_checks() for candidate in candidates)


def _is_read_by_its_words(name: str, value: Value) -> bool:
    """Return whether the name suggests a plan, a timeout or an effect on a guarantee, and the value is one word."""
    has_word = any(word in name.lower() for word in (*TIER_WORDS, "timeout")) or may_decide_a_guarantee(name)
    return has_word and _PLAIN_VALUE.fullmatch(str(value)) is not None


@cache
def _names_read_by_checks() -> frozenset[str]:
    """Return the normalised names of the settings that checks read directly, without the catalogue."""
    names = (*(row[0] for row in rows_of("settings_read_by_name.txt")), *MACHINE_KEYS, *READ_BY_NAME)
    return frozenset(map(plain, names))


def _as_option(key: str, value: Value) -> str:
    if key.startswith("-"):
        return f"{key} {value}"
    return f"--{key} {value}" if " " in str(value) else f"--{key}={value}"
