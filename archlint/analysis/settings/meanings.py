"""Finds settings by what they mean. Their names are in the catalogue file of each technology."""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence
from functools import cache, lru_cache

from archlint.analysis.settings.configuration import Setting, flag, size, time
from archlint.analysis.technology import known_technology, running
from archlint.system.elements import Component, stated
lazy from archlint.analysis.settings.stated_settings import StatedSettings, with_options
lazy from archlint.knowledge import conditions
lazy from archlint.knowledge.generated.known_settings import KEYS
lazy from archlint.knowledge.keys import Key, Meaning, plain, spellings
lazy from archlint.knowledge.measures import UNITS


def settings_for(meaning: Meaning, owner: Component, of: Component | None = None) -> Iterator[Setting]:
    """Yield the owner's settings that have this meaning.

    The keys of the owner's technology come first, then those of the component `of` whose client it is. The keys of all
    other technologies follow, because people write `technology: postgresql` next to settings of Amazon RDS.
    """
    if not getattr(owner.spec, "settings", None):
        return
    technologies = [
        entry for component in (owner, of) if component is not None and (entry := known_technology(component))
    ]
    for technology in technologies:
        keys = [key for key in technology.settings if key.means == meaning]
        yield from _matching_settings(owner, keys, technology.variables, nested=True)
    # The aliases of other technologies' keys only count if no technology is known.
    all_keys = _keys_of_all(meaning, with_names=not technologies)
    yield from _matching_settings(owner, all_keys, variables=(), nested=False)


@cache
def _keys_of_all(meaning: Meaning, *, with_names: bool) -> tuple[Key, ...]:
    """Return the keys with this meaning in all technologies, with or without their other names."""
    keys = tuple(Key(*row) for row in KEYS[meaning])
    return keys if with_names else tuple(key._replace(names=()) for key in keys)


def is_name_for(meaning: Meaning, name: str) -> bool:
    """Return whether any technology has a setting with this meaning and name."""
    keys = _keys_of_all(meaning, with_names=True)
    return any(plain(name) == plain(known) for key in keys for known in (key.key, *key.names))


def setting_for(meaning: Meaning, owner: Component, of: Component | None = None) -> Setting | None:
    """Return the owner's first setting with this meaning, or None. See `settings_for`."""
    return next(settings_for(meaning, owner, of), None)


def counts_for(meaning: Meaning, owner: Component) -> list[int]:
    """Return the integer value of each of the owner's settings that has this meaning."""
    distinct = dict.fromkeys((setting.key, str(setting.value)) for setting in settings_for(meaning, owner))
    return [int(value) for _, value in distinct if value.isdecimal()]


def switch_for(meaning: Meaning, owner: Component) -> bool | None:
    """Return whether any of the owner's flags with this meaning is on, or None if none is set."""
    flags = [flag(setting.value) for setting in settings_for(meaning, owner)]
    known = [is_on for is_on in flags if is_on is not None]
    return any(known) if known else None


def seconds_in(setting: Setting | None) -> float | None:
    return None if setting is None else time(setting.value, unit_factor(setting))


def bytes_in(setting: Setting | None) -> float | None:
    return None if setting is None else size(setting.value, unit_factor(setting))


def unit_factor(setting: Setting) -> float:
    """Return how many seconds or bytes a value of 1 means for the setting."""
    return UNITS[setting.unit].factor if setting.unit else 1.0


def _matching_settings(
    owner: Component, keys: Sequence[Key], variables: Sequence[str], *, nested: bool
) -> Iterator[Setting]:
    """Yield the owner's settings that match one of the keys or their other names.

    With `nested`, a name also matches if it only ends in the key.
    """
    candidates = [
        (name, _possible_keys(option, tuple(variables), nested=nested), value)
        for name, option, value in (with_options(stated(owner.spec, "settings")) if keys else ())
    ]
    for key in keys:
        key_names = {plain(name) for name in (key.key, *key.names)}
        for name, names, value in candidates:
            if not key_names & names:
                continue
            if key.when is None:
                yield Setting(name, value, key.unit)
            else:
                # The key is a switch, which is on if its value is the word in `when`.
                is_on = str(value).lower() == key.when.lower()
                yield Setting(name, is_on, key.unit)


@lru_cache(maxsize=4096)
def _possible_keys(name: str, variables: tuple[str, ...], *, nested: bool) -> frozenset[str]:
    """Return the normalised keys that a setting's name may mean. Cached, because components share most names."""
    endings = _endings(name) if nested else ()
    return frozenset((*spellings(name, variables), *map(plain, endings)))


def _endings(path: str) -> list[str]:
    """Return each suffix of a dotted name, without indexes: `settings.0.disk_size` ends in `disk_size`."""
    steps = [step for step in re.split(r"[.\[\]]+", path) if step and not step.isdecimal()]
    return [".".join(steps[start:]) for start in range(len(steps))]


def defaults_of(component: Component) -> dict[str, float | str | bool]:
    """Return the defaults of the component's technology, by the equivalent manifest field.

    A default no longer counts once its key is set, even to a value that is not understood.
    """
    technology = known_technology(component)
    software = running(component)
    if technology is None or software is None:
        return {}
    settings = StatedSettings()
    defaults = technology.defaults_in(conditions.Setting(software.mode, software.version))
    unchanged = (default for default in defaults if settings.find(component, technology, default.key) is None)
    return {default.field: default.value for default in unchanged if default.field}
