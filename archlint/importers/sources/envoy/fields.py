"""Reads fields of Envoy's configuration, in `snake_case` or `camelCase`, as protocol buffers allow."""

from __future__ import annotations

from decimal import Decimal

from archlint.importers.drafting.quantities import duration, seconds_of
from archlint.production.parts import Part


def field_at(part: Part, *names: str) -> Part:
    """Return the part at a path of field names, each in `snake_case` or `camelCase`."""
    for name in names:
        head, *tail = name.split("_")
        part = part.first(name, head + "".join(word.capitalize() for word in tail))
    return part


def seconds_in(part: Part) -> Decimal | None:
    """Return the seconds of a duration such as `1.5s` or `{seconds: 1, nanos: 500000000}`, or None."""
    if part["seconds"] or part["nanos"]:
        return (part["seconds"].integer() or 0) + Decimal(part["nanos"].integer() or 0) / 10**9
    return seconds_of(part.text() or "")


def duration_of(part: Part) -> str | None:
    """Return an Envoy duration as the manifest writes it, or None if it is missing or zero."""
    seconds = seconds_in(part)
    return duration(seconds) if seconds else None


def settings_of(envoy_filter: Part) -> Part:
    """Return the configuration of a filter, from `typed_config` or `config`."""
    typed = field_at(envoy_filter, "typed_config")
    # A `TypedStruct` wraps the configuration in `value`.
    if typed["value"].is_mapping:
        return typed["value"]
    return typed or envoy_filter["config"]


def retry_conditions(policy: Part) -> str:
    """Return the `retry_on` of a policy, with `retriable-status-codes` replaced by the codes."""
    codes = ",".join(code.text() or "" for code in field_at(policy, "retriable_status_codes").each())
    return (field_at(policy, "retry_on").text() or "").replace("retriable-status-codes", codes)
