"""Rules for names: when two names are equal, how a drafted flow is named, and which topic a reference means."""

from __future__ import annotations

from collections.abc import Mapping, Sequence

lazy from archlint.manifest.spelling import only_spelling


def normal(name: str) -> str:
    """Return the name in lower case and with `-` for `_`, the form in which names are compared."""
    return name.lower().replace("_", "-")


def drafted_flow(entry: str) -> str:
    """Return the name that a draft gives the flow of an entry component.

    The flow is renamed when its entry is renamed.
    """
    return f"use-{entry}"


def only_topic(name: str, brokers: Mapping[str, Sequence[str]]) -> str | None:
    """Return a topic's name as `broker/topic` if only one broker has it, or if there is no other broker."""
    holders = [broker for broker, topics in brokers.items() if name in topics] or list(brokers)
    return f"{holders[0]}/{name}" if len(holders) == 1 else None


def meant_topic(reference: str, brokers: Mapping[str, Sequence[str]], near: str = "") -> str:
    """Return the `broker/topic` that a reference most likely means, whether or not that topic is declared.

    `brokers` maps each broker to its topics, and must not be empty. A new topic is put on the broker `near` if it
    exists, and otherwise on the first.
    """
    topics = [f"{broker}/{topic}" for broker, names in brokers.items() for topic in names]
    if reference in brokers:
        return f"{reference}/{next(iter(brokers[reference]), reference)}"
    if known := only_spelling(reference, topics) or only_spelling(reference.replace(".", "/", 1), topics):
        return known
    head, _, name = reference.rpartition("/")
    if head in brokers:
        return reference
    holders = [broker for broker, names in brokers.items() if only_spelling(name, names)]
    candidates = holders or list(brokers)
    broker = near if near in candidates else candidates[0]
    return f"{broker}/{only_spelling(name, brokers[broker]) or name}"
