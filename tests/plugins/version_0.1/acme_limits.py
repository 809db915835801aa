"""Documented limits, as a plug-in of version 0.1 asks for them."""

from archlint.analysis.measured import Measured
from archlint.checks.limit_findings import limit_in_words, says

from archlint.analysis.analyses import Analyses
from archlint.analysis.limits import Judged
from archlint.common.records import dataclass
from archlint.plugin import (
    WARNING,
    Component,
    Datastore,
    Evidence,
    Finding,
    Iterator,
    NotApplicable,
    Options,
    check,
    show,
)


@dataclass(frozen=True, slots=True)
class Share(Options):
    most: float = 0.5


@check("ACL010", "half-of-a-limit", severity=WARNING, options=Share)
def half_of_a_limit(component: Component, analyses: Analyses, options: Share) -> Iterator[Finding]:
    """A component uses more than half of what its technology allows."""
    judged = analyses.measures.judge(component)
    if not isinstance(judged, Judged):
        raise NotApplicable
    for breach in judged.held:
        if breach.exposure > options.most:
            assert limit_in_words(breach)
            assert says(breach)
            yield Finding(
                at=breach.measured.at,
                field=breach.measured.field,
                message=f"{component.name}: {show(breach.measured.value)} of {show(breach.bound.amount)}",
                exposure=breach.exposure,
                evidence=(Evidence("limit", breach.bound.amount),),
                key=breach.bound.limit.name,
            )


@check("ACL011", "many-connections", severity=WARNING)
def many_connections(store: Datastore, analyses: Analyses) -> Iterator[Finding]:
    """The callers of a store may open more than 100 connections."""
    for found in analyses.measures.of(store, "connections"):
        if isinstance(found, Measured) and found.value > 100:
            assert found.says.count("{}") == 1
            subject = analyses.measures.subject(store)
            assert subject.analyses.today == analyses.today
            pool = "" if found.knob is None else f", 100 with {found.field} {found.knob.at(100):g}"
            yield Finding(at=found.at, field=found.field, message=f"{store.name}: {found.value:g}{pool}")
