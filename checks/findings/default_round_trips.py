"""Reruns distance checks with typical round-trip times between cloud regions that have no declared link."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping
from functools import wraps

from msgspec.structs import replace

from archlint.analysis.analyses import Analyses, with_typical_round_trips
from archlint.analysis.values import unless_undecided
from archlint.plugin import Element, Finding, NotApplicable, Unknown, show
from archlint.system.elements import AbsentOperand

type _Check[Subject] = Callable[[Subject, Analyses], Iterator[Finding]]


def with_default_round_trips[Subject: Element](function: _Check[Subject]) -> _Check[Subject]:
    """Decorate a check so that it tries the default round trips if the declared ones give no finding."""

    @wraps(function)
    def check_both_readings(subject: Subject, analyses: Analyses) -> Iterator[Finding]:
        findings: list[Finding] = []
        undecided = None
        try:
            findings.extend(function(subject, analyses))
        except AbsentOperand:
            raise
        except (Unknown, NotApplicable) as reason:
            undecided = reason
        findings = findings or list(_findings_by_default(function, subject, analyses))
        yield from findings
        # Defaults can reveal a problem, but can't prove there is none, so missing fields are still requested.
        if undecided is not None and (isinstance(undecided, Unknown) or not findings):
            raise undecided

    return check_both_readings


def _findings_by_default[Subject: Element](
    function: _Check[Subject], subject: Subject, analyses: Analyses
) -> Iterator[Finding]:
    """Run the check with typical round trips between cloud regions, and add that assumption to each finding."""
    with_defaults = with_typical_round_trips(analyses, subject.system)
    if with_defaults is None:
        return
    typical_analyses, round_trips = with_defaults
    with unless_undecided():
        for finding in function(subject, typical_analyses):
            yield replace(finding, assumes="; ".join(filter(None, (finding.assumes, _describe(round_trips)))))


def _describe(defaults: Mapping[tuple[str, str], float]) -> str:
    if not defaults:
        return ""
    override = "set `topology.links` to use your own"
    if len(defaults) > 1:
        return f"typical round-trip times between cloud regions ({override})"
    (one, other), seconds = next(iter(defaults.items()))
    return f"a typical round trip of {show(seconds, 's')} between '{one}' and '{other}' ({override})"
