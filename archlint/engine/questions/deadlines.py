"""Asks once for each flow with a consumer how late its work may end."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from itertools import islice

from msgspec.structs import replace

from archlint.analysis.load.topics.lag import allowed_lag
from archlint.analysis.replication.counts import least_instances
from archlint.analysis.requests.slo_scope import is_best_effort
from archlint.analysis.requests.started_work import work_started_by
from archlint.analysis.values import Known
from archlint.engine.questions.wording import question_at
from archlint.knowledge.questions import field_questions
from archlint.system.elements import Consume, System, stated
lazy from archlint.analysis.analyses import Analyses
lazy from archlint.engine.findings.results import Question

_MAX_FLOWS = 100
"""The work of each flow is followed apart, so only so many are asked about."""


def questions_on_deadlines(system: System, analyses: Analyses, codes: Sequence[str]) -> Iterator[Question]:
    """Yield a question for each flow that queues work without a deadline. It ranks higher with a single consumer."""
    words = field_questions()["flows.*.slo.completion"]
    for flow in islice(system.flows.values(), _MAX_FLOWS):
        if flow.entry is None or is_best_effort(flow):
            continue
        consumes = [part for part in work_started_by([(flow, flow.entry)]) if isinstance(part, Consume)]
        untimed = [consume for consume in consumes if _has_no_deadline(consume, analyses)]
        if untimed:
            question = question_at(system, (*flow.path, "slo", "completion"), words, reach=1, codes=codes)
            yield replace(question, is_general=not any(map(_has_one_instance, untimed)))


def _has_no_deadline(consume: Consume, analyses: Analyses) -> bool:
    return stated(consume.consumer.spec, "tier") != "best-effort" and allowed_lag(consume, analyses.objectives) is None


def _has_one_instance(consume: Consume) -> bool:
    count = least_instances(consume.consumer)
    return isinstance(count, Known) and count.value == 1
