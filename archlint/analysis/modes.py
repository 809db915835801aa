"""Finds the mode of a technology in its settings, if the field `mode` doesn't set it."""

from __future__ import annotations

import re
from collections.abc import Mapping

_SEPARATORS = r"[^a-z0-9]"
_OFF = frozenset({"", "0", "disabled", "false", "no", "none", "off"})

_MODE_BY_VALUE: Mapping[str, Mapping[str, str]] = {
    "billingmode": {"pay_per_request": "on-demand", "provisioned": "provisioned"},
    "streammode": {"on_demand": "on-demand", "provisioned": "provisioned"},
    "clustermode": {"enabled": "cluster"},
    "fifoqueue": {"false": "standard"},
    "fifotopic": {"false": "standard"},
    "fifothroughputlimit": {"permessagegroupid": "fifo-high-throughput"},
}
"""For each setting, in lower case without separators: the mode that each value means."""

_MODE_BY_SWITCH: Mapping[str, str] = {
    "fifoqueue": "fifo",
    "fifotopic": "fifo",
    "jetstream": "jetstream",
    "clusterenabled": "cluster",
    "wsrepon": "galera",
    "processroles": "kraft",
    "zookeeperconnect": "zookeeper",
}
"""Settings that switch a mode on with any value that does not mean off."""


def mode_in(settings: Mapping[str, object]) -> str | None:
    """Return the mode that the settings imply, in native, Terraform or CloudFormation spelling, or None.

    A mode is the engine or variant that a product runs. Engine names come first, then settings whose value names a
    mode, then flags that turn one on.
    """
    if not settings:
        return None
    values = {_normalised_key(name): str(value) for name, value in settings.items()}
    if "engine" in values:
        engine, _, _ = values["engine"].partition("-")  # Oracle and SQL Server append an edition: `oracle-ee`
        return engine if engine in ("oracle", "sqlserver") else values["engine"]
    for name in ("enginetype", "databaseversion"):  # `RabbitMQ`, `POSTGRES_15`
        engine = values.get(name, "").lower().partition("_")[0]
        if engine.isalpha():
            return engine
    if values.get("instancetype", "").startswith("express."):
        return "express"
    for name, modes in _MODE_BY_VALUE.items():
        mode = modes.get(values.get(name, "").lower())
        if mode is not None:
            return mode
    return next((mode for name, mode in _MODE_BY_SWITCH.items() if values.get(name, "").lower() not in _OFF), None)


def word_in(settings: Mapping[str, object], *names: str) -> str:
    """Return the value of the first of these settings that is set, in lower case; empty if none is."""
    values = {_normalised_key(name): str(value) for name, value in settings.items()}
    for key in map(_normalised_key, names):
        if key in values:
            return values[key].lower().strip("'\" ")
    return ""


def _normalised_key(name: str) -> str:
    """Return the name of a setting in lower case, without separators and without known prefixes."""
    return re.sub(
        _SEPARATORS, "", name.lower().removeprefix("kafka_").removeprefix("cfg_").removeprefix("stream_mode_details.")
    )
