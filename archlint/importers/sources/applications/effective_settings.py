"""Evaluates the settings that can wipe a schema, by the precedence and profiles of Spring Boot and Quarkus."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping, Sequence

from msgspec.structs import replace

from archlint.common.name_words import normalise_key
from archlint.importers.selection.environments import PRODUCTION, kind_of, words_of
from archlint.importers.sources.applications.formats.properties import (
    Layer,
    Properties,
    PropertySources,
    layers_above_files,
)
from archlint.knowledge.words import word_list, word_set
from archlint.production.parts import UNKNOWN_TEXT, Origin
from archlint.production.programs import Value
from archlint.production.safeguards import (
    NONE,
    SCHEMA,
    UNSET,
    cut_of,
    is_schema_key,
    level_of_text,
    weakened_safeguard,
)
from archlint.production.schema_wipes import SchemaSetting, SchemaSettings

_PROFILE = re.compile(r"[\w.-]{1,60}")
_PROFILE_LIST = re.compile(r"[\w., -]{1,300}")
_URL_KEY = re.compile(r"(?:datasource|jdbc|flyway|liquibase)\w{0,60}url$")
_IN_MEMORY_URL = re.compile(r"jdbc:(?:h2:mem|hsqldb:mem|derby:memory|sqlite::memory):")
_SERVER_DRIVERS = "JDBC driver of a server"
_OUTRANKED_BY = {"springjpahibernateddlauto": "spring.jpa.properties.hibernate.hbm2ddl.auto"}
"""Source: `determineDdlAuto` in Spring Boot's `HibernateProperties`."""


def schema_settings_of(
    containers: Sequence[PropertySources], built_in: Sequence[Value], *, is_loaded: bool
) -> SchemaSettings:
    """Return the schema settings of a workload's containers.

    The main one is first. `built_in` are the variables and command of its image. Without `is_loaded`, it is unknown
    whether anything uses the settings.
    """
    effective: list[SchemaSetting] = []
    written: list[tuple[str, Origin]] = []
    for sources in containers:
        keys: dict[str, str] = {}
        for layer, holder in _all_layers(sources):
            for name, (key, value) in layer.items():
                if is_schema_key(key):
                    keys[name] = key
                    written += ((name, origin) for origin in (value.origin, holder) if origin)
        if keys:
            by_profiles = _properties_by_profiles(sources, built_in, is_loaded=is_loaded)
            settings = filter(None, (_setting(key, by_profiles, sources) for key in keys.values()))
            effective += (replace(setting, is_of_helper=sources is not containers[0]) for setting in settings)
    if not is_loaded:
        effective = [replace(setting, is_doubtful=True) for setting in effective]
    return SchemaSettings(tuple(effective), tuple(written))


def _all_layers(sources: PropertySources) -> Iterator[tuple[Layer, Origin | None]]:
    """Yield each layer, even an inactive or overridden one, with the place of the value that embeds it, if any."""
    yield from layers_above_files(sources)
    yield from (({normalise_key(name): (name, value)}, None) for name, value in sources.environment.overridden)
    yield from ((document.layer or {}, document.text.holder) for document in sources.documents)


def _properties_by_profiles(
    sources: PropertySources, built_in: Sequence[Value], *, is_loaded: bool
) -> dict[str, Properties]:
    """Return the properties for each choice of profiles that production may run with."""
    # The defaults of placeholders count. That an unread file may replace them only makes a result doubtful.
    visible = replace(sources, environment=replace(sources.environment, hidden="nothing"))
    properties = Properties(visible)
    chosen = properties.chosen_profiles or Value(properties.default_profile, sources.origin)
    # A build may fill in a placeholder such as `@profile@`.
    is_known = chosen.is_known and _PROFILE_LIST.fullmatch(chosen.text) is not None
    choices = [chosen.text if is_known else properties.default_profile]
    if not (is_loaded and is_known and _is_final(chosen, sources, built_in)):
        named = (name for document in sources.documents for name in _PROFILE.findall(document.profile))
        choices += ("prod", *(name for name in named if not _is_for_other_stage(name)))
    return {choice: Properties(visible, choice) for choice in dict.fromkeys(choices)}


def _is_final(profiles: Value, sources: PropertySources, built_in: Sequence[Value]) -> bool:
    """Return whether production runs with these profiles, rather than with others that it gets from elsewhere."""
    default_files = {value.origin.file for value in built_in}
    default_files.update(document.text.file for document in sources.documents if not document.is_mounted)
    if profiles.origin is not sources.origin and profiles.origin.file not in default_files:
        return True  # the deployment sets them
    is_for_production = profiles.text != "default" and not _is_for_other_stage(profiles.text)
    return is_for_production and sources.environment.hidden != "file"


def _is_for_other_stage(profile: str) -> bool:
    """Return whether a profile is named for an environment other than production, such as `dev` or `local-mysql`."""
    words = words_of(profile)
    kinds = set(filter(None, map(kind_of, words)))
    return PRODUCTION not in kinds and (bool(kinds) or not word_set("stage").isdisjoint(words))


def _setting(key: str, by_profiles: Mapping[str, Properties], sources: PropertySources) -> SchemaSetting | None:
    """Return the effective setting of a key, or None if no choice of profiles sets it."""
    name = normalise_key(key)
    values = {profiles: value for profiles, properties in by_profiles.items() if (value := _value(key, properties))}
    if not values:
        return None
    wiping = {
        profiles: value
        for profiles, value in values.items()
        if _may_wipe(key, value) and not _keeps_no_data(name, by_profiles[profiles], sources)
    }
    # Report a known value rather than an unknown one.
    profiles, value = max((wiping or values).items(), key=lambda pair: pair[1].is_known)
    return SchemaSetting(
        name,
        by_profiles[profiles].written_key(key),
        value,
        wiping_profiles=frozenset(wiping),
        wipes_always=len(wiping) == len(by_profiles),
        is_doubtful=any(_is_doubtful(key, wiping[choice], by_profiles[choice], sources) for choice in wiping),
        may_be_in_memory=all(_may_be_in_memory(name, by_profiles[choice], sources) for choice in wiping),
    )


def _value(key: str, properties: Properties) -> Value | None:
    """Return the value of a property, or None if it is absent or another key takes its place."""
    rival = _OUTRANKED_BY.get(normalise_key(key))
    value = None if rival and properties.get(rival) else properties.get(key)
    # Such a placeholder is left for a build or a pipeline to fill in.
    return replace(value, text=UNKNOWN_TEXT) if value and value.text.startswith(("$", "@")) else value


def _is_documented_wipe(key: str, value: Value) -> bool:
    return value.is_known and weakened_safeguard([key], UNSET, level_of_text(value.text)) == SCHEMA


def _may_wipe(key: str, value: Value) -> bool:
    if not value.is_known:
        return weakened_safeguard([key], UNSET, after=None) == SCHEMA
    return _is_documented_wipe(key, value) or cut_of([key], NONE, level_of_text(value.text)) == SCHEMA


def _is_doubtful(key: str, value: Value, properties: Properties, sources: PropertySources) -> bool:
    """Return whether a wipe is a guess, or something that wasn't read may prevent it."""
    if not _is_documented_wipe(key, value) or _may_be_in_memory(normalise_key(key), properties, sources):
        return True
    if not properties.is_from_files(key):
        return False
    # Unlike `spring.config.additional-location`, this one replaces the files in the jar.
    locations = properties.get("spring.config.location")
    ignores_jar = locations is not None and "classpath:" not in locations.text
    files_in_jar = [document.text.file for document in sources.documents if not document.is_mounted]
    may_skip_file = ignores_jar and value.origin.file in files_in_jar
    return may_skip_file or properties.may_be_overridden or sources.environment.hidden == "file"


def _keeps_no_data(name: str, properties: Properties, sources: PropertySources) -> bool:
    """Return whether the database is in memory, and no Secret or unread file may give it another address."""
    if not _may_be_in_memory(name, properties, sources):
        return False
    url_keys = _url_keys(properties)
    if not url_keys and _has_package(sources, _SERVER_DRIVERS):
        return False
    if url_keys and not any(map(properties.is_from_files, url_keys)):
        return True
    return sources.environment.hidden == "nothing" and not properties.may_be_overridden


def _may_be_in_memory(name: str, properties: Properties, sources: PropertySources) -> bool:
    """Return whether the files show only in-memory databases for the setting with this name."""
    if "cassandra" in name:
        return False
    urls = [url for key in _url_keys(properties) if (url := properties.get(key))]
    if urls:
        return all(_IN_MEMORY_URL.match(url.text) for url in urls)
    has_secret_address = sources.environment.hidden != "nothing" and _has_package(sources, _SERVER_DRIVERS)
    return not has_secret_address and _has_package(sources, "embedded Java database")


def _has_package(sources: PropertySources, list_name: str) -> bool:
    return sources.code is not None and sources.code.package(word_list(list_name)) is not None


def _url_keys(properties: Properties) -> list[str]:
    """Return the properties that are set to the address of a database."""
    names = {name for layer, _ in _all_layers(properties.sources) for name in layer if _URL_KEY.search(name)}
    return [name for name in sorted(names) if properties.get(name)]
