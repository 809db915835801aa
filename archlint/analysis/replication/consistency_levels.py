"""Reads the consistency levels of Cassandra and ScyllaDB: how many copies a read or a write asks."""

from __future__ import annotations

from typing import NamedTuple

from archlint.analysis.formulas.quorums import majority
from archlint.analysis.load.connections.callers import calls_to
from archlint.analysis.settings.configuration import Setting, named_setting
from archlint.analysis.settings.protocols import HasMeasures
from archlint.analysis.values import Unknown
from archlint.system.elements import Datastore, stated

READ_KEYS = ("read_consistency", "consistency", "consistency_level")
WRITE_KEYS = ("write_consistency", "consistency", "consistency_level")
DRIVER_KEYS = (
    "datastax-java-driver.basic.request.consistency",
    "basic.request.consistency",
    "spring.cassandra.request.consistency",
    "spring.data.cassandra.request.consistency",
)
"""Settings of callers that give the level of all requests of a driver."""

COUNTED = {"ANY": 0, "ONE": 1, "LOCAL_ONE": 1, "TWO": 2, "THREE": 3}
MAJORITIES = frozenset({"QUORUM", "LOCAL_QUORUM", "EACH_QUORUM", "SERIAL", "LOCAL_SERIAL"})


class Level(NamedTuple):
    """A consistency level: the copies that an access needs, the field that declares the level, and its name."""

    copies: int
    field: str
    name: str


def stated_levels(store: Datastore, analyses: HasMeasures | None) -> dict[str, tuple[str, str]]:
    """Return the name of the declared consistency level and its field, for "read" and for "write".

    Without `analyses`, the drivers of its callers are not read. Raise Unknown if a setting has a name that is no level.
    """
    levels: dict[str, tuple[str, str]] = {}
    for access, keys in (("read", READ_KEYS), ("write", WRITE_KEYS)):
        store_setting = named_setting(store, *keys)
        setting = store_setting or (None if analyses is None else _common_driver_level(store, access, analyses))
        if setting is None:
            continue
        name = _level_name(setting)
        is_valid_level = name in COUNTED or name in MAJORITIES or name == "ALL"
        if not is_valid_level:
            raise Unknown(setting.field)
        # A driver's setting isn't a field of the store, so name the store's equivalent.
        field = setting.field if store_setting is not None else f"settings.{keys[0]}"
        levels[access] = (name, field)
    return levels


def _level_name(setting: Setting) -> str:
    """Return the setting's value as Cassandra writes a level. Spring also accepts `local-quorum`."""
    return str(setting.value).upper().replace("-", "_")


def _common_driver_level(store: Datastore, access: str, analyses: HasMeasures) -> Setting | None:
    """Return the level that all callers with this access set in their drivers, or None if they differ."""
    calls = [call for call in calls_to(store) if call.access in (access, None)]
    keys = READ_KEYS if access == "read" else WRITE_KEYS
    names = (*keys, *(f"cassandra.{key}" for key in keys))
    settings = [
        analyses.measures.setting(call.caller, *DRIVER_KEYS, of=store) or named_setting(call.caller, *names)
        for call in calls
    ]
    values = {_level_name(setting) for setting in settings if setting is not None}
    if settings and None not in settings and len(values) == 1:
        return settings[0]
    return None


def level_of(store: Datastore, access: str, words: dict[str, tuple[str, str]], factor: int) -> Level | None:
    """Return how many of `factor` replicas a "read" or a "write" needs, or None if that isn't set.

    `words` is the result of `stated_levels`. Without a level there, the store's declared quorum counts.
    """
    if access in words:
        name, field = words[access]
        if name in COUNTED:  # a fixed number, such as ONE or TWO
            copies = COUNTED[name]
        elif name == "ALL":
            copies = factor
        else:
            copies = majority(factor)
        return Level(copies, field, name)
    quorum = stated(store.spec, f"replication.{access}_quorum")
    if not isinstance(quorum, int):
        return None
    noun = "copy" if quorum == 1 else "copies"
    return Level(quorum, f"replication.{access}_quorum", f"{quorum} {noun}")
