"""Computes how much arrives in a day or a month, which is what free plans limit.

archlint/knowledge/measures.py defines the measures.
"""

from __future__ import annotations

from archlint.analysis.limits.figures import Figure, Found, MeasureTable, Subject
from archlint.analysis.limits.measures.providers import provider_requests_per_day
from archlint.analysis.limits.measures.services import request_rate
from archlint.analysis.limits.measures.stores import read_rate, write_rate
from archlint.analysis.limits.measures.topics import topic_message_rate
from archlint.analysis.values import Known, Unknown
from archlint.common.time_units import DAY
from archlint.system.elements import Cache, Datastore, External, Service, Topic

_DAYS_OF_A_MONTH = 30


def _per_day(subject: Subject, things: str, mean: Known[float] | Unknown, at_peak: Found) -> Found:
    """Yield the daily count of `things` at the mean rate, or at the peak rate if the mean is unknown."""
    if isinstance(mean, Known):
        yield Figure(mean.value * DAY, subject.component, None, "per_day", formula=f"mean {things} x 24h")
        return
    for rate in at_peak:
        if isinstance(rate, Unknown):
            yield rate
            continue
        yield Figure(
            rate.value * DAY, subject.component, None, "per_day", formula=f"{things} at peak x 24h",
            missing=rate.missing, certain=False, assumes="the peak lasts all day",
        )  # fmt: skip


def writes_per_day(subject: Subject) -> Found:
    return _per_day(subject, "writes", subject.load.mean_part(subject.component, "writes"), write_rate(subject))


def reads_per_day(subject: Subject) -> Found:
    return _per_day(subject, "reads", subject.load.mean_part(subject.component, "reads"), read_rate(subject))


def messages_per_day(subject: Subject) -> Found:
    return _per_day(subject, "messages", subject.load.mean_of(subject.component), topic_message_rate(subject))


def requests_per_day(subject: Subject) -> Found:
    component = subject.component
    if isinstance(component, External):
        yield from provider_requests_per_day(subject)
        return
    if isinstance(component, Service) and not (component.entered_by or component.incoming_calls or component.spec.load):
        return  # a platform, whose services are measured separately, or a consumer, which gets batches
    yield from _per_day(subject, "requests", subject.load.mean_of(component), request_rate(subject))


def requests_per_month(subject: Subject) -> Found:
    for daily in requests_per_day(subject):
        if isinstance(daily, Unknown):
            yield daily
            continue
        formula = f"{daily.formula} x {_DAYS_OF_A_MONTH}"
        yield daily._replace(value=daily.value * _DAYS_OF_A_MONTH, means="per_month", formula=formula)


_STORES = (Datastore, Cache, External)
"""People list a store that a provider runs under `externals` too."""

PERIOD_MEASURES: MeasureTable = {
    "messages_per_day": ((Topic,), messages_per_day),
    "reads_per_day": (_STORES, reads_per_day),
    "requests_per_day": ((Service, *_STORES), requests_per_day),
    "requests_per_month": ((Service, *_STORES), requests_per_month),
    "writes_per_day": (_STORES, writes_per_day),
}
"""For each measure: the kinds of component that have it, and the function that computes it."""
