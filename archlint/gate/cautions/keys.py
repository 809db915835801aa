"""Finds the precautions for changed keys of existing Kubernetes objects and cloud resources."""

from __future__ import annotations

from collections.abc import Iterator
from typing import NamedTuple

from archlint.analysis.precautions.state import comparable, target_of
from archlint.analysis.precautions.table import KEY, UNSET, find_precaution, risky_fields
from archlint.engine.findings.fix_steps import FixStep
from archlint.engine.findings.places import route_of
from archlint.engine.live.instructions import current_part, enclosing_part
from archlint.production.certainty import is_certain
from archlint.production.objects import Object
from archlint.production.parts import Fields, Origin, Part
lazy from archlint.fix import Precaution
lazy from archlint.gate.matching.systems import SystemPair
lazy from archlint.production.identity import Address
lazy from archlint.production.resources import Resource
lazy from archlint.system.elements import Component


class ChangedKey(NamedTuple):
    """A key that needs a precaution. If it was removed, `head` is the place of its object or resource."""

    precaution: Precaution
    base: Origin
    head: Origin
    is_removed: bool


def key_precautions(pair: SystemPair) -> Iterator[ChangedKey]:
    if not pair.revisions:
        return
    for change in pair.revisions.changes:
        if change.before is None or change.after is None or change.is_renamed:
            continue
        if _body(change.before).value != _body(change.after).value:
            yield from _changed_keys(change.before, change.after, pair)


def _changed_keys(base: Object | Resource, head: Object | Resource, pair: SystemPair) -> Iterator[ChangedKey]:
    """Yield each key of an object or resource whose edit needs a precaution. Skip unresolved values."""
    component = _base_component(base.address, pair)
    if component is None:
        return
    target = target_of(component)
    for field in risky_fields(target):
        is_deployment_key = field.startswith(KEY)  # the others are manifest fields
        if not is_deployment_key:
            continue
        key_path = FixStep.at(field.removeprefix(KEY))
        base_part = current_part(key_path, _body(base))
        head_part = current_part(key_path, _body(head))
        if not base_part or not is_certain(base_part) or not _is_known(key_path, _body(head)):
            continue
        precaution = find_precaution(
            target, field, _value(field, base_part), _value(field, head_part), route_of(component)
        )
        if precaution is None:
            continue
        if head_part:
            yield ChangedKey(precaution, base_part.origin, head_part.origin, is_removed=False)
        else:
            base_key_origin = enclosing_part(key_path, _body(base)).written_key(key_path.key)
            yield ChangedKey(precaution, base_key_origin, head.origin, is_removed=True)


def _base_component(address: Address, pair: SystemPair) -> Component | None:
    addresses = pair.base_draft.addresses if pair.base_draft else {}
    name = next((name for name, known in addresses.items() if known == address), None)
    return pair.base.system.components.get(name) if name and pair.base and pair.base.system else None


def _body(deployed: Object | Resource) -> Part:
    return deployed.part if isinstance(deployed, Object) else deployed.body.part


def _is_known(step: FixStep, body: Part) -> bool:
    """Return whether the key has a known value, or is known to be absent."""
    holder = enclosing_part(step, body)
    if holder[step.key]:
        return is_certain(holder[step.key])
    # An open mapping may have further keys that couldn't be resolved.
    return isinstance(holder.value, Fields) and not holder.value.is_open


def _value(field: str, part: Part) -> str:
    if not part:
        return UNSET
    value = part.value if part.is_list else part.text()
    return comparable(field, value)
