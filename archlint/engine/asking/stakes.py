"""Writes the sentence after a question: what is at stake, from the finding that an ordinary answer gave."""

from __future__ import annotations

from typing import TYPE_CHECKING

from archlint.engine.asking.wording import name_at, target_at
from archlint.phrases import listed
from archlint.plugin import quantity, show
from archlint.system.elements import Call, Element, Path

if TYPE_CHECKING:
    from archlint.analysis.analyses import Analyses
    from archlint.knowledge.questions import OrdinaryAnswer
    from archlint.plugin import Finding

ONE_KEY = "One key stays in one partition, so more partitions do not help a busy key."
"""What is at stake where no limit of a partition is known."""
_MAX_NAMED_FLOWS = 3


def stake_of(answer: OrdinaryAnswer, finding: Finding, path: Path, analyses: Analyses) -> str:
    """Return the answer's sentence on what is at stake, with names and figures; "" if one of these is not known."""
    system = finding.at.system
    name = name_at(system, path)
    target = target_at(system, path)
    words = {
        "name": name,
        "target": target,
        "subject": _subject_label(finding.at),
        "finding": finding.summary,
        "threshold": _threshold_text(answer, finding) if "{threshold}" in answer.stake else "",
        "flows": _stopped_flows(finding, path, analyses) if "{flows}" in answer.stake else "",
    }
    if any(f"{{{key}}}" in answer.stake and not text for key, text in words.items()):
        return ""
    return answer.stake.format_map(words)


def threshold_of(answer: OrdinaryAnswer, finding: Finding) -> float | None:
    """Return the value at which the finding begins, for an answer that is a duration or a share; else None."""
    if answer.value[-1] not in "smh%" or "/" in answer.value or not answer.value[0].isdigit():
        return None
    for clear in finding.clears:
        if clear.field == answer.field and not isinstance(clear.value, str):
            return clear.value
    # What the finding compares grows in proportion to such an answer.
    return quantity(answer.value) / finding.exposure if finding.exposure and finding.exposure > 1 else None


def _threshold_text(answer: OrdinaryAnswer, finding: Finding) -> str:
    threshold = threshold_of(answer, finding)
    if threshold is None:
        return ""
    return show(threshold, "fraction" if answer.value.endswith("%") else "s")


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
        return "all that needs it"
    return listed(flows) if len(flows) <= _MAX_NAMED_FLOWS else f"{len(flows):,} flows"
