"""Computes what an in-memory store loses in a crash: the writes since it last wrote to disk."""

from __future__ import annotations

import math
from typing import Any, NamedTuple

from archlint.analysis.load.instances import zones as zones_of
from archlint.analysis.replication.counts import replication_of
from archlint.analysis.settings.configuration import flag, time
from archlint.analysis.settings.protocols import HasMeasures
from archlint.analysis.technology import does, known_technology
from archlint.analysis.values import Unknown
from archlint.system.elements import NONE, Component, stated

SAVE = "3600 1 300 100 60 10000"
"""Pairs of seconds and changes after which a snapshot is made, unless others are configured."""

SYNCED = {"always": 0.0, "everysec": 1.0, "no": 30.0}
"""Seconds of writes that the log of commands misses after a crash, by `appendfsync`; `no` leaves it to Linux."""


IN_MEMORY = "memory"
"""In place of a setting: the service writes nothing to disk."""


IN_COMMON = "log"
"""In place of a setting: a write is acknowledged when the log that all nodes share has it."""


_SNAPSHOT_SWITCHES = ("persistence_mode", "rdb_backup_enabled")
"""Settings by which providers switch snapshots on. A service whose catalogue entry has one makes none without it."""

_SNAPSHOT_PERIODS = {"ONE_HOUR": "1h", "SIX_HOURS": "6h", "TWELVE_HOURS": "12h", "TWENTY_FOUR_HOURS": "24h"}
"""Values of `rdb_snapshot_period`."""


class CrashLoss(NamedTuple):
    """The seconds of writes that a crash loses, at least and at most. `key` is the setting that decides.

    `how` is the value of `appendfsync`, or empty for snapshots. `said` is False if the defaults apply. `managed` is
    True if the provider's settings decide, and not those of Redis.
    """

    least: float
    most: float
    key: str
    how: str = ""
    said: bool = True
    managed: bool = False

    @property
    def is_total(self) -> bool:
        """Return whether a crash can lose all data."""
        return math.isinf(self.most)


def crash_loss(component: Component, analyses: HasMeasures) -> CrashLoss | Unknown:
    """Return the seconds of writes that Redis or Valkey loses in a crash, from its settings.

    A managed service may write nothing to disk, whatever the settings are.
    """
    if does(component, "shares-its-storage"):
        return CrashLoss(least=0.0, most=0.0, key=IN_COMMON)
    if does(component, "keeps-in-memory"):
        return CrashLoss(least=math.inf, most=math.inf, key=IN_MEMORY)
    append_only = analyses.measures.setting(component, "appendonly")
    is_log_on = None if append_only is None else flag(append_only.value)
    if append_only is not None and is_log_on is None:
        return Unknown(append_only.field)
    mode = analyses.measures.setting(component, "persistence_mode")  # of Memorystore
    if mode is not None and flag(mode.value) is False:
        return CrashLoss(least=math.inf, most=math.inf, key=IN_MEMORY)
    has_log = is_log_on or (mode is not None and str(mode.value).upper() == "AOF")
    if has_log:
        return _loss_with_append_only_log(component, analyses)
    by_provider = _loss_with_provider_snapshots(component, analyses)
    return by_provider or _loss_with_save_snapshots(component, analyses, off=append_only is not None)


def _loss_with_append_only_log(component: Component, analyses: HasMeasures) -> CrashLoss | Unknown:
    """Return the crash loss from how often the log is synced to disk, which is each second by default."""
    sync = analyses.measures.setting(component, "appendfsync")
    if sync is None:
        fsync_policy = "everysec"
    elif sync.value is False:  # YAML 1.1 reads a bare `no` as false
        fsync_policy = "no"
    else:
        fsync_policy = str(sync.value).lower()
    if fsync_policy not in SYNCED:
        return Unknown("settings.appendfsync")
    return CrashLoss(
        least=SYNCED[fsync_policy],
        most=SYNCED[fsync_policy],
        key="appendfsync",
        how=fsync_policy,
        said=sync is not None,
    )


def _loss_with_provider_snapshots(component: Component, analyses: HasMeasures) -> CrashLoss | Unknown | None:
    """Return the crash loss under a provider's snapshot settings, or None if Redis's own `save` decides."""
    technology = known_technology(component)
    setting_of = analyses.measures.setting
    if (
        technology is None
        or setting_of(component, "save")
        or not any(default.key in _SNAPSHOT_SWITCHES for default in technology.defaults)
    ):
        return None
    switch = setting_of(component, *_SNAPSHOT_SWITCHES)
    period = setting_of(component, "rdb_snapshot_period", "rdb_backup_frequency")
    # Without an explicit switch, snapshots are only enabled if a period is set.
    is_off = period is None if switch is None else flag(switch.value) is False
    if is_off:
        return CrashLoss(least=math.inf, most=math.inf, key="appendonly", said=switch is not None, managed=True)
    if period is None:
        # Assume the range of periods that providers offer.
        return CrashLoss(least=15 * 60.0, most=24 * 3600.0, key="appendonly", managed=True)
    duration = _SNAPSHOT_PERIODS.get(str(period.value).upper(), period.value)
    seconds = time(duration, 60.0)  # a bare number is in minutes
    if seconds is None:
        return Unknown(period.field)
    return CrashLoss(least=seconds, most=seconds, key="appendonly", managed=True)


def _loss_with_save_snapshots(component: Component, analyses: HasMeasures, *, off: bool) -> CrashLoss | Unknown:
    """Return the crash loss under the `save` setting. `off` means that `appendonly` is explicitly disabled."""
    save = analyses.measures.setting(component, "save")
    text = SAVE if save is None else str(save.value).strip().strip("\"'")
    if save is not None and (text == "" or flag(save.value) is False or text.lower() == NONE):
        return CrashLoss(least=math.inf, most=math.inf, key="appendonly")
    # `save` lists pairs of seconds and change counts.
    numbers = text.split()
    if not numbers or len(numbers) % 2 or not all(number.isdigit() for number in numbers):
        return Unknown("settings.save")
    seconds = [float(number) for number in numbers[::2]]
    return CrashLoss(least=min(seconds), most=max(seconds), key="appendonly", said=off or save is not None)


def scopes_without_copy(component: Component) -> tuple[str, ...] | Unknown:
    """Return the failure scopes that take down every replica, leaving only the data on disk. Smallest first."""
    replicas = [edge.source for edge in component.incoming if edge.kind == "replica_of"]
    if replicas:
        places = {zone for store in (component, *replicas) for zone in zones_of(store) or (store.name,)}
        return ("zone",) if len(places) == 1 else ()
    copies = replication_of(component).most_copies
    if copies is None:
        return Unknown("nodes")
    if copies < 2 or stated(component.spec, "nodes") == 1:
        return ("instance", "host", "zone")
    return ("zone",) if len(zones_of(component)) == 1 else ()


def objective_for(rpo: Any, scope: str) -> float | None:
    """Return the RPO in seconds for this kind of failure, or None. A bare value is for an instance or a zone."""
    seconds = rpo if isinstance(rpo, int | float) else getattr(rpo, scope, None)
    return None if seconds is None else float(seconds)
