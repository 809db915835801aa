"""Reads the names of metrics and labels from a configuration."""

from __future__ import annotations

from collections.abc import Collection

from msgspec.structs import replace

from archlint.engine.configuration.keys import suggestion
from archlint.engine.configuration.search import Configuration, ConfiguredValue
from archlint.knowledge.metrics.mapping import MetricMapping, built_in_mapping


def metrics_of(configuration: Configuration) -> MetricMapping:
    """Return the built-in metric mapping with the configuration's `metrics` applied.

    Raises UsageError for an unknown convention.
    """
    mapping = built_in_mapping()
    entries = configuration.entries("metrics")
    conventions = [convention.name for convention in mapping.conventions if not convention.failures]
    if "convention" in entries:
        _reject_unknown_convention(entries["convention"].value, conventions, entries["convention"])
    tables = {key: setting.value for key, setting in entries.items() if isinstance(setting.value, dict)}
    for name, settings in tables.get("components", {}).items():
        if "convention" in settings:
            _reject_unknown_convention(settings["convention"], conventions, entries["components"], name, "convention")
    return replace(
        mapping, settings={key: setting.value for key, setting in entries.items() if key not in tables}, **tables
    )


def _reject_unknown_convention(
    name: str, conventions: Collection[str], setting: ConfiguredValue, *subpath: str
) -> None:
    if name not in conventions:
        raise setting.error(f"unknown metrics convention `{name}`{suggestion(name, tuple(conventions))}", *subpath)
