"""Finds the configured values that a hard limit caps, such as the `timeout` of a function.

Measures say what a system uses. These values say what it is set to allow, and can exceed a limit without any load.
"""

from __future__ import annotations

import math
from collections.abc import Iterator, Sequence

from archlint.analysis.limits.figures import Figure, Relation, Subject
from archlint.analysis.limits.stated_limits import configured, setting_that_allows
from archlint.system.elements import Broker, Component, Job, Network, Service, Topic, stated
lazy from archlint.knowledge.technology import Limit, Technology

CONFIGURED = "configured"
"""The `means` key for configured values. A setting's `relation` converts an amount to a bare number for its key."""
CONFIGURED_OPTION = "configured_option"
"""The meaning for an option that shares its setting with others, as in a command line."""

ENDED_BY_TIMEOUT: dict[str | None, tuple[type[Component], ...]] = {
    "background_time": (Job,),
    "execution_time": (Service, Job),
    "request_time": (Service, Network),
    "upstream_wait": (Service, Network),
}
"""The measures of time that a component's `timeout` also bounds, each with the kinds of component."""


def capped_by(hard_limit: Limit, limits: Sequence[Limit]) -> tuple[Limit, ...]:
    """Return the configurable limits that a hard limit caps: itself, and defaults and quotas on the same measure."""
    capped = []
    if hard_limit.measure:
        capped = [limit for limit in limits if limit.raisable and limit.measure == hard_limit.measure]
    # A movable limit doesn't cap its own setting, because that setting lifts or multiplies it.
    if not hard_limit.movable:
        capped.append(hard_limit)
    return tuple(limit for limit in capped if limit.key and limit.lifted_by is None)


def exceeds_a_cap(value: object, key: str, technology: Technology) -> bool:
    """Return whether the value is above a hard limit on the key, in at least one mode or plan."""
    for cap in technology.limits:
        if cap.kind != "hard":
            continue
        for limit in capped_by(cap, technology.limits):
            amount = configured(value, limit) if key in (limit.key, *limit.also) else None
            if amount is not None and cap.amount < amount < math.inf:
                return True
    return False


def configured_values(subject: Subject, measure: str | None, capped: Sequence[Limit]) -> Iterator[Figure]:
    """Yield the subject's `timeout` if it bounds the measure, and each value that it sets for the `capped` limits."""
    if isinstance(subject.component, ENDED_BY_TIMEOUT.get(measure, ())):
        yield from _timeout(subject.component, measure)
    for limit in capped:
        field = subject.fields.get(limit.key or "")
        if field is not None:
            yield from _field_value(subject.component, field)
        if limit.raisable:
            yield from _field_value(subject.component, f"limits.{limit.id}")
        if not _is_inherited_by_topics(subject.component, field):
            yield from _setting_values(subject, limit)


def _timeout(component: Component, measure: str | None) -> Iterator[Figure]:
    """Yield the component's `timeout`. For a limit on request time, only if the component gets requests."""
    if measure != "request_time":
        yield from _field_value(component, "timeout")
    elif isinstance(component, Network) or component.entered_by or component.incoming_calls:
        # The platform's router enforces this limit. A longer timeout deploys, but the caller is gone when it fires.
        yield from (measured._replace(certain=False) for measured in _field_value(component, "timeout"))


def _field_value(component: Component, field: str) -> Iterator[Figure]:
    value = stated(component.as_written, field)
    if isinstance(value, int | float) and math.isfinite(value):
        yield Figure(float(value), component, field, CONFIGURED, of=(field,))


def _is_inherited_by_topics(component: Component, field: str | None) -> bool:
    """Return whether the component is a broker whose topics have this field, so that they are compared instead."""
    if field is None or not isinstance(component, Broker):
        return False
    return any(stated(topic.spec, field) is not None for topic in component.topics.values())


def _setting_values(subject: Subject, limit: Limit) -> Iterator[Figure]:
    """Yield the amount that each setting of the limit's key allows. Values that mean "no limit" are skipped."""
    for owner in _setting_owners(subject.component):
        settings = subject.others.settings_by_key(owner, subject.technology)
        for setting in (settings[key] for key in (limit.key, *limit.also) if key and key in settings):
            amount = configured(setting.value, limit, setting.unit)
            if amount is None or math.isinf(amount):
                continue
            # The value is one option inside a longer setting, such as a command line.
            if stated(owner.spec, "settings")[setting.key] != setting.value:
                yield Figure(amount, owner, setting.field, CONFIGURED_OPTION, of=(str(limit.key),))
                continue
            in_written_unit = limit._replace(key_unit=setting.unit or limit.key_unit)
            written_per_canonical_unit = setting_that_allows(in_written_unit, amount=1.0)
            relation = Relation(factor=1 / written_per_canonical_unit)
            yield Figure(amount, owner, setting.field, CONFIGURED, of=(setting.key,), relation=relation)


def _setting_owners(component: Component) -> Iterator[Component]:
    """Yield the component and, for a topic, its consumers. Each consumer counts at only one topic of a broker."""
    yield component
    for consume in component.consumers if isinstance(component, Topic) else ():
        on_broker = (other for other in consume.consumer.consumes if other.topic and other.topic.host is component.host)
        if next(on_broker, None) is consume:
            yield consume.consumer
