"""The traits by which a check or a finding says what it is. The engine asks for these, and never for a code."""

from __future__ import annotations

from enum import StrEnum, auto
from typing import Literal

LimitKind = Literal["hard", "quota", "connections", "recommended", "near", "future"]
"""The first four are kinds of limits that are exceeded. `near` is almost reached, and growth will reach `future`."""

OpenField = Literal["access", "consumes", "every", "slo.completion"]
"""The fields whose absence no check notices, although a declared load can then be read in two ways."""


class Trait(StrEnum):
    """Tells archlint how to treat a check or a finding. docs/reference/plugin-api.md lists each trait's effect.

    A finding inherits its check's traits, and can add its own. The first eight apply before any finding exists, so they
    only work in `@check`.
    """

    # Of a whole check.
    GROWS_WITH_LOAD = auto()
    """More load never clears a finding.

    If a load is only partly known, the check runs twice more: on the known part, and with assumed values for the rest.
    A finding that depends on the assumed values is at most a warning.
    """
    PARTITION_LOAD = auto()
    """The check compares a partition's load with a limit.

    It first runs on the load that arrives, which a rate limit or a declared `load` may cap, and then on the full load
    that callers send. A finding that only appears in the second run is at most a warning.
    """
    UNUSED_COMPONENT = auto()
    """The check finds components that nothing calls."""
    NOT_IGNORABLE = auto()
    """Only a waiver or a baseline can suppress the check's findings."""

    # Of a whole check, which `slo` runs before it calls a target met. So it does with `OVERLOAD` and `LOSES_DATA`.
    FAILS_REQUESTS = auto()
    """At the declared load, and with nothing down, requests or messages that need the element fail."""
    SLOWS_REQUESTS = auto()
    """A latency target is or can be missed. The finding or one of its `related` entries points at that target."""
    SPENDS_BUDGET = auto()
    """One event causes downtime. The exposure is that downtime divided by the error budget."""
    DELAYS_WORK = auto()
    """Background work that needs the element can be late, stuck or lost, such as after a failure."""

    # Capacity.
    OVERLOAD = auto()
    """At an exposure of 1 or more, the component cannot serve its peak."""
    MARGIN = auto()
    """The component has too little spare capacity for a failure, a deploy or a surge."""
    BELOW_PEAK = auto()
    """The finding is about a load below the peak, so it replaces no other check's findings."""
    SHARED_BUDGET = auto()
    """A shared resource is exhausted. The fix frees up what other fixes consume."""
    DEMAND_IS_MAXIMUM = auto()
    """The demand behind the exposure is only an upper bound, such as an autoscaler's maximum."""
    READ_LIMIT = auto()
    """The limit counts only the reads of its component."""
    WRITE_LIMIT = auto()
    """The limit counts only the writes to its component."""

    # Failures.
    SINGLE_INSTANCE = auto()
    """One instance is a single point of failure.

    The gate treats losing the instance and losing its host as the same risk. No edit is offered in a Compose file,
    because extra instances would share one host.
    """
    MILD_FOR_ONE_INSTANCE = auto()
    """The risk is milder while the component has a single instance."""
    FAILURE_DOMAIN = auto()
    """Losing a failure domain is harmful. `key` is the domain's kind and name, such as `zone eu-1a` or `host vm`.

    It stays the same risk if the domain is renamed, or the finding moves to another of its components.
    """
    WHOLE_HOST = auto()
    """One finding covers all the components on a host that share the risk. Its exposure counts them."""
    MASKED_BY_NEIGHBOURS = auto()
    """A worse problem in another component can hide the risk, and more redundancy or capacity there never adds to it.

    The gate passes a change that only reveals it in that way. `SINGLE_INSTANCE` and `FAILURE_DOMAIN` imply this trait.
    """
    PRACTICE = auto()
    """A common practice isn't followed. Never use it for a single point of failure, a duplicate write or a limit.

    The finding is shown last among the warnings. With `harm=5`, the gate treats it like any other risk.
    """
    DUPLICATE_WRITE = auto()
    """The finding repeats the writes of its call, consumer, job or scheduler. The gate blocks one more such write."""

    # The order of findings.
    LOSES_DATA = auto()
    """Stored data or accepted messages can be lost."""
    STOPS_ALL = auto()
    """One failure takes down every flow that matters."""
    IRREVERSIBLE = auto()
    """The damage, such as a duplicate charge, can't be undone. It ranks above other known harm."""
    ASSUMED_HARM = auto()
    """No declared fact, and nothing known about the technology, shows that the risk is harmful."""

    # Assumptions.
    ASSUMED_DEFAULT = auto()
    """The finding depends on the technology default named in `assumes`.

    It drops to info if it also depends on an estimate, because then neither side of the comparison is known.
    """
    GUESS = auto()
    """The declared facts may not show a risk at all, so the gate asks for a review instead of blocking."""

    # Changes.
    WEAKENING = auto()
    """The change removes a safeguard or spare capacity.

    The finding is dropped if another reports the same edit, unless it has `harm=5`. If the check has `severity=INFO`,
    the gate lists the file as not checked.
    """
    LOWERED_LIMIT = auto()
    """A `WEAKENING` lowers a limit, which another finding's fix may have suggested."""
    LOST_VOLUME = auto()
    """A workload loses its data volume."""
    NO_CONSUMER = auto()
    """Nothing consumes a topic's messages. If two checks report that, the gate keeps the worse finding."""
    REJECTED_UPDATE = auto()
    """The platform rejects the changed object, so the gate prints no cautions for its edits."""

    # The manifest itself.
    UNUSED_ACCEPTANCE = auto()
    """An ignore comment or waiver suppresses nothing."""
    STAYS_IN_MANIFEST = auto()
    """The finding is about a line in a live manifest, even though a deployment file also sets the field."""
