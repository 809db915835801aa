"""Warns of data loss in a Fix that changes what a resource can't change in place."""

from __future__ import annotations

import re
from functools import cache
from typing import cast

from archlint.analysis.technology import behaves, runs, tier_of
from archlint.engine.running.outcomes import Outcomes, Raised
from archlint.fix import Alternative, FieldEdit, Fix
from archlint.knowledge.behaviours import BEHAVIOURS, BehaviourName
from archlint.knowledge.parsing import rows_of
from archlint.records import NamedTuple, replace
from archlint.system.elements import Broker, Cache, Component, Consume, Datastore, Element, Publish, Topic, stated

_STORES = (Datastore, Cache, Broker, Topic)
_LINKS = (Consume, Publish)


class _Replacement(NamedTuple):
    """A row of knowledge/replacing_fields.tsv."""

    technologies: str
    plans: str
    field: str
    now: str
    new: str
    applies_in: str
    resource: str

    def applies_to(self, store: Component) -> bool:
        if self.applies_in == "manifest" and store.system.drafted:
            return False
        if self.plans != "*" and tier_of(store) not in self.plans.split():
            return False
        if self.technologies in BEHAVIOURS:
            return behaves(store, cast("BehaviourName", self.technologies))
        return runs(store, *self.technologies.split())

    def is_caused_by(self, edit: FieldEdit, store: Component) -> bool:
        if not self.applies_to(store) or not re.fullmatch(self.new, edit.value):
            return False
        return self.now == ".*" or bool(re.fullmatch(self.now, str(stated(store.spec, self.field))))


def with_data_loss_warnings(outcomes: Outcomes) -> Outcomes:
    """Return the outcomes with a warning in each alternative of a Fix that replaces a resource."""
    return replace(outcomes, raised=list(map(_with_warnings, outcomes.raised)))


def _with_warnings(raised: Raised) -> Raised:
    finding = raised.finding
    if not isinstance(finding.remedy, Fix):
        return raised
    alternatives = tuple(_with_warning(alternative, finding.at) for alternative in finding.remedy.alternatives)
    if alternatives == finding.remedy.alternatives:
        return raised
    return replace(raised, finding=replace(finding, remedy=Fix(alternatives)))


def _with_warning(alternative: Alternative, place: Element) -> Alternative:
    replaced: dict[Component, str] = {}
    for edit in alternative.edits:
        element = edit.at or place
        store = element.topic if isinstance(element, _LINKS) else element
        if not isinstance(store, _STORES):
            continue
        for row in _replacements():
            if row.field == edit.field and row.is_caused_by(edit, store):
                replaced[store] = row.resource
    text = alternative.text
    for component, resource in replaced.items():
        warning = f"This replaces the {resource} '{component.short_label}', so its data will be lost"
        text = f"{text.removesuffix('.')}. {warning} unless you migrate it first."
    return alternative.with_text(text) if replaced else alternative


@cache
def _replacements() -> list[_Replacement]:
    return [_Replacement(*row) for row in rows_of("replacing_fields.tsv")]
