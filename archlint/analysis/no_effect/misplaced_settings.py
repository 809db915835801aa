"""Finds numeric `settings` that the technology doesn't have, and that belong in a limit or a field."""

from __future__ import annotations

import re
from collections.abc import Iterator

from archlint.analysis.no_effect.model import NoEffect
from archlint.analysis.no_effect.written import is_handwritten
from archlint.analysis.settings.misspellings import unknown_keys, words_of
from archlint.analysis.technology import is_home_made, known_technology
from archlint.knowledge.keys import plain
from archlint.manifest.field_paths import key_route
from archlint.system.elements import Broker, Cache, Component, Datastore, External, Network, stated
lazy from archlint.knowledge.synonyms import synonyms
lazy from archlint.knowledge.technology import Limit

READ_BY_NAME = frozenset(
    (
        "backofflimit", "batchsize", "electiontimeout", "iops", "maxcapacity", "maximumretryattempts", "maxmemory",
        "messageretentionduration", "messageretentionperiod", "mode", "processingunits", "replicationfactor", "size",
        "threads", "throughput", "tier", "ttl", "visibilitytimeout",
    )
)  # fmt: skip
"""Keys that are also the name of a limit or a field, and that checks read whatever the technology is."""

_LIMIT_WORDS = frozenset({"limit", "max", "per", "qps", "quota", "rpm", "rps"})
_BECAUSE = "no check reads a setting with that name"


def misplaced_settings(component: Component) -> Iterator[NoEffect]:
    """Yield each handwritten value under an unknown key of `settings` that belongs under `limits` or in a field."""
    settings = stated(component.as_written, "settings")
    numeric_keys = [
        key for key, value in settings.items() if str(value)[:1].isdigit() and plain(key) not in READ_BY_NAME
    ]
    if not numeric_keys:
        return
    for key in unknown_keys(component):
        if key not in numeric_keys or not is_handwritten(component.system, (*component.path, "settings", key)):
            continue
        value = settings[key]
        # The field comes first: `shards` are those of one stream, and not the quota of the account.
        field = _field_named(component, key, str(value))
        if field is not None and stated(component.spec, field) is None:
            fix = f"Move the value from `settings` to `{field}`."
        elif field is None and (limit := _limit_named(component, key)):
            fix = f"Use `limits: {{{limit.id}: {value}}}` instead."
        elif field is None and _is_own_limit(component, key):
            fix = "Use `rate_limit` or `capacity` for a rate. Put any other limit under `ceilings`, and set `use`."
        else:
            continue
        yield NoEffect(component, key_route("settings", key), _BECAUSE, fix, shown=f"{key}: {value}")


def _limit_named(component: Component, key: str) -> Limit | None:
    """Return the adjustable limit whose ID has the same words as the key, or otherwise a similarly named quota."""
    technology = known_technology(component)
    if technology is None:
        return None
    filler = {"max", "limit", "quota"}
    key_words = set(words_of(key)) - filler
    similar_quotas = []
    for limit in technology.limits:
        if not limit.raisable or not limit.measure:
            continue
        limit_words = set(words_of(limit.id)) - filler
        if limit_words == key_words:
            return limit
        # Only quotas may match partially, because a server has many other settings with similar names.
        one_contains_other = key_words <= limit_words or key_words >= limit_words
        if limit.key is None and one_contains_other and len(key_words & limit_words) > 1:
            similar_quotas.append(limit)
    return similar_quotas[0] if similar_quotas else None


def _is_own_limit(component: Component, key: str) -> bool:
    """Return whether the key names a limit of a provider, or of a network or broker without a known technology."""
    has_unknown_technology = isinstance(component, Network | Broker) and is_home_made(component)
    return (has_unknown_technology or isinstance(component, External)) and not _LIMIT_WORDS.isdisjoint(words_of(key))


def _field_named(component: Component, key: str, value: str) -> str | None:
    """Return the manifest field that matches the setting's key, directly or as another tool's synonym, or None."""
    if key.isidentifier() and key.islower() and not key.startswith("_") and hasattr(component.spec, key):
        return key
    section = str(component.path[-2])
    kinds = {section, "component"}
    if isinstance(component, Datastore | Cache | Broker):
        kinds.add("store")
    for synonym in synonyms().get(plain(key), ()):
        matches_value = synonym.when is None or re.fullmatch(synonym.when, value)
        names_field_of_component = synonym.route and not synonym.start
        if matches_value and names_field_of_component and not kinds.isdisjoint(synonym.kinds):
            return ".".join(synonym.route)
    return None
