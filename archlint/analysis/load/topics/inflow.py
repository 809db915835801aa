"""Computes the messages and bytes that go into a topic at peak."""

from __future__ import annotations

from archlint.analysis.formulas.thresholds import exceeds
from archlint.analysis.load.rates.offered_load import Load
from archlint.analysis.values import Known, Unknown
from archlint.system.elements import Topic, stated

_RateAndSize = tuple[Known[float] | Unknown, float | None]
"""Messages a second, and the size of each."""

_RATE = "services.*.publishes.rate"
_SIZE = "services.*.publishes.size"


class TopicInflow:
    """Lower bounds of a topic's messages and bytes a second, and the fields that are missing for the rest.

    Where a publisher declares no size, that of the topic's largest message counts, and `certain` is False.
    """

    __slots__ = ("bytes", "certain", "lacks_bytes", "lacks_messages", "messages")

    def __init__(self, load: Load, topic: Topic) -> None:
        """Sum the publishers' known messages and bytes per second, and list the fields that each sum lacks."""
        publishers = _rates_and_sizes(topic, load)
        max_size = topic.spec.message_size
        known = [
            (rate.value, max_size if size is None else size) for rate, size in publishers if isinstance(rate, Known)
        ]
        has_all_sizes = all(size is not None for _, size in publishers)
        self.messages: float = sum((rate for rate, _ in known), 0.0)
        self.bytes: float = sum((rate * (size or 0.0) for rate, size in known), 0.0)
        # Using the maximum size for a publisher that declares none may overestimate the bytes.
        self.certain = has_all_sizes or max_size is None
        self.lacks_messages: tuple[str, ...] = (_RATE,) if len(known) < len(publishers) else ()
        self.lacks_bytes: tuple[str, ...] = self.lacks_messages
        if not has_all_sizes and max_size is None:
            self.lacks_bytes += (_SIZE,)


def _rates_and_sizes(topic: Topic, load: Load) -> list[_RateAndSize]:
    """Return each publisher's rate and message size.

    Publishers without a rate share the remainder of the topic's peak or mean. If all have a rate, the remainder comes
    from publishers outside the manifest. It uses the smallest message size.
    """
    parts: list[_RateAndSize] = [(load.of_publish(publish), publish.spec.size) for publish in topic.publishers]
    known = [(rate, size) for rate, size in parts if isinstance(rate, Known)]
    known_rate = sum(rate.value for rate, _ in known)
    all_rates_known = bool(parts) and len(known) == len(parts)
    if all_rates_known and not exceeds(load.at_least(topic), known_rate):
        return parts
    possible_sizes = [size for rate, size in parts if all_rates_known or isinstance(rate, Unknown)]
    remainder_size = None if None in possible_sizes else min(filter(None, possible_sizes), default=None)
    remainder_rate = Known(max(0.0, load.at_least(topic) - known_rate))
    if all_rates_known or stated(topic.spec, "load.peak") is not None:
        return [*known, (remainder_rate, remainder_size)]
    # Without a declared peak, the remainder is only a lower bound.
    return [*known, (remainder_rate, remainder_size), (Unknown("rate"), remainder_size)]
