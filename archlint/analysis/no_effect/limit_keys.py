"""Finds the entries of `limits` that set no limit, and the fields and settings that an entry overrides."""

from __future__ import annotations

from collections.abc import Iterator
from math import isclose

from archlint.analysis.no_effect.model import KEEP_ONE, NoEffect
from archlint.analysis.no_effect.written import is_handwritten
from archlint.analysis.settings.stated_settings import StatedSettings
from archlint.analysis.technology import (
    catalogue_of,
    known_technology,
    platforms_of,
    protocols_of,
    served_at,
    technology_of,
)
from archlint.manifest.field_paths import key_route
from archlint.system.elements import Component, stated
lazy from archlint.analysis.limits.stated_limits import DIMENSIONS, configured
lazy from archlint.knowledge.measures import UNITS
lazy from archlint.knowledge.technology import Limit, Technology

IDS_SHOWN = 8

_OWN_FIELDS = "Use `rate_limit` or `capacity` for request limits, and `ceilings` for any other limit."


def unused_limits(component: Component) -> Iterator[NoEffect]:
    """Yield the handwritten `limits` keys that have no effect, and the fields and settings that valid keys override."""
    own_technology = known_technology(component) or next(map(known_technology, platforms_of(component)), None)
    technologies = [
        technology for technology in (own_technology, *_technologies_used(component)) if technology is not None
    ]
    for key, value in (stated(component.as_written, "limits") or {}).items():
        if not is_handwritten(component.system, (*component.path, "limits", key)):
            continue
        limits = [limit for technology in technologies for limit in technology.limits if key in (limit.id, limit.name)]
        settable = [limit for limit in limits if _can_be_set(limit)]
        if settable:
            adjusted = settable[0]
            # With `per_key`, the setting is a multiplier of the limit, so the two values can't conflict.
            if own_technology is not None and adjusted in own_technology.limits and adjusted.per_key is None:
                yield from _overridden_by(component, own_technology, key, adjusted, float(value))
            continue
        if any(isclose(limit.amount, value) for limit in limits):
            continue  # it confirms the value of the catalogue
        reason, fix = _why_not_settable(limits[0]) if limits else _why_unknown(component, own_technology, value)
        yield NoEffect(component, key_route("limits", key), reason, fix, shown=f"limits.{key}")


def _can_be_set(limit: Limit) -> bool:
    """Return whether `limits` can override the limit: it is adjustable, and some check measures its use."""
    return limit.raisable and limit.measure is not None


def _technologies_used(component: Component) -> Iterator[Technology | None]:
    """Yield the technologies whose limits the component may set as a client, as a server, or by a protocol."""
    for edge in component.outgoing:
        yield from (known_technology(served_at(target)) for target in edge.targets)
    protocols = [*protocols_of(component), *filter(None, (call.spec.protocol for call in component.incoming_calls))]
    catalogue = catalogue_of(component)
    yield from (catalogue.as_run(catalogue.running(protocol)) for protocol in protocols)


def _why_not_settable(limit: Limit) -> tuple[str, str]:
    """Return the reason and the Fix for a key that names a limit which `limits` does not change, or no check reads."""
    # An adjustable limit only gets here if nothing measures its use.
    if limit.raisable:
        reason = "no check uses this limit"
        return reason, "Move the limit to `ceilings`, and set `use` to the current usage."
    reason = "this is a hard limit that can't be raised"
    if limit.kind != "hard":
        reason = "this is a published value, not an adjustable quota or default"
    fix = (
        "Remove it. If the vendor has changed the value, override it in a custom technology file "
        "(`technologies` in archlint.toml)."
    )
    return reason, fix


def _why_unknown(component: Component, technology: Technology | None, value: float) -> tuple[str, str]:
    """Return the reason and the Fix for a key that names no limit."""
    if technology is None and technology_of(component) is None:
        return "`limits` only applies when `technology` is set", _OWN_FIELDS
    limits = [] if technology is None else list(filter(_can_be_set, technology.limits))
    if technology is None or not limits:
        return "archlint knows no adjustable limits for this technology", _OWN_FIELDS
    limits.sort(key=lambda limit: not _has_unit_of(limit, value))
    ids = list(dict.fromkeys(f"`{limit.id}`" for limit in limits))
    fix = f"Use one of these limits: {', '.join(ids[:IDS_SHOWN])}."
    if len(ids) > IDS_SHOWN:
        fix += f" Run `archlint explain {technology.slug}` for the full list."
    return f"{technology.name} has no limit with that name", fix


def _has_unit_of(limit: Limit, value: float) -> bool:
    limit_dimension = DIMENSIONS.get(UNITS[limit.unit].dimension)
    # A parsed quantity is a float with a `dimension`, such as bytes. A plain number has none.
    value_dimension = getattr(value, "dimension", "amount")
    return limit_dimension == value_dimension


def _overridden_by(
    component: Component, technology: Technology, key: str, limit: Limit, amount: float
) -> Iterator[NoEffect]:
    """Yield the field and the setting that have no effect because `limits.<key>` sets a different `amount`."""
    because = f"`limits.{key}` overrides it with a different value"
    field = _field_for_limit(technology, limit)
    value = None if field is None else stated(component.as_written, field)
    if field is not None and isinstance(value, int | float):
        is_different = not isclose(value, amount)
        if is_different and is_handwritten(component.system, (*component.path, *field.split("."))):
            yield NoEffect(component, field, f"{because} for this limit", KEEP_ONE)

    setting = StatedSettings().find(component, technology, limit.key, *limit.also) if limit.key else None
    if setting is None or not is_handwritten(component.system, (*component.path, "settings", setting.key)):
        return
    configured_amount = configured(setting.value, limit, setting.unit)
    if configured_amount is not None and not isclose(configured_amount, amount):
        yield NoEffect(component, setting.field, because, KEEP_ONE, shown=f"{setting.key}: {setting.value}")


def _field_for_limit(technology: Technology, limit: Limit) -> str | None:
    """Return the manifest field that is equivalent to the limit's configuration key, or None."""
    fields = [known.field for known in technology.settings if known.key == limit.key]
    fields += [default.field for default in technology.defaults if default.key == limit.key]
    return next(filter(None, fields), None)
