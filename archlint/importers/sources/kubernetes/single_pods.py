"""Drafts a Service that selects one pod of a StatefulSet: no other pod answers in its place."""

from __future__ import annotations

from collections import Counter
from collections.abc import Collection

from archlint.importers.drafting.draft import INSTANCES, Draft
from archlint.importers.sources.kubernetes.directory import Target


def reached_target(target: Target, draft: Draft) -> Target:
    """Return what a caller depends on, given that the target's Service may select a single pod.

    For a replicated service, add that pod as its own component and return it. A datastore or cache gets
    `failover: none` instead.
    """
    stateful_set = draft.find(target.name)
    if target.pod is None or stateful_set is None or stateful_set.stated(INSTANCES) in (None, 1):
        return target
    origin = target.pod.origin.noted("it selects one pod")
    if stateful_set.section != "services":
        if stateful_set.section != "brokers" and stateful_set.stated("failover") is None:
            stateful_set.state("failover", "none", origin)
        return target
    pod = draft.component("services", target.pod.name, origin)
    pod.state(INSTANCES, 1, origin)
    pod.state("stateful", True, origin)
    pod.call(target.name, origin)
    return Target(pod.name)


def only_addresses(targets: Collection[Target]) -> set[Target]:
    """Return the targets for which a caller has one address. With those of several pods, it can choose."""
    counts = Counter(target.name for target in targets)
    return {target for target in targets if counts[target.name] == 1}
