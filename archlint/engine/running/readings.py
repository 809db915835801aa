"""The one rule for facts that can be read in two ways. The checks run on both readings.

| the readings                     | the result                                               |
|----------------------------------|----------------------------------------------------------|
| both pass                        | nothing                                                  |
| both fail                        | the full severity, with the lower value                  |
| one fails, given declared values | a warning with both values, and the line that settles it |
| one fails, but only on a guess   | an info finding, and the first question                  |

A default counts as a declared value, so it may raise a warning. A check that compares two readings by itself follows
the same rule: it sets `Finding.assumes` if only one of them fails.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable, Hashable, Sequence

from msgspec.structs import replace

from archlint.analysis.formulas.thresholds import exceeds
from archlint.engine.running.outcomes import Outcomes, Raised
from archlint.engine.running.subsumption import place_of
from archlint.engine.running.worse import Effect, Size, is_worse
from archlint.plugin import ERROR, INFO, WARNING, Clear, Element, Finding, Severity, stated
from archlint.system.elements import Path


def finding_key_for(*runs: Sequence[Raised]) -> Callable[[Raised], Hashable]:
    """Return a key function that finds the same finding in each of these runs."""
    repeated = {risk for run in runs for risk, count in Counter(map(_risk_of, run)).items() if count > 1}

    def finding_key(raised: Raised) -> Hashable:
        risk = _risk_of(raised)
        # A subject's only finding may move to another field with more load. Several differ by their places.
        if risk not in repeated:
            return risk
        return risk, place_of(raised.finding.at), raised.finding.field, *map(place_of, raised.finding.concerns)

    return finding_key


def _risk_of(raised: Raised) -> tuple[str, Element, str]:
    # Both readings share their elements, so this saves formatting the route in `Raised.identity`.
    return raised.check.code, raised.subject, raised.finding.key


def only_in_harsher_reading(mild: Outcomes, harsh: Outcomes) -> list[Raised]:
    """Return the findings that are new or worse in the `harsh` run, which assumes more load than `mild`."""
    finding_key = finding_key_for(mild.raised, harsh.raised)
    # A warning that something is nearly full must not hide that it may be overloaded.
    overloaded = {finding_key(raised) for raised in harsh.raised if _is_over_limit(raised)}
    standing = [raised for raised in mild.raised if _is_over_limit(raised) or finding_key(raised) not in overloaded]
    return added_by_reading(harsh.raised, standing, at_most=WARNING)


def with_harsher_reading(mild: Outcomes, harsh: Outcomes, explained: list[Raised]) -> Outcomes:
    """Merge a run that assumes more load (`harsh`) into the outcomes for the known load (`mild`).

    `explained` are the findings to add. Each names its assumption, which makes it a warning at most. Existing findings
    get the fix for the higher load.
    """
    return merge_findings(_size_remedies_for_higher_load(mild, harsh.raised), explained, harsh)


def with_assumption(finding: Finding, assumes: str) -> Finding:
    if finding.assumes:
        assumes = f"{finding.assumes}. Also assumes {assumes}"
    return replace(finding, assumes=assumes)


def lowered_for_guess(raised: Raised, without_guess: Severity | None, guess: Path | None) -> Raised:
    """Lower the finding to the severity `without_guess`, or to info if it only exists with the guessed value.

    If that silences a warning or an error, record the path of the `guess`, so that the user is asked about it first.
    """
    severity = without_guess or INFO
    is_silenced = severity == INFO and raised.severity > INFO
    finding = replace(raised.finding, severity=severity, clears=())
    return replace(raised, finding=finding, deciding_guess=guess if is_silenced else None)


def added_by_reading(candidates: Sequence[Raised], known: Sequence[Raised], at_most: Severity = ERROR) -> list[Raised]:
    """Return the findings of a run under another load that are new, or worse than the `known` ones.

    Their severity counts only up to `at_most`. Questions are left out.
    """

    def is_more_harmful(now: Raised, before: Raised) -> bool:
        return is_worse(_size(now, at_most), _size(before), tolerance=1)

    findings = [raised for raised in candidates if not raised.finding.question]
    # `Effect` compares with the last earlier finding of a risk, so put the worst one last.
    before = sorted((raised for raised in known if not raised.finding.question), key=_size)
    return Effect(findings, lambda: before, is_more_harmful, finding_key_for(candidates, known)).new_or_worse()


def merge_findings(outcomes: Outcomes, new: list[Raised], rerun: Outcomes) -> Outcomes:
    """Return the outcomes with the new findings, whose subjects now count as evaluated, and the rerun's faults."""
    finding_key = finding_key_for(outcomes.raised, rerun.raised)
    replaced = set(map(finding_key, new))
    earlier = {finding_key(raised): raised for raised in outcomes.raised} if new else {}
    new = [_with_clears_for_both(raised, earlier.get(finding_key(raised))) for raised in new]
    evaluated = {(raised.check.code, raised.subject) for raised in new}
    merged = replace(
        outcomes,
        raised=[*(raised for raised in outcomes.raised if finding_key(raised) not in replaced), *new],
        faults=[*outcomes.faults, *rerun.faults],
        unknown=outcomes.unknown.copy(),
        fired_in=outcomes.fired_in.copy(),
    )
    if not new:
        return merged
    # Move the subjects of the new findings from "not evaluated" to the count of those with findings.
    for (code, fields), subjects in outcomes.unknown.items():
        merged.fired_in.update(subject.system for subject in subjects if (code, subject) in evaluated)
        merged.unknown[code, fields] = [subject for subject in subjects if (code, subject) not in evaluated]
        if not merged.unknown[code, fields]:
            del merged.unknown[code, fields]
    return merged


def _with_clears_for_both(raised: Raised, replaced: Raised | None) -> Raised:
    """Return the finding with values that also clear the one it replaces, which would otherwise reappear."""
    if replaced is None:
        return raised
    clears = (_clear_for_both(clear, replaced) for clear in raised.finding.clears)
    return replace(raised, finding=replace(raised.finding, clears=tuple(filter(None, clears))))


def _clear_for_both(clear: Clear, replaced: Raised) -> Clear | None:
    """Return the larger of both findings' changes to a field, or None if it can't clear the replaced finding."""
    if replaced.severity < clear.severity:
        return clear  # the replaced finding is already below the severity that this value clears
    same_field = [other for other in replaced.finding.clears if (other.at, other.field) == (clear.at, clear.field)]
    if not same_field:
        return None
    declared = stated((clear.at or replaced.finding.at).spec, clear.field)
    if isinstance(clear.value, str) or not isinstance(declared, float | int):
        return clear
    # The value furthest from the declared one clears both findings.
    return max([clear, *same_field], key=lambda candidate: abs(float(candidate.value) - declared))


def _size(raised: Raised, at_most: Severity = ERROR) -> Size:
    """Return a size that compares harm instead of exposure, because a harsher reading always has more exposure."""
    harm = raised.check.harm if raised.finding.harm is None else raised.finding.harm
    return Size(min(raised.severity, at_most), harm)


def _is_over_limit(raised: Raised) -> bool:
    return raised.severity == ERROR or exceeds(raised.finding.exposure or 0.0, 1.0)


def _size_remedies_for_higher_load(outcomes: Outcomes, rerun: list[Raised]) -> Outcomes:
    """Return the outcomes with the remedy from a run with more load, where the exposure is higher in that run.

    A remedy or a value of `clears` for the known load alone would leave a warning.
    """
    finding_key = finding_key_for(outcomes.raised, rerun)
    by_key = {finding_key(raised): raised.finding for raised in rerun}

    def with_higher_remedy(raised: Raised) -> Raised:
        higher = by_key.get(finding_key(raised))
        if higher is None or (higher.exposure or 0) <= (raised.finding.exposure or 0):
            return raised
        clears = tuple(clear for clear in raised.finding.clears if clear.severity > WARNING)
        return replace(raised, finding=replace(raised.finding, remedy=higher.remedy, clears=clears))

    return replace(outcomes, raised=list(map(with_higher_remedy, outcomes.raised)))
