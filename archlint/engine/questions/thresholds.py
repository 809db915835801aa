"""Describes the value of an unset field at which a limit (an open ceiling) is reached."""

from __future__ import annotations

from archlint.analysis.formulas.thresholds import at_most, exceeds
from archlint.analysis.growing.open_ceilings import OpenCeiling, OpenCeilings
from archlint.analysis.load.consumers import consumer_concurrency, rate_in_group
from archlint.analysis.values import Known
from archlint.engine.findings.places import concrete_path
from archlint.engine.questions.examples import Stake
from archlint.plugin import show
from archlint.system.elements import Component, Consume, Path, Topic
lazy from archlint.analysis.analyses import Analyses


def condition_of(ceiling: OpenCeiling) -> str:
    """Return the condition under which the ceiling is reached: the words after "saturated if" in `headroom`.

    `ceiling.missing` says which value is unknown, such as "key" for the hottest key's share of the load, "key alone" if
    the load is unknown too, or "share" for the share of requests that publish.
    """
    threshold = ceiling.threshold
    load = show(ceiling.load, ceiling.unit)
    limit = show(ceiling.limit, ceiling.unit)
    owner = (ceiling.at.component or ceiling.component).label
    if ceiling.missing in ("key", "key alone"):
        return _hot_key_condition(ceiling, load, limit)
    if ceiling.missing == "largest":
        return f"one key holds over {show(threshold, 'B')}"
    bound = f"a backlog builds above {limit} at peak" if ceiling.is_of_consumers else f"limit {limit}"
    if ceiling.missing == "share" and threshold < 1:
        return f"over {show(threshold, 'fraction')} of requests publish to it ({bound})"
    if ceiling.missing == "share":
        return f"a request publishes over {show(threshold, 'messages')} to it ({bound})"
    if ceiling.missing == "writes":
        return f"writes exceed {limit} (calls totalling {load} don't set `access`)"
    if ceiling.missing == "time":
        work = "message" if isinstance(ceiling.component, Topic) else "request"
        rate = show(ceiling.load, "/s")
        subject = "it" if owner == ceiling.component.label else f"'{owner}'"
        time = show(threshold, "s")
        return f"{subject} needs more than {time} per {work} ({rate} at a concurrency of {show(ceiling.limit)})"
    if ceiling.missing == "rate":
        return f"each '{owner}' consumer handles under {show(threshold)}/s ({load} shared by {show(ceiling.limit)})"
    if isinstance(ceiling.component, Topic):
        return f"messages are larger than {show(threshold, 'B')} (the busiest partition receives at least {load})"
    return f"items are larger than {show(threshold, 'B')} ({ceiling.what}: {load})"


def _hot_key_condition(ceiling: OpenCeiling, load: str, limit: str) -> str:
    """Return when one key saturates its partition: as a share of the load if that is under 100%, else as a limit."""
    key = "one index key" if ceiling.field.startswith("indexes") else "one key"
    is_load_known = ceiling.missing == "key"
    if is_load_known and ceiling.threshold < 1:
        share = at_most(ceiling.threshold, "fraction").text
        details = f"{load} in total, limit {limit} per {ceiling.part}"
        if exceeds(ceiling.limit, ceiling.threshold * ceiling.load):
            details += ", which other keys share"
        return f"{key} gets over {share} of the {ceiling.what} ({details})"
    return f"{key} exceeds {limit} in {ceiling.what}"


def thresholds_in(analyses: Analyses) -> dict[Path, Stake | None]:
    """Return, by the path of each unset field that a limit depends on, the value at which that limit is reached.

    The value is None if no answer reaches the limit.
    """
    ceilings = OpenCeilings(analyses)
    sentences: dict[Path, Stake | None] = {}
    components = (component for system in analyses.systems.values() for component in system.components.values())
    for component in components:
        for ceiling in ceilings.of(component):
            # A publish is asked for its rate, not for its share.
            path = concrete_path(ceiling.at, "rate" if ceiling.missing == "share" else ceiling.field)
            sentences[path] = sentences.get(path) or _threshold_sentence(ceiling)
    return sentences


def _threshold_sentence(ceiling: OpenCeiling) -> Stake | None:
    """Return a sentence with the threshold in the unit of the missing field, or None if no answer reaches it."""
    name = f"'{ceiling.component.label}'"
    load = show(ceiling.load, ceiling.unit)
    limit = show(ceiling.limit, ceiling.unit)
    overload = f"{name} may be overloaded"
    # For "key", the threshold is the hottest key's share of the load. With "key alone", the load is unknown.
    all_load_fits_one_key = ceiling.missing == "key" and ceiling.threshold >= 1
    if (all_load_fits_one_key or ceiling.missing == "key alone") and _has_consumer_of_unknown_pace(ceiling.component):
        return Stake("Messages with the same key go to one consumer, so adding consumers doesn't help a hot key.")
    if all_load_fits_one_key:
        return None
    if ceiling.missing in ("key", "key alone"):
        return _key_sentence(ceiling)
    if ceiling.missing == "largest":
        sentence = f"Above {show(ceiling.threshold, 'B')}, its partition is too large, regardless of read traffic."
        return Stake(sentence, most=ceiling.threshold, effect="its partition may be too large")
    if ceiling.missing == "share":
        return Stake(f"Above {limit} across all publishers, {name} is saturated.", most=ceiling.limit, effect=overload)
    if ceiling.missing == "writes":
        return Stake(f"Above {limit} of writes, {name} is saturated.")
    if ceiling.missing == "size":
        sentence = f"Above {show(ceiling.threshold, 'B')}, {name} exceeds its limit."
        return Stake(sentence, most=ceiling.threshold, effect=overload)
    if isinstance(ceiling.at, Consume):
        return _pace_sentence(ceiling, ceiling.at)
    reason = f"it receives {load} with a concurrency of {show(ceiling.limit)}"
    sentence = f"Above {show(ceiling.threshold, 's')}, {name} is saturated, because {reason}."
    return Stake(sentence, most=ceiling.threshold, effect=overload)


def _key_sentence(ceiling: OpenCeiling) -> Stake:
    """Return a sentence on the share of one key that fills a partition."""
    load = show(ceiling.load, ceiling.unit)
    limit = show(ceiling.limit, ceiling.unit)
    if ceiling.missing == "key alone":
        return Stake(f"A single key is limited to {limit} of {ceiling.what}, no matter how many partitions there are.")
    details = f"{ceiling.what}: {load} in total, limit {limit} per {ceiling.part}"
    share = at_most(ceiling.threshold, "fraction")  # rounded like the value that clears the finding
    sentence = f"Above {share.text}, one {ceiling.part} is saturated ({details})."
    return Stake(sentence, most=share.value, effect=f"you risk a hot {ceiling.part}")


def _has_consumer_of_unknown_pace(topic: Component) -> bool:
    consumes = topic.consumers if isinstance(topic, Topic) else ()
    return any(not isinstance(rate_in_group(consume), Known) for consume in consumes)


def _pace_sentence(ceiling: OpenCeiling, consume: Consume) -> Stake:
    """Return a sentence on the rate per consumer below which messages pile up."""
    consumers = ceiling.limit
    if ceiling.missing == "time":  # its limit is the total concurrency of all consumers
        consumers /= consumer_concurrency(consume) or 1
    pace = ceiling.load / consumers
    shared = f"{show(consumers)} consumers share {show(ceiling.load)} messages/s"
    reason = "a single consumer receives them all" if consumers == 1 else shared
    sentence = f"Below {show(pace)}/s, messages pile up, because {reason}."
    return Stake(sentence, least=pace, effect="a backlog may build up")
