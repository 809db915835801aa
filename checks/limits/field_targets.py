"""Finds the value of a field that meets all documented limits on it, not just the one that is reported."""

from __future__ import annotations

from archlint.analysis.analyses import Analyses
from archlint.analysis.limits.comparison import Breach
from archlint.checks.fixes.partition_counts import enough_partitions
from archlint.plugin import Topic, given


def with_field_target(breach: Breach, analyses: Analyses) -> Breach:
    """Return the breach with the value to advise for its field, if a single field decides the figure."""
    if not _bounds_field_of(breach, breach):
        return breach
    comparison = given(analyses.measures.compare(breach.subject.component))
    tightest = (other.tightest for other in comparison.breaches)
    others = [other for other in (*comparison.compared, *tightest) if _bounds_field_of(other, breach)]
    values = [given(other.measured.relation).at(other.bound.amount * other.target) for other in (breach, *others)]
    figure = breach.measured
    if not given(figure.relation).inverse:
        return breach._replace(field_target=min((value for value in values if value > 0), default=None))
    if isinstance(figure.at, Topic) and figure.field == "partitions":
        return breach._replace(field_target=enough_partitions(figure.at, max(values), analyses))
    return breach._replace(field_target=max(values))


def _bounds_field_of(other: Breach, breach: Breach) -> bool:
    """Return whether `other` is a maximum that pushes the breach's field in the same direction."""
    figure = other.measured
    if figure.relation is None or not figure.relation.factor or not other.bound.amount:
        return False
    is_same_field = figure.at is breach.measured.at and figure.field == breach.measured.field
    is_same_direction = figure.relation.inverse == given(breach.measured.relation).inverse
    return is_same_field and is_same_direction and other.bound.limit.direction == "max"
