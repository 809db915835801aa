"""Completes a Fix that gives a value to a field which a setting states today.

The field would win, and the setting would stay in the manifest without effect.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from math import isclose

from msgspec.structs import replace

from archlint.analysis.limits.configured_fields import numeric_settings
from archlint.analysis.no_effect.written import is_handwritten
from archlint.engine.findings.places import route_of
from archlint.engine.findings.results import AdvisedValue, ReportedAlternative, ReportedFinding
from archlint.manifest.field_paths import key_route
from archlint.plugin import Component, quantity, stated
lazy from archlint.analysis.no_effect.overridden_settings import ROUNDING


def without_replaced_settings(finding: ReportedFinding, component: Component) -> ReportedFinding:
    """Return the finding with a Fix that also removes the settings of the component which its edits replace."""
    return finding.with_alternatives([_with_removals(alternative, component) for alternative in finding.alternatives])


def _with_removals(alternative: ReportedAlternative, component: Component) -> ReportedAlternative:
    """Return the alternative extended to remove the `settings` entries that its new field values would override."""
    file = component.system.document.name
    values = {advised.path: advised.value for advised in alternative.edits if advised.file == file}
    if not values:
        return alternative
    keys = list(dict.fromkeys(_replaced_keys(component, values)))
    if not keys:
        return alternative
    fields = [key_route("settings", key) for key in keys]
    has_new_setting = any(path.startswith(route_of(component, "settings")) for path in values)
    # Remove the whole mapping if it would be left empty.
    if len(keys) == len(stated(component.spec, "settings")) and not has_new_setting:
        fields = ["settings"]
    # An empty value means that the field is removed.
    removals = [AdvisedValue(route_of(component, field), "", file) for field in fields]
    names = " and ".join(f"`{key}`" for key in keys)
    text = f"{alternative.text} In the manifest, that replaces {names} under `settings`."
    return replace(alternative, text=text, values=(*alternative.values, *removals))


def _replaced_keys(component: Component, values: Mapping[str, str]) -> Iterator[str]:
    """Yield the keys of the handwritten settings whose field gets another value. `values` are by route."""
    for setting, field, current in numeric_settings(component):
        value = values.get(route_of(component, field))
        if not value or _is_close(value, current) or route_of(component, setting.field) in values:
            continue
        # An option in a command line shares its setting with others.
        is_alone = stated(component.spec, "settings")[setting.key] == setting.value
        if is_alone and is_handwritten(component.system, (*component.path, "settings", setting.key)):
            yield setting.key


def _is_close(value: str, number: float) -> bool:
    try:
        return isclose(quantity(value), number, rel_tol=ROUNDING)
    except ValueError:  # a word such as `unlimited`
        return False
