"""Writes the finding about a message that is too large, with all limits that reject it, the smallest first."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from archlint.analysis.limits.comparison import Breach
from archlint.checks.findings.assumed_defaults import default_trait_if
from archlint.checks.limits.limit_findings import (
    SEND_A_REFERENCE,
    advise_larger_plan,
    allowed,
    assumed_default,
    bare_value,
    can_be_raised,
    clear_by_raising,
    describe_consequence,
    evidence_of,
    field_of,
    figure_of,
    how_to_raise,
    is_plain_default,
    limit_name,
    note_on_plan,
    raised_together,
    severity_of,
    source_of,
    target_of,
    use,
    written_size,
)
from archlint.fix import capitalised
from archlint.plugin import Clear, Evidence, Finding, Remedy, edit, either


def finding_of(breaches: Sequence[Breach]) -> Finding:
    """Return one finding for all limits that a message exceeds. `breaches` is not empty."""
    breach = breaches[0]
    severity = max(severity_of(other) for other in breaches)
    further_limits = "".join(f". In addition, {_describe_further_limit(other)}" for other in breaches[1:])
    size = figure_of(breach, breach.measured.value)
    limit = bare_value(breach, breach.bound.amount)
    name = breach.subject.component.label
    are_defaults = all(map(assumed_default, breaches))
    return Finding(
        at=breach.measured.at,
        field=field_of(breach),
        severity=severity,
        message=f"{use(breach)}, but {allowed(breach)}{describe_consequence(breach)}{further_limits}",
        source=source_of(breach.bound),
        summary=f"{size} messages exceed the {limit} limit of '{name}'",
        exposure=breach.exposure,
        evidence=(*evidence_of(breach), *_limit_evidence(breaches[1:])),
        formula=breach.measured.formula,
        clears=tuple(_message_size_clears(breaches)),
        remedy=_message_size_remedy(breaches),
        explains=_replaced_limit_names(breaches),
        key=breach.bound.limit.name,
        assumes=assumed_default(breach) if are_defaults else "",
        traits=default_trait_if(are_defaults and is_plain_default(breach)),
    )


def _describe_further_limit(breach: Breach) -> str:
    limit = breach.bound.limit
    stated_field = breach.bound.said
    qualifier = "" if stated_field or limit.kind == "hard" else " by default"
    amount = figure_of(breach, breach.bound.amount) + qualifier
    if setting := stated_field or limit.key:
        return f"`{setting}` allows at most {amount}"
    return f"{breach.subject.technology.name} limits {limit.id.replace('_', ' ')} to {amount}"


def _limit_evidence(breaches: Sequence[Breach]) -> Iterator[Evidence]:
    for breach in breaches:
        yield Evidence(f"{breach.bound.limit.id} {limit_name(breach.bound)}", breach.bound.amount, "B")


def _replaced_limit_names(breaches: Sequence[Breach]) -> tuple[str, ...]:
    """Return the names of all limits on the same measure, exceeded or not."""
    # The general checks may have reported any of them.
    breach = breaches[0]
    measure = breach.bound.limit.measure
    return tuple(dict.fromkeys(limit.name for limit in breach.subject.technology.limits if limit.measure == measure))


def _message_size_remedy(breaches: Sequence[Breach]) -> Remedy:
    """Return advice to send smaller messages or to raise the limits, the latter first if all are configurable."""
    tightest = min(raised_together(breaches[0]), key=lambda breach: breach.bound.amount)
    field = tightest.measured.field
    max_size = edit(field, target_of(tightest)) + f" (`{field}`)" if field else target_of(tightest)
    send_less = f"{SEND_A_REFERENCE}, so each message is at most " + max_size
    if higher_limits := _advise_higher_limits(breaches):
        is_configurable = all(map(can_be_raised, breaches))
        return either(capitalised(higher_limits), send_less) if is_configurable else either(send_less, higher_limits)
    return either(send_less) + note_on_plan(tightest)


def _advise_higher_limits(breaches: Sequence[Breach]) -> Remedy:
    """Return the advice to raise all limits that reject the message, or "" if one of them cannot be raised."""
    first = breaches[0]
    limit = first.bound.limit
    # A single limit may also be lifted by switching a feature on, by a larger plan or by a quota request.
    if len(breaches) == 1:
        if limit.lifted_by is not None:
            code_change = "stream the response, and " if limit.key == "stream" else ""
            return code_change + how_to_raise(first)
        if larger_plan := advise_larger_plan(first):
            return larger_plan
        if limit.kind == "quota" and can_be_raised(first):
            return how_to_raise(first)
    all_have_settings = all(breach.bound.limit.key and can_be_raised(breach) for breach in breaches)
    return how_to_raise(first) if all_have_settings else ""


def _message_size_clears(breaches: Sequence[Breach]) -> Iterator[Clear]:
    """Yield the size that would fit, and the raised limit if only one limit is exceeded."""
    breach = breaches[0]
    measured = breach.measured
    target_utilisation = breach.aim
    size_formula = measured.relation  # how the message size follows from the declared field
    if size_formula is not None and measured.field and not measured.missing:
        size = size_formula.at(breach.bound.amount * target_utilisation)
        yield Clear(measured.field, size, written_size(size), severity_of(breach), measured.at)

    is_default_limit = not breach.bound.said
    is_only_limit = len(breaches) == 1 and len(raised_together(breach)) == 1
    can_raise_alone = is_only_limit and breach.bound.limit.raisable and is_default_limit
    if can_raise_alone and not measured.missing and can_be_raised(breach):
        yield clear_by_raising(breach, measured.value / target_utilisation)
