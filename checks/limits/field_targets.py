"""Finds the value of a field that meets all documented limits on it, not just the one that is reported."""

from __future__ import annotations

from archlint.analysis.analyses import Analyses
from archlint.analysis.limits.comparison import Breach
from archlint.plugin import Topic, given
lazy from archlint.checks.fixes.partition_counts import enough_partitions


def with_field_target(breach: Breach, analyses: Analyses) -> Breach:
    """Return the breach with the value to advise for its field, if a single field decides the usage."""
    # Comparing the breach with itself tests whether it is a maximum that a single field controls.
    if not _bounds_field_of(breach, breach):
        return breach
    comparison = given(analyses.measures.compare(breach.subject.component))
    tightest = (other.tightest for other in comparison.breaches)
    others = [other for other in (*comparison.compared, *tightest) if _bounds_field_of(other, breach)]
    values = [given(other.measured.relation).at(other.bound.amount * other.target) for other in (breach, *others)]
    measured = breach.measured
    # Usage normally grows with the field, so the lowest value meets all limits. If it is inverse, the highest does.
    if not given(measured.relation).inverse:
        return breach._replace(field_target=min((value for value in values if value > 0), default=None))
    if isinstance(measured.at, Topic) and measured.field == "partitions":
        return breach._replace(field_target=enough_partitions(measured.at, max(values), analyses))
    return breach._replace(field_target=max(values))


def _bounds_field_of(other: Breach, breach: Breach) -> bool:
    """Return whether `other` is a maximum that pushes the breach's field in the same direction."""
    measured = other.measured
    if measured.relation is None or not measured.relation.factor or not other.bound.amount:
        return False
    is_same_field = measured.at is breach.measured.at and measured.field == breach.measured.field
    is_same_direction = measured.relation.inverse == given(breach.measured.relation).inverse
    return is_same_field and is_same_direction and other.bound.limit.direction == "max"
