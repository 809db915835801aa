"""Finds the services that start: those without a profile or with an active one, and what they depend on."""

from __future__ import annotations

from collections.abc import Mapping, Sequence

from archlint.importers.selection.environments import WantedEnvironment, kind_of, words_of
from archlint.importers.sources.compose.service import Service
from archlint.knowledge.words import word_set

_DISABLING_WORDS = word_set("profile that never starts")
"""Words in the names of profiles that switch a service off."""


def may_be_active(profile: str, wanted: WantedEnvironment) -> bool:
    """Return False if a profile's name shows that it is switched off, for manual tasks or for another environment."""
    words = words_of(profile)
    if not _DISABLING_WORDS.isdisjoint(words):
        return False
    # Every word must name an environment (`kind_of`) or a manual task, because `local-db` may run in production.
    is_unused = all(kind_of(word) or word in word_set("profile for manual tasks") for word in words)
    return wanted.matches(profile) or not is_unused


def starting_services(
    services: Mapping[str, Service], profiles: Mapping[str, Sequence[str]], active: set[str]
) -> Mapping[str, object]:
    """Return a mapping whose keys are the services that start with the active profiles.

    If none would start, the profiles are alternative ways to run the system. Then every service starts, unless all
    its profiles have names that switch it off.
    """
    enabled = [key for key, names in profiles.items() if not names or "*" in active or not active.isdisjoint(names)]
    if not enabled:
        enabled = [
            key for key, names in profiles.items() if any(_DISABLING_WORDS.isdisjoint(words_of(name)) for name in names)
        ]
    # A service also starts its required dependencies, whatever their profiles are.
    waiting = list(enabled)
    starting = dict.fromkeys(enabled)
    while waiting:
        for name, dependency in services[waiting.pop()].dependencies.items():
            if name in profiles and name not in starting and dependency["required"].flag() is not False:
                starting[name] = None
                waiting.append(name)
    return starting
