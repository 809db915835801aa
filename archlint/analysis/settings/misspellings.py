"""Finds keys of `settings` that differ from a known key by a typo.

Technologies have many keys that the catalogue does not, and some are close to a key that it has: `min_wal_size` and
`max_wal_size`. So only differences that hardly ever give another real key count.
"""

from __future__ import annotations

from collections.abc import Iterator

from archlint.analysis.technology import catalogue_of, known_technology, platforms_of, served_at, technology_of
from archlint.common.name_words import words_of_name
from archlint.common.phrases import common_prefix_length
from archlint.knowledge.generated.known_settings import KEYS
from archlint.knowledge.keys import plain, spellings
from archlint.system.elements import Cache, Component, Datastore, Job, Topic
lazy from archlint.knowledge.technology import Technology

MIN_KEY_LENGTH = 7
"""In a key with fewer letters than this, one changed letter makes another word."""

LONG_KEY_LENGTH = 24

_SHORT_FORMS = {"conn": "connections", "conns": "connections", "maximum": "max", "minimum": "min", "memory": "mem"}


def misspelt_keys(component: Component) -> Iterator[tuple[str, str]]:
    """Yield each misspelt key of the component's settings, with the key that was probably meant."""
    yield from ((key, intended) for key, intended in _unknown_keys(component) if intended is not None)


def unknown_keys(component: Component) -> list[str]:
    """Return the keys of the component's settings that the catalogue does not have, and that are close to none."""
    return [key for key, intended in _unknown_keys(component) if intended is None]


def _unknown_keys(component: Component) -> Iterator[tuple[str, str | None]]:
    """Yield each key that the catalogue does not have, with the key that was probably meant, if there is one."""
    server = component if technology_of(component) else served_at(component)
    technology = known_technology(server)
    common_keys = [row[0] for rows in KEYS.values() for row in rows]
    valid_names = _setting_names([technology, *_related_technologies(component)])
    if not technology_of(server):  # the keys of a technology that the catalogue does not have may be anything
        valid_names += common_keys
    variables = technology.variables if technology else ()
    known_forms = {plain(name) for name in (*valid_names, *common_keys)}
    spellings_by_key = {
        key: list(spellings(key, variables)) for key in getattr(component.as_written, "settings", None) or ()
    }
    declared_spellings = {form for forms in spellings_by_key.values() for form in forms}
    for key, forms in spellings_by_key.items():
        if not known_forms.isdisjoint(forms):
            continue
        intended = _similar_name(key, forms, valid_names)
        if intended is not None and plain(intended) in declared_spellings:
            intended = None  # the similar key is set too, so this one isn't a misspelling of it
        yield key, intended


def _related_technologies(component: Component) -> list[Technology | None]:
    """Return the technologies that the component may configure besides its own: its stores, topics and platforms."""
    technologies = [known_technology(served_at(target)) for target in _connected_to(component)]
    technologies += map(known_technology, platforms_of(component))
    if isinstance(component, Job):  # checks read the keys of a CronJob on any job
        technologies.append(catalogue_of(component).technology("kubernetes"))
    return technologies


def _setting_names(technologies: list[Technology | None]) -> list[str]:
    """Return the distinct configuration keys of the technologies, with their aliases."""
    names: list[str] = []
    for technology in filter(None, technologies):
        for key in (*technology.settings, *technology.keys()):
            names += (key.key, *key.names)
    return list(dict.fromkeys(names))


def _similar_name(key: str, key_spellings: list[str], valid_names: list[str]) -> str | None:
    """Return the first valid name that differs from the key by a typo, or has the same words, or None."""
    words = words_of(key)
    for name in valid_names:
        if any(_is_typo(spelling, plain(name)) for spelling in key_spellings):
            return name
        if len(name) >= MIN_KEY_LENGTH and words_of(name) == words:
            return name
    return None


def _connected_to(component: Component) -> Iterator[Component]:
    """Yield the stores and topics that the component uses, whose clients its settings may configure."""
    return (
        target
        for edge in component.outgoing
        for target in edge.targets
        if isinstance(target, Datastore | Cache | Topic)
    )


def _is_typo(written: str, known: str) -> bool:
    """Return whether `written` is `known` with one letter replaced, left out or added, or with two swapped.

    In a long key, two letters may be left out. A difference in digits is no typo.
    """
    if len(known) >= LONG_KEY_LENGTH and len(written) == len(known) - 2:
        # `in` advances the iterator, so this tests whether `written` is a subsequence of `known`.
        letters = iter(known)
        return all(letter in letters for letter in written)
    if len(known) < MIN_KEY_LENGTH or abs(len(written) - len(known)) > 1:
        return False
    start = common_prefix_length(written, known)
    end = common_prefix_length(written[start:][::-1], known[start:][::-1])
    written_part = written[start : len(written) - end]
    known_part = known[start : len(known) - end]
    is_one_letter = max(len(written_part), len(known_part)) == 1
    is_swap = len(written_part) == 2 and written_part == known_part[::-1]
    return (is_one_letter or is_swap) and (written_part + known_part).isalpha()


def words_of(key: str) -> list[str]:
    """Return the words of a key in lower case, sorted, with one spelling for those that have a short form."""
    return sorted(_SHORT_FORMS.get(word, word) for word in words_of_name(key, digits="attach"))
