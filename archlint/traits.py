"""The traits by which a check or a finding says what it is. The engine asks for these, and never for a code."""

from __future__ import annotations

from enum import StrEnum, auto


class Trait(StrEnum):
    """What a check or a finding is. The table in docs/plugins.md says what follows from each trait.

    A finding has the traits of its check, and may add its own. The first group decides before any finding exists, so
    it counts only in `@check`.
    """

    # Of a whole check.
    GROWS_WITH_LOAD = auto()
    """More load never takes a finding away."""
    PARTITION_LOAD = auto()
    """It compares the load of a partition with a ceiling."""
    WRITE_LOAD = auto()
    """It compares the writes of a store with its capacity."""
    CONSUMER_LOAD = auto()
    """It compares the messages of a topic with what its consumers take."""
    OVERLAPPING_RUNS = auto()
    """It compares the duration of a job with its interval."""
    UNUSED_COMPONENT = auto()
    """It finds the components that nothing calls."""
    NOT_IGNORABLE = auto()
    """Only a waiver or a baseline accepts its findings."""

    # Limits. The `key` of such a finding names the limit.
    HARD_LIMIT = auto()
    """A documented limit that nobody can raise is exceeded."""
    QUOTA = auto()
    """A documented quota or default is exceeded."""
    CONNECTION_LIMIT = auto()
    """The limit on connections is exceeded, whatever the technology calls it."""
    RECOMMENDED_LIMIT = auto()
    """What the documentation recommends is exceeded."""
    NEAR_LIMIT = auto()
    """A limit is nearly reached."""
    FUTURE_LIMIT = auto()
    """Growth will reach a limit."""

    # Capacity.
    OVERLOAD = auto()
    """At an exposure of 1 or more, the component cannot serve its peak."""
    MARGIN = auto()
    """The component has too little spare capacity for a failure, a deploy or a surge."""
    SHARED_BUDGET = auto()
    """Something that components share is used up. The Fix gives back what other Fixes take."""
    DEMAND_IS_MAXIMUM = auto()
    """The demand behind the exposure is only the most that may come, such as the maximum of an autoscaler."""

    # Failures.
    SINGLE_INSTANCE = auto()
    """The loss of one instance does harm."""
    MILD_FOR_ONE_INSTANCE = auto()
    """The risk is milder while the component has a single instance."""
    FAILURE_DOMAIN = auto()
    """The loss of a domain does harm. The `key` is its kind and its name: `zone eu-1a`, `host vm`."""
    WHOLE_HOST = auto()
    """One finding is for all components of a host that have the risk. Its exposure is their number."""
    PRACTICE = auto()
    """A usual practice is missing. Never a single point of failure, a duplicate write, a limit or loss of data."""

    # Changes.
    REMOVED_SAFEGUARD = auto()
    """The change removes a protection of stored data."""
    WEAKENED_SAFEGUARD = auto()
    """An edit weakens a safeguard. Another check may say better what follows from that edit."""
    CUT = auto()
    """An edit cuts something, and the files do not show whether that is safe."""
    LOWERED_LIMIT = auto()
    """The cut lowers a limit, as the Fix of another finding may ask."""
    LOST_VOLUME = auto()
    """A workload loses the volume of its data."""

    # The manifest itself.
    UNUSED_ACCEPTANCE = auto()
    """An ignore or a waiver accepts nothing."""
    STAYS_IN_MANIFEST = auto()
    """It is about a line of a live manifest, although a deployment file states the field too."""
    COVERAGE = auto()
    """It is about how much is known, so it goes when one more value is stated, even a bad one."""
