"""Writes the finding for a message or batch that outlasts its lease only if its calls run into their timeouts."""

from __future__ import annotations

import math

from archlint.analysis.analyses import Analyses
from archlint.analysis.formulas.thresholds import NEAR, exceeds, round_down
from archlint.analysis.load.rates.messages import may_be_for_batch
from archlint.analysis.timing.slow_targets import SlowTargets, longest_batch
from archlint.analysis.timing.usual_times import Batch
from archlint.common.phrases import listed_names
from archlint.fix import manual_step
from archlint.plugin import INFO, Consume, Evidence, Finding, Remedy, edit, either, show, stated


def slow_batch_finding(
    consume: Consume, batch: Batch, slow: SlowTargets, lease: float, longer_lease: Remedy, analyses: Analyses
) -> Finding:
    """Return the finding, whose message ends before it names the lease. `longer_lease` is the advice to raise it."""
    consumer = consume.consumer.label
    work = "a message" if batch.size == 1 else f"a batch of {show(batch.size, 'messages')}"
    is_limited = math.isfinite(slow.seconds)
    duration = f"for {show(slow.seconds, 's')}" if is_limited else "indefinitely"
    targets = listed_names([call.name for call in slow.calls], "and")
    verb = "is" if len(slow.calls) == 1 else "are"
    evidence = (Evidence("longest wait for calls", slow.seconds, "s"),) if is_limited else ()
    fixes = [fix for fix in (longer_lease, _smaller_batch(consume, batch, lease, analyses)) if fix]
    return Finding(
        at=consume,
        field="lease" if longer_lease or batch.size == 1 else "batch",
        severity=INFO,
        summary=f"slow calls can outlast the {show(lease, 's')} lease of '{consumer}'",
        message=f"If {targets} {verb} slow, '{consumer}' may hold {work} from '{consume.name}' {duration}",
        exposure=slow.seconds / lease if lease and is_limited else None,
        evidence=(*evidence, Evidence("messages in a batch", batch.size), Evidence("lease", lease, "s")),
        formula="sum of (attempts x timeout + backoff) x per_request x batch / concurrency",
        also_assumes=_assumptions(consume, batch, slow),
        remedy=either(*fixes) if fixes else _shorter_calls(slow, batch, lease),
        key="timeouts",
        explains=("timeouts",),
    )


def _assumptions(consume: Consume, batch: Batch, slow: SlowTargets) -> tuple[str, ...]:
    if batch.rounds == 1:
        return ()
    assumptions = []
    if batch.at_once == 1 and stated(consume.consumer.spec, "capacity.concurrency") is None:
        assumptions.append("the messages of a batch are processed one after another")
    if any(map(may_be_for_batch, slow.calls)):
        assumptions.append("each message makes its own calls. If a batch shares them, set `per_request` below 1")
    return tuple(assumptions)


def _smaller_batch(consume: Consume, batch: Batch, lease: float, analyses: Analyses) -> Remedy:
    """Return the advice for the largest batch that fits the lease, or "" if a single message doesn't."""
    one_round = longest_batch(consume, Batch(size=1), analyses.retries).seconds
    if batch.size == 1 or exceeds(one_round, lease):
        return ""
    size = max(1, math.floor(NEAR * lease / one_round)) * batch.at_once
    field = "batch" if consume.spec.batch is None or isinstance(consume.spec.batch, int) else "batch.size"
    return f"Set `{field}` to " + edit(field, size)


def _shorter_calls(slow: SlowTargets, batch: Batch, lease: float) -> Remedy:
    time = round_down(NEAR * lease / batch.rounds, "s").text
    advice = f"Limit the timeouts and retries, so the calls of one message end within {time}"
    return either(manual_step(advice, changes="timeout: lower", at=slow.calls[0]))
