"""Rewrites a Fix after its trial: removes an impossible alternative, or adds what else to change."""

from __future__ import annotations

from collections.abc import Callable, Sequence

from msgspec.structs import replace

from archlint.engine.findings.results import AdvisedValue, ReportedAlternative, ReportedFinding, with_sentence
from archlint.manifest.field_paths import item_of, parent_of

MAX_NAMED_CHANGES = 3
"""The most changes that the added sentences name."""


TryValues = Callable[[Sequence[AdvisedValue]], list[ReportedFinding] | None]
"""Returns the risks that values add, the most urgent first, or None if no budget is left."""


def complete_fix(
    finding: ReportedFinding,
    tried: ReportedAlternative,
    added: Sequence[ReportedFinding],
    run: TryValues,
    of_all_fixes: Sequence[ReportedFinding],
) -> tuple[ReportedAlternative, ...]:
    """Return the finding's alternatives with what else must change for the risks that the tried one adds.

    A second change is tried too: more replicas for a lost zone open more connections. `of_all_fixes` has the risks
    that the report's fixes add together.
    """
    alternatives = _for_added_risks(finding.alternatives, tried, added)
    number = finding.alternatives.index(tried)
    was_removed = len(alternatives) < len(finding.alternatives)
    if was_removed:  # its values break a hard limit
        return alternatives
    completed = alternatives[number]
    has_second_change = len(completed.values) > len(tried.values)
    if not has_second_change:
        return alternatives

    already_named = {risk.fingerprint for risk in added[:MAX_NAMED_CHANGES]}
    further_risks = [risk for risk in run(completed.values) or () if risk.fingerprint not in already_named]
    if further_risks:
        return _for_added_risks(alternatives, completed, further_risks)
    together = {risk.fingerprint: risk.exposure or 0.0 for risk in of_all_fixes}
    if any(together.get(risk.fingerprint, 0.0) > risk.exposure for risk in added if risk.exposure):
        return with_sentence(alternatives, number, "Other fixes use the same limit, so check again after each one.")
    return alternatives


def _for_added_risks(
    fix: Sequence[ReportedAlternative], tried: ReportedAlternative, added: Sequence[ReportedFinding]
) -> tuple[ReportedAlternative, ...]:
    """Return the alternatives, rewritten for the risks that the tried one adds (given most urgent first).

    If its values break a hard limit, it is removed. Otherwise a sentence names what else to change.
    """
    alternatives = list(fix)
    paths = {value.path for value in tried.values}
    limit = next((risk for risk in added if risk.limit_kind == "hard" and risk.path in paths), None)
    if limit is not None:
        alternatives.remove(tried)
        return _as_sentences(alternatives) or (ReportedAlternative(_no_value_fits(limit), is_manual=True),)
    number = alternatives.index(tried)
    sentence, changes = _second_change(added, tried.values)
    for change in changes:
        tried = replace(tried, values=(*tried.values, *change.edits)).with_precautions(change.precautions)
    alternatives[number] = tried
    return with_sentence(alternatives, number, sentence)


def _as_sentences(alternatives: Sequence[ReportedAlternative]) -> tuple[ReportedAlternative, ...]:
    """Return the alternatives, each with a period, and the first with a capital letter."""
    texts = [f"{alternative.text.removesuffix('.')}." for alternative in alternatives]
    texts[:1] = [text[:1].upper() + text[1:] for text in texts[:1]]
    return tuple(
        replace(alternative, text=text, is_fragment=False)
        for alternative, text in zip(alternatives, texts, strict=True)
    )


def _no_value_fits(limit: ReportedFinding) -> str:
    """Return the remedy for the case that every sufficient value breaks this hard limit."""
    return (
        f"Reduce the demand or use another technology. Any sufficient value hits a hard limit: "
        f"{limit.summary} ({limit.selector})."
    )


def _second_change(
    added: Sequence[ReportedFinding], applied: Sequence[AdvisedValue]
) -> tuple[str, list[ReportedAlternative]]:
    """Return the sentences on what else to change for the most urgent risks, one for each purpose, and their fixes."""
    most_urgent = added[0]
    if _compatible_alternative(most_urgent, applied) is None:
        return f"This introduces another risk: {most_urgent.summary or most_urgent.name} ({most_urgent.selector}).", []
    ways = [(risk, way) for risk in added if (way := _compatible_alternative(risk, applied))][:MAX_NAMED_CHANGES]
    changes: dict[str, list[str]] = {}
    for risk, way in ways:
        changes.setdefault(_purpose(risk), []).append(f"{way.first_clause} ({_reference(risk)})")
    sentences = (f"{purpose}, also {' and '.join(clauses)}." for purpose, clauses in changes.items())
    return " ".join(sentences), [way for _, way in ways]


def _purpose(risk: ReportedFinding) -> str:
    """Return the start of the sentence for a risk, such as "To stay within the connection limit"."""
    return risk.purpose.replace("{summary}", risk.summary or risk.name)


def _compatible_alternative(risk: ReportedFinding, applied: Sequence[AdvisedValue]) -> ReportedAlternative | None:
    """Return the risk's first alternative that reverts none of the applied values."""
    for way in risk.alternatives:
        if not any(_reverts(value, earlier) for value in way.values for earlier in applied):
            return way
    return None


def _reverts(value: AdvisedValue, earlier: AdvisedValue) -> bool:
    """Return whether the value undoes the earlier one. A minimum within a new maximum doesn't."""
    if _what_it_sets(value) != _what_it_sets(earlier):
        return False
    are_bounds = value.path.endswith(".replicas.min") and earlier.path.endswith(".replicas.max")
    if are_bounds and value.value.isdecimal() and earlier.value.isdecimal():
        return int(value.value) > int(earlier.value)
    return True


def _what_it_sets(value: AdvisedValue) -> str:
    """Return the value's path, with all of a service's instance counts mapped to its `replicas`.

    These counts conflict with each other: lowering a consumer's `instances` undoes raising `replicas`.
    """
    if value.path.endswith((".replicas.min", ".replicas.max")):
        return parent_of(value.path)
    consumer = item_of(value.path, ("consumes",))
    if consumer is not None and consumer.below == "instances":
        service = parent_of(parent_of(value.path))
        return f"{service}.replicas"
    return value.path


def _reference(risk: ReportedFinding) -> str:
    """Return the risk's code. If the value to change is in a deployment file, put that file and line before it."""
    place = next((value.place for value in risk.alternatives[0].values), "")
    return f"{place}, {risk.selector}" if place else risk.selector
