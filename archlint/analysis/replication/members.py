"""Finds which members of a store vote, and which of them a write waits for."""

from __future__ import annotations

from collections.abc import Iterable

from msgspec import Struct

from archlint.analysis.formulas.quorums import majority
from archlint.analysis.modes import word_in
from archlint.analysis.technology import behaves, does, is_home_made, mode_of, running, slug_of
from archlint.analysis.values import Known, Unknown
from archlint.knowledge.catalogue import Catalogue
from archlint.system.elements import NONE, Component, Topic, present, stated
lazy from archlint.manifest.models.components.storage import MemberSpec


class Voters(Struct, frozen=True):
    """The number of members that vote, and the field that declares it."""

    count: int
    field: str


def count_of(members: Iterable[MemberSpec]) -> int:
    """Return the total number of nodes in these members. A member without a `count` is one node."""
    return sum(1 if member.count is None else member.count for member in members)


def unlisted_members(store: Component) -> int:
    """Return how many nodes have a copy but no entry in `members`, which often lists only the standbys."""
    members = stated(store.spec, "replication.members")
    nodes = stated(store.spec, "nodes")
    if not isinstance(members, list) or not isinstance(nodes, int) or stated(store.spec, "replication.factor"):
        return 0
    has_standbys = stated(store.spec, "replication.mode") in ("sync", "semi-sync", "async")
    if not (has_standbys or behaves(store, "has-one-leader") or behaves(store, "lets-each-node-vote")):
        return 0  # the other nodes may hold other records
    shards: int = stated(store.spec, "shards") or 1
    return max(0, nodes // shards - count_of(members))


def voters_of(component: Component) -> Voters | None:
    """Return the component's declared voters, or None if the manifest doesn't say which members vote.

    A node does not vote merely because it exists.
    """
    for field in ("voters", "replication.voters"):
        count = stated(component.spec, field)
        if isinstance(count, int):
            return Voters(count, field)
    members = stated(component.spec, "replication.members")
    if not isinstance(members, list):
        return None
    if stated(component.spec, "replication.mode") != "quorum" and all(member.votes is None for member in members):
        return None
    return Voters(_count_voting_members(component, members), "replication.members")


def _count_voting_members(component: Component, members: list[MemberSpec]) -> int:
    """Return how many nodes vote, including those that don't set `votes` or aren't listed in `members`."""
    # A quorum only marks its exceptions, such as a learner or an arbiter. Other members vote unless they are async.
    votes_by_default = stated(component.spec, "replication.mode") in (None, "quorum") or not any(
        member.votes for member in members
    )
    voting = []
    for member in members:
        votes = member.votes
        if votes is None:
            votes = votes_by_default and member.mode != "async"
        if votes:
            voting.append(member)
    # Sentinels and controllers needn't run on every node.
    unlisted = unlisted_members(component) if votes_by_default and not behaves(component, "needs-three-nodes") else 0
    return count_of(voting) + unlisted


def replication_mode(store: Component) -> str | None:
    """Return the replication mode as declared, or as the members, lag or technology imply, or else None."""
    mode: str | None = stated(store.spec, "replication.mode")
    if mode is not None:
        return mode
    votes_on_writes = voters_of(store) is not None and mode_of(store) != "sentinel"
    uses_quorum = votes_on_writes or does(store, "elects-by-majority")
    if uses_quorum:
        return None  # only primary-standby modes are inferred
    if does(store, "lets-each-node-vote"):
        return None  # a lag is the time to apply writes that a node already has
    modes = {member.mode for member in stated(store.spec, "replication.members") or ()}
    strongest = next((candidate for candidate in ("sync", "semi-sync", "async") if candidate in modes), None)
    if strongest is not None:
        return strongest
    return _mode_implied_by_configuration(store)


def _mode_implied_by_configuration(store: Component) -> str | None:
    """Return the replication mode that PostgreSQL settings, a declared lag or the technology imply, or None."""
    if stated(store.spec, "replica_of") is None and (
        does(store, "shares-its-storage") or does(store, "replaces-its-leader")
    ):
        return None  # a declared lag describes its read replicas, not the standby that takes over
    if _setting_word(store, "synchronous_standby_names"):
        return "async" if _setting_word(store, "synchronous_commit") in ("off", "false", "local") else "semi-sync"
    lags = stated(store.spec, "replication.lag_p99") and not stated(store.spec, "replication.write_quorum")
    has_copies = (stated(store.spec, "nodes") or 0) > 1 or stated(store.spec, "replication") is not None
    if lags or (has_copies and behaves(store, "replicates-asynchronously")):
        return "async"
    return None


def is_quorum_queue(topic: Topic) -> bool:
    """Return whether the topic needs a majority of its copies, by its queue type or its broker's `replication`."""
    queue_type = _queue_type(topic)
    if queue_type in ("quorum", "classic", "stream"):
        return queue_type == "quorum"
    # The quorum of a log is that of its controllers, not of each topic.
    return stated(topic.broker.spec, "replication.mode") == "quorum" and not behaves(topic, "keeps-partitions")


def is_classic_queue(topic: Topic) -> bool:
    """Return whether the topic is a RabbitMQ queue on one node: it is classic, and no policy mirrors it."""
    if _is_mirrored(topic):
        return False
    return _queue_type(topic) == "classic" or is_classic_by_default(topic)


def _is_mirrored(topic: Topic) -> bool:
    has_policy = bool(_setting_word(topic, "ha-mode") or _setting_word(topic.broker, "ha-mode"))
    lacks_mirrors = does(topic, "has-no-mirrored-queues")
    if has_policy:
        return not lacks_mirrors
    # In a version that is known to have them, the replicas of a classic queue are mirrors.
    return (
        lacks_mirrors is False and _queue_type(topic) == "classic" and (present(topic.spec.replication_factor) or 1) > 1
    )


def replicas_vote(topic: Topic) -> bool:
    """Return whether the topic, if it is replicated, needs a majority of its replicas."""
    if behaves(topic, "votes-by-queue"):
        return not _is_mirrored(topic) and _queue_type(topic) != "classic"
    # `does` gives None if an unset mode decides. Having replicas implies the replicating mode, such as JetStream.
    return does(topic, "commits-by-majority") is not False


def has_unknown_queue_type(topic: Topic) -> bool:
    """Return whether this is a RabbitMQ queue whose type no setting, policy or quorum of its broker shows."""
    return _declares_no_queue_type(topic) and not _is_mirrored(topic) and not is_quorum_queue(topic)


def is_classic_by_default(topic: Topic) -> bool:
    """Return whether this is a RabbitMQ queue with no declared type, and no replicas here or on its broker."""
    if not _declares_no_queue_type(topic):
        return False
    if topic.spec.replication_factor is not None:
        return bool(topic.spec.replication_factor == 1)
    # Hosted editions set policies of their own.
    is_default = slug_of(topic) == "rabbitmq" and stated(topic.broker.spec, "replication") is None
    return is_default or broker_keeps_one_replica(topic)


def _declares_no_queue_type(topic: Topic) -> bool:
    return behaves(topic, "votes-by-queue") and _queue_type(topic) not in ("quorum", "classic", "stream")


def broker_keeps_one_replica(topic: Component) -> bool:
    return stated(topic.host.spec, "replication.factor") in (1, NONE)


def waits_forever_for_consumers(topic: Topic) -> bool:
    """Return whether the broker's acknowledgement timeout does not hold for this type of queue."""
    return behaves(topic, "times-out-only-quorum-queues") and _queue_type(topic) in ("classic", "stream")


def _queue_type(topic: Topic) -> str | None:
    names = ("x-queue-type", "queue_type", "default_queue_type")
    return _setting_word(topic, *names) or _setting_word(topic.broker, *names) or mode_of(topic)


def pauses_a_minority(broker: Component) -> bool:
    """Return whether the broker's RabbitMQ nodes stop when they cannot reach a majority."""
    return _setting_word(broker, "cluster_partition_handling").replace("-", "_") == "pause_minority"


def writes_ask_a_majority(store: Component) -> bool:
    """Return whether the store's write concern or consistency level is a majority of all copies.

    `LOCAL_QUORUM` is not such a majority.
    """
    names = ("w", "writeConcern", "writeConcern.w", "write_consistency", "consistency", "consistency_level")
    return _setting_word(store, *names) in ("majority", "quorum")


def keeps_writes_apart(store: Component) -> bool:
    """Return whether the store is an embedded database that takes writes and declares no replication."""
    is_unreplicated = behaves(store, "is-embedded") and stated(store.spec, "replication") is None
    return is_unreplicated and any(call.writes for call in store.incoming_calls)


def _setting_word(component: Component, *names: str) -> str:
    """Return the value of the component's setting with one of these names as a word, or ""."""
    settings = getattr(component.spec, "settings", None)
    return word_in(settings, *names) if settings else ""


def replicates_itself(store: Component, knowledge: Catalogue) -> bool:
    """Return whether the owner's own code has to keep the store's nodes in agreement.

    A home-made store, a language runtime or an embedded engine brings no replication protocol.
    """
    if is_home_made(store) or behaves(store, "is-embedded"):
        return True
    software = running(store)
    technology = None if software is None else knowledge.as_run(software)
    return technology is not None and tuple(technology.kinds) == ("runtime",)


def commits_by_majority(store: Component) -> bool:
    """Return whether the store's technology commits a write when a majority has it."""
    return (
        behaves(store, "elects-by-majority")
        or behaves(store, "lets-each-node-vote")
        or behaves(store, "commits-by-majority")
    )


def write_quorum(store: Component, present: int) -> Known[int] | Unknown:
    """Return how many copies a write waits for, including the leader's. `present` is the copies that vote."""
    stated_quorum = stated(store.spec, "replication.write_quorum")
    mode = replication_mode(store)
    voters = stated(store.spec, "replication.voters") or present
    if stated_quorum == NONE:
        return Known(1)
    if stated_quorum:
        return Known(stated_quorum)
    if mode == "sync":
        return Known(max(1, voters))
    if mode == "semi-sync":
        return Known(2)  # the leader and one standby
    if mode in ("async", NONE):
        return Known(1)
    if mode == "quorum" or (mode is None and (commits_by_majority(store) or voters_of(store))):
        return Known(majority(voters))
    return Unknown("replication.mode")
