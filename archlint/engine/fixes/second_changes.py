"""Rewrites a Fix after its trial: removes an impossible alternative, or adds one sentence."""

from __future__ import annotations

import re
from collections.abc import Sequence

from archlint.engine.advised_values import add_to_alternative, advised_values_by_alternative, split_alternatives
from archlint.engine.fixes.budgets import HARD_LIMIT, PURPOSES
from archlint.engine.results import AdvisedValue, ReportedFinding, TriedFix

_END_OF_CLAUSE = re.compile(r"[.;](?: |$)")
MAX_NAMED_CHANGES = 3
"""The most changes that the added sentence names."""


def complete_fix(finding: ReportedFinding, added: Sequence[ReportedFinding]) -> TriedFix:
    """Return the finding's Fix, rewritten for the risks that its first values add (given most urgent first).

    If these values break a hard limit, their alternative is removed. Otherwise a sentence names what else to change.
    """
    values = advised_values_by_alternative(finding)[0]
    number = values[0].alternative
    paths = {value.path for value in values}
    limit = next((risk for risk in added if risk.code == HARD_LIMIT and risk.path in paths), None)
    if limit is not None:
        remedy = _without_alternative(finding.remedy, number) or _no_value_fits(limit)
        others = tuple(value for value in finding.advised if value not in values)
        return TriedFix(finding.fingerprint, remedy, others)
    remedy = add_to_alternative(finding.remedy, number, _second_change(added, values))
    return TriedFix(finding.fingerprint, remedy, tuple(finding.advised))


def _without_alternative(remedy: str, number: int) -> str:
    """Return the remedy without the alternative of this number, or "" if it was the only one."""
    texts = split_alternatives(remedy)
    del texts[number]
    rest = ". Or ".join(text.removesuffix(".") for text in texts)
    return rest and f"{rest[0].upper()}{rest[1:]}."


def _no_value_fits(limit: ReportedFinding) -> str:
    """Return the remedy for the case that every sufficient value breaks this hard limit."""
    return f"Lower the need, or use another technology. No value is high enough: {limit.summary} ({limit.selector})."


def _second_change(added: Sequence[ReportedFinding], applied: Sequence[AdvisedValue]) -> str:
    """Return one sentence on what else to change, for the most urgent added risk and others of the same purpose."""
    most_urgent = added[0]
    if not _instruction(most_urgent, applied):
        return f"That adds another risk: {most_urgent.summary or most_urgent.name} ({most_urgent.selector})."
    purpose = _purpose(most_urgent)
    changes = [
        f"{instruction} ({_reference(risk)})"
        for risk in added
        if _purpose(risk) == purpose and (instruction := _instruction(risk, applied))
    ]
    return f"{purpose}, also {' and '.join(changes[:MAX_NAMED_CHANGES])}."


def _purpose(risk: ReportedFinding) -> str:
    """Return the start of the sentence for a risk, such as "To stay within the connection limit"."""
    return PURPOSES[risk.code].format(summary=risk.summary or risk.name)


def _instruction(risk: ReportedFinding, applied: Sequence[AdvisedValue]) -> str:
    """Return the first clause of the risk's first alternative that reverts none of the applied values, or ""."""
    changed = {value.path for value in applied}
    reverting = {value.alternative for value in risk.advised if value.path in changed}
    for number, text in enumerate(split_alternatives(risk.remedy)):
        if number not in reverting:
            clause = _END_OF_CLAUSE.split(text)[0]
            return clause[:1].lower() + clause[1:]
    return ""


def _reference(risk: ReportedFinding) -> str:
    """Return the risk's code. If the value to change is in a deployment file, put that file and line before it."""
    place = next((value.place for value in risk.advised if value.alternative == 0), "")
    return f"{place}, {risk.selector}" if place else risk.selector
