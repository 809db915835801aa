"""Writes the sentence after a question: what is at stake, from the finding that an ordinary answer gave."""

from __future__ import annotations

from archlint.engine.questions.example_values import unit_of
from archlint.engine.questions.examples import Stake
from archlint.engine.questions.wording import is_about_a_row, label_at, name_at, target_at, target_in_words, work_at
from archlint.plugin import quantity, show
from archlint.system.elements import Call, Element, Path
from archlint.system.naming import name_flows
lazy from archlint.analysis.analyses import Analyses
lazy from archlint.knowledge.questions import OrdinaryAnswer
lazy from archlint.plugin import Finding

ONE_KEY = Stake("Each key maps to one partition, so adding partitions doesn't help a hot key.")
"""What is at stake where no limit of a partition is known."""
ONE_PERIOD = Stake("If the key changes every period, each partition holds only one period's data.")
_ONE_ROW = "Above {threshold}, writes queue up for the row lock, no matter how large {name} is."
_EFFECT_BY_FIELD = {
    "connections.max": "it may run out of connections",
    "duration_max": "runs may overlap",
    "indexes.keys.*.hottest": "the index may have a hot partition",
    "partition_key.hottest": "you risk a hot partition",
    "processing.mean": "messages may time out and be redelivered",
    "processing.p99": "messages may time out and be redelivered",
    "retry_delay": "the task may be redelivered while it waits",
}
_MAX_NAMED_FLOWS = 3


def stake_of(answer: OrdinaryAnswer, finding: Finding, path: Path, analyses: Analyses) -> Stake:
    """Return what is at stake in a question: the answer's template, filled in from the finding that it caused.

    An answer with a `risky_side` is harmful above or below a threshold. If that is unknown, the sentence is "".
    """
    system = finding.at.system
    threshold = threshold_of(answer, finding) if answer.risky_side else None
    if answer.risky_side and threshold is None:
        return Stake("")
    placeholders = {
        "name": f"'{label_at(system, path)}'",
        "target": target_in_words(system, path),
        "work": work_at(system, path),
        "subject": f"'{_subject_label(finding.at)}'",
        "threshold": "" if threshold is None else show(threshold, unit_of(answer.value)),
        "flows": _stopped_flows(finding, path, analyses) if "{flows}" in answer.stake else "",
    }
    template = answer.stake
    effect = _EFFECT_BY_FIELD.get(answer.field, "you may get a finding")
    if answer.risky_side and is_about_a_row(system, path):
        template = _ONE_ROW
        effect = "writes may queue up for the row lock"
    sentence = template.format_map(placeholders)
    if finding.unstated == "idempotency" and answer.field != "idempotency":
        # Otherwise, answering only this question would raise a warning on a safe write.
        sentence += " For a write that is safe to repeat, also set `idempotency`."
    if answer.risky_side == "below":
        return Stake(sentence, least=threshold, effect=effect)
    return Stake(sentence, most=threshold, effect=effect)


def threshold_of(answer: OrdinaryAnswer, finding: Finding) -> float | None:
    """Return the value of the answer's field at which the finding begins, or None if it is unknown.

    Only durations have one, and answers whose `risky_side` says that they are harmful above or below a value.
    """
    if not answer.risky_side and not _is_duration(answer.value):
        return None
    # The finding may name the value that would clear it.
    for clear in finding.clears:
        if clear.field == answer.field and not isinstance(clear.value, str):
            return clear.value
    if not finding.exposure or finding.exposure <= 1 or answer.risky_side == "below":
        return None
    # The exposure is proportional to such an answer, and the finding begins at an exposure of 1.
    return quantity(answer.value) / finding.exposure


def _is_duration(value: str) -> bool:
    return value[0].isdigit() and unit_of(value) == "s"


def _subject_label(element: Element) -> str:
    """Return the label of a call's target, or else of the element's component."""
    if isinstance(element, Call) and element.target is not None:
        return element.target.label
    return element.name if element.component is None else element.component.label


def _stopped_flows(finding: Finding, path: Path, analyses: Analyses) -> str:
    """Return a phrase that names the flows which fail with the component asked about, or with its call's target."""
    system = finding.at.system
    name = target_at(system, path) if "calls" in path[2:] else name_at(system, path)
    lost = [component for component in system.components.values() if component.name == name]
    flows = [flow.name for flow in analyses.requests.stopped_flows(system.flows.values(), lost)]
    if not flows:
        return "everything that depends on it"
    return name_flows(flows) if len(flows) <= _MAX_NAMED_FLOWS else f"{len(flows):,} flows"
