"""Measures the busiest partition of a topic, as the share of its hottest key.

Metrics show partitions, and no keys. The checks give a partition its hottest key and an even part of the other keys. So
the result is the share at which they compute the load that was measured.
"""

from __future__ import annotations

from collections import defaultdict

from archlint.analysis.load.partitions.busiest_units import key_share_at
from archlint.knowledge.metrics.figures import FieldMetricRule
from archlint.manifest.grammar import decimal
from archlint.prometheus.figures import MetricValue, spread_of
from archlint.prometheus.history import History, Rate, Row
from archlint.prometheus.traffic import basis_of, busiest_span
from archlint.system.elements import NONE, Element, present, stated

_ENOUGH_MESSAGES = 500
"""Fewer messages may be one batch, which a producer sends to one partition whatever the keys are."""


def hottest_key(topic: Element, rule: FieldMetricRule, history: History) -> MetricValue | None:
    """Return the measured share of a topic's hottest key, or None for one partition or too few messages.

    Metrics only show partitions, so the key's share is estimated from that of the busiest partition. The rule's `query`
    is the rate of each partition, and its `per` is the rate of the topic.
    """
    topic_rate = history.rate(rule.per)
    busiest = history.rate(f"max({rule.query})")
    if topic_rate is None or busiest is None or topic_rate.peak <= 0:
        return None
    counts = _counts_at_peak(rule.query, busiest, history)
    if len(counts) < 2 or sum(counts) < _ENOUGH_MESSAGES:
        return None
    # The checks multiply the share by the peak of the topic, which may be at another time.
    partition_share = min(max(counts) / sum(counts), busiest.peak / topic_rate.peak)

    margin = 1 + spread_of(sum(counts) / len(counts))
    # A key may be split over several partitions, but the field holds the share of the whole key.
    split = present(stated(topic.spec, "partition_key.split")) or 1
    low = key_share_at(partition_share / margin, len(counts)) * split
    high = partition_share * margin * split

    remark = f"the busiest of {len(counts)} partitions gets {_percent(partition_share)}"
    basis = basis_of(f"{busiest.query} / {topic_rate.query}", busiest.covered, history, remark)
    declared = stated(topic.spec, rule.field)
    # Without a key, or with partitions too even to reveal one, report the partition's share for information only.
    if declared == NONE or (declared is None and low <= 0):
        return MetricValue(
            topic, rule.field, _percent(partition_share), low, high, basis, level="share of the busiest partition"
        )
    return MetricValue(
        topic, rule.field, _percent(key_share_at(partition_share, len(counts)) * split), min(low, 1), high, basis
    )


def _counts_at_peak(query: str, busiest: Rate, history: History) -> list[float]:
    """Return the messages of each partition in the time in which the busiest one has its peak."""
    counts: defaultdict[Row, float] = defaultdict(float)
    for labels, count in history.counted_in(query, busiest_span(busiest)):
        counts[frozenset(labels.items())] += count
    return list(counts.values())


def _percent(share: float) -> str:
    return f"{decimal(round(100 * min(1, max(0, share)), 2), 3)}%"
