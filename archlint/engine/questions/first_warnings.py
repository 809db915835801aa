"""Moves the threshold of a question to the value at which the first warning begins.

A threshold says where something is full. Other checks warn sooner: of too little reserve, or of an uneven load.
So each threshold is tried again, with an answer that is just on its safe side.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping

from msgspec.structs import replace

from archlint.analysis.formulas.thresholds import NEAR, at_least, at_most
from archlint.engine.findings.places import concrete_path
from archlint.engine.questions.attribution import answers_behind
from archlint.engine.questions.example_values import unit_of
from archlint.engine.questions.examples import Stake
from archlint.plugin import INFO, Check, Trait, quantity
lazy from archlint.engine.questions.gaps import CandidateAnswer
lazy from archlint.engine.running.outcomes import Raised
lazy from archlint.system.elements import Path

_MOST_TRIALS = 2
"""One warning can replace another that begins even sooner."""
_SAFETY_FACTOR = 1.02
"""The factor by which the answer stays away from its threshold."""


def may_warn_sooner(check: Check) -> bool:
    """Return whether the check warns before a limit is reached: of low headroom, or of an uneven load."""
    return check.limit_kind == "near" or Trait.MARGIN in check.traits or Trait.PARTITION_LOAD in check.traits


def first_warnings(
    candidate: CandidateAnswer,
    stakes: Mapping[Path, Stake],
    findings_with: Callable[[Iterable[CandidateAnswer]], Iterable[Raised]],
) -> dict[Path, Stake]:
    """Return a stake with a stricter threshold for each path at which a warning begins before the current one.

    Try an answer just on the safe side of each threshold. If a check still warns, move the threshold to where that
    warning begins, and try again.
    """
    stricter: dict[Path, Stake] = {}
    to_try = stakes
    for _ in range(_MOST_TRIALS):
        if answers := _safe_answers(candidate, to_try):
            to_try = _sooner_stakes(stakes, answers, findings_with(answers.values()))
            stricter.update(to_try)
    return stricter


def _safe_answers(candidate: CandidateAnswer, stakes: Mapping[Path, Stake]) -> dict[Path, CandidateAnswer]:
    """Return an answer just on the safe side of each stake's threshold, or nothing if the field is a plain count."""
    unit = unit_of(candidate.value)
    if not unit:
        return {}
    answers = {}
    for path, stake in stakes.items():
        if stake.least:
            answers[path] = replace(candidate, paths=(path,), value=at_least(stake.least * _SAFETY_FACTOR, unit).text)
        elif stake.most:
            answers[path] = replace(candidate, paths=(path,), value=at_most(stake.most / _SAFETY_FACTOR, unit).text)
    return answers


def _sooner_stakes(
    stakes: Mapping[Path, Stake], answers: Mapping[Path, CandidateAnswer], findings: Iterable[Raised]
) -> dict[Path, Stake]:
    """Return the stakes whose safe answer gave one of these warnings, each with the value at which that begins."""
    starts: dict[Path, list[tuple[float, Raised]]] = {}
    for raised in findings:
        if raised.severity <= INFO:
            continue
        for path in answers_behind(raised, list(answers)):
            if start := _start_of(raised, path, quantity(answers[path].value), stakes[path]):
                starts.setdefault(path, []).append((start, raised))
    return {
        path: _with_strictest_threshold(stakes[path], path_starts, unit_of(answers[path].value))
        for path, path_starts in starts.items()
    }


def _start_of(raised: Raised, path: Path, answer: float, stake: Stake) -> float | None:
    """Return the answer at which the finding begins, or None if the finding does not show that."""
    finding = raised.finding
    # The finding may name the value of this field that would clear it.
    for clear in finding.clears:
        if concrete_path(clear.at or finding.at, clear.field) == path and not isinstance(clear.value, str):
            return clear.value
    # If the finding is on the answer's own element, its exposure scales with the answer.
    is_on_same_element = path[: len(finding.at.path)] == finding.at.path
    exposure_at_start = NEAR if raised.check.limit_kind == "near" else 1  # as a share of the limit
    excess = (finding.exposure or 0) / exposure_at_start
    if not is_on_same_element or excess <= 1:
        return None
    is_higher_safer = bool(stake.least)
    return answer * excess if is_higher_safer else answer / excess


def _with_strictest_threshold(stake: Stake, starts: list[tuple[float, Raised]], unit: str) -> Stake:
    """Return the stake with the strictest of the values at which these findings start as its threshold."""
    # `least` is a safe minimum, so its highest value is the strictest. The check's code only breaks ties.
    strictest = max if stake.least else min
    start, raised = strictest(starts, key=lambda pair: (pair[0], pair[1].check.code))
    stricter = replace(stake, least=start) if stake.least else replace(stake, most=start)
    stricter = replace(stricter, effect=_effect_of(raised) or stake.effect)
    warning = stricter.threshold_in(unit).sentence.removesuffix(".")
    return replace(stricter, sentence=f"{warning} ({raised.check.code}). {stake.sentence}")


def _effect_of(raised: Raised) -> str | None:
    """Return the consequence that a finding on a limit, margin or partition warns of, or None for any other."""
    check = raised.check
    source = raised.finding.source
    if check.limit_kind:
        limit = f"the `{source.limit}` limit" if source and source.limit else "a limit"
        return f"it is close to {limit}" if check.limit_kind == "near" else f"it may exceed {limit}"
    if Trait.MARGIN in check.traits:
        return "it has too little headroom"
    if Trait.PARTITION_LOAD in check.traits:
        return "a backlog may build up" if Trait.OVERLOAD in check.traits else "you risk a hot partition"
    return None
