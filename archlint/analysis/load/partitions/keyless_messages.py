"""Finds how long messages without a key wait if their producer sends a whole batch to one partition before the next.

The Java producer of Kafka does so since 3.3, however slowly the batch fills (KIP-794).
"""

from __future__ import annotations

from typing import NamedTuple

from archlint.analysis.load.consumers import pace_of
from archlint.analysis.load.partitions.hot_keys import partitions_of
from archlint.analysis.load.rates.offered_load import Load
from archlint.analysis.settings.configuration import named_setting, size
from archlint.analysis.technology import behaves, known_technology, runs
from archlint.analysis.values import Known
from archlint.knowledge.words import word_list
from archlint.system.elements import NONE, Component, Consume, Publish, Topic

BATCH_SIZE = 16_384
"""The default of `batch.size`, in bytes."""


class StickyRun(NamedTuple):
    """The `messages` that a publish sends to one partition in a row, at `rate`. One consumer handles `pace`."""

    publish: Publish
    consume: Consume
    messages: float
    rate: float
    pace: float

    @property
    def wait(self) -> float:
        """Return the seconds for which the last message of the run waits."""
        return self.messages * max(0.0, 1 / self.pace - 1 / self.rate)


def sticky_publishes(topic: Component) -> list[Publish]:
    """Return the keyless publishes to a multi-partition log whose producers may use the sticky partitioner."""
    if not isinstance(topic, Topic) or not behaves(topic, "keeps-partitions"):
        return []
    partitions = partitions_of(topic) or 1
    if partitions == 1:
        return []
    sticky = []
    for publish in topic.publishers:
        key = publish.spec.key or topic.spec.key
        if key == NONE and _may_use_sticky_partitioner(publish.publisher):
            sticky.append(publish)
    return sticky


def sticky_runs(topic: Topic, load: Load) -> list[StickyRun]:
    """Return the bursts that sticky partitioners send to one partition, per publish and consumer.

    Those with an unknown rate, message size or consumer throughput are skipped.
    """
    bursts = []
    for publish in sticky_publishes(topic):
        rate = load.of_publish(publish)
        message_size = publish.spec.size or topic.spec.message_size
        if not isinstance(rate, Known) or not rate.value or not message_size:
            continue
        messages = _batch_size(publish.publisher) // message_size
        for consume in topic.consumers:
            pace = pace_of(consume)
            if pace is not None and pace.rate:
                bursts.append(StickyRun(publish, consume, messages, rate.value, pace.readings[0].rate))
    return bursts


def _may_use_sticky_partitioner(producer: Component) -> bool:
    if named_setting(producer, "partitioner.class") is not None:
        return False
    return known_technology(producer) is None or runs(producer, *word_list("runs on the JVM"))


def _batch_size(producer: Component) -> float:
    setting = named_setting(producer, "batch.size")
    stated_size = None if setting is None else size(setting.value)
    return BATCH_SIZE if stated_size is None else stated_size
