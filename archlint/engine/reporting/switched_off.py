"""Completes a Fix that declares a safeguard which a setting turns off. Alone, its fields would change nothing."""

from __future__ import annotations

import re
from collections.abc import Iterator

from archlint.analysis.settings.switches import SwitchSetting, switched_off
from archlint.fix import Alternative, FieldEdit, Fix
from archlint.manifest.field_paths import first_key
from archlint.plugin import Component, Element, stated
lazy from archlint.knowledge.technology import Safeguard

_STANDBY = re.compile(r"^failover\b.*automatic: true|^replication\b.*mode: sync")
"""Edits, as `field: value`, that declare a standby which takes over."""


def with_switches_on(alternative: Alternative, element: Element) -> Alternative:
    """Return the alternative of a finding at `element`, with a step for each switch that its edits depend on."""
    completed = Fix((alternative,))
    for switch in dict.fromkeys(_needed_switches(alternative, element)):
        step = switch.turned_on
        is_included = set(step.alternatives[0].edits) <= set(alternative.edits)
        # An imported setting is changed in the deployment files, whose keys the fix already names.
        if not is_included and not switch.owner.has_imported(switch.setting.field):
            completed += " Also set " + step + f" on '{switch.owner.label}'."
    return completed.alternatives[0]


def _needed_switches(alternative: Alternative, element: Element) -> Iterator[SwitchSetting]:
    for edit in alternative.edits:
        component = edit.at or element
        if isinstance(component, Component) and edit.value and not edit.from_top:
            switches = (switched_off(component, safeguard) for safeguard in _safeguards_in(edit, component))
            yield from (switch for switch in switches if switch and switch.switch.enabled_by)


def _safeguards_in(edit: FieldEdit, component: Component) -> tuple[Safeguard, ...]:
    """Return the safeguards that the edit adds to the component."""
    section = first_key(edit.field)
    if section == "nodes" and stated(component.spec, "nodes") == 1:
        return "failover", "zone-redundancy"
    if section == "zones":
        return ("zone-redundancy",)
    return ("failover",) if _STANDBY.search(f"{edit.field}: {edit.value}") else ()
